/* v4l2_format.h - selects a device's pixel format, size and frame rate. */
#pragma once

#include <libavcodec/avcodec.h>

#include "encoder/capture/v4l2_signal.h"
#include "media/encoder_settings.h"

struct yk_v4l2_encoding {
    uint32_t fourcc;
    enum AVCodecID codec;
    enum AVPixelFormat pixel_format; /* of raw video */
};

struct yk_v4l2_format {
    struct v4l2_pix_format pix;
    const struct yk_v4l2_encoding *encoding;
    AVRational pixel_aspect;
    double frame_rate; /* as the device announces it, in frames, not fields; 0: unknown */
    bool is_bottom_field_first;
    bool has_fallback; /* "auto" chose raw video, and the device also lists compressed video */
};

/* Returns 0 or a libav error: AVERROR_DECODER_NOT_FOUND if the device has no supported format.
 * `avoids_raw` selects the fallback. */
int yk_v4l2_format_select(struct yk_v4l2_format *format, const struct yk_v4l2 *device,
                          const struct yk_signal *signal, const struct yk_encoder_settings *wanted,
                          bool avoids_raw);
/* Selects another listed size, with the same encoding and rate. The device must not have been
 * started since it was opened. AVERROR(EINVAL) if the driver takes another mode. */
int yk_v4l2_format_resize(struct yk_v4l2_format *format, const struct yk_v4l2 *device,
                          const struct yk_signal *signal, struct v4l2_area size);
/* True if the driver now reports another size, pixel format or color space. */
bool yk_v4l2_format_has_changed(const struct yk_v4l2_format *format, const struct yk_v4l2 *device);
