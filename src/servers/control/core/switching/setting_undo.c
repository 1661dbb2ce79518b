#include "control/core/switching/setting_undo.h"

#include "control/core/model/device_status.h"

#define SLIDER_PAUSE_MAX_MS 3000 /* between two steps */
#define SLIDER_MAX_MS 60000      /* from the first step */

/* ---- undo */

/* A tuner has no default to which a channel that was not known could be reset. */
static bool can_restore(const struct yk_settings *earlier, enum yk_setting key)
{
    return key != YK_SETTING_TV_CHANNEL || yk_setting_in(earlier->has_value, key);
}

/* An entry is {value, was, request, panel, others}; the last three are the origin of `was`. */
static struct yk_setting_origin origin_of(const json_t *entry)
{
    return (struct yk_setting_origin){.request = yk_integer_of(entry, "request"),
                                      .panel = yk_integer_of(entry, "panel"),
                                      .others = yk_integer_of(entry, "others")};
}

void yk_settings_remember(const struct yk_switch_line *line, const struct yk_setting_state *state)
{
    struct yk_line_settings *set = line->set;
    json_t *kept = json_object_get(json_object_get(yk_switch_undo_record(line->of), "settings"),
                                   line->screen.text);
    json_t *entries = kept != NULL ? json_copy(kept) : json_object();

    YK_EACH_SETTING (key, set->keys) {
        const json_t *first = json_object_get(kept, yk_setting_name(key)); /* step of a slider */
        struct yk_setting_origin origin = state->origins[key];
        bool is_undisturbed = origin.panel == line->of->panel;

        if (is_undisturbed &&
            yk_setting_from_value(&set->earlier, key, json_object_get(first, "was"))) {
            origin = origin_of(first);
        }
        if (yk_setting_is_same(&set->earlier, &set->values, key)) {
            json_object_del(entries, yk_setting_name(key));
            continue;
        }
        json_object_set_new(
            entries, yk_setting_name(key),
            json_pack("{s:o, s:o, s:I, s:I, s:I}", "value", yk_setting_value(&set->values, key),
                      "was", yk_setting_value(&set->earlier, key), "request", origin.request,
                      "panel", origin.panel, "others", origin.others));
    }
    yk_switch_keep_undo(line, "settings",
                        json_object_size(entries) > 0 ? json_incref(entries) : NULL);
    json_decref(entries);
}

bool yk_undo_lacks_channel(json_t *settings)
{
    const char *id = NULL;
    const json_t *entries = NULL;

    json_object_foreach (settings, id, entries) {
        const json_t *entry = json_object_get(entries, yk_setting_name(YK_SETTING_TV_CHANNEL));

        if (json_is_null(json_object_get(entry, "was"))) {
            return true;
        }
    }
    return false;
}

/* Adds the key that goes from `value` back to `was`. Returns its line; NULL: there is no change. */
static struct yk_switch_line *add_way_back(struct yk_switch *undo, const struct yk_device *screen,
                                           enum yk_setting key, const json_t *value,
                                           const json_t *was)
{
    struct yk_settings from = {0}, to = {0};
    struct yk_switch_line *line;

    if (screen == NULL || !yk_setting_in(yk_line_settings_of(screen->role), key) ||
        json_equal(value, was) || !yk_setting_from_value(&from, key, value) ||
        !yk_setting_from_value(&to, key, was) || !can_restore(&to, key)) {
        return NULL;
    }
    yk_settings_expire(&from, yk_control_wall_ms(undo->control));
    yk_settings_expire(&to, yk_control_wall_ms(undo->control));
    /* Unset power leaves a display as it is, which would be off. */
    if (from.power == YK_POWER_OFF && to.power == YK_POWER_UNSET) {
        to.power = YK_POWER_ON;
        to.has_value |= YK_SETTING_BIT(YK_SETTING_POWER);
    }
    line = yk_switch_find_settings(undo, screen);
    line = line != NULL ? line : yk_switch_add_settings(undo, screen);
    yk_setting_copy(&line->set->earlier, &from, key);
    yk_setting_copy(&line->set->values, &to, key);
    line->set->keys |= YK_SETTING_BIT(key);
    return line;
}

void yk_undo_settings(struct yk_switch *undo, json_t *settings)
{
    const char *id;
    json_t *entries;

    json_object_foreach (settings, id, entries) {
        YK_EACH_SETTING (key, YK_LINE_SETTINGS) {
            const json_t *entry = json_object_get(entries, yk_setting_name(key));
            struct yk_switch_line *line =
                add_way_back(undo, yk_device_find(undo->control, id), key,
                             json_object_get(entry, "value"), json_object_get(entry, "was"));

            if (line != NULL) {
                line->restores = true;
                line->set->origins[key] = origin_of(entry);
            }
        }
    }
}

void yk_undo_logged_settings(struct yk_switch *undo, const json_t *line)
{
    YK_EACH_SETTING (key, YK_LINE_SETTINGS) {
        add_way_back(undo, yk_device_find(undo->control, yk_text_of(line, "screen")), key,
                     json_object_get(json_object_get(line, "set"), yk_setting_name(key)),
                     json_object_get(json_object_get(line, "was"), yk_setting_name(key)));
    }
}

/* True when another panel has set the key after the request that is undone. A slider that has
 * overridden such a change may still go back to it. */
static bool is_set_by_another(const struct yk_switch_line *line, enum yk_setting key,
                              struct yk_setting_origin last)
{
    if (last.panel != line->of->panel) {
        return last.request > line->of->undoes;
    }
    return last.others > line->of->undoes && last.others > line->set->origins[key].request;
}

static bool is_changed_since(const struct yk_switch_line *line, enum yk_setting key)
{
    const struct yk_switch *undo = line->of;
    const struct yk_device *device = yk_device_find(undo->control, line->screen.text);
    struct yk_settings newest = device->setting_state.newest;

    if (is_set_by_another(line, key, device->setting_state.origins[key])) {
        return true;
    }
    yk_device_read_channel(undo->control, device, &newest);
    yk_settings_expire(&newest, yk_control_wall_ms(undo->control));
    return !yk_setting_is_same(&newest, &line->set->earlier, key) &&
           !yk_setting_is_same(&newest, &line->set->values, key);
}

void yk_undo_spare_settings(struct yk_switch *undo)
{
    for (struct yk_switch_line *line = undo->lines; line != NULL; line = line->next) {
        char names[YK_SETTING_NAMES_MAX];
        yk_setting_set changed = 0;

        if (line->set == NULL || line->result != YK_RESULT_OPEN) {
            continue;
        }
        YK_EACH_SETTING (key, line->set->keys) {
            changed |= is_changed_since(line, key) ? YK_SETTING_BIT(key) : 0;
        }
        if (changed != 0) {
            yk_switch_decide(
                yk_switch_split(line, changed), YK_RESULT_SUPERSEDED, NULL,
                json_sprintf("%s overridden by a later change", yk_setting_names(names, changed)));
        }
    }
}

/* ---- sliders */

/* A checksum of the request's screens; 0: it is not a step of a slider. */
static json_int_t slider_of(const struct yk_switch *request)
{
    json_int_t checksum = 0;

    if (!yk_text_is(yk_text_of(request->row, "what"), "switch")) {
        return 0;
    }
    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if (line->set == NULL || line->set->keys != YK_SETTING_BIT(YK_SETTING_VOLUME)) {
            return 0;
        }
        checksum = yk_checksum(checksum, yk_slice_of(line->screen.text));
    }
    return checksum;
}

static void forget_idle_sliders(json_t *sliders, json_int_t now_ms)
{
    const char *panel;
    json_t *slider;
    void *next;

    json_object_foreach_safe (sliders, next, panel, slider) {
        if (now_ms >= yk_integer_of(slider, "step_ms") + SLIDER_PAUSE_MAX_MS ||
            now_ms >= yk_integer_of(slider, "start_ms") + SLIDER_MAX_MS) {
            json_object_del(sliders, panel);
        }
    }
}

static void continue_slider(struct yk_switch *request, const json_t *slider)
{
    request->request = yk_integer_of(slider, "request");
    json_object_set(request->row, "request", json_object_get(slider, "request"));
    json_object_set(request->row, "time", json_object_get(slider, "time"));
    for (struct yk_switch *at = request->control->switches; at != NULL; at = at->next) {
        at->is_continued |= at != request && at->request == request->request;
    }
}

void yk_slider_continue(struct yk_switch *request)
{
    json_t *sliders = yk_records(request->control, "sliders"), *slider;
    json_int_t now_ms = (json_int_t)(request->control->now / YK_MS), screens = slider_of(request);
    const char *panel = YK_KEY_OF(request->panel);

    forget_idle_sliders(sliders, now_ms);
    slider = json_object_get(sliders, panel);
    if (screens == 0 || !request->is_undoable) {
        json_object_del(sliders, panel);
    } else if (yk_integer_of(slider, "screens") == screens) {
        json_object_set_new(slider, "step_ms", json_integer(now_ms));
        continue_slider(request, slider);
    } else {
        json_object_set_new(sliders, panel,
                            json_pack("{s:I, s:I, s:O, s:I, s:I}", "screens", screens, "request",
                                      request->request, "time",
                                      json_object_get(request->row, "time"), "start_ms", now_ms,
                                      "step_ms", now_ms));
    }
}
