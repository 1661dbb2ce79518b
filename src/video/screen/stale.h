/* stale.h - decides when the last frame has stood for so long that it must be hidden, because
 * people would take it for live video. Does no I/O and has no clock. */
#pragma once

#include "media/protocol.h"

#define YK_STALE_AFTER (7 * YK_SECOND) /* later than a fallback, so that no black precedes it */

enum yk_frame_state {
    YK_FRAME_NONE, /* the screen shows the logo, or nothing yet */
    YK_FRAME_SHOWN,
    YK_FRAME_STALE
};

/* The next state while a stream is ordered. `age` is the time since the picture last moved,
 * whichever stream that was. */
enum yk_frame_state yk_stale_next(enum yk_frame_state state, const struct yk_screen_facts *facts,
                                  yk_time age);
