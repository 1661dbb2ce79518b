#include "drivers/jap/tuner.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* ---- reports, and the time of the next poll */

/* Returns 0.75 to 1.25 of the poll interval, from its own random generator (splitmix64). */
static yk_time next_poll(struct yk_jap_tuner *tuner)
{
    bool is_idle = tuner->goal == YK_JAP_LEAVE && tuner->health == YK_FAULT_NONE;
    yk_time interval = is_idle ? YK_JAP_IDLE_POLL : YK_JAP_POLL;
    uint64_t z = tuner->random += UINT64_C(0x9e3779b97f4a7c15);

    z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
    z ^= z >> 31;
    return interval * 3 / 4 + z % (interval / 2);
}

static void watch(struct yk_jap_tuner *tuner, yk_time now)
{
    tuner->step = YK_JAP_WATCH;
    tuner->due = now + next_poll(tuner);
    if (tuner->role == YK_ROLE_PRODUCER) {
        tuner->known = false; /* each poll starts with the description, which has the status */
    }
}

__attribute__((format(printf, 4, 5))) static void set_detail(struct yk_jap_tuner *tuner,
                                                             enum yk_report status,
                                                             enum yk_fault fault,
                                                             const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(tuner->detail, sizeof tuner->detail, format, arguments);
    va_end(arguments);
    tuner->status = status;
    tuner->fault = fault;
    tuner->event_log = true;
}

/* Ends an attempt or a poll that failed; `detail` has the reason already. */
static void failed(struct yk_jap_tuner *tuner, enum yk_jap_fate fate, yk_time now)
{
    tuner->lost = fate == YK_JAP_INVALID || fate == YK_JAP_UNSENT;
    if (tuner->lost) {
        tuner->known = false; /* the next answer may come from another device, or after a restart */
    }
    tuner->status_polls = 0;
    tuner->dark_since = 0;
    watch(tuner, now);
}

/* Records that the device cannot be used. Without a goal there is no route to report on. */
__attribute__((format(printf, 3, 4))) static void
set_health(struct yk_jap_tuner *tuner, enum yk_fault fault, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(tuner->health_detail, sizeof tuner->health_detail, format, arguments);
    va_end(arguments);
    tuner->health = fault;
    if (tuner->goal != YK_JAP_LEAVE) {
        set_detail(tuner, YK_REPORT_ERROR, fault, "%s", tuner->health_detail);
    }
}

/* Stores the goal with its description, "channel 7 (239.92.0.7)" or "park channel 9999". */
static void describe_goal(struct yk_jap_tuner *tuner, enum yk_jap_goal goal, uint16_t channel,
                          const char *text)
{
    if (tuner->want != channel) {
        tuner->dark_since = 0;
    }
    tuner->goal = goal;
    tuner->want = channel;
    snprintf(tuner->what, sizeof tuner->what, "%s", text);
}

void yk_jap_tuner_init(struct yk_jap_tuner *tuner, enum yk_role role, const char *host,
                       uint64_t seed)
{
    memset(tuner, 0, sizeof *tuner);
    tuner->role = role;
    tuner->host = host;
    tuner->random = seed;
    tuner->goal = YK_JAP_LEAVE;
    tuner->step = YK_JAP_WATCH;
    tuner->status = YK_REPORT_IDLE;
}

/* ---- goals */

static void begin(struct yk_jap_tuner *tuner, yk_time now)
{
    tuner->step = YK_JAP_CHECK;
    tuner->due = now;
}

/* True when work towards this goal is already in progress. */
static bool is_under_way(const struct yk_jap_tuner *tuner, enum yk_jap_goal goal, uint16_t channel)
{
    return tuner->goal == goal && tuner->want == channel && tuner->step != YK_JAP_WATCH;
}

/* True when the last report was that of a device on its channel, with or without an input. */
static bool is_on_channel(const struct yk_jap_tuner *tuner)
{
    return tuner->status == YK_REPORT_ACTIVE || tuner->fault == YK_FAULT_NO_STREAM ||
           (tuner->input != YK_FAULT_NONE && tuner->fault == tuner->input);
}

/* True while a decoder is only polled on the channel that it has reached. */
static bool is_showing(const struct yk_jap_tuner *tuner)
{
    return tuner->role == YK_ROLE_CONSUMER && tuner->goal == YK_JAP_TUNE &&
           tuner->step == YK_JAP_WATCH && is_on_channel(tuner);
}

static void reset_drift(struct yk_jap_tuner *tuner, enum yk_jap_goal goal, uint16_t channel)
{
    if (tuner->goal != goal || tuner->want != channel) {
        tuner->left = 0;
        tuner->hold = 0;
    }
}

void yk_jap_tuner_tune(struct yk_jap_tuner *tuner, const struct yk_jap_media *media, yk_time now)
{
    bool same = tuner->goal == YK_JAP_TUNE && tuner->want == media->channel;

    if (same && is_on_channel(tuner)) {
        tuner->event_log = true;
        return;
    }
    if (!is_under_way(tuner, YK_JAP_TUNE, media->channel)) {
        reset_drift(tuner, YK_JAP_TUNE, media->channel);
        begin(tuner, now);
    }
    describe_goal(tuner, YK_JAP_TUNE, media->channel, media->text);
    if (tuner->status != YK_REPORT_PENDING || !same) {
        set_detail(tuner, YK_REPORT_PENDING, YK_FAULT_NONE, "%s: requested %s", tuner->host,
                   tuner->what);
    }
    tuner->event_log = true;
}

/* Reports nothing until the result is known: a detach has one answer. */
void yk_jap_tuner_park(struct yk_jap_tuner *tuner, uint16_t channel, yk_time now)
{
    char text[YK_JAP_MEDIA_TEXT_MAX];

    if (!is_under_way(tuner, YK_JAP_PARK, channel)) {
        reset_drift(tuner, YK_JAP_PARK, channel);
        begin(tuner, now);
    }
    snprintf(text, sizeof text, "park channel %u", channel);
    describe_goal(tuner, YK_JAP_PARK, channel, text);
    set_detail(tuner, YK_REPORT_PENDING, YK_FAULT_NONE, "%s: requested %s", tuner->host,
               tuner->what);
    tuner->event_log = false;
}

void yk_jap_tuner_leave(struct yk_jap_tuner *tuner, yk_time now)
{
    if (tuner->goal != YK_JAP_LEAVE) {
        tuner->goal = YK_JAP_LEAVE;
        watch(tuner, now);
    }
    set_detail(tuner, YK_REPORT_IDLE, YK_FAULT_NONE, "%s", "");
}

void yk_jap_tuner_refuse(struct yk_jap_tuner *tuner, const char *reason, yk_time now)
{
    yk_jap_tuner_leave(tuner, now);
    set_detail(tuner, YK_REPORT_ERROR, YK_FAULT_BAD_MEDIA, "%s", reason);
}

/* ---- the next request */

yk_time yk_jap_tuner_deadline(const struct yk_jap_tuner *tuner)
{
    bool is_stopped = tuner->goal == YK_JAP_LEAVE && tuner->role == YK_ROLE_PRODUCER;

    return tuner->asked != 0 || is_stopped ? YK_TIME_NEVER : tuner->due;
}

bool yk_jap_tuner_is_switching(const struct yk_jap_tuner *tuner)
{
    return tuner->step != YK_JAP_WATCH;
}

bool yk_jap_tuner_is_free(const struct yk_jap_tuner *tuner)
{
    /* An encoder is not `known` between its polls. */
    bool is_encoder = tuner->role == YK_ROLE_PRODUCER && tuner->goal != YK_JAP_LEAVE &&
                      tuner->is_accepted && tuner->health == YK_FAULT_NONE;

    return (tuner->known || is_encoder) && tuner->asked == 0 && !yk_jap_tuner_is_switching(tuner);
}

bool yk_jap_tuner_next(struct yk_jap_tuner *tuner, yk_time now, enum yk_jap_ask *ask,
                       uint16_t *channel)
{
    if (now < yk_jap_tuner_deadline(tuner)) {
        return false;
    }
    *channel = tuner->want;
    if (!tuner->known || now - tuner->received > YK_JAP_SAME) {
        *ask = YK_JAP_ASK_DEVICE;
        tuner->known = false; /* set again when its description is accepted */
    } else if (tuner->step == YK_JAP_SET) {
        *ask = YK_JAP_ASK_SET;
        tuner->step = YK_JAP_SETTLE_DOWN;
        tuner->set_reason[0] = 0;
    } else if ((is_showing(tuner) || tuner->goal == YK_JAP_LEAVE) && tuner->channel_polls == 0) {
        *ask = YK_JAP_ASK_DEVICE;
    } else {
        *ask = YK_JAP_ASK_CHANNEL;
    }
    tuner->asked = *ask;
    return true;
}

/* ---- answers */

static void report_encoder(struct yk_jap_tuner *tuner, yk_time now)
{
    const struct yk_jap_device *device = &tuner->device;

    if (tuner->is_input_changing) {
        tuner->due = now + YK_JAP_INPUT_CONFIRM;
    } else if (tuner->input == YK_FAULT_NO_SIGNAL) {
        set_detail(tuner, YK_REPORT_ERROR, tuner->input,
                   "%s: has no input signal (status %.60s); check its HDMI cable, and that the "
                   "connected device is on",
                   tuner->host, device->status);
    } else if (tuner->input != YK_FAULT_NONE) {
        set_detail(tuner, YK_REPORT_ERROR, tuner->input,
                   "%s: is not sending (status %.60s); restart it", tuner->host, device->status);
    } else {
        set_detail(tuner, YK_REPORT_ACTIVE, YK_FAULT_NONE, "encoder %s, %s, status %s",
                   device->model, tuner->what, device->status[0] != 0 ? device->status : "unknown");
    }
}

static void report_decoder(struct yk_jap_tuner *tuner, yk_time now)
{
    if (tuner->dark_since != 0 && now - tuner->dark_since >= YK_JAP_VIDEO_GRACE) {
        set_detail(tuner, YK_REPORT_PENDING, YK_FAULT_NO_STREAM,
                   "%s: is on channel %u but has no video (status %.60s); check its switch port "
                   "and IGMP snooping, or restart it",
                   tuner->host, tuner->want, tuner->device.status);
    } else {
        set_detail(tuner, YK_REPORT_ACTIVE, YK_FAULT_NONE, "%s, verified", tuner->what);
    }
}

static void arrived(struct yk_jap_tuner *tuner, yk_time now)
{
    tuner->lost = tuner->check = tuner->is_retrying = false;
    if (!is_on_channel(tuner)) {
        tuner->arrived = now;
        tuner->channel_polls = 1; /* its status may still be that of the last channel */
    } else if (tuner->channel_polls > 0) {
        tuner->channel_polls--;
    }
    watch(tuner, now);
    if (tuner->goal == YK_JAP_PARK) {
        yk_jap_tuner_leave(tuner, now);
    } else if (tuner->role == YK_ROLE_PRODUCER) {
        report_encoder(tuner, now);
    } else {
        report_decoder(tuner, now);
    }
}

/* The first status counts at once; a change counts when it is read twice in a row. */
static void note_input(struct yk_jap_tuner *tuner, enum yk_fault input)
{
    tuner->is_input_changing =
        is_on_channel(tuner) && input != tuner->input && !tuner->is_input_changing;
    if (!tuner->is_input_changing) {
        tuner->input = input;
    }
}

/* A healthy decoder costs one request for each poll. One without video is asked for both its
 * status and its channel each time. */
static void note_video(struct yk_jap_tuner *tuner, yk_time now)
{
    bool has_video = tuner->device.input == YK_FAULT_NONE && !tuner->device.is_starting;

    if (has_video && tuner->dark_since == 0 && tuner->channel_polls == 0 && !tuner->is_retrying) {
        watch(tuner, now);
    }
    tuner->channel_polls = has_video ? YK_JAP_STATUS_EVERY - 1 : 1;
    tuner->dark_since = has_video ? 0 : tuner->dark_since != 0 ? tuner->dark_since : now;
}

/* The node's own device has described itself. Its channel is usually read next. */
static void on_device(struct yk_jap_tuner *tuner, const struct yk_jap_device *device, yk_time now)
{
    tuner->device = *device;
    tuner->known = true;
    tuner->due = now;
    if (tuner->goal == YK_JAP_LEAVE) {
        tuner->channel_polls = YK_JAP_IDLE_STATUS_EVERY - 1;
        if (tuner->health == YK_FAULT_NONE && !tuner->is_retrying) {
            watch(tuner, now);
        }
    } else if (tuner->role == YK_ROLE_PRODUCER) {
        note_input(tuner, tuner->device.input);
        if (tuner->step == YK_JAP_WATCH && tuner->status_polls > 0) {
            tuner->status_polls--;
            arrived(tuner, now);
        }
    } else if (is_showing(tuner)) {
        note_video(tuner, now);
    }
}

/* The device left its channel: it restarted, or somebody else switched it. The channel is set
 * again after a pause, which grows each time this happens. */
static void drifted(struct yk_jap_tuner *tuner, uint16_t channel, yk_time now)
{
    yk_time wait = YK_RETRY_MAX;

    tuner->left = now - tuner->arrived < YK_JAP_STEADY ? tuner->left + 1 : 1;
    if (tuner->left <= 5) {
        wait = YK_RETRY_MIN << (tuner->left - 1);
    }
    tuner->hold = now + wait;
    tuner->dark_since = 0;
    watch(tuner, now);
    if (tuner->left > 1) {
        set_detail(tuner, YK_REPORT_PENDING, YK_FAULT_WRONG_CHANNEL,
                   "%s: changed from %s to channel %u, %u times in a row: another system is also "
                   "switching it",
                   tuner->host, tuner->what, channel, tuner->left);
    } else {
        set_detail(tuner, YK_REPORT_PENDING, YK_FAULT_WRONG_CHANNEL,
                   "%s: changed from %s to channel %u; switching it back", tuner->host, tuner->what,
                   channel);
    }
}

static void command(struct yk_jap_tuner *tuner, yk_time now)
{
    tuner->step = YK_JAP_SET;
    tuner->due = now > tuner->hold ? now : tuner->hold;
}

/* The device has been switched and is still on another channel. */
static void still_elsewhere(struct yk_jap_tuner *tuner, uint16_t channel, yk_time now)
{
    if (now < tuner->settled) {
        tuner->due = now + YK_JAP_READ_BACK;
        return;
    }
    if (tuner->set_reason[0] != 0) {
        set_detail(tuner, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL,
                   "%s: is on channel %u, not %s; switching failed: it %s", tuner->host, channel,
                   tuner->what, tuner->set_reason);
    } else {
        set_detail(tuner, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL,
                   "%s: is on channel %u, not %s, although it returned OK; check that it uses "
                   "Unified mode, not VLAN switching",
                   tuner->host, channel, tuner->what);
    }
    failed(tuner, YK_JAP_ANSWERED, now);
}

static void found_elsewhere(struct yk_jap_tuner *tuner, uint16_t channel, yk_time now)
{
    if (tuner->role == YK_ROLE_PRODUCER) {
        set_detail(tuner, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL,
                   "%s: sends on channel %u, but %s is announced; change one to match", tuner->host,
                   channel, tuner->what);
        failed(tuner, YK_JAP_ANSWERED, now);
        return;
    }
    switch (tuner->step) {
    case YK_JAP_WATCH:
        if (is_on_channel(tuner)) {
            drifted(tuner, channel, now);
        } else if (tuner->lost) {
            command(tuner, now); /* it answers again */
        } else {
            watch(tuner, now);
        }
        break;
    case YK_JAP_CHECK:
    case YK_JAP_SET:
        command(tuner, now);
        break;
    case YK_JAP_SETTLE_DOWN:
        still_elsewhere(tuner, channel, now);
        break;
    }
}

static void on_channel(struct yk_jap_tuner *tuner, uint16_t channel, yk_time now)
{
    bool is_there = channel == tuner->want && !(tuner->check && tuner->step == YK_JAP_CHECK);
    bool is_unexpected =
        tuner->step == YK_JAP_CHECK && channel != tuner->channel && !tuner->is_just_accepted;

    tuner->channel = channel;
    tuner->health = YK_FAULT_NONE;
    tuner->is_retrying = false;
    if (tuner->goal == YK_JAP_LEAVE) {
        tuner->channel_polls -= tuner->channel_polls > 0;
        watch(tuner, now);
    } else if (is_there && is_unexpected) {
        /* It needs no command, so nothing else would notice that this is another device. */
        tuner->known = false;
    } else if (is_there) {
        tuner->status_polls = YK_JAP_CHANNEL_EVERY - 1;
        arrived(tuner, now);
    } else {
        found_elsewhere(tuner, channel, now);
    }
}

/* Only the channel that is read back counts. The answer to the command decides how long that may
 * take. */
static void on_command(struct yk_jap_tuner *tuner, const struct yk_jap_answer *answer, yk_time now)
{
    if (answer->fate == YK_JAP_INVALID) {
        tuner->check = true; /* until a later command is confirmed */
    }
    if (tuner->goal != YK_JAP_LEAVE) {
        tuner->due = now;
    }
    if (tuner->step != YK_JAP_SETTLE_DOWN) {
        return; /* the goal changed meanwhile */
    }
    tuner->settled = answer->fate == YK_JAP_REFUSED ? now : now + YK_JAP_SETTLE;
    snprintf(tuner->set_reason, sizeof tuner->set_reason, "%s", answer->reason);
    if (answer->fate == YK_JAP_UNSENT) {
        set_health(tuner, YK_FAULT_DEVICE_OFFLINE, "%s: %s", tuner->host, answer->reason);
        failed(tuner, answer->fate, now);
    }
}

static void on_failure(struct yk_jap_tuner *tuner, const struct yk_jap_answer *answer, yk_time now)
{
    if (tuner->step == YK_JAP_SETTLE_DOWN && now < tuner->settled) {
        tuner->due = now + YK_JAP_READ_BACK;
        return;
    }
    /* A healthy device that accepted the connection is probably just slow. */
    if (answer->fate == YK_JAP_INVALID && tuner->received != 0 && tuner->health == YK_FAULT_NONE &&
        !tuner->is_retrying && tuner->step != YK_JAP_SETTLE_DOWN) {
        tuner->is_retrying = true;
        tuner->known = false;
        tuner->due = now + YK_JAP_READ_BACK;
        return;
    }
    set_health(tuner,
               answer->fate == YK_JAP_REFUSED ? YK_FAULT_DEVICE_REFUSED : YK_FAULT_DEVICE_OFFLINE,
               "%s: %s", tuner->host, answer->reason);
    failed(tuner, answer->fate, now);
}

/* Ends a request that resulted in ASK_DEVICE. If it was for a switch, that is still to be sent. */
static void end_description(struct yk_jap_tuner *tuner, bool is_accepted)
{
    if (tuner->asked == YK_JAP_ASK_SET && tuner->step == YK_JAP_SETTLE_DOWN) {
        tuner->step = YK_JAP_SET;
    }
    tuner->asked = 0;
    tuner->is_accepted = is_accepted;
    tuner->known = tuner->known && is_accepted;
}

void yk_jap_tuner_reject(struct yk_jap_tuner *tuner, const char *reason, yk_time now)
{
    end_description(tuner, false);
    set_health(tuner, YK_FAULT_WRONG_DEVICE, "%s: %s", tuner->host, reason);
    failed(tuner, YK_JAP_UNSENT, now); /* the node's own device was not reached */
}

void yk_jap_tuner_postpone(struct yk_jap_tuner *tuner, yk_time now)
{
    end_description(tuner, false);
    tuner->due = now + YK_JAP_UNDECIDED_POLL;
}

void yk_jap_tuner_answer(struct yk_jap_tuner *tuner, const struct yk_jap_answer *answer,
                         yk_time now)
{
    if (answer->ask == YK_JAP_ASK_DEVICE) {
        end_description(tuner, answer->fate == YK_JAP_ANSWERED);
    }
    tuner->asked = 0;
    if (answer->fate == YK_JAP_ANSWERED || answer->fate == YK_JAP_REFUSED) {
        tuner->received = now;
    }
    if (answer->ask == YK_JAP_ASK_SET) {
        on_command(tuner, answer, now);
    } else if (answer->fate != YK_JAP_ANSWERED) {
        on_failure(tuner, answer, now);
    } else if (answer->ask == YK_JAP_ASK_DEVICE) {
        on_device(tuner, &answer->device, now);
    } else {
        on_channel(tuner, answer->channel, now);
    }
    tuner->is_just_accepted = answer->ask == YK_JAP_ASK_DEVICE && tuner->is_accepted;
}
