/* mp4.h - writes one track as fragmented MP4, with a record for its header and for each frame. */
#pragma once

#include <libavformat/avformat.h>

#include "gateway/record.h"

/* Returns a muxer whose times count `rate` per second. The caller completes the parameters of its
 * only stream, and frees it with yk_mp4_close. */
AVFormatContext *yk_mp4_create(enum AVCodecID codec, int rate, struct yk_slice extradata);
void yk_mp4_close(AVFormatContext **muxer);
/* These add a record of this type to `out`. They exit if libavformat refuses. */
void yk_mp4_write_header(AVFormatContext *muxer, enum yk_gateway_record_type type,
                         struct yk_bytes *out);

struct yk_mp4_frame {
    enum yk_gateway_record_type type;
    struct yk_slice bytes;
    int64_t dts, pts, duration; /* each frame must start where the last one has ended */
};

void yk_mp4_write_frame(AVFormatContext *muxer, struct yk_mp4_frame frame, struct yk_bytes *out);
