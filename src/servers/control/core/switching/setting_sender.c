#include "control/core/switching/setting_sender.h"

#include <assert.h>

#include "control/core/model/device_status.h"
#include "control/core/model/verdicts.h"
#include "control/core/switching/choices.h"
#include "control/core/switching/setting_lines.h"
#include "control/core/switching/setting_undo.h"
#include "control/core/switching/setting_watch.h"
#include "control/core/switching/tuning.h"
#include "core/site/resend.h"
#include "core/wire/model_refusal.h"
#include "core/wire/times.h"

#define SENDING_MIN YK_SECOND /* for an offline node: until the agents have heard the event */
/* For a node that announces itself but does not confirm, such as one with a full disk. */
#define RETRY_MIN YK_SECOND
#define RETRY_MAX (64 * YK_SECOND)
#define WATCH_MAX_MS 3600000
#define MESSAGE YK_SETTING_BIT(YK_SETTING_MESSAGE)

/* ---- the lines that wait */

/* A line is decided with its last key. */
static void conclude(struct yk_switch_line *line)
{
    char names[YK_SETTING_NAMES_MAX];

    if (line->set->open == 0 && line->set->overridden == 0) {
        yk_switch_decide(line, YK_RESULT_SAVED, NULL, NULL);
    } else if (line->set->open == 0) {
        yk_switch_decide(line, YK_RESULT_SUPERSEDED, NULL,
                         json_sprintf("%s overridden by a later change",
                                      yk_setting_names(names, line->set->overridden)));
    }
}

/* Ends the wait for a key. Returns the line that waited for it, or NULL. */
static struct yk_switch_line *release(struct yk_setting_state *state, enum yk_setting key)
{
    struct yk_switch_line *line = state->lines[key];

    state->asked &= (yk_setting_set)~YK_SETTING_BIT(key);
    yk_switch_hold(&state->lines[key], NULL);
    if (line != NULL) {
        line->set->open &= (yk_setting_set)~YK_SETTING_BIT(key);
    }
    return line;
}

static void settle(struct yk_control *control, struct yk_device *device, yk_setting_set keys,
                   bool are_saved)
{
    YK_EACH_SETTING (key, keys) {
        struct yk_switch_line *line = release(&device->setting_state, key);

        yk_settings_watch(control, device, YK_SETTING_BIT(key), are_saved ? line : NULL);
        if (line != NULL) {
            line->set->overridden |= are_saved ? 0 : YK_SETTING_BIT(key);
            conclude(line);
        }
    }
}

/* Ends the wait for a key that will not be set. Returns a line with that key alone, for the caller to
 * decide; NULL: none has waited for it. */
static struct yk_switch_line *give_up(struct yk_setting_state *state, enum yk_setting key)
{
    struct yk_switch_line *line = release(state, key);
    struct yk_switch_line *part =
        line != nullptr ? yk_switch_split(line, YK_SETTING_BIT(key)) : nullptr;

    if (part != line) {
        conclude(line);
    }
    return part;
}

/* Gives up keys that the node turns out not to support. */
static void refuse(struct yk_device *device, yk_setting_set keys)
{
    YK_EACH_SETTING (key, keys) {
        struct yk_switch_line *line = give_up(&device->setting_state, key);

        if (line != NULL) {
            yk_settings_decide_unsupported(line, device);
        }
    }
}

static bool decide_offline(struct yk_control *control, struct yk_switch_line *line)
{
    if (yk_peers_is_live(&control->observer.site.peers, &line->screen) ||
        !yk_control_is_due(control, control->heard_at)) {
        return false;
    }
    if (yk_is_tuning(line)) {
        yk_switch_decide(line, YK_RESULT_UNANSWERED, NULL,
                         json_string("offline; try again when it reconnects"));
        return true;
    }
    yk_switch_decide(
        line, YK_RESULT_WAITING, NULL,
        json_sprintf(
            "offline; will be set when it reconnects%s%s",
            yk_setting_in(line->set->keys, YK_SETTING_POWER) ? ", but power only within 24 h" : "",
            yk_setting_in(line->set->keys & line->set->values.has_value, YK_SETTING_MESSAGE)
                ? ", but a message only until its end"
                : ""));
    return true;
}

static void decide_unanswered(const struct yk_control *control, struct yk_switch_line *line)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &line->screen);
    const struct yk_fault_info *info = yk_fault_info(YK_FAULT_SETTINGS_NOT_SAVED);
    bool is_unsaved =
        peer != NULL && yk_faults_has(yk_faults_of(peer), YK_FAULT_SETTINGS_NOT_SAVED);

    yk_switch_decide(line, YK_RESULT_UNANSWERED, is_unsaved ? info->code : NULL,
                     is_unsaved ? yk_fault_text(control, peer, YK_FAULT_SETTINGS_NOT_SAVED)
                                : json_string("no response yet"));
}

/* Returns true while a line has no result. */
static bool review_lines(struct yk_control *control, struct yk_setting_state *state)
{
    bool is_open = false;

    YK_EACH_SETTING (key, state->asked) {
        struct yk_switch_line *line = state->lines[key];

        if (line == NULL || line->result != YK_RESULT_OPEN || decide_offline(control, line)) {
            continue;
        }
        if (yk_control_is_due(control, line->sent_at + line->of->timeout)) {
            decide_unanswered(control, line);
        } else {
            is_open = true;
        }
    }
    return is_open;
}

void yk_settings_abandon(struct yk_control *control, struct yk_device *device, yk_setting_set keys)
{
    settle(control, device, keys, false);
}

/* ---- sending */

void yk_settings_send_asked(struct yk_control *control, const struct yk_device *device)
{
    struct yk_settings values = {0};
    uint8_t detail[YK_FRAME_MAX];
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_SET};

    yk_settings_copy(&values, &device->setting_state.newest, device->setting_state.asked);
    yk_peers_note_set(&control->observer.site.peers, &device->entry.id, &values);
    do {
        frame.as.evt.detail =
            (struct yk_slice){detail, yk_set_event_next(&device->entry.id, &values, detail)};
        yk_control_send(control, &frame);
    } while (yk_settings_written(&values) != 0);
}

/* An offline screen cannot announce that its message has ended, so the views have their own timer. */
static void watch_message(struct yk_control *control, struct yk_device *device)
{
    struct yk_setting_state *state = &device->setting_state;
    const struct yk_message messages[] = {state->confirmed.message, state->newest.message};
    json_int_t unix_ms = yk_control_wall_ms(control);

    if (state->message_due != 0 && control->now >= state->message_due) {
        yk_device_changed(control, device);
    }
    state->message_due = 0;
    for (size_t i = 0; i < sizeof messages / sizeof *messages; i++) {
        if (yk_message_is_up(&messages[i], unix_ms)) {
            json_int_t left_ms = messages[i].end * 1000 - unix_ms;
            yk_time due =
                control->now + (yk_time)(left_ms < WATCH_MAX_MS ? left_ms : WATCH_MAX_MS) * YK_MS;

            state->message_due =
                state->message_due != 0 ? yk_earlier(state->message_due, due) : due;
            yk_control_wake_at(control, due);
        }
    }
}

void yk_settings_advance(struct yk_control *control, struct yk_device *device)
{
    struct yk_setting_state *state = &device->setting_state;
    bool is_open = review_lines(control, state);

    /* A later copy could overrule the remote control. */
    if (!is_open && yk_setting_in(state->asked, YK_SETTING_TV_CHANNEL)) {
        release(state, YK_SETTING_TV_CHANNEL);
        yk_device_changed(control, device);
    }
    watch_message(control, device);
    if (yk_setting_in(state->asked, YK_SETTING_POWER) &&
        yk_control_is_due(control, state->power_until)) {
        struct yk_switch_line *line = give_up(state, YK_SETTING_POWER);

        if (line != nullptr) {
            yk_switch_decide(line, YK_RESULT_UNANSWERED, nullptr,
                             json_string("no response within 24 h"));
        }
        yk_device_changed(control, device);
    }
    if (state->asked == 0) {
        state->send_at = 0;
    } else if (state->send_at != 0 && yk_control_is_due(control, state->send_at)) {
        yk_settings_send_asked(control, device);
        state->send_at =
            is_open || control->now < state->send_until ? control->now + state->pause : 0;
        state->pause = yk_resend_next(state->pause);
        state->retry_at = control->now + state->retry_pause;
        yk_control_wake_at(control, state->send_at);
    }
}

static void send_now(const struct yk_control *control, struct yk_setting_state *state)
{
    state->send_at = control->now;
    state->pause = YK_RESEND_MIN;
}

/* While copies are going out, new values wait for the next one, or for the node's answer. */
void yk_settings_enqueue(struct yk_control *control, struct yk_device *device,
                         const struct yk_settings *values, yk_setting_set keys)
{
    struct yk_setting_state *state = &device->setting_state;

    settle(control, device, keys, false);
    yk_settings_copy(&state->newest, values, keys);
    state->asked |= keys;
    if (yk_setting_in(keys, YK_SETTING_POWER)) {
        state->power_until = control->now + YK_INTENT_CACHE_TTL;
    }
    state->send_until = control->now + SENDING_MIN;
    state->retry_pause = RETRY_MIN;
    if (state->send_at == 0) {
        send_now(control, state);
    }
    yk_device_changed(control, device);
}

void yk_settings_ask(struct yk_control *control, struct yk_device *device,
                     const struct yk_settings *values)
{
    yk_settings_enqueue(control, device, values, yk_settings_written(values));
    yk_settings_advance(control, device);
}

static void predict(struct yk_switch_line *line, const struct yk_device *screen)
{
    struct yk_settings shown = screen->setting_state.confirmed;
    bool is_same = true;

    yk_device_read_channel(line->of->control, screen, &shown);
    YK_EACH_SETTING (key, line->set->keys) {
        is_same &= yk_setting_is_same(&line->set->values, &shown, key);
    }
    if (!decide_offline(line->of->control, line)) {
        yk_switch_decide(line, is_same ? YK_RESULT_ACTIVE : YK_RESULT_SAVED, NULL, NULL);
    }
}

/* An undo restores the origin together with the value, as if its request had never been made. */
static struct yk_setting_origin origin_after(const struct yk_switch_line *line, enum yk_setting key,
                                             struct yk_setting_origin last)
{
    const struct yk_switch *request = line->of;

    if (line->restores) {
        return line->set->origins[key];
    }
    if (request->panel == YK_AUTOMATIC_PANEL) {
        return yk_choice_carry(last);
    }
    return (struct yk_setting_origin){
        /* a slider keeps the number of its first step, and may come after a newer request */
        .request = request->request < last.request ? last.request + 1 : request->request,
        .panel = request->panel,
        .others = request->panel == last.panel ? last.others : last.request};
}

void yk_settings_submit(struct yk_switch_line *line)
{
    const struct yk_switch *request = line->of;
    struct yk_control *control = request->control;
    struct yk_device *screen = yk_device_find(control, line->screen.text);
    struct yk_setting_state *state = &screen->setting_state;
    struct yk_line_settings *set = line->set;
    /* A source takes the stamp for the age of the request. */
    json_int_t unix_ms = request->as_of_ms != 0 && !yk_is_tuning(line)
                             ? request->as_of_ms
                             : yk_control_wall_ms(control);

    assert(line->result == YK_RESULT_OPEN && set->keys != 0);
    if (request->is_dry) {
        predict(line, screen);
        return;
    }
    if (yk_is_tuning(line) && decide_offline(control, line)) {
        return;
    }
    set->earlier = yk_settings_goal(state);
    yk_device_read_channel(control, screen, &set->earlier);
    yk_settings_expire(&set->earlier, yk_control_wall_ms(control));
    if (!yk_setting_in(state->asked, YK_SETTING_POWER)) {
        yk_device_read_back(control, screen, &set->earlier);
    }
    if (!yk_setting_in(state->asked, YK_SETTING_VOLUME)) {
        yk_device_read_volume(screen, &set->earlier);
    }
    set->has_earlier = true;
    yk_settings_remember(line, state);
    YK_EACH_SETTING (key, set->keys) {
        set->values.stamps[key] = yk_setting_next_stamp(state->newest.stamps[key], unix_ms);
    }
    yk_settings_enqueue(control, screen, &set->values, set->keys);
    YK_EACH_SETTING (key, set->keys) {
        state->origins[key] = origin_after(line, key, state->origins[key]);
        yk_switch_hold(&state->lines[key], line);
    }
    set->open = set->keys;
    line->sent_at = control->now;
    if (state->pause == YK_RESEND_MIN) {
        state->pause = yk_switch_first_pause(request);
    }
    yk_settings_advance(control, screen);
}

/* ---- receiving */

/* True when `later` has the reset with which a screen ends the message of `earlier`. */
static bool ends_message(const struct yk_settings *later, const struct yk_settings *earlier)
{
    return (earlier->has_value & ~later->has_value & MESSAGE) != 0 &&
           later->stamps[YK_SETTING_MESSAGE] == earlier->stamps[YK_SETTING_MESSAGE];
}

/* Ends the wait for a message that the screen has not confirmed before its end. */
static void give_up_message(struct yk_setting_state *state)
{
    struct yk_switch_line *line = give_up(state, YK_SETTING_MESSAGE);

    if (line != NULL) {
        yk_settings_decide_ended(line);
    }
}

/* Takes the values that win over all that we know, and returns their keys. */
static yk_setting_set learn(struct yk_control *control, struct yk_device *device,
                            const struct yk_settings *values)
{
    struct yk_setting_state *state = &device->setting_state;
    yk_setting_set keys;

    /* The end is nobody's change, so the message keeps its origin. */
    if (ends_message(values, &state->newest)) {
        yk_setting_copy(&state->newest, values, YK_SETTING_MESSAGE);
        give_up_message(state);
    }
    keys = yk_settings_merge(&state->newest, values);
    settle(control, device, keys, false);
    YK_EACH_SETTING (key, keys) {
        state->origins[key] =
            (struct yk_setting_origin){.request = yk_control_next_request(control)};
    }
    return keys;
}

void yk_settings_overhear(struct yk_control *control, const struct yk_frame *frame)
{
    struct yk_settings values = {0};
    struct yk_device *device;
    struct yk_id id;

    if (yk_set_event_read(frame->as.evt.detail, &id, &values) &&
        (device = yk_table_find(&control->devices, &id)) != NULL &&
        learn(control, device, &values) != 0) {
        device->setting_state.sender = frame->origin;
        yk_device_changed(control, device);
    }
}

/* The node has announced itself without a value that we have asked for. */
static void retry(const struct yk_control *control, struct yk_setting_state *state,
                  bool has_progress)
{
    bool has_returned = state->heard_at == 0 || control->now > state->heard_at + YK_PEER_TIMEOUT;

    if (has_progress || has_returned) {
        state->retry_pause = RETRY_MIN;
        send_now(control, state);
    } else if (state->send_at == 0 && control->now >= state->retry_at) {
        state->retry_pause =
            2 * state->retry_pause < RETRY_MAX ? 2 * state->retry_pause : RETRY_MAX;
        send_now(control, state);
    }
}

static yk_setting_set keys_set_past_control(const struct yk_setting_state *state)
{
    yk_setting_set keys = 0;

    YK_EACH_SETTING (key, YK_SETTINGS_ALL) {
        keys |= state->origins[key].panel == 0 ? YK_SETTING_BIT(key) : 0;
    }
    return keys;
}

/* An order of ours that was given up must not come back with the lost value. */
static void note_lost(struct yk_setting_state *state, yk_setting_set keys)
{
    YK_EACH_SETTING (key, keys & (yk_setting_set)~state->asked) {
        if (state->origins[key].panel != 0) {
            yk_setting_copy(&state->newest, &state->confirmed, key);
        }
        state->lost |= YK_SETTING_BIT(key);
    }
}

/* The values keep their stamps, so a display that has had its order is not switched again. Power
 * waits for missed schedules, which may replace it. */
static void restore_lost(struct yk_control *control, struct yk_device *device)
{
    struct yk_setting_state *state = &device->setting_state;
    const struct yk_settings values = state->newest;
    yk_setting_set keys = state->lost;
    char names[YK_SETTING_NAMES_MAX];

    if (!control->is_caught_up) {
        keys &= (yk_setting_set)~YK_SETTING_BIT(YK_SETTING_POWER);
    }
    if (keys != 0) {
        state->lost &= (yk_setting_set)~keys;
        yk_settings_enqueue(control, device, &values, keys);
        yk_control_emit(control, YK_CONTROL_NOTE,
                        json_sprintf("%s no longer announces its settings; restoring %s",
                                     yk_device_id(device), yk_setting_names(names, keys)));
    }
}

yk_setting_set yk_settings_announced(struct yk_control *control, struct yk_device *device,
                                     const struct yk_peer *peer)
{
    struct yk_setting_state *state = &device->setting_state;
    struct yk_settings announced = yk_peer_settings(peer);
    yk_setting_set asked = state->asked, newer = yk_settings_newer(&announced, &state->confirmed);
    yk_setting_set lost = yk_settings_newer(&state->confirmed, &announced);
    bool has_ended =
        ends_message(&announced, &state->newest) || ends_message(&announced, &state->confirmed);
    yk_setting_set unheard = learn(control, device, &announced);
    yk_setting_set current = (yk_setting_set)~yk_settings_newer(&state->newest, &announced);
    yk_setting_set ours = state->asked & current, unsupported = (yk_setting_set)~peer->traits.can;
    yk_setting_set restored = state->lost; /* by another agent, if they are current now */

    note_lost(state, lost & yk_line_settings_of(YK_ROLE_CONSUMER));
    state->lost &= (yk_setting_set) ~(current | unsupported | state->asked);
    state->confirmed = announced;
    if (unheard != 0) {
        state->sender = yk_id_from(NULL);
    }
    yk_settings_review_watched(control, device, peer);
    refuse(device, state->asked & unsupported &
                       (yk_setting_set)~yk_refusals_reset_by(peer->faults, &state->newest));
    if ((ours & announced.has_value & MESSAGE) != 0 &&
        !yk_message_is_up(&announced.message, yk_control_wall_ms(control))) {
        give_up_message(state); /* a screen that has just started does not know the time yet */
    }
    state->saved_at = ours != 0 ? control->now : state->saved_at;
    settle(control, device, state->asked & ours, true);
    yk_settings_review_channel(control, device, peer);
    if (state->asked != 0) {
        retry(control, state, (newer & asked) != 0);
    }
    if (state->lost != 0 && !peer->source.is_two) {
        restore_lost(control, device);
    }
    state->heard_at = control->now;
    if (newer != 0 || lost != 0 || asked != state->asked) {
        yk_device_changed(control, device);
    }
    yk_settings_advance(control, device);
    return newer & current & (yk_setting_set) ~(ours | (restored & ~unheard)) &
           keys_set_past_control(state) & (yk_setting_set) ~(has_ended ? MESSAGE : 0);
}
