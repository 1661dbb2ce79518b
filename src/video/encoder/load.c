#include "encoder/load.h"

#include <libavutil/common.h>
#include <math.h>

#include "encoder/status.h"

#define SLOW_PERCENT 20 /* of the frames of one second, dropped */
#define SLOW_SECONDS 4  /* until that is reported, and until the report is withdrawn */

/* A single stall counts as one second, however long it was. */
void yk_load_count(struct yk_load *load, int dropped, double frame_rate)
{
    bool is_slow;

    load->sent++;
    load->dropped += FFMIN(dropped, (int)ceil(frame_rate));
    if (load->sent + load->dropped < frame_rate) {
        return;
    }
    is_slow = 100 * load->dropped > SLOW_PERCENT * frame_rate;
    load->slow_seconds = av_clip(load->slow_seconds + (is_slow ? 1 : -1), 0, SLOW_SECONDS);
    if (load->slow_seconds == 0 || load->slow_seconds == SLOW_SECONDS) {
        load->is_too_slow = is_slow;
    }
    load->sent = load->dropped = 0;
}

void yk_load_count_live(struct yk_load *load, int dropped, double frame_rate, const char *input)
{
    struct yk_failure overload;
    bool was_too_slow = load->is_too_slow;

    yk_load_count(load, dropped, frame_rate);
    if (load->is_too_slow != was_too_slow) {
        yk_fail(&overload, YK_FAULT_SOURCE_TOO_SLOW, "lower driver.size or driver.frame_rate",
                "%s: this host is too slow to encode every frame", input);
        yk_status_overload(load->is_too_slow ? &overload : NULL);
    }
}
