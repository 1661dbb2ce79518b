/* Ages an encoder with the source "test". At its first frame, the clock jumps ahead by $ENCODER_AGE_S,
 * and the pattern by $PATTERN_AGE_S. It logs each further pattern, which starts at 0. */
#include <dlfcn.h>
#include <libavformat/avformat.h>
#include <libavutil/time.h>
#include <stdlib.h>
#include <time.h>

static _Atomic int64_t clock_offset;

static int64_t microseconds_of(const char *variable)
{
    const char *seconds = getenv(variable);

    return seconds != NULL ? strtoll(seconds, NULL, 10) * AV_TIME_BASE : 0;
}

int64_t av_gettime_relative(void)
{
    struct timespec now;

    clock_gettime(CLOCK_MONOTONIC, &now);
    return clock_offset + (int64_t)now.tv_sec * AV_TIME_BASE + now.tv_nsec / 1000;
}

int av_read_frame(AVFormatContext *s, AVPacket *pkt)
{
    static int patterns;
    int (*read_frame)(AVFormatContext *, AVPacket *);
    int result;

    *(void **)&read_frame = dlsym(RTLD_NEXT, "av_read_frame");
    if (s->opaque == NULL) {
        s->opaque = &patterns;
        fprintf(stderr, "pattern %d\n", ++patterns);
    }
    clock_offset = microseconds_of("ENCODER_AGE_S");
    result = read_frame(s, pkt);
    if (result >= 0 && patterns == 1) {
        pkt->pts += av_rescale_q(microseconds_of("PATTERN_AGE_S"), AV_TIME_BASE_Q,
                                 s->streams[pkt->stream_index]->time_base);
        pkt->dts = pkt->pts;
    }
    return result;
}
