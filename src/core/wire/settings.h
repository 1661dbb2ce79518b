/* settings.h - a node's settings: their values, their order, and their JSON form in the `set`
 * event, announcements and the settings file (docs/spec/extensions.md#settings). */
#pragma once

#include "core/wire/json.h"
#include "core/wire/message.h"
#include "core/wire/mode.h"
#include "core/wire/tile.h"
#include "core/wire/tv_channel.h"

enum yk_setting {
#define YK_SETTING(KEY, ...) YK_SETTING_##KEY,
#include "core/wire/settings.def"
    YK_SETTING_END
};
typedef uint16_t yk_setting_set;
#define YK_SETTING_BIT(key) ((yk_setting_set)(1u << (key)))
#define YK_SETTINGS_ALL ((yk_setting_set)((1u << YK_SETTING_END) - 1))
_Static_assert(YK_SETTING_END < 16, "a bit for each key");
/* The keys that people set by name; a tile is set by a switch. */
#define YK_SETTINGS_TYPED ((yk_setting_set)(YK_SETTINGS_ALL & ~YK_SETTING_BIT(YK_SETTING_TILE)))
/* The keys that only a source has. */
#define YK_SOURCE_SETTINGS YK_SETTING_BIT(YK_SETTING_TV_CHANNEL)

#define YK_STAMP_MAX ((UINT64_C(1) << 53) - 1)      /* exact in every JSON library */
#define YK_SETTING_TEXT_MAX (YK_NAME_BYTES_MAX + 1) /* a formatted value, with its terminator */

enum yk_setting_type { YK_TEXT_SETTING, YK_NUMBER_SETTING, YK_SWITCH_SETTING };
enum yk_power { YK_POWER_UNSET, YK_POWER_ON, YK_POWER_OFF, YK_POWER_AUTO };

/* The settings without name and message, which a peer stores in less room. */
struct yk_setting_values {
#include "core/wire/setting_members.def"
};

/* A zeroed struct has no settings. The member of a key without a value is zero. */
struct yk_settings {
    union { /* the same members, by name or as a whole */
        struct {
#include "core/wire/setting_members.def"
        };
        struct yk_setting_values values;
    };
    char name[YK_NAME_BYTES_MAX + 1];
    struct yk_message message;
};

static inline bool yk_setting_in(yk_setting_set keys, enum yk_setting key)
{
    return (keys & YK_SETTING_BIT(key)) != 0;
}

const char *yk_setting_name(enum yk_setting key);
/* YK_SETTING_END when no key has this name. */
enum yk_setting yk_setting_find(struct yk_slice name);
/* The valid values, for messages: "a whole number from 0 to 100". */
const char *yk_setting_values(enum yk_setting key);
enum yk_setting_type yk_setting_type(enum yk_setting key);
/* The value of a number or a switch (0 or 1), or its default. */
unsigned yk_setting_number(const struct yk_settings *settings, enum yk_setting key);

/* Sets a value from text such as "off" or "40"; "" resets it. Leaves the stamp alone. False, and
 * nothing is changed, when the value is not valid. */
YK_MUST_USE bool yk_setting_parse(struct yk_settings *settings, enum yk_setting key,
                                  struct yk_slice text);
/* The inverse of yk_setting_parse. Returns `out`. */
const char *yk_setting_format(const struct yk_settings *settings, enum yk_setting key,
                              char out[YK_SETTING_TEXT_MAX]);
/* Writes "power=off volume=40" for these keys, cut to `capacity`. Returns `out`. */
const char *yk_settings_format(const struct yk_settings *settings, yk_setting_set keys, char *out,
                               size_t capacity);

/* Sets a valid message, or none. Leaves the stamp alone. */
void yk_settings_set_message(struct yk_settings *settings, const struct yk_message *message);
/* Removes a message that has ended at this time, as its screen does: the stamp stays. */
void yk_settings_expire(struct yk_settings *settings, int64_t unix_ms);

/* Sets a valid tile for this pairing version. Leaves the stamp alone. */
void yk_settings_set_tile(struct yk_settings *settings, struct yk_tile tile,
                          const struct yk_version *version);
/* The tile if it belongs to this pairing version; otherwise a zeroed one. */
struct yk_tile yk_settings_tile(const struct yk_settings *settings,
                                const struct yk_version *version);

/* Copies the value and the stamp of one key, or of several. */
void yk_setting_copy(struct yk_settings *to, const struct yk_settings *from, enum yk_setting key);
void yk_settings_copy(struct yk_settings *to, const struct yk_settings *from, yk_setting_set keys);
/* The keys that have a stamp. */
yk_setting_set yk_settings_written(const struct yk_settings *settings);
/* Orders by stamp, then by the bytes of the canonical value: negative, 0 or positive. */
int yk_setting_compare(const struct yk_settings *a, const struct yk_settings *b,
                       enum yk_setting key);
/* The keys for which `a` wins over `b`. */
yk_setting_set yk_settings_newer(const struct yk_settings *a, const struct yk_settings *b);
/* Copies the keys for which `from` wins, and returns them. */
yk_setting_set yk_settings_merge(struct yk_settings *into, const struct yk_settings *from);
/* The stamp for a new value. */
uint64_t yk_setting_next_stamp(uint64_t highest_known, int64_t unix_ms);

/* An announcement has the name in its own member, and `true` as the setting's value. */
enum yk_settings_form { YK_SETTINGS_FULL, YK_SETTINGS_ANNOUNCED };

/* Writes one value, without its stamp. */
void yk_setting_write(struct yk_json_writer *writer, const struct yk_settings *settings,
                      enum yk_setting key);
/* Writes the object {"KEY": [STAMP, VALUE], ...} for these keys. */
void yk_settings_write(struct yk_json_writer *writer, const struct yk_settings *settings,
                       yk_setting_set keys, enum yk_settings_form form);
/* Reads such an object from canonical JSON into zeroed `settings`, and returns the keys that it
 * lists. Unknown keys and invalid entries are skipped. `announced_name` is the announcement's name,
 * or NULL for the full form. */
yk_setting_set yk_settings_read(const struct yk_json *json, size_t object,
                                const struct yk_slice *announced_name,
                                struct yk_settings *settings);

/* Writes the detail of a `set` event with every key that has a stamp. `out` needs YK_FRAME_MAX
 * bytes. Returns the size. */
size_t yk_set_event_write(const struct yk_id *screen, const struct yk_settings *settings,
                          uint8_t *out);
/* The same with as many keys as always fit a frame, which it removes from `rest`. A message that
 * comes with a name remains for a second event. */
size_t yk_set_event_next(const struct yk_id *screen, struct yk_settings *rest, uint8_t *out);
/* False when the detail names no node or has no valid setting. */
YK_MUST_USE bool yk_set_event_read(struct yk_slice detail, struct yk_id *screen,
                                   struct yk_settings *settings);
