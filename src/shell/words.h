/* words.h - decides what a node writes on its screen, for the person in front of it: its name while
 * somebody looks for it, else why there is no picture, else that there is no source. No I/O. */
#pragma once

#include <jansson.h>

#include "core/node/node.h"

#define YK_WORDS_DELAY (3 * YK_SECOND)    /* without a picture, until the screen says why */
#define YK_WORDS_DARK_DELAY (400 * YK_MS) /* a faster switch of a desk needs no text */

#define YK_WORDS_CHANGE_TIME (60 * YK_SECOND) /* for a new address of the web UI */
#define YK_WORDS_WEB_UI_MAX 160

enum yk_topic {
    YK_TOPIC_NOTHING = 1, /* the picture, or the logo, stands alone */
    YK_TOPIC_NAME,        /* in large letters */
    YK_TOPIC_TROUBLE,
    YK_TOPIC_NO_SOURCE,
    YK_TOPIC_SWITCHING, /* the computer that a desk waits for */
    YK_TOPIC_KEYBOARD   /* why a desk cannot type, in small type at the picture's edge */
};

struct yk_words {
    bool has_player;   /* other drivers show only YK_TOPIC_NAME, if anything */
    bool is_quiet;     /* only YK_TOPIC_NAME is wanted (driver.words) */
    bool has_logo;     /* it stands for YK_TOPIC_NO_SOURCE (driver.logo) */
    bool has_fallback; /* it comes in place of YK_TOPIC_TROUBLE */
    bool is_desk;
    bool awaits_computer;             /* the desk hides the picture of the last one */
    bool has_keyboard_notice;         /* there is a text for YK_TOPIC_KEYBOARD */
    bool is_watching;                 /* that text is shown without delay */
    yk_time notice_since;             /* of any other such text; 0: there is none */
    yk_time identify_until;           /* 0: nobody looks for this node */
    bool is_identified;               /* the screen shows the name, and the core was told */
    enum yk_topic topic;              /* of the last text */
    uint64_t name_stamp;              /* of the name setting at that time */
    struct yk_version version;        /* of the last pairing */
    yk_time missing_since;            /* the picture; 0: it is there */
    char web_ui[YK_WORDS_WEB_UI_MAX]; /* where that is, on a first box; else "" */
    yk_time web_ui_until;             /* it is shown over a picture until then */
    bool shows_web_ui;                /* the last text had the current one */
};

/* `driver` is that member of the configuration. */
void yk_words_init(struct yk_words *words, const json_t *driver);
/* Takes note of the line that says where the web UI is. True if it goes with the topic now. */
bool yk_words_add_web_ui(struct yk_words *words, enum yk_topic topic, const char *line,
                         yk_time now);
/* Chooses the topic. Call this at least once a second. */
enum yk_topic yk_words_choose(struct yk_words *words, const struct yk_node_view *view, yk_time now);
