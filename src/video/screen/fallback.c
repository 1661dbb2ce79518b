#include "screen/fallback.h"

#include <sched.h>
#include <string.h>
#include <unistd.h>

#define THREADS_MAX 4
#define LATE_S 1.0 /* less than the delay at which the player restarts a stream */
#define LATE_WITHIN (120 * YK_SECOND)
#define LATE_STREAMS 2 /* one may be a stall that a restart fixes */

static bool is_given(const char *const *options, size_t count, const char *prefix)
{
    for (size_t i = 0; i < count; i++) {
        if (strncmp(options[i], prefix, strlen(prefix)) == 0) {
            return true;
        }
    }
    return false;
}

static unsigned useful_threads(void)
{
    cpu_set_t cores;
    int count = sched_getaffinity(0, sizeof cores, &cores) == 0 ? CPU_COUNT(&cores) : 1;

    return count < THREADS_MAX ? (unsigned)count : THREADS_MAX;
}

struct yk_fallback yk_fallback_plan(const char *const *options, size_t count)
{
    bool has_device = is_given(options, count, "audio-device=") || is_given(options, count, "ao=");

    return (struct yk_fallback){
        .has_device_option = has_device,
        .may_change_device = !has_device && access("/etc/asound.conf", F_OK) != 0,
        .must_detect_interlacing = !is_given(options, count, "deinterlace="),
        .threads = is_given(options, count, "vd-lavc-threads=") ? 0 : useful_threads(),
    };
}

/* PipeWire and PulseAudio point ALSA's "default" at a socket, which the sandbox denies.
 * "sysdefault" is what "default" would be without them. */
const char *yk_fallback_sound_device(struct yk_fallback *fallback, enum yk_playback_state cause)
{
    if (!fallback->may_change_device || cause != YK_PLAYBACK_FAILED) {
        return NULL;
    }
    fallback->may_change_device = false;
    return "alsa/sysdefault";
}

/* One thread is the default because each further frame thread delays the picture by a frame. Slice
 * threads would not, but they disable FFmpeg's H.264 error concealment: lost data turns green. */
unsigned yk_fallback_threads(struct yk_fallback *fallback, double delay_s, yk_time played)
{
    unsigned threads = fallback->threads;

    fallback->late_streams =
        delay_s > LATE_S && played < LATE_WITHIN ? fallback->late_streams + 1 : 0;
    if (fallback->late_streams < LATE_STREAMS) {
        return 0;
    }
    fallback->threads = 0;
    return threads;
}
