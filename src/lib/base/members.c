#include "base/members.h"

#include <float.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/nearest.h"
#include "base/redact.h"

#define SHOWN_DIGITS 15    /* digits of a number with a fraction, so that 29.97 is shown as 29.97 */
#define KNOWN_TEXT_MAX 256 /* bytes of the list of known names in a refusal */

void yk_json_path(char out[YK_JSON_PATH_MAX], const char *json_path, const char *name)
{
    snprintf(out, YK_JSON_PATH_MAX, "%s%s%s", json_path, json_path[0] != 0 ? "." : "", name);
}

size_t yk_json_path_enter(char json_path[YK_JSON_PATH_MAX], const char *name, size_t size,
                          size_t index)
{
    size_t before = strlen(json_path), room = YK_JSON_PATH_MAX - before;

    if (name != NULL) {
        snprintf(json_path + before, room, "%s%.*s", before > 0 ? "." : "",
                 (int)(size < room ? size : room), name);
    } else {
        snprintf(json_path + before, room, "[%zu]", index);
    }
    return before;
}

/* Returns enough digits to tell 57.99999999999999 from 58, and no more. */
static int digits_for(double number)
{
    char text[YK_SHOWN_MAX];
    int digits = SHOWN_DIGITS - 1;

    do {
        snprintf(text, sizeof text, "%.*g", ++digits, number);
    } while (digits < DBL_DECIMAL_DIG && strtod(text, NULL) != number);
    return digits;
}

const char *yk_shown(char out[YK_SHOWN_MAX], const json_t *value)
{
    char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_ENSURE_ASCII |
                                       JSON_REAL_PRECISION(digits_for(json_real_value(value))));

    if (text == NULL) {
        snprintf(out, YK_SHOWN_MAX, "value");
    } else if (yk_may_hold_password(text)) {
        snprintf(out, YK_SHOWN_MAX, "%.*s", YK_SHOWN_MAX - 1, YK_REDACTED(text));
    } else if (strlen(text) < YK_SHOWN_MAX) {
        memcpy(out, text, strlen(text) + 1);
    } else {
        snprintf(out, YK_SHOWN_MAX, "%.*s...", YK_SHOWN_MAX - 4, text);
    }
    free(text);
    return out;
}

/* The type of a value, for refusals like "expected ...". */
static const char *type_name(const json_t *value)
{
    switch (json_typeof(value)) {
    case JSON_OBJECT:
        return "an object";
    case JSON_ARRAY:
        return "an array";
    case JSON_STRING:
        return "a string";
    case JSON_INTEGER:
        return "an integer";
    case JSON_REAL:
        return "a number with a fraction or exponent";
    case JSON_TRUE:
    case JSON_FALSE:
        return "a boolean";
    case JSON_NULL:
        break;
    }
    return "null";
}

static _Bool refuse_type(const json_t *value, const char *json_path, const char *wanted,
                         struct yk_refusal *why)
{
    if (json_is_null(value)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: null is not allowed here; use %s, or omit the setting", json_path,
                         wanted);
    }
    return yk_refuse(why, YK_EXIT_CONFIG, "%s: %s is %s; expected %s", json_path, YK_SHOWN(value),
                     type_name(value), wanted);
}

static _Bool is_known(const char *name, const char *const *known, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(name, known[i]) == 0) {
            return 1;
        }
    }
    return 0;
}

static _Bool refuse_unknown(const char *json_path, const char *name, const char *const *known,
                            size_t count, struct yk_refusal *why)
{
    const char *nearest = yk_nearest(name, known, count);
    char full[YK_JSON_PATH_MAX];
    char list[KNOWN_TEXT_MAX] = "";

    yk_json_path(full, json_path, name);
    if (nearest != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG, "%s: unknown setting; did you mean \"%s\"?", full,
                         nearest);
    }
    for (size_t i = 0; i < count; i++) {
        yk_append(list, sizeof list, ", ", "%s", known[i]);
    }
    return yk_refuse(why, YK_EXIT_CONFIG, "%s: unknown setting; valid settings: %s", full, list);
}

_Bool yk_members_check(const json_t *object, const char *json_path, const char *const *known,
                       size_t count, struct yk_refusal *why)
{
    const char *name;
    json_t *value;

    if (!json_is_object(object)) {
        return refuse_type(object, json_path[0] != 0 ? json_path : "top level", "an object", why);
    }
    json_object_foreach ((json_t *)object, name, value) {
        if (!is_known(name, known, count)) {
            return refuse_unknown(json_path, name, known, count, why);
        }
    }
    return 1;
}

_Bool yk_member_object(const json_t *object, const char *json_path, const char *name, json_t **out,
                       struct yk_refusal *why)
{
    json_t *value = json_object_get(object, name);
    char full[YK_JSON_PATH_MAX];

    if (value == NULL) {
        return 1;
    }
    if (!json_is_object(value)) {
        yk_json_path(full, json_path, name);
        return refuse_type(value, full, "an object", why);
    }
    *out = value;
    return 1;
}

_Bool yk_member_string(const json_t *object, const char *json_path, const char *name, size_t most,
                       const char **out, struct yk_refusal *why)
{
    json_t *value = json_object_get(object, name);
    char full[YK_JSON_PATH_MAX];

    if (value == NULL) {
        return 1;
    }
    yk_json_path(full, json_path, name);
    if (!json_is_string(value)) {
        return refuse_type(value, full, "a string", why);
    }
    if (json_string_length(value) == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"\" is empty; specify a value, or omit the setting", full);
    }
    if (json_string_length(value) > most) {
        return yk_refuse(why, YK_EXIT_CONFIG, "%s: %s is %zu bytes long; the maximum is %zu", full,
                         YK_SHOWN(value), json_string_length(value), most);
    }
    *out = json_string_value(value);
    return 1;
}

_Bool yk_member_integer(const json_t *object, const char *json_path, const char *name,
                        json_int_t least, json_int_t most, json_int_t *out, struct yk_refusal *why)
{
    json_t *value = json_object_get(object, name);
    char full[YK_JSON_PATH_MAX];

    if (value == NULL) {
        return 1;
    }
    yk_json_path(full, json_path, name);
    if (!json_is_integer(value)) {
        return refuse_type(value, full, "an integer", why);
    }
    if (json_integer_value(value) < least || json_integer_value(value) > most) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: %" JSON_INTEGER_FORMAT
                         " is out of range; use an integer from %" JSON_INTEGER_FORMAT
                         " to %" JSON_INTEGER_FORMAT,
                         full, json_integer_value(value), least, most);
    }
    *out = json_integer_value(value);
    return 1;
}

_Bool yk_member_boolean(const json_t *object, const char *json_path, const char *name, _Bool *out,
                        struct yk_refusal *why)
{
    json_t *value = json_object_get(object, name);
    char full[YK_JSON_PATH_MAX];

    yk_json_path(full, json_path, name);
    *out = json_is_boolean(value) ? json_is_true(value) : *out;
    return value == NULL || json_is_boolean(value) ||
           refuse_type(value, full, "true or false", why);
}

_Bool yk_member_missing(const char *json_path, const char *name, const char *remedy,
                        struct yk_refusal *why)
{
    char full[YK_JSON_PATH_MAX];

    yk_json_path(full, json_path, name);
    return yk_refuse(why, YK_EXIT_CONFIG, "%s: missing; add %s", full, remedy);
}
