#include "control/core/schedules/catch_up.h"

#include "control/core/switching/choices.h"

/* A stamp comes from its sender's clock. One that is ahead must not stop a punctual run, nor all
 * later ones. */
#define PUNCTUAL_MS 2000
#define STAMP_AHEAD_MAX_MS (60 * YK_MINUTE_MS)

void yk_timeline_begin(struct yk_timeline *timeline, const struct yk_control *control)
{
    timeline->began_at = control->now;
    timeline->first_request = timeline->last_request = control->last_request;
    timeline->count = 0;
}

void yk_timeline_update(struct yk_timeline *timeline, const struct yk_control *control)
{
    if (control->last_request == timeline->last_request) {
        return;
    }

    json_int_t wall_minute = yk_control_wall_ms(control) / YK_MINUTE_MS;
    struct yk_timeline_minute *minute =
        &timeline->minutes[(timeline->count + YK_TIMELINE_MINUTES - 1) % YK_TIMELINE_MINUTES];

    if (timeline->count == 0 || minute->wall_minute != wall_minute) {
        minute = &timeline->minutes[timeline->count++ % YK_TIMELINE_MINUTES];
        minute->wall_minute = wall_minute;
        minute->request_before = timeline->last_request;
    }
    minute->last_at = control->now;
    timeline->last_request = control->last_request;
}

/* The highest request that is certainly older than `due_ms`. */
static json_int_t request_at(const struct yk_timeline *timeline, const struct yk_control *control,
                             json_int_t due_ms)
{
    json_int_t wall_ms = yk_control_wall_ms(control);
    yk_time age = yk_time_of_ms((uint64_t)(wall_ms - due_ms));
    json_int_t request = timeline->last_request;

    if (age > control->now - timeline->began_at) {
        /* Numbers that a clock has once pushed into the future say nothing about time. */
        return due_ms < timeline->first_request && timeline->first_request <= wall_ms
                   ? due_ms
                   : timeline->first_request;
    }
    for (uint64_t i = timeline->count; i > 0 && timeline->count - i < YK_TIMELINE_MINUTES; i--) {
        const struct yk_timeline_minute *minute = &timeline->minutes[(i - 1) % YK_TIMELINE_MINUTES];

        if (minute->last_at < control->now - age) {
            break;
        }
        request = minute->request_before;
    }
    return request;
}

json_t *yk_changed_screens(struct yk_control *control, const struct yk_timeline *timeline,
                           json_int_t due_ms, json_int_t stamp, bool is_exact)
{
    json_int_t wall_ms = yk_control_wall_ms(control);
    const struct yk_choice_time time = {
        .request = request_at(timeline, control, due_ms),
        .due_ms = due_ms,
        .run_stamp = stamp,
        .last_stamp = wall_ms - due_ms > PUNCTUAL_MS ? wall_ms + STAMP_AHEAD_MAX_MS : 0};
    json_t *screens = json_object();

    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        json_int_t changes = yk_choices_since(control, *at, time);

        if (changes != 0) {
            json_object_set_new(screens, yk_device_id(*at),
                                json_integer(is_exact ? changes : YK_SPARED_ALL));
        }
    }
    return screens;
}
