/* failover.h - decides when a screen shows its fallback source, and when it returns to its paired
 * source (ADR 51). Does no I/O and has no clock. */
#pragma once

#include "media/reception.h"

#define YK_FAILOVER_JOIN (3 * YK_SECOND)       /* without a picture, until the fallback is joined */
#define YK_FAILOVER_DELAY (5 * YK_SECOND)      /* until it is shown; also the shortest wait */
#define YK_FAILOVER_WAIT_MAX (120 * YK_SECOND) /* between two attempts to play a stream */
#define YK_FAILOVER_ATTEMPT_MAX (20 * YK_SECOND) /* for a stream that pauses, like a slide show */
#define YK_FAILOVER_STABLE (60 * YK_SECOND)      /* of pictures, until failures are forgotten */

enum yk_failover_phase {
    YK_FAILOVER_SOURCE,   /* the player has the paired source, if there is one */
    YK_FAILOVER_FALLBACK, /* it has the fallback */
    YK_FAILOVER_TRIAL     /* it has the paired source, but still shows the fallback's last frame */
};

struct yk_failover_input {
    bool has_fallback; /* and a player for it */
    /* Datagrams arrive. This is needed only for a stream that the player does not have. */
    bool source_arrives, fallback_arrives;
    bool is_off_hours; /* the source announces that it sends only black */
    /* Of the stream that the player has: */
    enum yk_reception reception;
    yk_time picture_at;   /* its newest picture; 0: none */
    yk_time key_interval; /* between its last two keyframes; 0: unknown */
};

struct yk_failover {
    enum yk_failover_phase phase;
    bool wants_fallback; /* its group has to be joined */
    bool is_showing;     /* the fallback is on the screen, or is about to be */
    bool has_failed;     /* the fallback is needed, but gives no picture */
    bool is_available;   /* there is a fallback, and it has not failed */
    bool is_planned;     /* it is in use because of the source's hours, so nothing is wrong */

    yk_time since;        /* the start of this phase, or the last change of source */
    yk_time picture_at;   /* the newest picture since then; 0: none */
    yk_time starting_at;  /* when the player last waited for a keyframe, since then; 0: never */
    yk_time key_interval; /* of the source; 0: unknown */
    /* The source's datagrams have to arrive for so long before it is tried. With 0, they must be
     * left in the socket, because they may begin with a keyframe. */
    yk_time return_wait;
    yk_time steady_since, first_arrival; /* of those datagrams, in this phase; 0: none */
    yk_time relapse_until;               /* a failure before this doubles `return_wait` */
    yk_time retry_wait;                  /* between attempts at the fallback; 0: none has failed */
    yk_time planned_until;               /* leaves time for the trial when the hours begin */
};

/* Starts again with the paired source. Call this first, and when the fallback changes. */
void yk_failover_reset(struct yk_failover *failover, yk_time now);
/* The screen was switched, or its source has appeared or has other media. */
void yk_failover_source_changed(struct yk_failover *failover, yk_time now);
/* Call this several times a second. `now` is never 0. */
void yk_failover_step(struct yk_failover *failover, const struct yk_failover_input *input,
                      yk_time now);
