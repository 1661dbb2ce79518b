#include "drivers/jap/tuner.h"

#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "drivers/jap/uptime.h"

/* ---- reports, and the time of the next poll */

static bool is_parked(const struct yk_jap_tuner *tuner)
{
    return tuner->goal == YK_JAP_PARK && tuner->status == YK_REPORT_IDLE;
}

bool yk_jap_tuner_is_idle(const struct yk_jap_tuner *tuner)
{
    return tuner->goal == YK_JAP_LEAVE || is_parked(tuner);
}

/* Returns 0.75 to 1.25 of the poll interval, from its own random generator (splitmix64). */
static yk_time next_poll(struct yk_jap_tuner *tuner)
{
    bool is_idle = yk_jap_tuner_is_idle(tuner) && tuner->health == YK_FAULT_NONE;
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
    if (fate == YK_JAP_UNSENT) {
        yk_jap_method_forget(&tuner->method);
    }
    tuner->status_polls = 0;
    tuner->dark_since = 0;
    watch(tuner, now);
}

/* Records that the device cannot be used. An idle one has no route to report on. */
__attribute__((format(printf, 3, 4))) static void
set_health(struct yk_jap_tuner *tuner, enum yk_fault fault, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(tuner->health_detail, sizeof tuner->health_detail, format, arguments);
    va_end(arguments);
    tuner->health = fault;
    if (!yk_jap_tuner_is_idle(tuner)) {
        set_detail(tuner, YK_REPORT_ERROR, fault, "%s", tuner->health_detail);
    }
}

void yk_jap_tuner_init(struct yk_jap_tuner *tuner, enum yk_role role, const char *host,
                       enum yk_jap_mode mode, uint64_t seed)
{
    memset(tuner, 0, sizeof *tuner);
    tuner->role = role;
    tuner->host = host;
    tuner->random = seed;
    tuner->goal = YK_JAP_LEAVE;
    tuner->step = YK_JAP_WATCH;
    tuner->status = YK_REPORT_IDLE;
    yk_jap_method_init(&tuner->method, mode);
}

/* ---- goals */

static void command(struct yk_jap_tuner *tuner, yk_time now)
{
    tuner->step = YK_JAP_SET;
    tuner->due = now > tuner->hold ? now : tuner->hold;
}

static void begin(struct yk_jap_tuner *tuner, yk_time now)
{
    tuner->step = YK_JAP_CHECK;
    tuner->due = now;
    /* No reading can save these commands, because the audio channel is never read. */
    if (yk_jap_method_is_pending(&tuner->method) && yk_jap_method_has_reading(&tuner->method)) {
        command(tuner, now);
    }
}

static bool wants(const struct yk_jap_tuner *tuner, uint16_t channel, uint16_t audio)
{
    return tuner->want == channel && tuner->want_audio == audio;
}

/* True when the last report was that of a device on its channel, with or without an input. */
static bool is_on_channel(const struct yk_jap_tuner *tuner)
{
    return tuner->status == YK_REPORT_ACTIVE || is_parked(tuner) ||
           tuner->fault == YK_FAULT_NO_STREAM ||
           (tuner->input != YK_FAULT_NONE && tuner->fault == tuner->input);
}

/* True while a decoder is only polled on the channel that it has reached. */
static bool is_showing(const struct yk_jap_tuner *tuner)
{
    return tuner->role == YK_ROLE_CONSUMER && tuner->goal == YK_JAP_TUNE &&
           tuner->step == YK_JAP_WATCH && is_on_channel(tuner);
}

/* True when the last switch was accepted, but nothing shows the device's video channel. */
static bool is_assumed(const struct yk_jap_tuner *tuner)
{
    return tuner->is_unconfirmed && !yk_jap_method_has_reading(&tuner->method);
}

/* Starts work towards a goal, unless that is in progress. `text` describes it. */
static void set_goal(struct yk_jap_tuner *tuner, enum yk_jap_goal goal, uint16_t channel,
                     uint16_t audio, const char *text, yk_time now)
{
    bool is_new = tuner->goal != goal || !wants(tuner, channel, audio);

    if (!wants(tuner, channel, audio) || (is_new && is_assumed(tuner))) {
        tuner->dark_since = 0;
        yk_jap_method_begin(&tuner->method);
        /* Only a command shows whether the device has an audio channel of its own. */
        tuner->check |= audio != channel && tuner->role == YK_ROLE_CONSUMER &&
                        tuner->method.mode == YK_JAP_MODE_AUTO;
    }
    if (is_new) {
        tuner->left = 0;
        tuner->hold = 0;
    }
    if (is_new || tuner->step == YK_JAP_WATCH) {
        begin(tuner, now);
    }
    tuner->goal = goal;
    tuner->want = channel;
    tuner->want_audio = audio;
    snprintf(tuner->what, sizeof tuner->what, "%s", text);
}

static void report_requested(struct yk_jap_tuner *tuner)
{
    set_detail(tuner, YK_REPORT_PENDING, YK_FAULT_NONE, "%s: requested %s", tuner->host,
               tuner->what);
}

void yk_jap_tuner_tune(struct yk_jap_tuner *tuner, const struct yk_jap_media *media, yk_time now)
{
    bool same = tuner->goal == YK_JAP_TUNE && wants(tuner, media->channel, media->audio_channel);

    if (same && is_on_channel(tuner)) {
        tuner->event_log = true;
        return;
    }
    set_goal(tuner, YK_JAP_TUNE, media->channel, media->audio_channel, media->text, now);
    if (tuner->status != YK_REPORT_PENDING || !same) {
        report_requested(tuner);
    }
    tuner->event_log = true;
}

/* Reports nothing until the result is known: a detach has one answer. */
void yk_jap_tuner_park(struct yk_jap_tuner *tuner, uint16_t channel, yk_time now)
{
    char text[YK_JAP_MEDIA_TEXT_MAX];

    snprintf(text, sizeof text, "park channel %u", channel);
    set_goal(tuner, YK_JAP_PARK, channel, channel, text, now);
    if (now < tuner->hold) { /* a new source must not wait for the end of this pause */
        tuner->event_log = true;
        return;
    }
    report_requested(tuner);
    tuner->event_log = false;
}

void yk_jap_tuner_reselect(struct yk_jap_tuner *tuner, yk_time now)
{
    if (is_on_channel(tuner) && is_assumed(tuner)) {
        tuner->dark_since = 0;
        yk_jap_method_begin(&tuner->method);
        begin(tuner, now);
        report_requested(tuner);
    }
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
        *ask = yk_jap_method_command(&tuner->method);
        *channel = *ask == YK_JAP_ASK_AUDIO ? tuner->want_audio : tuner->want;
        tuner->step = YK_JAP_SETTLE_DOWN;
    } else if ((is_showing(tuner) || yk_jap_tuner_is_idle(tuner)) && tuner->channel_polls == 0) {
        *ask = YK_JAP_ASK_DEVICE;
    } else {
        *ask =
            tuner->goal == YK_JAP_LEAVE ? YK_JAP_ASK_CHANNEL : yk_jap_method_read(&tuner->method);
    }
    tuner->asked = *ask;
    return true;
}

/* ---- answers */

static enum yk_fault warning_of(const struct yk_jap_tuner *tuner)
{
    return tuner->is_unconfirmed ? YK_FAULT_CHANNEL_UNCONFIRMED : YK_FAULT_NONE;
}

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
        set_detail(tuner, YK_REPORT_ACTIVE, warning_of(tuner), "encoder %s, %s%s, status %s",
                   device->model, tuner->what, tuner->is_unconfirmed ? " unconfirmed" : "",
                   device->status[0] != 0 ? device->status : "unknown");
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
        set_detail(tuner, YK_REPORT_ACTIVE, warning_of(tuner), "%s, %s", tuner->what,
                   tuner->is_unconfirmed ? "unconfirmed" : "verified");
    }
}

static void arrived(struct yk_jap_tuner *tuner, yk_time now)
{
    tuner->lost = tuner->check = tuner->is_retrying = false;
    yk_jap_method_succeeded(&tuner->method);
    if (!is_on_channel(tuner)) {
        tuner->arrived = now;
        tuner->channel_polls = 1; /* its status may still be that of the last channel */
    } else if (tuner->channel_polls > 0) {
        tuner->channel_polls--;
    }
    watch(tuner, now);
    if (tuner->goal == YK_JAP_PARK) {
        set_detail(tuner, YK_REPORT_IDLE, YK_FAULT_NONE, "%s", "");
        watch(tuner, now); /* at the idle interval */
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
    /* Without a reading, only the description shows a restart. */
    tuner->channel_polls = has_video && !tuner->is_unconfirmed ? YK_JAP_STATUS_EVERY - 1 : 1;
    tuner->dark_since = has_video ? 0 : tuner->dark_since != 0 ? tuner->dark_since : now;
}

/* Flexible mode's commands are sent again to a spare, after a restart, and once more if the device
 * was still starting then. */
static void note_restart(struct yk_jap_tuner *tuner, const struct yk_jap_device *device,
                         yk_time now)
{
    const struct yk_jap_device *last = &tuner->device;
    bool is_spare =
        yk_mac_is_set(last->parsed_mac) && !yk_mac_equal(last->parsed_mac, device->parsed_mac);
    bool has_restarted =
        (last->uptime_s != YK_JAP_UPTIME_UNKNOWN && device->uptime_s < last->uptime_s) ||
        (tuner->is_booting && !device->is_starting);
    bool was_flexible = tuner->method.mode == YK_JAP_FLEXIBLE;

    tuner->is_booting = device->is_starting &&
                        (tuner->is_booting || has_restarted || tuner->health != YK_FAULT_NONE);
    if (is_spare) {
        yk_jap_method_init(&tuner->method, tuner->method.setting);
    } else if (has_restarted) {
        yk_jap_method_forget(&tuner->method);
    }
    if ((is_spare || has_restarted) && was_flexible && tuner->goal != YK_JAP_LEAVE) {
        begin(tuner, now);
        tuner->dark_since = 0;
        if (is_on_channel(tuner)) {
            set_detail(tuner, YK_REPORT_PENDING, YK_FAULT_NONE, "%s: has restarted; requested %s",
                       tuner->host, tuner->what);
        }
    }
}

/* The node's own device has described itself. Its channel is usually read next. */
static void on_device(struct yk_jap_tuner *tuner, const struct yk_jap_device *device, yk_time now)
{
    if (tuner->role == YK_ROLE_CONSUMER) {
        note_restart(tuner, device, now);
    }
    tuner->device = *device;
    tuner->known = true;
    tuner->due = now;
    if (tuner->goal == YK_JAP_LEAVE) {
        tuner->channel_polls = YK_JAP_IDLE_STATUS_EVERY - 1;
        if (tuner->health == YK_FAULT_NONE && !tuner->is_retrying) {
            watch(tuner, now);
        }
    } else if (is_parked(tuner)) {
        tuner->channel_polls = YK_JAP_IDLE_STATUS_EVERY;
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
    /* Of a release, the node announces the cause only with an error. */
    enum yk_report status = tuner->goal == YK_JAP_PARK ? YK_REPORT_ERROR : YK_REPORT_PENDING;
    yk_time wait = YK_RETRY_MAX;

    tuner->left = now - tuner->arrived < YK_JAP_STEADY ? tuner->left + 1 : 1;
    if (tuner->left <= 5) {
        wait = YK_RETRY_MIN << (tuner->left - 1);
    }
    tuner->hold = now + wait;
    tuner->dark_since = 0;
    watch(tuner, now);
    if (tuner->left > 1) {
        set_detail(tuner, status, YK_FAULT_WRONG_CHANNEL,
                   "%s: changed from %s to channel %u, %u times in a row: another system is also "
                   "switching it",
                   tuner->host, tuner->what, channel, tuner->left);
    } else {
        set_detail(tuner, status, YK_FAULT_WRONG_CHANNEL,
                   "%s: changed from %s to channel %u; switching it back", tuner->host, tuner->what,
                   channel);
    }
}

/* `channel` is the one that the device is thought to be on, or YK_JAP_UNREAD. */
static void fail_switch(struct yk_jap_tuner *tuner, int channel, yk_time now)
{
    char found[32] = "did not confirm";

    if (channel != YK_JAP_UNREAD) {
        snprintf(found, sizeof found, "is on channel %d, not", channel);
    }
    if (tuner->set_reason[0] != 0) {
        set_detail(tuner, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL,
                   "%s: %s %s; switching failed: it %s", tuner->host, found, tuner->what,
                   tuner->set_reason);
    } else {
        set_detail(tuner, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL,
                   "%s: %s %s, although it returned OK; %s", tuner->host, found, tuner->what,
                   tuner->method.is_certain
                       ? "check driver.mode, and that it does not use VLAN switching"
                       : "if it is in Flexible mode, set driver.mode to \"flexible\"; otherwise "
                         "check that it does not use VLAN switching");
    }
    yk_jap_method_failed(&tuner->method);
    failed(tuner, YK_JAP_ANSWERED, now);
}

/* The device has been switched, and no reading shows the new channel. */
static void still_elsewhere(struct yk_jap_tuner *tuner, int channel, yk_time now)
{
    struct yk_jap_method *method = &tuner->method;

    if (method->tries_parameter || (now < tuner->settled && !yk_jap_method_is_exhausted(method))) {
        tuner->due = method->tries_parameter ? now : now + YK_JAP_READ_BACK;
        return;
    }
    switch (yk_jap_method_conclude(method, tuner->want, tuner->set_reason[0] == 0)) {
    case YK_JAP_TRY_FLEXIBLE:
        command(tuner, now);
        break;
    case YK_JAP_ASSUME:
        tuner->is_unconfirmed = true;
        arrived(tuner, now);
        break;
    case YK_JAP_GIVE_UP:
        fail_switch(
            tuner, channel != YK_JAP_UNREAD || method->is_certain ? channel : method->channel, now);
        break;
    }
}

static void found_elsewhere(struct yk_jap_tuner *tuner, int channel, yk_time now)
{
    if (tuner->role == YK_ROLE_PRODUCER) {
        set_detail(tuner, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL,
                   "%s: sends on channel %d, but %s is announced; change one to match", tuner->host,
                   channel, tuner->what);
        failed(tuner, YK_JAP_ANSWERED, now);
        return;
    }
    switch (tuner->step) {
    case YK_JAP_WATCH:
        if (is_on_channel(tuner) && !tuner->lost && channel != YK_JAP_UNREAD) {
            drifted(tuner, (uint16_t)channel, now);
        } else if (tuner->lost || is_on_channel(tuner)) {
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

/* Returns the device's channel, or YK_JAP_UNREAD if the answer does not tell. An encoder is never
 * switched, so its reading cannot be tested; in Flexible mode, it may be an old number. */
static int weigh(struct yk_jap_tuner *tuner, const struct yk_jap_answer *answer)
{
    int channel = answer->fate == YK_JAP_ANSWERED ? answer->channel : YK_JAP_UNREAD;
    bool is_trusted = yk_jap_method_weigh(&tuner->method, answer->ask, channel,
                                          tuner->goal != YK_JAP_LEAVE ? tuner->want : INT_MAX,
                                          tuner->step == YK_JAP_SETTLE_DOWN);

    if (tuner->role == YK_ROLE_PRODUCER) {
        is_trusted = tuner->method.setting != YK_JAP_FLEXIBLE || channel == tuner->want;
    }
    return is_trusted ? channel : YK_JAP_UNREAD;
}

/* True when nothing is left to do for the goal. */
static bool is_reached(const struct yk_jap_tuner *tuner, int channel)
{
    if (tuner->role == YK_ROLE_PRODUCER) {
        return channel == tuner->want || channel == YK_JAP_UNREAD;
    }
    if (yk_jap_method_is_pending(&tuner->method) || (tuner->check && tuner->step == YK_JAP_CHECK)) {
        return false;
    }
    return channel == tuner->want || (tuner->step != YK_JAP_SETTLE_DOWN &&
                                      yk_jap_method_may_assume(&tuner->method, tuner->want));
}

static void on_channel(struct yk_jap_tuner *tuner, const struct yk_jap_answer *answer, yk_time now)
{
    int last = tuner->method.channel, channel = weigh(tuner, answer);
    bool is_there = is_reached(tuner, channel);
    bool is_unexpected =
        tuner->step == YK_JAP_CHECK && last != tuner->method.channel && !tuner->is_just_accepted;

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
        tuner->is_unconfirmed = channel == YK_JAP_UNREAD || tuner->method.lost == YK_JAP_ASK_AUDIO;
        arrived(tuner, now);
    } else {
        found_elsewhere(tuner, channel, now);
    }
}

/* `channel -v` or `channel -a` was refused. The first is no news if the mode was only a guess. */
static void on_cli_refusal(struct yk_jap_tuner *tuner, const struct yk_jap_answer *answer,
                           yk_time now)
{
    if (answer->ask == YK_JAP_ASK_AUDIO) {
        set_detail(tuner, YK_REPORT_ERROR, YK_FAULT_WRONG_CHANNEL,
                   "%s: did not switch its audio to channel %u: it %s", tuner->host,
                   tuner->want_audio, answer->reason);
        failed(tuner, answer->fate, now);
    } else if (tuner->method.is_certain) {
        fail_switch(tuner, YK_JAP_UNREAD, now);
    } else {
        tuner->set_reason[0] = 0;
        fail_switch(tuner, tuner->method.channel, now);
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
    if (answer->ask != YK_JAP_ASK_AUDIO || tuner->method.lost == 0) {
        snprintf(tuner->set_reason, sizeof tuner->set_reason, "%s", answer->reason);
    }
    if (answer->fate == YK_JAP_UNSENT) {
        set_health(tuner, YK_FAULT_DEVICE_OFFLINE, "%s: %s", tuner->host, answer->reason);
        failed(tuner, answer->fate, now);
        return;
    }
    yk_jap_method_commanded(&tuner->method, answer);
    if (answer->fate == YK_JAP_REFUSED && answer->ask != YK_JAP_ASK_SET) {
        on_cli_refusal(tuner, answer, now);
    } else if (yk_jap_method_is_pending(&tuner->method)) {
        tuner->step = YK_JAP_SET;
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
    if (answer->ask == YK_JAP_ASK_DEVICE) {
        yk_jap_method_forget(&tuner->method);
    }
    set_health(tuner,
               answer->fate == YK_JAP_REFUSED ? YK_FAULT_DEVICE_REFUSED : YK_FAULT_DEVICE_OFFLINE,
               "%s: %s", tuner->host, answer->reason);
    failed(tuner, answer->fate, now);
}

/* Ends a request that resulted in ASK_DEVICE. If it was for a switch, that is still to be sent. */
static void end_description(struct yk_jap_tuner *tuner, bool is_accepted)
{
    if (yk_jap_is_switch(tuner->asked) && tuner->step == YK_JAP_SETTLE_DOWN) {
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
    if (yk_jap_is_switch(answer->ask)) {
        on_command(tuner, answer, now);
    } else if (answer->fate != YK_JAP_ANSWERED && !yk_jap_method_excuses(&tuner->method, answer)) {
        on_failure(tuner, answer, now);
    } else if (answer->ask == YK_JAP_ASK_DEVICE) {
        on_device(tuner, &answer->device, now);
    } else {
        on_channel(tuner, answer, now);
    }
    tuner->is_just_accepted = answer->ask == YK_JAP_ASK_DEVICE && tuner->is_accepted;
}
