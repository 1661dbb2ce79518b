#include "control/core/names.h"

#include <stdlib.h>
#include <wctype.h>

#include "base/nearest.h"
#include "base/pattern.h"
#include "base/utf8.h"

#define PATTERNS_MAX 64 /* in one call or salvo */
#define PATTERN_BYTES_MAX 64

static bool is_same_name(const char *a, const char *b)
{
    uint32_t left = 0, right = 0;

    while (*a != 0 && *b != 0 && towlower(left) == towlower(right)) { /* both are valid UTF-8 */
        a += yk_utf8_next(a, strnlen(a, 4), &left);
        b += yk_utf8_next(b, strnlen(b, 4), &right);
    }
    return *a == *b && towlower(left) == towlower(right);
}

const char *yk_name_key(const struct yk_control *control, const char *table, const char *word)
{
    const char *key;
    json_t *record;

    json_object_foreach (yk_records(control, table), key, record) {
        if (is_same_name(key, word)) {
            return key;
        }
    }
    return word;
}

/* ---- one device */

/* An id wins over a name, and of equal names the account's own device. 0: the word does not mean
 * it. */
static int rank_of(const struct yk_rights *rights, const struct yk_device *device, const char *word)
{
    return is_same_name(yk_device_id(device), word)     ? 3
           : is_same_name(yk_device_name(device), word) ? 1 + yk_sees_device(rights, device)
                                                        : 0;
}

/* Returns the first of the devices that fit best, and puts those that the account sees into
 * `equal`. */
static struct yk_device *find_best(const struct yk_rights *rights, const char *word,
                                   enum yk_role role, json_t *equal)
{
    struct yk_device *found = yk_device_find(rights->control, word);
    int best = 0;

    if (found != NULL && found->role == role) {
        return found;
    }
    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        int rank = (*at)->role == role ? rank_of(rights, *at, word) : 0;

        if (rank > best) {
            best = rank;
            found = *at;
            json_array_clear(equal);
        }
        if (rank == best && rank > 0 && yk_sees_device(rights, *at)) {
            json_array_append_new(equal, json_string(yk_device_id(*at)));
        }
    }
    return best > 0 ? found : NULL;
}

static json_t *describe_unknown(const struct yk_rights *rights, const char *word, enum yk_role role)
{
    const char **known = yk_allocate((2 * rights->control->devices.count + 1) * sizeof *known);
    const char *near;
    size_t count = 0;

    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        if ((*at)->role == role && yk_sees_device(rights, *at)) {
            known[count++] = yk_device_id(*at);
            known[count++] = yk_device_name(*at);
        }
    }
    near = yk_nearest(word, known, count);
    free(known);
    return json_pack(
        "{s:o, s:[s*]}", "text",
        near != NULL
            ? json_sprintf("%s: no such %s; did you mean %s?", word, yk_role_word(role), near)
            : json_sprintf("%s: no such %s; check the ID or name", word, yk_role_word(role)),
        "near", near);
}

struct yk_device *yk_name_device(const struct yk_rights *rights, const char *word,
                                 enum yk_role role, json_t **problem)
{
    json_t *equal = json_array();
    struct yk_device *found = find_best(rights, word, role, equal);

    if (found == NULL) {
        *problem = describe_unknown(rights, word, role);
    } else if (json_array_size(equal) > 1) {
        *problem = json_pack("{s:o, s:O}", "text",
                             json_sprintf("%s: ambiguous name, matches %s and %s; use the ID", word,
                                          json_string_value(json_array_get(equal, 0)),
                                          json_string_value(json_array_get(equal, 1))),
                             "near", equal);
        found = NULL;
    }
    json_decref(equal);
    return found;
}

struct yk_device *yk_call_device(struct yk_call *call, const char *word, enum yk_role role)
{
    json_t *problem = NULL;
    struct yk_device *device = yk_name_device(&call->rights, word, role, &problem);

    if (device == NULL) {
        yk_call_refuse_with(call, YK_ERROR_UNKNOWN, problem);
    } else if (!yk_sees_device(&call->rights, device)) {
        yk_call_refuse(call, YK_ERROR_FORBIDDEN,
                       "%s is not in a room that %s can access; ask an admin", word,
                       call->rights.account);
        return NULL;
    }
    return device;
}

/* ---- several screens */

static json_t *match_screens(const struct yk_rights *rights, const char *word, enum yk_kind kind)
{
    const char *room =
        yk_room_in(word) != NULL ? yk_name_key(rights->control, "rooms", yk_room_in(word)) : NULL;
    json_t *ids = json_array();

    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        if ((*at)->role == YK_ROLE_CONSUMER && (kind == YK_KIND_NONE || (*at)->kind == kind) &&
            yk_sees_device(rights, *at) &&
            (room != NULL ? yk_text_is((*at)->room, room)
                          : yk_pattern_matches(word, yk_device_id(*at), yk_device_name(*at)))) {
            json_array_append_new(ids, json_string(yk_device_id(*at)));
        }
    }
    return ids;
}

/* "TV [left]" may be a name, but no screen takes over "*" or a room by calling itself so. */
bool yk_names_one(const struct yk_rights *rights, const char *word)
{
    return yk_room_in(word) == NULL && strchr(word, '*') == NULL &&
           (!yk_is_pattern(word) || find_best(rights, word, YK_ROLE_CONSUMER, NULL) != NULL);
}

bool yk_call_check_word(struct yk_call *call, const char *word)
{
    bool is_pattern = yk_is_pattern(word) && !yk_names_one(&call->rights, word);
    size_t most = is_pattern ? PATTERN_BYTES_MAX : strlen(YK_ROOM_PREFIX) + YK_NAME_BYTES_MAX;

    call->patterns += is_pattern;
    if (call->patterns > PATTERNS_MAX) {
        return yk_call_refuse(call, YK_ERROR_TOO_LARGE,
                              "too many patterns (limit: %d); use screen or room names",
                              PATTERNS_MAX);
    }
    return strlen(word) <= most ||
           yk_call_refuse(call, YK_ERROR_TOO_LARGE, "%s: name or pattern exceeds %zu bytes", word,
                          most);
}

json_t *yk_name_screens(const struct yk_rights *rights, const char *word, enum yk_kind kind,
                        json_t **problem)
{
    json_t *ids;

    if (yk_names_one(rights, word)) {
        const struct yk_device *screen = yk_name_device(rights, word, YK_ROLE_CONSUMER, problem);

        return screen != NULL ? json_pack("[s]", yk_device_id(screen)) : NULL;
    }
    ids = match_screens(rights, word, kind);
    if (json_array_size(ids) > 0) {
        return ids;
    }
    *problem =
        json_pack("{s:o, s:o}", "text",
                  json_sprintf("%s matches no %s that %s can access; check the pattern or room",
                               word, kind == YK_KIND_USB ? "USB port" : "screen", rights->account),
                  "near", ids);
    return NULL;
}

json_t *yk_call_screens(struct yk_call *call, const json_t *words, enum yk_kind kind)
{
    json_t *screens = json_object(), *problem = NULL;
    bool good = json_array_size(words) > 0 ||
                yk_call_refuse(call, YK_ERROR_SYNTAX, "at least one screen is required");

    for (size_t i = 0; good && i < json_array_size(words); i++) {
        good = yk_call_check_word(call, json_string_value(json_array_get(words, i)));
    }
    for (size_t i = 0; good && i < json_array_size(words); i++) {
        const char *word = json_string_value(json_array_get(words, i));
        json_t *ids = yk_name_screens(&call->rights, word, kind, &problem);

        good = ids == NULL ? yk_call_refuse_with(call, YK_ERROR_UNKNOWN, problem)
                           : !yk_names_one(&call->rights, word) ||
                                 yk_call_device(call, word, YK_ROLE_CONSUMER) != NULL;
        for (size_t j = 0; j < json_array_size(ids); j++) {
            json_object_set(screens, json_string_value(json_array_get(ids, j)), json_true());
        }
        json_decref(ids);
    }
    if (!good) {
        json_decref(screens);
    }
    return good ? screens : NULL;
}
