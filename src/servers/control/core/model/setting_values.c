#include "control/core/model/setting_values.h"

#include <stdio.h>

#include "base/refusal.h"
#include "control/core/model/message_values.h"
#include "core/wire/setting_words.h"

json_t *yk_setting_value(const struct yk_settings *settings, enum yk_setting key)
{
    char text[YK_SETTING_TEXT_MAX];

    if (!yk_setting_in(settings->has_value, key)) {
        return json_null();
    }
    if (key == YK_SETTING_MESSAGE) {
        return yk_message_value(&settings->message);
    }
    if (yk_setting_type(key) == YK_TEXT_SETTING) {
        return yk_text_value(yk_setting_format(settings, key, text));
    }
    return yk_setting_type(key) == YK_NUMBER_SETTING
               ? json_integer(yk_setting_number(settings, key))
               : json_boolean(yk_setting_number(settings, key));
}

static bool message_from_value(struct yk_settings *settings, const json_t *value)
{
    struct yk_message_order order;
    struct yk_message_flaw flaw;

    if (value == NULL || !yk_message_order_read(&order, value, &flaw) ||
        (order.message.text[0] != 0 && order.message.end == 0)) {
        return false;
    }
    yk_settings_set_message(settings, &order.message);
    return true;
}

bool yk_setting_from_value(struct yk_settings *settings, enum yk_setting key, const json_t *value)
{
    const char *text = json_is_null(value) ? "" : json_string_value(value);
    char digits[24];

    if (key == YK_SETTING_MESSAGE) {
        return message_from_value(settings, value);
    }
    if (json_is_boolean(value) && yk_setting_type(key) == YK_SWITCH_SETTING) {
        text = json_is_true(value) ? "on" : "off";
    } else if (json_is_integer(value) && yk_setting_type(key) == YK_NUMBER_SETTING) {
        snprintf(digits, sizeof digits, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
        text = digits;
    }
    return text != NULL && yk_setting_parse_typed(settings, key, text);
}

bool yk_settings_set_channel(struct yk_settings *settings, struct yk_tv_channel channel)
{
    return yk_setting_parse(settings, YK_SETTING_TV_CHANNEL, yk_slice_of(channel.text)) &&
           yk_tv_channel_is_set(&channel);
}

bool yk_setting_is_same(const struct yk_settings *a, const struct yk_settings *b,
                        enum yk_setting key)
{
    char left[YK_SETTING_TEXT_MAX], right[YK_SETTING_TEXT_MAX];

    return yk_text_is(yk_setting_format(a, key, left), yk_setting_format(b, key, right));
}

json_t *yk_settings_value(const struct yk_settings *settings, yk_setting_set keys)
{
    json_t *object = json_object();

    YK_EACH_SETTING (key, keys) {
        json_object_set_new(object, yk_setting_name(key), yk_setting_value(settings, key));
    }
    return object;
}

yk_setting_set yk_settings_from_value(struct yk_settings *settings, const json_t *object)
{
    yk_setting_set keys = 0;

    YK_EACH_SETTING (key, YK_SETTINGS_ALL) {
        if (yk_setting_from_value(settings, key, json_object_get(object, yk_setting_name(key)))) {
            keys |= YK_SETTING_BIT(key);
        }
    }
    return keys;
}

const char *yk_setting_names(char out[YK_SETTING_NAMES_MAX], yk_setting_set keys)
{
    out[0] = 0;
    YK_EACH_SETTING (key, keys) {
        yk_append(out, YK_SETTING_NAMES_MAX, ", ", "%s", yk_setting_name(key));
    }
    return out;
}

json_t *yk_keys_value(yk_setting_set keys)
{
    json_t *list = json_array();

    YK_EACH_SETTING (key, keys) {
        json_array_append_new(list, json_string(yk_setting_name(key)));
    }
    return list;
}

yk_setting_set yk_keys_from(const json_t *list)
{
    yk_setting_set keys = 0;

    YK_EACH_SETTING (key, YK_SETTINGS_ALL) {
        if (yk_list_has(list, yk_setting_name(key))) {
            keys |= YK_SETTING_BIT(key);
        }
    }
    return keys;
}

static const enum yk_format known_formats[] = {YK_FORMAT_CHANNEL, YK_FORMAT_STREAM,
                                               YK_FORMAT_SEALED, YK_FORMAT_BROWSER};
#define FORMAT_COUNT (sizeof known_formats / sizeof *known_formats)

json_t *yk_formats_value(yk_formats formats)
{
    json_t *list = formats != 0 ? json_array() : json_null();

    for (size_t i = 0; i < FORMAT_COUNT; i++) {
        if ((formats & known_formats[i]) != 0) {
            json_array_append_new(list, json_string(yk_format_name(known_formats[i])));
        }
    }
    return list;
}

yk_formats yk_formats_from(const json_t *list)
{
    yk_formats formats = 0;

    for (size_t i = 0; i < FORMAT_COUNT; i++) {
        if (yk_list_has(list, yk_format_name(known_formats[i]))) {
            formats |= (yk_formats)known_formats[i];
        }
    }
    return formats;
}

#define TILE_NUMBERS 4

json_t *yk_tile_value(struct yk_tile tile)
{
    return yk_tile_is_set(tile)
               ? json_pack("[i, i, i, i]", tile.rows, tile.columns, tile.row, tile.column)
               : NULL;
}

static uint8_t number_at(const json_t *list, size_t index)
{
    json_int_t number = json_integer_value(json_array_get(list, index));

    return number > 0 && number <= YK_WALL_SIDE_MAX ? (uint8_t)number : 0;
}

struct yk_tile yk_tile_from(const json_t *value)
{
    struct yk_tile tile = {number_at(value, 0), number_at(value, 1), number_at(value, 2),
                           number_at(value, 3)};

    return json_array_size(value) == TILE_NUMBERS && yk_tile_is_valid(tile) ? tile
                                                                            : (struct yk_tile){0};
}
