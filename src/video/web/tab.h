/* tab.h - the browser's one tab: its state, kept current by the browser's events, and the answers
 * to its dialogs, requests and login prompts. */
#pragma once

#include "web/devtools.h"
#include "web/requests.h"

struct yk_tab {
    /* Set by the owner, with the sockets of `devtools`; the rest starts as zero. */
    struct yk_devtools devtools;
    struct yk_requests requests;
    const char *language;      /* "": the browser's own */
    bool shows_as_is;          /* see media/page.h */
    void (*before_load)(void); /* returns when the picture may change */

    char session[YK_DEVTOOLS_ID_SIZE];
    char frame[YK_DEVTOOLS_ID_SIZE];  /* the main frame */
    char loader[YK_DEVTOOLS_ID_SIZE]; /* of its document */
    struct yk_page_address requested; /* for the main frame, last */
    json_t *sessions;                 /* by frame, for those that run in another process */
    uint64_t retry_at;                /* from the Retry-After of a page that failed */
    /* By request, while it loads. */
    json_t *awaited; /* the parts that its own server has not finished */
    json_t *silent;  /* the scripts and styles that another server has not begun to send */

    bool is_loading; /* when it or `has_crashed` is set, a wait ends */
    bool has_crashed;
    bool is_blank;
    bool is_parsed;
    bool has_content; /* some text or image is drawn */
    bool has_stopped; /* the document and its images have loaded, or failed */
    bool is_idle;     /* its requests have paused for half a second */
};

/* `width` and `height` are in CSS pixels. */
bool yk_tab_attach(struct yk_tab *tab, int width, int height, uint64_t deadline);
/* Makes the `silent` requests fail that are overdue. False if there are none. */
bool yk_tab_abandon_silent(struct yk_tab *tab);
/* Clears `is_loading`. */
void yk_tab_end_load(struct yk_tab *tab);
/* Returns the reply, as yk_devtools_call does. */
json_t *yk_tab_navigate(struct yk_tab *tab, const char *url, uint64_t deadline);
