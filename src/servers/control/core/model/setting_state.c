/* The stored form is {KEY: {stamp, value, request, panel, asked: {stamp, value, until_ms}}}. */
#include "control/core/model/setting_state.h"

#include "core/wire/times.h"

struct yk_settings yk_settings_goal(const struct yk_setting_state *state)
{
    struct yk_settings goal = state->confirmed;

    yk_settings_copy(&goal, &state->newest, state->asked);
    return goal;
}

static json_t *write_value(const struct yk_settings *settings, enum yk_setting key)
{
    return json_pack("{s:I, s:o}", "stamp", (json_int_t)settings->stamps[key], "value",
                     yk_setting_value(settings, key));
}

json_t *yk_setting_state_write(const struct yk_control *control,
                               const struct yk_setting_state *state)
{
    yk_setting_set keys = yk_settings_written(&state->newest);
    json_t *written = keys != 0 ? json_object() : NULL;

    YK_EACH_SETTING (key, keys) {
        json_t *entry = write_value(&state->confirmed, key);
        /* Releases up to 0.11.0 need an end for each key. */
        yk_time until =
            key == YK_SETTING_POWER ? state->power_until : control->now + YK_INTENT_CACHE_TTL;

        json_object_set_new(entry, "request", json_integer(state->origins[key].request));
        json_object_set_new(entry, "panel", json_integer(state->origins[key].panel));
        if (yk_setting_in(state->asked & ~YK_TV_CHANNEL, key) && control->now < until) {
            json_t *asked = write_value(&state->newest, key);
            json_int_t left_ms = (json_int_t)((until - control->now) / YK_MS);

            json_object_set_new(asked, "until_ms",
                                json_integer(yk_control_wall_ms(control) + left_ms));
            json_object_set_new(entry, "asked", asked);
        }
        json_object_set_new(written, yk_setting_name(key), entry);
    }
    return written;
}

/* Returns settings with this key alone, or with none if `entry` is not valid. */
static struct yk_settings read_value(const json_t *entry, enum yk_setting key)
{
    struct yk_settings settings = {0};
    uint64_t stamp = (uint64_t)yk_integer_of(entry, "stamp");

    if (stamp <= YK_STAMP_MAX &&
        yk_setting_from_value(&settings, key, json_object_get(entry, "value"))) {
        settings.stamps[key] = stamp;
    }
    return settings;
}

static void read_asked(const struct yk_control *control, struct yk_setting_state *state,
                       const json_t *entry, enum yk_setting key)
{
    struct yk_settings asked = read_value(entry, key);
    json_int_t left_ms = yk_integer_of(entry, "until_ms") - yk_control_wall_ms(control);

    if ((key == YK_SETTING_POWER && left_ms <= 0) ||
        yk_settings_merge(&state->newest, &asked) == 0) {
        return;
    }
    state->asked |= YK_SETTING_BIT(key);
    if (key == YK_SETTING_POWER) {
        state->power_until =
            control->now + yk_earlier(yk_time_of_ms((uint64_t)left_ms), YK_INTENT_CACHE_TTL);
    }
}

void yk_setting_state_read(const struct yk_control *control, struct yk_setting_state *state,
                           const json_t *written)
{
    YK_EACH_SETTING (key, YK_SETTINGS_ALL) {
        const json_t *entry = json_object_get(written, yk_setting_name(key));
        struct yk_settings confirmed = read_value(entry, key);

        if (state->newest.stamps[key] == 0) {
            state->origins[key] = (struct yk_setting_origin){
                .request = yk_integer_of(entry, "request"), .panel = yk_integer_of(entry, "panel")};
        }
        if (state->heard_at == 0) {
            yk_setting_copy(&state->confirmed, &confirmed, key);
        }
        yk_settings_merge(&state->newest, &confirmed);
        read_asked(control, state, json_object_get(entry, "asked"), key);
    }
}
