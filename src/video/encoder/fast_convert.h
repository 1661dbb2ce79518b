/* fast_convert.h - the common cases of convert.h, with libyuv instead of FFmpeg's filters. Each
 * function returns false if it does not apply, or lacks memory, and leaves the picture as it was. */
#pragma once

#include "encoder/convert.h"

/* Replaces a progressive frame with one in limited-range yuv420p, of the same size and matrix. RGB
 * gets the BT.601 matrix. The result owns its pixels, even if `frame` did not. */
bool yk_fast_repack(AVFrame *frame);
/* Does all that yk_convert does. Its scaler is coarser, so without `may_scale` it only halves. */
bool yk_fast_convert(AVFrame *frame, struct yk_size size, enum AVColorSpace matrix, bool may_scale);
