/* dropper.h - decides when mpv may drop late frames (ADR 45). mpv drops a frame only if it has
 * decoded the next one, and waiting for that would delay live video and still pictures. So it looks
 * ahead only while the frame after the next has arrived. Does no I/O and has no clock. */
#pragma once

#include <stdbool.h>

/* Zero this once. */
struct yk_dropper {
    bool is_dropping;     /* the decision */
    bool has_position;    /* in the current stream */
    double position;      /* the timestamp of the last frame that mpv has drawn or dropped */
    unsigned kept_frames; /* that the decoder was found to hold back, beyond the expected ones */
};

struct yk_dropper_sample {
    unsigned frames;      /* that have arrived after `position`, and can be decoded */
    bool is_new_position; /* mpv has just reported it */
    bool is_starved;      /* the next frame is overdue, and mpv has no packet left to decode */
};

/* Call this for each stream. */
void yk_dropper_start(struct yk_dropper *dropper);
/* Call this for each new position, and whenever a frame may have arrived. */
void yk_dropper_see(struct yk_dropper *dropper, struct yk_dropper_sample sample);
