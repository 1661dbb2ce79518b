/* A filter is JSON, because it is part of a job for the store:
 *   terms    folded texts
 *   failed   only failures match
 *   labels   {ID: name, role, channels} of the devices that the account sees
 *   presets  {NAME: true} that it sees; missing: it has all rooms
 *   cache    {TEXT: the terms in it} */
#include "control/core/calls/log_search.h"

#include <stdlib.h>

#include "base/name.h"
#include "control/core/calls/views.h"
#include "control/core/model/edit_summary.h"
#include "control/core/model/wall_record.h"
#include "diagnosis/label.h"

#define DIGITS "0123456789"
#define CACHE_MAX 8192
#define DEVICE_EDIT "device "

typedef uint32_t term_set; /* one bit for each term */
_Static_assert(YK_SEARCH_TERMS_MAX < 32, "a term_set holds all terms");

/* ---- building */

static bool is_number(const char *word)
{
    size_t digits = strspn(word, DIGITS);

    return digits > 0 && (word[digits] == ' ' || word[digits] == 0);
}

/* A number belongs to the word before it: "tv 1" is one term. */
static json_t *split_terms(const char *text)
{
    char *folded = yk_name_fold(text);
    json_t *terms = json_array();

    for (const char *at = folded; *at != 0; at += *at == ' ') {
        size_t size = strcspn(at, " ");

        while (at[size] == ' ' && is_number(at + size + 1)) {
            size += 1 + strcspn(at + size + 1, " ");
        }
        json_array_append_new(terms, json_stringn_nocheck(at, size));
        at += size;
    }
    free(folded);
    return terms;
}

/* Returns the new object {CHANNEL: name}. A favourite's name comes before the tuner's. */
static json_t *name_channels(const struct yk_device *source)
{
    const struct yk_tuned *tuned = &source->traits.tuned;
    json_t *names = json_pack("{s:o}", tuned->channel.text, yk_text_value(tuned->name));
    json_t *item = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(source->settings, "favourites"), i, item) {
        if (yk_text_of(item, "name") != NULL) {
            json_object_set(names, yk_text_of(item, "channel"), json_object_get(item, "name"));
        }
    }
    return names;
}

/* A row names a video wall in place of its screens. */
static void label_walls(json_t *labels, const struct yk_rights *rights)
{
    const char *name = NULL;
    json_t *wall = NULL;

    json_object_foreach (yk_records(rights->control, YK_WALLS), name, wall) {
        json_t *ids = yk_sees_wall(rights, wall) ? yk_wall_screens(rights->control, wall) : NULL;

        for (size_t i = 0; i < json_array_size(ids); i++) {
            json_t *label = json_object_get(labels, json_string_value(json_array_get(ids, i)));

            json_object_set_new(label, "name",
                                json_sprintf("%s %s", yk_text_of(label, "name"), name));
        }
        json_decref(ids);
    }
}

static json_t *label_devices(const struct yk_rights *rights)
{
    json_t *labels = json_object();

    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        const struct yk_device *device = *at;
        bool has_room = device->role == YK_ROLE_CONSUMER && device->room != NULL;

        if (yk_sees_device(rights, device)) {
            json_object_set_new(
                labels, yk_device_id(device),
                json_pack(
                    "{s:o, s:s, s:o*}", "name",
                    json_sprintf("%s %s", has_room ? device->room : "", yk_device_name(device)),
                    "role", yk_role_word(device->role), "channels",
                    device->role == YK_ROLE_PRODUCER ? name_channels(device) : NULL));
        }
    }
    label_walls(labels, rights);
    return labels;
}

static json_t *visible_presets(const struct yk_rights *rights)
{
    json_t *presets = json_object();
    const char *name = NULL;
    json_t *preset = NULL;

    json_object_foreach (yk_records(rights->control, "salvos"), name, preset) {
        if (yk_view_type(rights, "salvos", name) != NULL) {
            json_object_set(presets, name, json_true());
        }
    }
    return presets;
}

json_t *yk_log_filter_new(const struct yk_rights *rights, const char *text, bool only_failed)
{
    json_t *terms = split_terms(text);

    if (json_array_size(terms) > YK_SEARCH_TERMS_MAX) {
        json_decref(terms);
        return NULL;
    }
    return json_pack("{s:o, s:b, s:o, s:o*, s:{}}", "terms", terms, "failed", only_failed, "labels",
                     label_devices(rights), "presets",
                     rights->rooms != NULL ? visible_presets(rights) : NULL, "cache");
}

/* ---- matching */

struct search {
    const json_t *terms, *labels, *presets;
    json_t *cache;
    term_set found;
};

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

/* "tv 1" is not in "tv 10". */
static bool contains(const char *text, const char *term)
{
    size_t size = strlen(term);

    for (const char *at = strstr(text, term); at != NULL; at = strstr(at + 1, term)) {
        if (!is_digit(term[size - 1]) || !is_digit(at[size])) {
            return true;
        }
    }
    return false;
}

static term_set terms_in(const json_t *terms, const char *text)
{
    char *folded = yk_name_fold(text);
    term_set found = 0;

    for (size_t i = 0; i < json_array_size(terms); i++) {
        found |= (term_set)contains(folded, json_string_value(json_array_get(terms, i))) << i;
    }
    free(folded);
    return found;
}

static void scan(struct search *search, const char *text)
{
    if (text == NULL || json_array_size(search->terms) == 0) {
        return;
    }

    const json_t *cached = json_object_get(search->cache, text);
    term_set found =
        cached != NULL ? (term_set)json_integer_value(cached) : terms_in(search->terms, text);

    if (cached == NULL && json_object_size(search->cache) < CACHE_MAX) {
        json_object_set_new(search->cache, text, json_integer(found));
    }
    search->found |= found;
}

/* Scans a stored word, and what the web UI shows for it. */
static void scan_keyword(struct search *search, const char *word)
{
    static const struct {
        const char *word, *shown;
    } synonyms[] = {{"salvo", "ran preset"},
                    {"socket", "command line"},
                    {"line", "line protocol"},
                    {"network", "direct"}};

    scan(search, word);
    for (size_t i = 0; i < sizeof synonyms / sizeof *synonyms; i++) {
        if (yk_text_is(word, synonyms[i].word)) {
            scan(search, synonyms[i].shown);
        }
    }
}

static void scan_device(struct search *search, const char *id)
{
    scan(search, id);
    scan(search, yk_text_of(json_object_get(search->labels, id), "name"));
}

static void scan_edit(struct search *search, const json_t *row, const char *text)
{
    json_t *summary = yk_edit_summary(NULL, row);

    scan(search, text);
    scan(search, json_string_value(summary));
    json_decref(summary);
    if (strncmp(text, DEVICE_EDIT, strlen(DEVICE_EDIT)) == 0) {
        const char *id = text + strlen(DEVICE_EDIT);
        const json_t *label = json_object_getn(search->labels, id, strcspn(id, ":"));

        scan(search, yk_text_of(label, "name"));
        scan(search, yk_text_of(label, "role"));
    }
}

static void scan_sender(struct search *search, const char *id)
{
    struct yk_origin_parts sender = yk_origin_parse(id);

    scan(search, id);
    scan(search, strncmp(id, "cli-", strlen("cli-")) == 0 ? "command line" : NULL);
    if (yk_text_is(sender.program, "desk") && sender.name[0] != 0) {
        scan(search, "keyboard of");
        scan(search, yk_text_of(json_object_get(search->labels, sender.name), "name"));
    }
}

static void scan_head(struct search *search, const json_t *row)
{
    const char *preset = yk_text_of(row, "salvo");
    const char *sender = yk_text_of(row, "sender");
    const char *text = yk_text_of(row, "text");

    scan(search, yk_text_of(row, "account"));
    scan(search, yk_text_of(json_object_get(row, "presentation"), "presenter"));
    scan(search, yk_text_of(row, "panel"));
    scan(search, yk_text_of(row, "address"));
    scan_keyword(search, yk_text_of(row, "surface"));
    scan_keyword(search, yk_text_of(row, "what"));
    if (sender != NULL) {
        scan_sender(search, sender);
    }
    if (search->presets == NULL || json_object_get(search->presets, preset) != NULL) {
        scan(search, preset);
        scan(search, yk_text_of(row, "schedule"));
    }
    if (text != NULL) {
        scan_edit(search, row, text);
    }
}

static bool is_hidden(const struct search *search, const char *id)
{
    return search->presets != NULL && json_object_get(search->labels, id) == NULL;
}

/* What the web UI shows for a setting, unless that is its name and value. May be NULL. */
static const char *shown_setting(const struct yk_settings *values, enum yk_setting key)
{
    bool is_set = yk_setting_in(values->has_value, key);

    switch (key) {
    case YK_SETTING_POWER:
        return !is_set ? "power manual" : values->power == YK_POWER_AUTO ? "automatic" : NULL;
    case YK_SETTING_MUTE:
        return values->mute ? "muted" : "not muted";
    case YK_SETTING_ROTATE:
        return values->rotate != 0 ? "rotated" : "not rotated";
    case YK_SETTING_MODE:
        return is_set ? "video mode" : "video mode automatic";
    case YK_SETTING_CAPTIONS:
        return values->captions ? "captions on" : "captions off";
    default:
        return is_set ? NULL : "no";
    }
}

/* "volume 40" and "power off" are found as they are written. */
static void scan_settings(struct search *search, const json_t *set)
{
    struct yk_settings values = {0};
    yk_setting_set keys = yk_settings_from_value(&values, set);
    char value[YK_SETTING_TEXT_MAX], text[YK_SETTING_TEXT_MAX + YK_SETTING_NAMES_MAX];

    YK_EACH_SETTING (key, keys) {
        snprintf(text, sizeof text, "%s %s", yk_setting_name(key),
                 key == YK_SETTING_MESSAGE ? values.message.text
                                           : yk_setting_format(&values, key, value));
        scan(search, text);
        scan(search, shown_setting(&values, key));
    }
    if (values.fallback.size > 0 && !is_hidden(search, values.fallback.text)) {
        scan_device(search, values.fallback.text);
    }
}

static void scan_channel(struct search *search, const json_t *line)
{
    const json_t *label = json_object_get(search->labels, yk_text_of(line, "screen"));

    scan(search, yk_text_of(json_object_get(label, "channels"),
                            yk_text_of(json_object_get(line, "set"), "tv_channel")));
}

static void scan_screens(struct search *search, const json_t *ids)
{
    for (size_t i = 0; i < json_array_size(ids); i++) {
        const char *id = json_string_value(json_array_get(ids, i));

        scan_device(search, is_hidden(search, id) ? NULL : id);
    }
}

static void scan_warnings(struct search *search, const json_t *line)
{
    scan(search, yk_text_of(json_object_get(line, "verdict"), "label"));
    scan(search, yk_text_of(json_object_get(line, "caution"), "label"));
    scan(search, yk_text_of(line, "off") != NULL ? "the TV is off" : NULL);
    scan(search, yk_flag_of(line, "unconfirmed") ? "not confirmed by the device" : NULL);
}

static void scan_line(struct search *search, const json_t *line)
{
    const char *source = yk_text_of(line, "source");
    const char *outcome = yk_text_of(line, "outcome");

    scan_device(search, yk_text_of(line, "screen"));
    if (json_object_get(line, "source") == NULL) { /* a lock */
        scan(search, yk_text_of(line, "text"));
        return;
    }
    if (json_object_get(line, "set") != NULL) {
        scan_settings(search, json_object_get(line, "set"));
        scan_channel(search, line);
        scan_screens(search, json_object_get(line, "screens"));
    } else if (!yk_text_is(outcome, "forbidden") || !is_hidden(search, source)) {
        scan_device(search, source);
        scan(search, source == NULL ? "no source" : NULL);
        scan(search, json_object_get(line, "tile") != NULL ? "video wall" : NULL);
    }
    scan_warnings(search, line);
}

/* Returns whether the account sees one of the devices. */
static bool scan_devices(struct search *search, const json_t *devices)
{
    bool is_visible = false;

    for (size_t i = 0; i < json_array_size(devices); i++) {
        const json_t *device = json_array_get(devices, i);

        if (!is_hidden(search, yk_text_of(device, "id"))) {
            is_visible = true;
            scan_device(search, yk_text_of(device, "id"));
            scan(search, yk_text_of(device, "name"));
        }
    }
    return is_visible;
}

/* Covers the same as yk_problem_row_view. Returns whether the account sees one of its devices. */
static bool scan_problem(struct search *search, const json_t *problem)
{
    bool sees_node = scan_devices(search, json_object_get(problem, "nodes"));
    bool sees_screen = scan_devices(search, json_object_get(problem, "screens"));

    scan(search, yk_text_of(problem, "code"));
    scan(search, yk_text_of(problem, "detail"));
    return sees_node || sees_screen;
}

bool yk_log_filter_matches(json_t *filter, const json_t *row)
{
    struct search search = {.terms = json_object_get(filter, "terms"),
                            .labels = json_object_get(filter, "labels"),
                            .presets = json_object_get(filter, "presets"),
                            .cache = json_object_get(filter, "cache")};
    const json_t *lines = json_object_get(row, "lines");
    bool has_failed = yk_flag_of(row, "past_lock") || yk_flag_of(row, "failed") ||
                      yk_text_is(yk_text_of(row, "what"), "schedule");
    bool is_visible =
        scan_problem(&search, json_object_get(row, "problem")) || search.presets == NULL;

    if (search.presets == NULL) {
        scan(&search, yk_text_of(row, "summary"));
    }
    for (size_t i = 0; i < json_array_size(lines); i++) {
        const json_t *line = json_array_get(lines, i);

        if (!is_hidden(&search, yk_text_of(line, "screen"))) {
            is_visible = true;
            has_failed |= yk_line_has_failed(line);
            scan_line(&search, line);
        }
    }
    if (!is_visible || (yk_flag_of(filter, "failed") && !has_failed)) {
        return false;
    }
    scan_head(&search, row);
    return search.found == ((term_set)1 << json_array_size(search.terms)) - 1;
}
