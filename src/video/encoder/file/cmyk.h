/* cmyk.h - applies the profile of a CMYK JPEG, which FFmpeg converts to RGB without it. */
#pragma once

#include <libavutil/frame.h>

/* If FFmpeg's `frame` has such a profile, decodes the file again, to sRGB and with a long side of
 * at least `side` if the file has one. Leaves any other frame as it is. */
void yk_cmyk_correct(AVFrame *frame, int fd, int side);
