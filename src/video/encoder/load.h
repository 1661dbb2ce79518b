/* load.h - notices a source that keeps dropping frames because its host is too slow. */
#pragma once

#include <stdbool.h>

/* Zero this at the start. */
struct yk_load {
    int sent, dropped; /* frames in the current second */
    int slow_seconds;
    bool is_too_slow;
};

/* Counts one frame that was sent, and those that were dropped after it. */
void yk_load_count(struct yk_load *load, int dropped, double frame_rate);
/* The same for a live source, whose overload is reported at once. `input` names it. */
void yk_load_count_live(struct yk_load *load, int dropped, double frame_rate, const char *input);
