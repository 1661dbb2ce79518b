#include "encoder/file/ticks.h"

#include <math.h>

#define SECOND 1e6

void yk_ticks_start(struct yk_ticks *ticks, const struct yk_video_format *format, int64_t time)
{
    *ticks = (struct yk_ticks){
        .format = *format, .origin = time, .period = (int64_t)(SECOND / format->frame_rate)};
}

int64_t yk_ticks_time(const struct yk_ticks *ticks)
{
    return ticks->origin + llround((double)ticks->count * SECOND / ticks->format.frame_rate);
}

/* Without the phase, frames whose rounded timestamps fall close to the boundary between two ticks
 * would be repeated and dropped in turn. */
bool yk_ticks_follow(struct yk_ticks *ticks, const struct yk_video_format *format, int64_t lead)
{
    bool has_changed = !yk_video_format_is_same(format, &ticks->format);

    if (has_changed) {
        yk_ticks_start(ticks, format, yk_ticks_time(ticks));
    }
    if (!ticks->is_aligned) {
        ticks->is_aligned = true;
        ticks->phase = llround(remainder((double)lead, (double)ticks->period));
    }
    return has_changed;
}

/* The quarter period absorbs rounded timestamps. */
int64_t yk_ticks_position(const struct yk_ticks *ticks, int64_t start)
{
    return yk_ticks_time(ticks) - start + ticks->phase + ticks->period / 4;
}
