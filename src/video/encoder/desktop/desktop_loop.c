#include "encoder/desktop/desktop_loop.h"

#include <libavutil/time.h>

#include "encoder/audio_input.h"

int yk_desktop_loop_start(struct yk_desktop_loop *loop, struct yk_source *source)
{
    int error = yk_audio_input_start_output(source);

    loop->period = (int64_t)(AV_TIME_BASE / source->settings->frame_rate);
    loop->due = loop->earliest = av_gettime_relative();
    loop->has_sent = false;
    return error;
}

/* Drawing ends the wait at once. The pointer and keyframe requests are polled twice per period. */
int yk_desktop_loop_step(struct yk_desktop_loop *loop, struct yk_source *source)
{
    struct yk_grabber *grabber = &loop->grabber;
    enum yk_grab grab = YK_GRAB_IDLE;

    yk_sleep_until(loop->earliest);
    yk_grabber_wait(grabber, loop->due);

    int64_t now = av_gettime_relative();
    int error = loop->is_held ? 0 : yk_grabber_read(grabber, &grab);

    loop->due = FFMIN(loop->due, now);
    if (error == 0) {
        grabber->picture.frame->pts = now;
        error = grab == YK_GRAB_CHANGED || !loop->has_sent
                    ? yk_output_video(source->output, grabber->picture.frame)
                    : yk_output_rest(source->output, now);
        loop->has_sent = true;
    }
    if (yk_load_count_live(yk_output_load(source->output), av_gettime_relative() - loop->due,
                           now - loop->due, loop->name)) {
        loop->has_sent = false; /* in the new format, which a still picture needs too */
    }
    loop->earliest = FFMAX(yk_output_ready_at(source->output),
                           grab == YK_GRAB_REDRAWN ? loop->due + loop->period : 0);
    loop->due = FFMAX3(loop->due + loop->period / 2, loop->earliest, av_gettime_relative());
    return error;
}
