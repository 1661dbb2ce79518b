#include "screen/dropper.h"

#define LOOKAHEAD_FRAMES 2 /* the next one to draw, and the one that ends it */

void yk_dropper_start(struct yk_dropper *dropper)
{
    *dropper = (struct yk_dropper){.kept_frames = dropper->kept_frames};
}

/* Threads, filters and hardware hold back frames that we would count as waiting. Each frame would
 * then be late, and mpv would draw only ten a second. */
void yk_dropper_see(struct yk_dropper *dropper, struct yk_dropper_sample sample)
{
    if (sample.is_starved && dropper->is_dropping) {
        dropper->kept_frames++;
    }
    if (sample.is_new_position && sample.frames < dropper->kept_frames) {
        dropper->kept_frames = sample.frames;
    }
    dropper->is_dropping = sample.frames >= dropper->kept_frames + LOOKAHEAD_FRAMES;
}
