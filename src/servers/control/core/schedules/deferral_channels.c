#include "control/core/schedules/deferral_channels.h"

#include "control/core/switching/tuning.h"

static bool is_named(const json_t *named, const char *id)
{
    return named == NULL || yk_flag_of(named, id);
}

bool yk_deferrals_is_meant(const struct yk_rights *rights, const json_t *named, const char *id)
{
    json_t *watchers = yk_watchers(rights, id, named);
    bool is_watched = json_array_size(watchers) > 0;

    json_decref(watchers);
    return is_watched || is_named(named, id);
}

void yk_deferrals_add_channels(const struct yk_rights *rights, struct yk_targets targets,
                               const json_t *deferred, json_t *chosen, json_int_t delay_ms,
                               bool has_started)
{
    for (const struct yk_target *at = targets.list; at < targets.list + targets.count; at++) {
        struct yk_deferral deferral =
            yk_deferral_read(json_object_get(deferred, yk_device_id(at->source)));

        if ((deferral.is_skipped || deferral.delay_ms > delay_ms) &&
            yk_flag_of(chosen, yk_device_id(at->screen)) && yk_sees_device(rights, at->source) &&
            (!has_started || yk_deferral_is_waiting(&deferral))) {
            json_object_set(chosen, yk_device_id(at->source), json_true());
        }
    }
}

json_t *yk_deferrals_bystanders(const struct yk_rights *rights, struct yk_targets targets,
                                json_t *deferred, json_t *chosen, const json_t *named)
{
    json_t *screens = json_object();
    const char *id = NULL;
    json_t *value = NULL;

    json_object_foreach (deferred, id, value) {
        if (is_named(named, id) && yk_sees_device(rights, yk_device_find(rights->control, id))) {
            json_object_set(screens, id, json_true());
        }
    }
    json_object_foreach (chosen, id, value) {
        json_t *watchers = yk_watchers(rights, id, is_named(named, id) ? NULL : named);

        for (size_t i = 0; i < json_array_size(watchers); i++) {
            json_object_set(screens, json_string_value(json_array_get(watchers, i)), json_true());
        }
        json_decref(watchers);
    }
    for (size_t i = 0; i < targets.count; i++) {
        json_object_del(screens, yk_device_id(targets.list[i].screen));
    }
    return screens;
}

/* For how long a deferral holds a channel. The wait for a lock does not. */
static json_int_t length_of(const json_t *value)
{
    struct yk_deferral deferral = yk_deferral_read(value);

    return deferral.is_skipped                         ? INT64_MAX
           : deferral.is_over || deferral.lock != NULL ? 0
                                                       : deferral.delay_ms;
}

/* The deferral of the first screen that gets the source; NULL: it runs on time, or there is none. */
static json_t *find_first_need(struct yk_targets targets, const json_t *screens,
                               const struct yk_device *source)
{
    json_t *shortest = NULL;
    json_int_t length = INT64_MAX;

    for (size_t i = 0; i < targets.count; i++) {
        json_t *value = json_object_get(screens, yk_device_id(targets.list[i].screen));

        if (targets.list[i].source == source && length_of(value) <= length) {
            shortest = value;
            length = length_of(value);
        }
    }
    return shortest;
}

static bool is_held(const json_t *value)
{
    return json_object_get(value, "own") != NULL;
}

/* Returns what was requested for the source itself, or NULL. */
static json_t *own_of(json_t *value)
{
    json_t *own = is_held(value) ? json_object_get(value, "own") : value;

    return json_is_object(own) ? own : NULL;
}

/* Returns a new deferral, which is `value` for as long as a screen holds the channel. */
static json_t *hold(json_t *value, json_t *own)
{
    json_t *held = json_copy(value);

    json_object_set(held, "own", own != NULL ? own : json_null());
    return held;
}

void yk_deferrals_put(json_t *deferred, const char *id, const struct yk_deferral *deferral,
                      enum yk_deferral_scope scope)
{
    json_t *old = json_object_get(deferred, id), *value = yk_deferral_write(deferral);
    json_t *own = own_of(old);

    if (scope == YK_DEFER_BY_SCREENS) {
        json_object_set_new(deferred, id,
                            hold(value, length_of(own) <= length_of(value) ? own : NULL));
    } else if (scope == YK_DEFER_AS_BEFORE && is_held(old)) {
        json_object_set_new(deferred, id, hold(value, own));
    } else if (length_of(value) > 0 || deferral->lock != NULL) {
        json_object_set(deferred, id, value);
    } else {
        json_object_del(deferred, id);
    }
    json_decref(value);
}

/* The shortest deferral with which a part of the run is still to come, or else `value`. */
static json_t *find_next_part(json_t *screens, json_t *value)
{
    const char *id = NULL;
    json_t *other = NULL;

    json_object_foreach (screens, id, other) {
        if (!is_held(other) && length_of(other) > 0 && length_of(other) < length_of(value)) {
            value = other;
        }
    }
    return value;
}

/* Returns the source's new deferral, or NULL. Once the run has started, a channel that nothing
 * holds any more goes with the next part. */
static json_t *derive(const struct yk_control *control, struct yk_targets targets, json_t *screens,
                      const struct yk_device *source, bool has_started)
{
    json_t *old = json_object_get(screens, yk_device_id(source)), *own = own_of(old);
    json_t *next = has_started ? find_next_part(screens, old) : NULL;
    json_t *longest = length_of(next) > length_of(own) ? next : own;
    const json_t *first = find_first_need(targets, screens, source);
    const char *id = NULL;
    json_t *value = NULL;

    json_object_foreach (screens, id, value) {
        if (length_of(value) > length_of(longest) &&
            (value == first || yk_is_watching(control, yk_device_find(control, id), source))) {
            longest = value;
        }
    }
    return longest == own ? json_incref(own) : hold(longest, own);
}

bool yk_deferrals_hold_channels(const struct yk_control *control, struct yk_targets targets,
                                json_t *screens, bool has_started)
{
    bool has_changed = false;

    for (size_t i = 0; i < targets.count; i++) {
        const char *id = yk_device_id(targets.list[i].screen);
        json_t *old = json_object_get(screens, id);

        if (targets.list[i].member != YK_SETTING_TV_CHANNEL ||
            (has_started && length_of(old) == 0)) {
            continue;
        }

        json_t *value = derive(control, targets, screens, targets.list[i].screen, has_started);

        has_changed |= value != old && !json_equal(value, old);
        if (value != NULL) {
            json_object_set_new(screens, id, value);
        } else {
            json_object_del(screens, id);
        }
    }
    return has_changed;
}
