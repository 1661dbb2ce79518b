#include "control/core/switching/setting_lines.h"

#include "base/members.h"
#include "control/core/access/names.h"
#include "control/core/model/device_status.h"
#include "control/core/model/message_values.h"
#include "control/core/model/preset_walk.h"
#include "control/core/switching/tuning.h"
#include "core/wire/model_refusal.h"

#define FALLBACK YK_SETTING_BIT(YK_SETTING_FALLBACK)
#define MESSAGE YK_SETTING_BIT(YK_SETTING_MESSAGE)

/* ---- reading */

/* In a request with lines, the text begins with the line's number, which is no member. */
static bool refuse_setting(struct yk_call *call, const char *place, const char *name,
                           const char *detail)
{
    return place[0] != '\0' ? yk_call_refuse(call, YK_ERROR_SYNTAX, "%s%s: %s", place, name, detail)
                            : yk_call_refuse_field(call, YK_ERROR_SYNTAX, name, "%s", detail);
}

static bool check_member(struct yk_call *call, const char *place, const char *name,
                         const json_t *value)
{
    enum yk_setting key = yk_setting_find(yk_slice_of(name));
    char names[YK_SETTING_NAMES_MAX];
    struct yk_settings scratch = {0};

    if (yk_message_option_find(name) != YK_MESSAGE_OPTION_END) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX,
                              "%s%s is not a setting; put it in \"message\", beside \"text\"",
                              place, name);
    }
    if (key == YK_SETTING_END || !yk_setting_in(YK_LINE_SETTINGS, key)) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX, "%s%s%s; valid settings: %s", place,
                              strlen(name) <= YK_ID_MAX ? name : "...",
                              key == YK_SETTING_NAME ? " is set on the device, not by a switch"
                              : key == YK_SETTING_TILE
                                  ? " belongs beside \"source\", not in \"set\""
                                  : " is not a setting",
                              yk_setting_names(names, YK_LINE_SETTINGS));
    }
    if (key == YK_SETTING_MESSAGE) {
        struct yk_message_order order;
        struct yk_message_flaw flaw;

        return yk_message_order_read(&order, value, &flaw) ||
               refuse_setting(call, place, flaw.member, flaw.detail);
    }
    if (key == YK_SETTING_FALLBACK && json_is_string(value) &&
        json_string_length(value) <= YK_NAME_BYTES_MAX) {
        return true; /* it may be a name */
    }
    if (yk_setting_from_value(&scratch, key, value) &&
        (key != YK_SETTING_TV_CHANNEL || scratch.has_value != 0)) {
        return true;
    }

    char detail[YK_REFUSAL_MAX] = "";

    yk_append(detail, sizeof detail, "", "invalid value %s; expected %s%s", YK_SHOWN(value),
              yk_setting_values(key),
              json_is_number(value) && key == YK_SETTING_TV_CHANNEL ? ", as a string" : "");
    return refuse_setting(call, place, name, detail);
}

bool yk_check_settings(struct yk_call *call, size_t index, json_t *set)
{
    char place[sizeof "line 18446744073709551615: "] = "";
    const char *name;
    json_t *value;

    if (json_object_get(call->body, "lines") != NULL) { /* else the caller wrote no lines */
        yk_append(place, sizeof place, "", "line %zu: ", index + 1);
    }
    json_object_foreach (set, name, value) {
        if (!check_member(call, place, name, value)) {
            return false;
        }
    }
    if (yk_sets_channel(set) && json_object_size(set) > 1) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX,
                              "%stv_channel belongs to a source, and the other settings to "
                              "screens; set it separately",
                              place);
    }
    return json_object_size(set) > 0 ||
           yk_call_refuse(call, YK_ERROR_SYNTAX, "%s\"set\" needs at least one setting", place);
}

/* False when the checked `set` has no message, or resets it. */
static bool read_order(struct yk_message_order *order, const json_t *set)
{
    const json_t *value = json_object_get(set, yk_setting_name(YK_SETTING_MESSAGE));
    struct yk_message_flaw flaw;

    return value != NULL && yk_message_order_read(order, value, &flaw) &&
           order->message.text[0] != 0;
}

yk_setting_set yk_read_settings(const struct yk_rights *rights, const json_t *set,
                                json_int_t as_of_ms, struct yk_settings *values, json_t **problem)
{
    yk_setting_set keys = yk_settings_from_value(values, set);
    const char *word = yk_text_of(set, yk_setting_name(YK_SETTING_FALLBACK));
    const struct yk_device *source = word != NULL && word[0] != 0
                                         ? yk_name_device(rights, word, YK_ROLE_PRODUCER, problem)
                                         : NULL;
    struct yk_message_order order;

    if (read_order(&order, set)) {
        struct yk_message message =
            yk_message_order_run(&order, rights->control->zone,
                                 as_of_ms != 0 ? as_of_ms : yk_control_wall_ms(rights->control));

        yk_settings_set_message(values, &message);
        keys |= MESSAGE;
    }
    if (source != NULL) {
        values->fallback = source->entry.id;
        values->has_value |= FALLBACK;
        keys |= FALLBACK;
    }
    return keys;
}

yk_setting_set yk_add_settings(struct yk_switch *request, const struct yk_device *screen,
                               const struct yk_settings *values, yk_setting_set keys, bool is_named)
{
    struct yk_switch_line *line = yk_switch_find_settings(request, screen);
    struct yk_line_settings *set =
        (line != NULL ? line : yk_switch_add_settings(request, screen))->set;
    yk_setting_set conflicts = 0;

    keys &= is_named ? YK_SETTINGS_ALL : (yk_setting_set)~set->named;
    YK_EACH_SETTING (key, keys & set->keys) {
        conflicts |= yk_setting_is_same(values, &set->values, key) ? 0 : YK_SETTING_BIT(key);
    }
    yk_settings_copy(&set->values, values, keys);
    set->keys |= keys;
    set->named |= is_named ? keys : 0;
    return conflicts;
}

/* ---- admitting */

static yk_setting_set optional_keys(const struct yk_switch_line *line,
                                    const struct yk_device *screen)
{
    return line->of->is_preset ? yk_preset_optional_keys(screen, line->set->named) : 0;
}

void yk_settings_decide_unsupported(struct yk_switch_line *line, const struct yk_device *screen)
{
    yk_setting_set keys = line->set->keys;
    char names[YK_SETTING_NAMES_MAX];

    if (yk_is_tuning(line)) {
        yk_switch_decide(line, YK_RESULT_REFUSED, "unsupported",
                         json_string("has no tuner; an admin can add one"));
    } else if (screen->traits.can == 0) {
        yk_switch_decide(line, YK_RESULT_REFUSED, "upgrade",
                         json_string("does not support settings"));
    } else {
        yk_switch_decide(
            line,
            (keys & optional_keys(line, screen)) == keys ? YK_RESULT_SKIPPED : YK_RESULT_REFUSED,
            "unsupported", json_sprintf("does not support %s", yk_setting_names(names, keys)));
    }
}

static void split_unsupported(struct yk_switch_line *line, const struct yk_device *screen,
                              yk_setting_set keys)
{
    if (keys != 0) {
        yk_settings_decide_unsupported(yk_switch_split(line, keys), screen);
    }
}

static void admit_fallback(struct yk_switch_line *line, const struct yk_rights *rights,
                           const struct yk_device *screen)
{
    struct yk_objection objection =
        yk_source_objection(rights, screen, &line->set->values.fallback);

    if (objection.text != NULL) {
        yk_switch_decide(yk_switch_split(line, FALLBACK), objection.result, objection.reason,
                         objection.text);
    }
}

void yk_settings_decide_ended(struct yk_switch_line *line)
{
    yk_switch_decide(line, YK_RESULT_SKIPPED, YK_MESSAGE_ENDED,
                     json_string("the message's end time has passed"));
}

static void admit_message(struct yk_switch_line *line, const struct yk_control *control)
{
    const struct yk_settings *values = &line->set->values;

    if ((line->set->keys & values->has_value & MESSAGE) != 0 &&
        !yk_message_is_up(&values->message, yk_control_wall_ms(control))) {
        yk_settings_decide_ended(yk_switch_split(line, MESSAGE));
    }
}

static void admit(struct yk_switch_line *line, const struct yk_rights *rights)
{
    const struct yk_device *screen = yk_device_find(rights->control, line->screen.text);
    yk_setting_set allowed = rights->rank == YK_RANK_ADMIN ? YK_LINE_SETTINGS : YK_STAFF_SETTINGS;
    yk_setting_set forbidden = line->set->keys & (yk_setting_set)~allowed;
    const struct yk_peer *peer =
        yk_peers_find(&rights->control->observer.site.peers, &line->screen);
    yk_setting_set accepted =
        screen->traits.can |
        (peer != NULL ? yk_refusals_reset_by(peer->faults, &line->set->values) : 0);
    /* A screen whose abilities are not known is judged when it announces itself. */
    yk_setting_set lacking = line->set->keys & allowed & (yk_setting_set)~accepted;
    char names[YK_SETTING_NAMES_MAX];

    if (!yk_switch_admit(line, rights)) {
        return;
    }
    if (forbidden != 0) {
        yk_switch_decide(
            yk_switch_split(line, forbidden), YK_RESULT_FORBIDDEN, NULL,
            json_sprintf("only an admin can set %s", yk_setting_names(names, forbidden)));
    }
    if (screen->has_traits) {
        yk_setting_set optional =
            screen->traits.can != 0 ? lacking & optional_keys(line, screen) : 0;

        split_unsupported(line, screen, lacking & (yk_setting_set)~optional);
        split_unsupported(line, screen, optional);
    }
    if (line->result == YK_RESULT_OPEN && (line->set->keys & FALLBACK) != 0) {
        admit_fallback(line, rights, screen);
    }
    if (line->result == YK_RESULT_OPEN) {
        admit_message(line, rights->control);
    }
    if (line->result == YK_RESULT_OPEN && yk_is_tuning(line)) {
        yk_tuning_admit(line, rights);
    }
}

void yk_admit_settings(struct yk_switch *request, const struct yk_rights *rights)
{
    bool is_all_skipped = true;

    for (struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if (line->set != NULL && line->result == YK_RESULT_OPEN) {
            admit(line, rights);
        }
        is_all_skipped = is_all_skipped && line->result == YK_RESULT_SKIPPED &&
                         yk_text_is(line->reason, "unsupported");
    }
    /* A preset that no screen can follow has failed. */
    for (struct yk_switch_line *line = request->lines; is_all_skipped && line != NULL;
         line = line->next) {
        line->result = YK_RESULT_REFUSED;
    }
}

/* ---- presets */

/* True when the stored preset has this value for the same screens already. */
static bool is_stored(const struct yk_call *call, const char *screen, const char *name,
                      const json_t *value)
{
    const json_t *line;
    size_t i;

    json_array_foreach (json_object_get(yk_record(call->control, "salvos", call->name), "lines"), i,
                        line) {
        if (yk_text_is(yk_text_of(line, "screen"), screen) &&
            json_equal(json_object_get(json_object_get(line, "set"), name), value)) {
            return true;
        }
    }
    return false;
}

/* An admin, or an admin's schedule, may run the preset, so others can add only what they may set. */
json_t *yk_keep_settings(struct yk_call *call, const char *screen, const json_t *set)
{
    struct yk_settings values = {0};
    json_t *problem = NULL, *kept;
    yk_setting_set keys = yk_read_settings(&call->rights, set, 0, &values, &problem);
    struct yk_message_order order;

    if (problem != NULL) {
        yk_call_refuse_with(call, YK_ERROR_UNKNOWN, problem);
        return NULL;
    }
    kept = yk_settings_value(&values, keys);
    if (read_order(&order, set)) {
        if (order.message.end != 0) {
            yk_call_refuse_field(call, YK_ERROR_SYNTAX, "message.end",
                                 "a preset can run again; use \"for\" or \"until\"");
            json_decref(kept);
            return NULL;
        }
        json_object_set_new(kept, yk_setting_name(YK_SETTING_MESSAGE),
                            yk_message_order_value(&order));
    }
    YK_EACH_SETTING (key, keys & (yk_setting_set)~YK_STAFF_SETTINGS) {
        const char *name = yk_setting_name(key);

        if (call->rights.rank != YK_RANK_ADMIN &&
            !is_stored(call, screen, name, json_object_get(kept, name))) {
            yk_call_refuse(call, YK_ERROR_FORBIDDEN, "only an admin can put %s into a preset",
                           name);
            json_decref(kept);
            return NULL;
        }
    }
    return kept;
}

/* A default is recorded as null, so that the preset resets a later change. Unset power would leave
 * a display off, so it is recorded as on. An appliance has no default volume. */
json_t *yk_record_settings(const struct yk_control *control, const struct yk_device *screen)
{
    struct yk_settings values = screen->setting_state.confirmed;
    yk_setting_set keys = screen->traits.can & YK_RECORDED_SETTINGS;

    yk_device_read_back(control, screen, &values);
    yk_device_read_volume(screen, &values);
    if (screen->traits.device[0] != 0 && !yk_setting_in(values.has_value, YK_SETTING_VOLUME)) {
        keys &= (yk_setting_set)~YK_SETTING_BIT(YK_SETTING_VOLUME);
    }
    if (values.power == YK_POWER_UNSET) {
        values.power = YK_POWER_ON;
        values.has_value |= YK_SETTING_BIT(YK_SETTING_POWER);
    }
    return keys != 0 ? yk_settings_value(&values, keys) : NULL;
}
