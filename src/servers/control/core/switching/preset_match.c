#include "control/core/switching/preset_match.h"

#include "control/core/model/box_nodes.h"
#include "control/core/model/device_status.h"
#include "control/core/model/message_values.h"
#include "control/core/model/preset_walk.h"
#include "control/core/switching/goal.h"

struct match {
    const struct yk_control *control;
    bool has_compared;
};

/* An offline screen counts as it will be when it is back, or one dead TV would hide the mark. */
static bool has_route(const struct yk_control *control, const struct yk_device *screen,
                      const json_t *line)
{
    const struct yk_position *position =
        yk_device_is_live(control, screen) ? &screen->position : yk_route_goal(control, screen);
    const struct yk_position wanted = {.source = yk_id_from(yk_text_of(line, "source")),
                                       .tile = yk_tile_from(json_object_get(line, "tile"))};

    return !yk_flag_of(line, "previous") && yk_position_is_same(position, &wanted) &&
           !yk_is_foreign_route(control, screen, position, &position->source);
}

/* Makes an unset power or bezel equal to the same value when it is set. */
static void fill_defaults(struct yk_settings *values)
{
    if (values->power == YK_POWER_UNSET) {
        values->power = YK_POWER_ON;
    }
    values->has_value |= YK_SETTING_BIT(YK_SETTING_POWER) | YK_SETTING_BIT(YK_SETTING_BEZEL);
}

static bool has_message(const struct yk_control *control, const struct yk_message *shown,
                        const json_t *value)
{
    struct yk_message_order order;
    struct yk_message_flaw flaw;

    if (!yk_message_order_read(&order, value, &flaw)) {
        return false;
    }
    return yk_message_is_up(shown, yk_control_wall_ms(control))
               ? yk_text_is(shown->text, order.message.text) && shown->style == order.message.style
               : order.message.text[0] == 0;
}

static bool has_setting(const struct yk_control *control, const struct yk_settings *shown,
                        enum yk_setting key, const json_t *value)
{
    struct yk_settings wanted = {0};

    if (key == YK_SETTING_MESSAGE) {
        return has_message(control, &shown->message, value);
    }

    bool is_valid = yk_setting_from_value(&wanted, key, value);

    fill_defaults(&wanted);
    return is_valid && (yk_setting_type(key) == YK_TEXT_SETTING
                            ? yk_setting_is_same(shown, &wanted, key)
                            : yk_setting_number(shown, key) == yk_setting_number(&wanted, key));
}

/* Unsupported settings do not count, but the TV of a receiver that refuses power stays on. */
static bool has_settings(struct match *match, const struct yk_preset_target *target)
{
    const struct yk_device *screen = target->screen;
    struct yk_settings shown = yk_device_is_live(match->control, screen)
                                   ? screen->setting_state.confirmed
                                   : yk_settings_goal(&screen->setting_state);
    yk_setting_set keys = target->keys & screen->traits.can;

    yk_device_read_back(match->control, screen, &shown);
    yk_device_read_volume(screen, &shown);
    fill_defaults(&shown);
    if (screen->traits.device[0] != 0 && !yk_setting_in(screen->traits.can, YK_SETTING_POWER)) {
        shown.power = YK_POWER_ON;
        keys |= target->keys & YK_SETTING_BIT(YK_SETTING_POWER);
    }
    YK_EACH_SETTING (key, keys) {
        if (!has_setting(match->control, &shown, key, target->values[key])) {
            return false;
        }
        match->has_compared = true;
    }
    return true;
}

static bool matches(const struct yk_preset_target *target, void *context)
{
    struct match *match = context;

    if (yk_is_left_out(match->control, yk_device_id(target->screen))) {
        return true;
    }
    match->has_compared |= target->route != NULL;
    return (target->route == NULL || has_route(match->control, target->screen, target->route)) &&
           (target->keys == 0 || has_settings(match, target));
}

/* Decides most inactive presets within a few lines, where a walk would first index them all. */
static bool has_named_routes(const struct yk_rights *rights, const json_t *lines)
{
    const json_t *line = NULL;
    size_t i = 0;

    json_array_foreach (lines, i, line) {
        const struct yk_device *screen =
            yk_device_find(rights->control, yk_text_of(line, "screen"));

        if (screen != NULL && json_object_get(line, "source") != NULL &&
            !has_route(rights->control, screen, line) && screen->role == YK_ROLE_CONSUMER &&
            yk_sees_device(rights, screen) &&
            !yk_is_left_out(rights->control, yk_device_id(screen))) {
            return false;
        }
    }
    return true;
}

/* A channel that is not known does not count, but a tuner in standby is on none. */
static bool has_channels(struct match *match, json_t *channels)
{
    const char *id = NULL;
    json_t *channel = NULL;

    json_object_foreach (channels, id, channel) {
        const struct yk_device *source = yk_device_find(match->control, id);
        struct yk_settings shown = {0};

        if (source != NULL && yk_device_read_channel(match->control, source, &shown)) {
            if (!has_setting(match->control, &shown, YK_SETTING_TV_CHANNEL, channel)) {
                return false;
            }
            match->has_compared = true;
        } else if (source != NULL && source->traits.tuned.is_standby &&
                   yk_device_is_live(match->control, source)) {
            return false;
        }
    }
    return true;
}

bool yk_preset_is_active(const struct yk_rights *rights, const json_t *lines, json_t *channels)
{
    struct match match = {.control = rights->control};

    return has_named_routes(rights, lines) && has_channels(&match, channels) &&
           yk_preset_walk(rights, lines, matches, &match) && match.has_compared;
}
