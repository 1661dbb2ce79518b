#include "control/core/switching/switch_results.h"

#include "control/core/access/visibility.h"
#include "control/core/model/device_status.h"
#include "control/core/model/verdicts.h"

const char *yk_result_name(enum yk_result result)
{
    static const char *const words[] = {
        [YK_RESULT_OPEN] = "unanswered",       [YK_RESULT_SAVED] = "saved",
        [YK_RESULT_ACTIVE] = "active",         [YK_RESULT_PENDING] = "pending",
        [YK_RESULT_ERROR] = "error",           [YK_RESULT_REFUSED] = "refused",
        [YK_RESULT_SUPERSEDED] = "superseded", [YK_RESULT_WAITING] = "waiting",
        [YK_RESULT_UNANSWERED] = "unanswered", [YK_RESULT_LOCKED] = "locked",
        [YK_RESULT_FORBIDDEN] = "forbidden",   [YK_RESULT_SKIPPED] = "skipped"};

    return words[result];
}

static bool is_acknowledged(const struct yk_switch_line *line)
{
    return line->result >= YK_RESULT_SAVED && line->result <= YK_RESULT_ERROR;
}

/* Returns a new sentence with the device to check: "Sky 2 at 10.0.5.3: ...". */
static json_t *describe(const struct yk_device *device, const char *problem)
{
    const char *address = device->traits.device;

    return json_sprintf("%s%s%s: %s", yk_device_name(device), address[0] != 0 ? " at " : "",
                        address, problem);
}

static json_t *describe_fault(const struct yk_device *device, enum yk_fault fault)
{
    return describe(device, yk_fault_info(fault)->detail);
}

static void add_unconfirmed(const struct yk_switch_line *line, json_t *result)
{
    const struct yk_device *screen = yk_device_find(line->of->control, line->screen.text);

    if (line->set == NULL || !line->set->is_unconfirmed || line->result != YK_RESULT_SAVED) {
        return;
    }
    json_object_set(result, "unconfirmed", json_true());
    if (screen != NULL && yk_text_of(result, "text") == NULL) {
        json_object_set_new(result, "text",
                            describe(screen, "the device has not accepted the command"));
    }
}

void yk_result_add_screen_fault(const struct yk_control *control, json_t *result,
                                const struct yk_device *screen, enum yk_fault fault)
{
    struct yk_node_verdict verdict = yk_verdict_make(fault, &screen->entry.id, screen->role);

    if (fault != YK_FAULT_NONE) {
        verdict.is_appliance = yk_is_appliance(&screen->traits);
        json_object_set_new(result, "verdict", yk_verdict_value(control, verdict));
        json_object_set_new(result, "text", describe_fault(screen, fault));
    }
}

/* A switch to a source that does not work is saved, but gives no picture. This adds the `verdict`,
 * and a `text` that names the source. */
static void report_source(const struct yk_switch_line *line, json_t *result)
{
    const struct yk_control *control = line->of->control;
    const struct yk_id *id = &line->wanted.source;
    const struct yk_device *source = yk_device_find(control, id->text);
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, id);
    struct yk_node_verdict verdict =
        peer == NULL && id->size > 0
            ? yk_verdict_make(YK_FAULT_SOURCE_OFFLINE, id, YK_ROLE_PRODUCER)
            : yk_verdict_from_source(peer);

    if (line->set != NULL || !is_acknowledged(line) || verdict.fault == YK_FAULT_NONE ||
        yk_is_awaited(control, id)) {
        return;
    }
    json_object_set_new(result, "verdict", yk_verdict_value(control, verdict));
    json_object_set_new(result, "offline", json_string(yk_verdict_offline(&verdict)));
    if (source != NULL) {
        bool is_unplugged = source->is_unplugged && verdict.fault == YK_FAULT_SOURCE_FAILED;

        json_object_set_new(result, "text",
                            describe_fault(source, is_unplugged ? YK_FAULT_DEVICE_OFFLINE
                                                                : yk_verdict_cause(&verdict)));
    }
}

/* `reader` is NULL for the log, which is filtered when it is read. */
static json_t *result_of(const struct yk_switch_line *line, const struct yk_rights *reader)
{
    const struct yk_switch *request = line->of;
    const struct yk_line_settings *set = line->set;
    yk_time end = line->result == YK_RESULT_OPEN ? request->control->now : line->decided_at;
    enum yk_result outcome = line->result == YK_RESULT_OPEN && line->superseded_at != 0
                                 ? YK_RESULT_SUPERSEDED
                                 : line->result;
    json_t *result = json_pack("{s:s, s:o, s:o, s:s, s:s?, s:n, s:I, s:o*, s:o*}", "screen",
                               line->screen.text, "source", yk_text_value(line->wanted.source.text),
                               "before", yk_text_value(line->before.text), "outcome",
                               yk_result_name(outcome), "reason", line->reason, "text",
                               "elapsed_ms", (json_int_t)((end - request->started) / YK_MS),
                               "follower", line->is_follower ? json_true() : NULL, "before_unknown",
                               line->is_before_unknown ? json_true() : NULL);

    json_object_update_new(result,
                           json_pack("{s:o*, s:o*}", "tile", yk_tile_value(line->wanted.tile),
                                     "before_tile", yk_tile_value(line->before_tile)));
    if (line->is_release) {
        json_object_set(result, "released", json_true());
    }
    if (set != NULL) {
        json_object_set_new(result, "set", yk_settings_value(&set->values, set->keys));
        json_object_set_new(result, "screens",
                            reader != NULL && set->screens != NULL
                                ? yk_visible_devices(reader, set->screens)
                                : json_incref(set->screens));
    }
    if (set != NULL && set->has_earlier) {
        json_object_set_new(result, "was", yk_settings_value(&set->earlier, set->keys));
    }
    if (reader == NULL) {
        json_object_update(result, line->warnings);
    }
    json_object_update(result, line->more);
    return result;
}

json_t *yk_switch_results(const struct yk_switch *request, const struct yk_rights *caller)
{
    json_t *results = json_array();

    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if (caller == NULL || line->result != YK_RESULT_OPEN) {
            json_t *result = result_of(line, caller);

            add_unconfirmed(line, result);
            json_array_append_new(results, result);
        }
    }
    return results;
}

/* The agent has saved the change, but nothing happens until its appliance is back. */
static void report_unplugged(const struct yk_control *control, const struct yk_device *screen,
                             json_t *result)
{
    struct yk_node_verdict verdict =
        yk_verdict_make(YK_FAULT_DEVICE_OFFLINE, &screen->entry.id, screen->role);
    const char *address = screen->traits.device;

    yk_verdict_add_switcher(&verdict,
                            yk_peers_find(&control->observer.site.peers, &screen->entry.id));
    json_object_update_new(
        result,
        json_pack("{s:s, s:s, s:o, s:o}", "outcome", yk_result_name(YK_RESULT_WAITING), "reason",
                  yk_fault_info(verdict.fault)->code, "verdict", yk_verdict_value(control, verdict),
                  "text",
                  json_sprintf("the device%s%s is offline; the change applies when it reconnects",
                               address[0] != 0 ? " at " : "", address)));
}

/* Returns a new object of the devices whose power the request sets: false if it turns them off. A
 * channel wakes a tuner. */
static json_t *find_powered(const struct yk_switch *request)
{
    json_t *devices = json_object();

    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if (line->set != NULL && (yk_setting_in(line->set->keys, YK_SETTING_POWER) ||
                                  yk_setting_in(line->set->keys, YK_SETTING_TV_CHANNEL))) {
            json_object_set(devices, line->screen.text,
                            json_boolean(line->set->values.power != YK_POWER_OFF));
        }
    }
    return devices;
}

/* True when the line is to give the screen a picture, and leaves its TV's power as it is. */
static bool needs_tv_on(const struct yk_switch_line *line, const struct yk_device *screen,
                        const json_t *powered)
{
    bool wakes =
        yk_settings_goal(&screen->setting_state).power == YK_POWER_AUTO && line->before.size == 0;

    return line->set == NULL && line->wanted.source.size > 0 && !wakes &&
           json_object_get(powered, line->screen.text) == NULL;
}

/* For a line that gives a screen something to show. */
static void report_caution(const struct yk_switch_line *line, const json_t *powered, json_t *result)
{
    const struct yk_peers *peers = &line->of->control->observer.site.peers;
    const struct yk_line_settings *set = line->set;
    const struct yk_id *source = &line->wanted.source;
    const struct yk_peer *screen = yk_peers_find(peers, &line->screen);
    enum yk_fault caution = yk_caution_with(screen, set != NULL || yk_flag_of(powered, source->text)
                                                        ? NULL
                                                        : yk_peers_find(peers, source));
    bool is_for_viewers =
        set == NULL ? source->size > 0
                    : set->values.power == YK_POWER_ON || set->values.message.text[0] != 0;

    if (caution != YK_FAULT_NONE && is_for_viewers && json_object_get(result, "verdict") == NULL &&
        !json_is_false(json_object_get(powered, line->screen.text))) {
        yk_add_caution(result, caution);
        json_object_set_new(result, "text", yk_fault_text(line->of->control, screen, caution));
    }
}

/* The change is saved, but nobody may see it. A fault of the screen comes before that of its
 * source, since another source would not help. */
static void report_screen(const struct yk_switch_line *line, const struct yk_device *screen,
                          const json_t *powered, json_t *result)
{
    const struct yk_control *control = line->of->control;
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &line->screen);
    bool is_watched = peer != NULL && needs_tv_on(line, screen, powered);
    enum yk_off off = is_watched ? yk_device_verdict(control, screen).off : YK_OFF_NO;
    yk_faults faults = screen->own_faults;

    if (is_watched && json_object_get(result, "verdict") == NULL) {
        faults = yk_faults_merge(faults, yk_faults_in(peer->faults, YK_IS_OF_DISPLAY));
    }
    if (line->set != NULL) {
        yk_faults_add(&faults, line->set->fault);
    }
    yk_result_add_screen_fault(control, result, screen, yk_faults_next(&faults));
    if (off != YK_OFF_NO) {
        json_object_set_new(result, "off", json_string(yk_off_name(off)));
    }
    if (off != YK_OFF_NO && yk_text_of(result, "text") == NULL) {
        json_object_set_new(result, "text", json_string("the TV is off"));
    }
}

static void add_warnings(const struct yk_switch_line *line, const json_t *powered, json_t *result)
{
    const struct yk_device *screen = yk_device_find(line->of->control, line->screen.text);

    report_source(line, result);
    if (!is_acknowledged(line) || screen == NULL || screen->role != YK_ROLE_CONSUMER) {
        return;
    }
    if (screen->is_unplugged) {
        report_unplugged(line->of->control, screen, result);
    } else {
        report_screen(line, screen, powered, result);
        report_caution(line, powered, result);
    }
}

void yk_switch_note_warnings(struct yk_switch *request)
{
    json_t *powered = find_powered(request);

    for (struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if (line->warnings == NULL) {
            line->warnings = json_object();
            add_warnings(line, powered, line->warnings);
            json_object_del(line->warnings, "outcome"); /* the log follows the screen's own */
            json_object_del(line->warnings, "reason");
        }
    }
    json_decref(powered);
}

/* True if the answer has the line only for a caller who sees its screen. A USB port that a switch
 * moves needs no room, and a schedule reports only counts. */
static bool needs_access(const struct yk_switch_line *line, const struct yk_device *screen)
{
    bool is_port = screen != nullptr && screen->kind == YK_KIND_USB;

    if (line->of->is_part) {
        return true;
    }
    if (yk_text_is(yk_text_of(line->of->row, "surface"), "schedule")) {
        return false;
    }
    return is_port ? screen->room != nullptr : line->is_follower;
}

json_t *yk_switch_answer_results(const struct yk_switch *request)
{
    json_t *results = json_array(), *powered = find_powered(request);
    struct yk_rights rights = yk_rights_of(request->control, request->account);

    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        const struct yk_device *screen = yk_device_find(request->control, line->screen.text);

        if (needs_access(line, screen) && !yk_sees_device(&rights, screen)) {
            continue;
        }

        json_t *result = result_of(line, &rights);

        if (!request->is_dry && is_acknowledged(line)) {
            json_object_update_new(result, json_pack("{s:s, s:n}", "outcome",
                                                     yk_result_name(YK_RESULT_SAVED), "text"));
        }
        add_warnings(line, powered, result);
        add_unconfirmed(line, result);
        json_array_append_new(results, yk_result_for(&rights, result));
        json_decref(result);
    }
    json_decref(powered);
    return results;
}
