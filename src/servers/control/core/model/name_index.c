/* The indexes are in the unsaved table "names", as INDEX: {revision, keys: {FOLDED: [KEY]}}. Each
 * is rebuilt when it is first used after a change. */
#include "control/core/model/name_index.h"

#include <stdlib.h>

#include "base/name.h"

/* Sets `keys` to the map of an index. Returns true when that is empty and has to be filled. */
static bool open_index(struct yk_control *control, const char *name, json_t **keys)
{
    json_t *index = yk_object_in(yk_records(control, "names"), name);
    bool is_stale = json_object_size(index) == 0 ||
                    yk_integer_of(index, "revision") != (json_int_t)control->revision;

    if (is_stale) {
        json_object_set_new(index, "revision", json_integer((json_int_t)control->revision));
        json_object_set_new(index, "keys", json_object());
    }
    *keys = json_object_get(index, "keys");
    return is_stale;
}

static void add(json_t *keys, const char *name, const char *key)
{
    char *folded = yk_name_fold(name);

    if (json_object_get(keys, folded) == NULL) {
        json_object_set_new(keys, folded, json_array());
    }
    json_array_append_new(json_object_get(keys, folded), json_string(key));
    free(folded);
}

static const json_t *find(const json_t *keys, const char *word)
{
    char *folded = yk_name_fold(word);
    const json_t *found = json_object_get(keys, folded);

    free(folded);
    return found;
}

static const json_t *find_devices(struct yk_control *control, const char *index,
                                  const char *(*text_of)(const struct yk_device *device),
                                  const char *word)
{
    json_t *keys;

    if (open_index(control, index, &keys)) {
        for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
            if (text_of(*at)[0] != 0) {
                add(keys, text_of(*at), yk_device_id(*at));
            }
        }
    }
    return find(keys, word);
}

const json_t *yk_index_device_ids(struct yk_control *control, const char *word)
{
    return find_devices(control, "device ids", yk_device_id, word);
}

const json_t *yk_index_device_names(struct yk_control *control, const char *word)
{
    return find_devices(control, "device names", yk_device_name, word);
}

const json_t *yk_index_device_aliases(struct yk_control *control, const char *word)
{
    return find_devices(control, "device aliases", yk_device_alias, word);
}

const json_t *yk_index_records(struct yk_control *control, const char *table, const char *word)
{
    json_t *keys, *record;
    const char *key;

    if (open_index(control, table, &keys)) {
        json_object_foreach (yk_records(control, table), key, record) {
            add(keys, key, key);
        }
    }
    return find(keys, word);
}

/* The index "texts" maps a text to [FOLDED, SIMPLE] instead, and is filled on demand. */
static bool matches(json_t *texts, const struct yk_pattern *pattern, const char *text)
{
    json_t *keys = json_object_get(texts, text);

    if (keys == NULL) {
        char *folded = yk_name_fold(text), *simple = yk_name_fold_simple(text);

        keys = json_pack("[s, s]", folded, simple);
        json_object_set_new(texts, text, keys);
        free(folded);
        free(simple);
    }
    return yk_pattern_matches_keys(pattern, json_string_value(json_array_get(keys, 0)),
                                   json_string_value(json_array_get(keys, 1)));
}

bool yk_index_matches(struct yk_control *control, const struct yk_pattern *pattern,
                      const struct yk_device *device)
{
    json_t *texts;

    open_index(control, "texts", &texts);
    return matches(texts, pattern, yk_device_id(device)) ||
           matches(texts, pattern, yk_device_name(device));
}
