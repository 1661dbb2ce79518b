/* presentation.h - sends the records of one presentation, each when it is due. */
#pragma once

#include "encoder/source.h"
#include "media/presenting.h"

/* How often a Laptop source repeats its picture, fills its sound and reads keyframe requests. */
#define YK_SHARE_TICK_MS 20

/* Returns when the presentation that `start` announces has ended, and tells `server` the reason.
 * The output keeps its picture until the first frame, which restarts it with `format`. */
void yk_presentation_play(const struct yk_source *source, const struct yk_output_format *format,
                          int server, struct yk_presenting_message start, int pipe);
