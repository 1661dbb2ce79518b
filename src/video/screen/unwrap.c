/* unwrap.c - gives mpv timestamps that never wrap. Those of MPEG-TS do every 26.5 hours.
 * libavformat corrects only one wrap, and at the next, mpv stops its picture and its sound for
 * seconds. mpv's own demuxer-lavf-linearize-timestamps shifts each track by a different time.
 *
 * The dynamic linker searches this module before its libraries, so libmpv calls this av_read_frame
 * instead of libavformat's. */
#include <assert.h>
#include <dlfcn.h>
#include <libavformat/avformat.h>

#include "screen/ts/selector.h"

static int (*library_read_frame)(AVFormatContext *context, AVPacket *packet);
/* mpv reads each stream in a new thread. Subtitles may have any timestamps, so the video leads. */
static _Thread_local int64_t video_timestamp = AV_NOPTS_VALUE;

__attribute__((constructor)) static void find_library(void)
{
    void *function = dlsym(RTLD_NEXT, "av_read_frame");

    memcpy(&library_read_frame, &function, sizeof function);
}

/* Adds the number of wraps that brings it closest to the video. */
static int64_t unwrap(int64_t timestamp)
{
    if (timestamp == AV_NOPTS_VALUE || video_timestamp == AV_NOPTS_VALUE) {
        return timestamp;
    }
    return timestamp + ((video_timestamp - timestamp + YK_TS_WRAP / 2) & -YK_TS_WRAP);
}

__attribute__((visibility("default"))) int av_read_frame(AVFormatContext *s, AVPacket *pkt)
{
    int result;

    assert(library_read_frame != NULL);
    result = library_read_frame(s, pkt);
    if (result < 0) {
        return result;
    }
    pkt->pts = unwrap(pkt->pts);
    pkt->dts = unwrap(pkt->dts);
    if (pkt->stream_index == YK_SLOT_VIDEO && pkt->pts != AV_NOPTS_VALUE) {
        video_timestamp = pkt->pts;
    }
    return result;
}
