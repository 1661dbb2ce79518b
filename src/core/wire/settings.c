#include "core/wire/settings.h"

#include <assert.h>
#include <stdio.h>

/* A value as canonical JSON. No character of a valid name takes more than four bytes. */
#define VALUE_MAX (YK_NAME_BYTES_MAX + 2)
_Static_assert(sizeof "'banner:99999999999:'" + YK_MESSAGE_TEXT_MAX + YK_MESSAGE_ESCAPES_MAX <=
                   VALUE_MAX,
               "a message is not longer than a name");

/* ---- keys of type TEXT. A parser gets a text that is not empty, and zeroed settings. */

static const char *const power_names[] = {"", "on", "off", "auto"};

static bool is_word(struct yk_slice text, const char *word)
{
    return yk_slice_equal(text, yk_slice_of(word));
}

static bool parse_bezel(struct yk_settings *settings, struct yk_slice text)
{
    return yk_bezel_parse(text, &settings->bezel);
}

static void format_bezel(const struct yk_settings *settings, char *out)
{
    snprintf(out, YK_SETTING_TEXT_MAX, "%d,%d", settings->bezel.width, settings->bezel.height);
}

static bool parse_fallback(struct yk_settings *settings, struct yk_slice text)
{
    return yk_id_parse(&settings->fallback, text);
}

static void format_fallback(const struct yk_settings *settings, char *out)
{
    snprintf(out, YK_SETTING_TEXT_MAX, "%s", settings->fallback.text);
}

static bool parse_message(struct yk_settings *settings, struct yk_slice text)
{
    return yk_message_parse(text, &settings->message);
}

static void format_message(const struct yk_settings *settings, char *out)
{
    yk_message_format(out, YK_SETTING_TEXT_MAX, &settings->message);
}

static bool parse_mode(struct yk_settings *settings, struct yk_slice text)
{
    return yk_mode_parse(text, &settings->mode);
}

static void format_mode(const struct yk_settings *settings, char *out)
{
    yk_mode_format(out, settings->mode);
}

static bool parse_name(struct yk_settings *settings, struct yk_slice text)
{
    size_t points;

    if (!yk_text_is_one_line(text, &points) || points > YK_NAME_MAX) {
        return false;
    }
    memcpy(settings->name, text.data, text.size);
    return true;
}

static void format_name(const struct yk_settings *settings, char *out)
{
    snprintf(out, YK_SETTING_TEXT_MAX, "%s", settings->name);
}

static bool parse_power(struct yk_settings *settings, struct yk_slice text)
{
    for (enum yk_power power = YK_POWER_ON; power <= YK_POWER_AUTO; power++) {
        settings->power = is_word(text, power_names[power]) ? power : settings->power;
    }
    return settings->power != YK_POWER_UNSET;
}

static void format_power(const struct yk_settings *settings, char *out)
{
    snprintf(out, YK_SETTING_TEXT_MAX, "%s", power_names[settings->power]);
}

static bool parse_tile(struct yk_settings *settings, struct yk_slice text)
{
    return yk_tile_parse(text, &settings->tile, &settings->tile_version);
}

static void format_tile(const struct yk_settings *settings, char *out)
{
    yk_tile_format(out, YK_SETTING_TEXT_MAX, settings->tile, settings->tile_version);
}

static bool parse_tv_channel(struct yk_settings *settings, struct yk_slice text)
{
    return yk_tv_channel_parse(text, &settings->tv_channel);
}

static void format_tv_channel(const struct yk_settings *settings, char *out)
{
    snprintf(out, YK_SETTING_TEXT_MAX, "%s", settings->tv_channel.text);
}

/* ---- the table */

#define SWITCH(is_on) .unset = (is_on)
#define NUMBER(first, last, by, usual) .min = (first), .max = (last), .step = (by), .unset = (usual)
#define TEXT(parser, formatter) .parse = (parser), .format = (formatter)

static const struct row {
    const char *name, *values;
    enum yk_setting_type type;
    size_t offset, size; /* of its member */
    uint16_t min, max, step, unset;
    bool (*parse)(struct yk_settings *settings, struct yk_slice text);
    void (*format)(const struct yk_settings *settings, char *out);
} keys_table[YK_SETTING_END] = {
#define YK_SETTING(KEY, name, role, values, help, type, ...) \
    {#name,                                                  \
     values,                                                 \
     YK_##type##_SETTING,                                    \
     offsetof(struct yk_settings, name),                     \
     sizeof(((struct yk_settings *)NULL)->name),             \
     type(__VA_ARGS__)},
#include "core/wire/settings.def"
};

const char *yk_setting_name(enum yk_setting key)
{
    assert(key < YK_SETTING_END);
    return keys_table[key].name;
}

const char *yk_setting_values(enum yk_setting key)
{
    assert(key < YK_SETTING_END);
    return keys_table[key].values;
}

enum yk_setting_type yk_setting_type(enum yk_setting key)
{
    assert(key < YK_SETTING_END);
    return keys_table[key].type;
}

unsigned yk_setting_number(const struct yk_settings *settings, enum yk_setting key)
{
    const struct row *row = &keys_table[key];
    const void *member = (const char *)settings + row->offset;

    if (!yk_setting_in(settings->has_value, key)) {
        return row->unset;
    }
    return row->type == YK_SWITCH_SETTING ? *(const bool *)member : *(const uint16_t *)member;
}

enum yk_setting yk_setting_find(struct yk_slice name)
{
    enum yk_setting key = 0;

    while (key < YK_SETTING_END && !is_word(name, keys_table[key].name)) {
        key++;
    }
    return key;
}

void yk_setting_copy(struct yk_settings *to, const struct yk_settings *from, enum yk_setting key)
{
    yk_setting_set bit = YK_SETTING_BIT(key);

    assert(key < YK_SETTING_END);
    to->stamps[key] = from->stamps[key];
    to->has_value = (yk_setting_set)((to->has_value & ~bit) | (from->has_value & bit));
    memmove((char *)to + keys_table[key].offset, (const char *)from + keys_table[key].offset,
            keys_table[key].size);
    if (key == YK_SETTING_TILE) {
        to->tile_version = from->tile_version;
    }
}

void yk_settings_copy(struct yk_settings *to, const struct yk_settings *from, yk_setting_set keys)
{
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        if (yk_setting_in(keys, key)) {
            yk_setting_copy(to, from, key);
        }
    }
}

void yk_settings_set_message(struct yk_settings *settings, const struct yk_message *message)
{
    const yk_setting_set bit = YK_SETTING_BIT(YK_SETTING_MESSAGE);

    settings->message = *message;
    settings->has_value =
        (yk_setting_set)((settings->has_value & ~bit) | (message->text[0] != '\0' ? bit : 0));
}

void yk_settings_expire(struct yk_settings *settings, int64_t unix_ms)
{
    if (!yk_message_is_up(&settings->message, unix_ms)) {
        yk_settings_set_message(settings, &(struct yk_message){0});
    }
}

void yk_settings_set_tile(struct yk_settings *settings, struct yk_tile tile,
                          const struct yk_version *version)
{
    assert(yk_tile_is_valid(tile));
    settings->tile = tile;
    settings->tile_version = yk_version_tag(version);
    settings->has_value |= YK_SETTING_BIT(YK_SETTING_TILE);
}

struct yk_tile yk_settings_tile(const struct yk_settings *settings,
                                const struct yk_version *version)
{
    return yk_version_tag_names(settings->tile_version, version) ? settings->tile
                                                                 : (struct yk_tile){0};
}

/* ---- text */

static bool parse_number(struct yk_slice text, unsigned most, unsigned *number)
{
    *number = 0;
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9' || *number > most) {
            return false;
        }
        *number = *number * 10 + (unsigned)(text.data[i] - '0');
    }
    return *number <= most;
}

/* `text` is not empty, and the key's member is zero. */
static bool parse_value(struct yk_settings *settings, enum yk_setting key, struct yk_slice text)
{
    const struct row *row = &keys_table[key];
    void *member = (char *)settings + row->offset;
    unsigned number;

    if (row->type == YK_TEXT_SETTING) {
        return row->parse(settings, text);
    }
    if (row->type == YK_SWITCH_SETTING) {
        *(bool *)member = is_word(text, "on");
        return is_word(text, "on") || is_word(text, "off");
    }
    if (!parse_number(text, row->max, &number)) {
        return false;
    }
    *(uint16_t *)member = (uint16_t)number;
    return number >= row->min && (number - row->min) % row->step == 0;
}

bool yk_setting_parse(struct yk_settings *settings, enum yk_setting key, struct yk_slice text)
{
    struct yk_settings parsed = {0};

    assert(key < YK_SETTING_END);
    if (text.size > 0 && !parse_value(&parsed, key, text)) {
        return false;
    }
    parsed.has_value = text.size > 0 ? YK_SETTING_BIT(key) : 0;
    parsed.stamps[key] = settings->stamps[key];
    yk_setting_copy(settings, &parsed, key);
    return true;
}

const char *yk_setting_format(const struct yk_settings *settings, enum yk_setting key,
                              char out[YK_SETTING_TEXT_MAX])
{
    if (!yk_setting_in(settings->has_value, key)) {
        out[0] = '\0';
    } else if (keys_table[key].type == YK_TEXT_SETTING) {
        keys_table[key].format(settings, out);
    } else if (keys_table[key].type == YK_NUMBER_SETTING) {
        snprintf(out, YK_SETTING_TEXT_MAX, "%u", yk_setting_number(settings, key));
    } else {
        snprintf(out, YK_SETTING_TEXT_MAX, "%s", yk_setting_number(settings, key) ? "on" : "off");
    }
    return out;
}

const char *yk_settings_format(const struct yk_settings *settings, yk_setting_set keys, char *out,
                               size_t capacity)
{
    size_t used = 0;

    assert(capacity > 0);
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        char value[YK_SETTING_TEXT_MAX], part[YK_SETTING_TEXT_MAX + 16];

        if (yk_setting_in(keys, key)) {
            snprintf(part, sizeof part, "%s%s=%s", used > 0 ? " " : "", keys_table[key].name,
                     yk_setting_format(settings, key, value));
            used += yk_utf8_copy(out + used, capacity - used, yk_slice_of(part));
        }
    }
    out[used] = '\0';
    return out;
}

/* ---- JSON */

void yk_setting_write(struct yk_json_writer *writer, const struct yk_settings *settings,
                      enum yk_setting key)
{
    char text[YK_SETTING_TEXT_MAX];

    if (!yk_setting_in(settings->has_value, key)) {
        yk_json_raw(writer, yk_slice_of("null"));
    } else if (keys_table[key].type == YK_SWITCH_SETTING) {
        yk_json_raw(writer, yk_slice_of(yk_setting_number(settings, key) ? "true" : "false"));
    } else if (keys_table[key].type == YK_NUMBER_SETTING) {
        yk_json_unsigned(writer, yk_setting_number(settings, key));
    } else {
        yk_json_string(writer, yk_slice_of(yk_setting_format(settings, key, text)));
    }
}

void yk_settings_write(struct yk_json_writer *writer, const struct yk_settings *settings,
                       yk_setting_set keys, enum yk_settings_form form)
{
    yk_json_open(writer, '{');
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        if (yk_setting_in(keys, key)) {
            yk_json_key(writer, keys_table[key].name);
            yk_json_open(writer, '[');
            yk_json_unsigned(writer, settings->stamps[key]);
            if (key == YK_SETTING_NAME && form == YK_SETTINGS_ANNOUNCED &&
                settings->name[0] != '\0') {
                yk_json_raw(writer, yk_slice_of("true"));
            } else {
                yk_setting_write(writer, settings, key);
            }
            yk_json_close(writer, ']');
        }
    }
    yk_json_close(writer, '}');
}

/* Converts a value to the text that yk_setting_parse reads. Empty: it has the wrong type. */
static struct yk_slice value_text(const struct yk_json *json, size_t token,
                                  enum yk_setting_type type, uint8_t buffer[VALUE_MAX])
{
    enum yk_json_type found = json->tokens[token].type;
    struct yk_slice encoded = yk_json_encoded(json, token);

    if (type == YK_SWITCH_SETTING && (found == YK_JSON_TRUE || found == YK_JSON_FALSE)) {
        return yk_slice_of(found == YK_JSON_TRUE ? "on" : "off");
    }
    if (type == YK_NUMBER_SETTING && found == YK_JSON_INTEGER) {
        return encoded;
    }
    if (type == YK_TEXT_SETTING && found == YK_JSON_STRING && encoded.size <= VALUE_MAX) {
        return (struct yk_slice){buffer, yk_json_unescape(yk_json_raw_string(json, token), buffer)};
    }
    return (struct yk_slice){NULL, 0};
}

/* Reads [STAMP, VALUE]. Stamp 0 is valid only with null: the key was never written. */
static bool read_entry(const struct yk_json *json, size_t array, enum yk_setting key,
                       const struct yk_slice *announced_name, struct yk_settings *settings)
{
    size_t value = array + 2;
    uint8_t buffer[VALUE_MAX];
    struct yk_slice text = {NULL, 0};
    uint64_t stamp;

    if (json->tokens[array].type != YK_JSON_ARRAY || json->tokens[array].next != value + 1 ||
        !yk_json_get_uint(json, array + 1, &stamp) || stamp > YK_STAMP_MAX) {
        return false;
    }
    if (json->tokens[value].type != YK_JSON_NULL) {
        if (key != YK_SETTING_NAME || announced_name == NULL) {
            text = value_text(json, value, keys_table[key].type, buffer);
        } else if (json->tokens[value].type == YK_JSON_TRUE) {
            text = *announced_name;
        }
        if (stamp == 0 || text.size == 0 || !yk_setting_parse(settings, key, text)) {
            return false;
        }
    }
    settings->stamps[key] = stamp;
    return true;
}

yk_setting_set yk_settings_read(const struct yk_json *json, size_t object,
                                const struct yk_slice *announced_name, struct yk_settings *settings)
{
    yk_setting_set listed = 0;

    if (json->tokens[object].type != YK_JSON_OBJECT) {
        return 0;
    }
    for (size_t name = object + 1; name < json->tokens[object].next;
         name = json->tokens[name + 1].next) {
        enum yk_setting key = yk_setting_find(yk_json_raw_string(json, name));

        if (key != YK_SETTING_END && read_entry(json, name + 1, key, announced_name, settings)) {
            listed |= YK_SETTING_BIT(key);
        }
    }
    return listed;
}

size_t yk_set_event_write(const struct yk_id *screen, const struct yk_settings *settings,
                          uint8_t *out)
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, out, YK_FRAME_MAX);
    yk_json_open(&writer, '{');
    yk_json_key(&writer, "screen");
    yk_json_string(&writer, yk_slice_of(screen->text));
    yk_json_key(&writer, "settings");
    yk_settings_write(&writer, settings, yk_settings_written(settings), YK_SETTINGS_FULL);
    yk_json_close(&writer, '}');
    assert(!writer.full);
    return writer.size;
}

size_t yk_set_event_next(const struct yk_id *screen, struct yk_settings *rest, uint8_t *out)
{
    static const struct yk_settings none;
    const yk_setting_set message = YK_SETTING_BIT(YK_SETTING_MESSAGE);
    const yk_setting_set texts = message | YK_SETTING_BIT(YK_SETTING_NAME);
    yk_setting_set keys = YK_SETTINGS_ALL ^ ((rest->has_value & texts) == texts ? message : 0);
    struct yk_settings taken = {0};

    yk_settings_copy(&taken, rest, keys);
    yk_settings_copy(rest, &none, keys);
    return yk_set_event_write(screen, &taken, out);
}

bool yk_set_event_read(struct yk_slice detail, struct yk_id *screen, struct yk_settings *settings)
{
    struct yk_json json;
    size_t id, object;

    memset(settings, 0, sizeof *settings);
    if (!yk_json_index_canonical(&json, detail) || json.tokens[0].type != YK_JSON_OBJECT) {
        return false;
    }
    id = yk_json_member(&json, 0, "screen");
    object = yk_json_member(&json, 0, "settings");
    if (id == 0 || object == 0 || json.tokens[id].type != YK_JSON_STRING ||
        !yk_id_parse(screen, yk_json_raw_string(&json, id))) {
        return false;
    }
    yk_settings_read(&json, object, NULL, settings);
    return yk_settings_written(settings) != 0;
}

/* ---- order */

yk_setting_set yk_settings_written(const struct yk_settings *settings)
{
    yk_setting_set keys = 0;

    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        keys |= settings->stamps[key] != 0 ? YK_SETTING_BIT(key) : 0;
    }
    return keys;
}

int yk_setting_compare(const struct yk_settings *a, const struct yk_settings *b,
                       enum yk_setting key)
{
    uint8_t values[2][VALUE_MAX] = {{0}};

    if (a->stamps[key] != b->stamps[key] || a->stamps[key] == 0) {
        return (a->stamps[key] > b->stamps[key]) - (a->stamps[key] < b->stamps[key]);
    }
    for (int i = 0; i < 2; i++) {
        struct yk_json_writer writer;

        yk_json_writer_init(&writer, values[i], VALUE_MAX);
        yk_setting_write(&writer, i == 0 ? a : b, key);
        assert(!writer.full);
    }
    return memcmp(values[0], values[1], VALUE_MAX);
}

yk_setting_set yk_settings_newer(const struct yk_settings *a, const struct yk_settings *b)
{
    yk_setting_set keys = 0;

    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        keys |= yk_setting_compare(a, b, key) > 0 ? YK_SETTING_BIT(key) : 0;
    }
    return keys;
}

yk_setting_set yk_settings_merge(struct yk_settings *into, const struct yk_settings *from)
{
    yk_setting_set keys = yk_settings_newer(from, into);

    yk_settings_copy(into, from, keys);
    return keys;
}

uint64_t yk_setting_next_stamp(uint64_t highest_known, int64_t unix_ms)
{
    uint64_t stamp = highest_known < YK_STAMP_MAX ? highest_known + 1 : YK_STAMP_MAX;

    return unix_ms > (int64_t)stamp && unix_ms <= (int64_t)YK_STAMP_MAX ? (uint64_t)unix_ms : stamp;
}
