/* screen_internal.h - the state of screen.h. screen.c talks to the player, and screen_report.c
 * interprets its facts. */
#pragma once

#include "drivers/igmp/screen.h"
#include "drivers/igmp/viewer.h"

struct yk_igmp_stream {
    int socket; /* -1: none */
    struct yk_screen_selection selection;
};

struct yk_igmp_screen {
    uv_loop_t *loop;
    void *owner;
    void (*changed)(void *owner);
    void (*damaged)(void *owner);
    void (*undecryptable)(void *owner, const char *notice);
    struct yk_id node;
    bool is_browser;
    struct yk_link_hash link; /* this and the next two are zeroed unless `is_browser` */
    yk_time blank_after;
    struct yk_igmp_viewer viewer;
    struct sockaddr_un address;
    uv_timer_t timer;
    unsigned silent_ticks;                  /* of that timer, since the last facts */
    unsigned failed_ticks;                  /* since the player has last worked */
    uv_poll_t *connection;                  /* NULL: not connected */
    int fd;                                 /* the connection's socket */
    int error;                              /* why it is not connected */
    struct yk_igmp_stream source, fallback; /* the player gets the fallback, if there is one */
    bool is_clear;                          /* it gets no stream */
    uint64_t generation;                    /* number of the last order to play */
    struct yk_screen_request text;          /* the last one */
    struct yk_screen_request output;        /* order 0: not set yet */
    struct yk_screen_request message;       /* likewise */
    yk_time message_until;
    struct yk_tile tile;     /* of the source; the fallback is shown whole */
    struct yk_bezel bezel;   /* zeroed without a tile */
    struct yk_mode mode;     /* as chosen */
    bool has_display_server; /* the last player that reported cannot set a mode */
    struct yk_screen_tv tv;
    struct yk_screen_facts facts;
    uint64_t facts_at;                                  /* loop time in ms */
    struct yk_screen_facts counted;                     /* at the end of the last period */
    uint64_t counted_at;                                /* loop time in ms */
    uint64_t lost_percent, datagrams_per_s, bits_per_s; /* in that period */
    uint64_t shown_at;             /* loop time in ms when a picture was reported */
    char reported[YK_REFUSAL_MAX]; /* the last text of yk_igmp_screen_shows */
};

static inline const struct yk_igmp_stream *
yk_igmp_screen_stream(const struct yk_igmp_screen *screen)
{
    return screen->fallback.socket >= 0 ? &screen->fallback : &screen->source;
}

/* True if no player or gateway can show anything. One with a window may only lack its logo. */
static inline bool yk_igmp_screen_is_down(const struct yk_igmp_screen *screen)
{
    return screen->connection == NULL ||
           (screen->facts.trouble[0] != '\0' && screen->facts.output[0] == '\0');
}
