/* setting_values.h - settings and traits in the JSON of the API and the store. */
#pragma once

#include "control/core/model/values.h"
#include "core/wire/traits.h"

#define YK_EACH_SETTING(key, keys)                                 \
    for (enum yk_setting key = 0; (key) < YK_SETTING_END; (key)++) \
        if (yk_setting_in(keys, key))

/* The keys that a line can set, and those of them that need no admin. */
enum { YK_SET_BY_STAFF, YK_SET_BY_ADMIN, YK_SET_BY_NOBODY };
// NOLINTBEGIN(bugprone-macro-parentheses): each row continues one expression
enum {
#define YK_SETTING(KEY, name, role, ...) \
    (YK_SET_BY_##role != YK_SET_BY_NOBODY) << YK_SETTING_##KEY |
    YK_LINE_SETTINGS =
#include "core/wire/settings.def"
        0,
#define YK_SETTING(KEY, name, role, ...) (YK_SET_BY_##role == YK_SET_BY_STAFF) << YK_SETTING_##KEY |
    YK_STAFF_SETTINGS =
#include "core/wire/settings.def"
        0,
    YK_ADMIN_SETTINGS = YK_LINE_SETTINGS & ~YK_STAFF_SETTINGS
};
// NOLINTEND(bugprone-macro-parentheses)
#define YK_TV_CHANNEL YK_SETTING_BIT(YK_SETTING_TV_CHANNEL)

/* Returns a new value; null stands for the default. */
json_t *yk_setting_value(const struct yk_settings *settings, enum yk_setting key);
/* Takes such a value, or its text as on the command line. False, and nothing is changed, when it
 * is not valid for the key. A message needs its end; see message_values.h for orders. */
bool yk_setting_from_value(struct yk_settings *settings, enum yk_setting key, const json_t *value);
/* Sets the TV channel, or none. Returns true when it has one. */
bool yk_settings_set_channel(struct yk_settings *settings, struct yk_tv_channel channel);
/* Compares the values, but not the stamps. */
bool yk_setting_is_same(const struct yk_settings *a, const struct yk_settings *b,
                        enum yk_setting key);

/* Returns the new object {KEY: value}. */
json_t *yk_settings_value(const struct yk_settings *settings, yk_setting_set keys);
/* Takes the valid members of such an object, and returns their keys. */
yk_setting_set yk_settings_from_value(struct yk_settings *settings, const json_t *object);

/* Writes "mute, volume" and returns `out`. */
#define YK_SETTING_NAMES_MAX (YK_SETTING_END * 16)
const char *yk_setting_names(char out[YK_SETTING_NAMES_MAX], yk_setting_set keys);
/* Return a new list of names, and read one. No formats are null. */
json_t *yk_keys_value(yk_setting_set keys);
yk_setting_set yk_keys_from(const json_t *list);
json_t *yk_formats_value(yk_formats formats);
yk_formats yk_formats_from(const json_t *list);

/* Returns the new list [rows, columns, row, column], or NULL for the whole picture. */
json_t *yk_tile_value(struct yk_tile tile);
/* Anything but a valid list is the whole picture. */
struct yk_tile yk_tile_from(const json_t *value);
