/* backdrop.h - chooses what shows through a transparent still image, so that its text can be read. */
#pragma once

#include <libavutil/frame.h>

/* Blends the frame onto white if its outlines are mostly dark, and onto grey if they are both dark
 * and light. Otherwise yk_convert's black will do. Returns 0 or a libav error. */
int yk_backdrop_add(AVFrame *frame);
