/* convert.h - turns a decoded video frame into what a viewer would display. Functions that return
 * int return 0 or a libav error. */
#pragma once

#include <stdbool.h>

#include "encoder/filter.h"
#include "encoder/video_format.h"

struct yk_size {
    int width, height;
};

/* Replaces `frame` with an upright, opaque, letterboxed frame of that size with square pixels, in
 * limited-range BT.709 yuv420p. `matrix` is AVCOL_SPC_BT709, or AVCOL_SPC_BT470BG for opaque frames
 * that are RGB or have that matrix. */
int yk_convert(struct yk_encoder_filter *filter, AVFrame *frame, int width, int height,
               enum AVColorSpace matrix);
/* That one of yk_convert's matrices for which the frame's colours need no mapping, or else
 * AVCOL_SPC_UNSPECIFIED. For RGB, it is BT.601. */
enum AVColorSpace yk_convert_own_matrix(const AVFrame *frame);
/* Removes the properties that conversion has applied, so that nothing applies them again. */
void yk_mark_converted(AVFrame *frame, enum AVColorSpace matrix);
/* The largest even size within the limits that has this aspect ratio. */
struct yk_size yk_convert_fit(double aspect, int width, int height);
/* The size of the picture between the bars of yk_convert. */
struct yk_size yk_convert_content_size(const AVFrame *frame, int width, int height);
/* Describes the content of which `frame` is a part. */
struct yk_content yk_content_of(const AVFrame *frame, double frame_rate, bool is_interlaced);
bool yk_is_hdr(const AVFrame *frame);

/* True from the first interlaced frame on, because the deinterlacer holds one frame back. */
bool yk_needs_deinterlacing(const struct yk_encoder_filter *deinterlacer, const AVFrame *frame);
/* Passes a frame to the deinterlacer; see yk_filter_receive. */
int yk_deinterlace(struct yk_encoder_filter *deinterlacer, const AVFrame *frame, bool keeps_fields);
