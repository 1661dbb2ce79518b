/* members.h - reads the members of one object in a configuration file, and refuses unknown
 * names and wrong types. Each refusal has the place ("driver.interface"), the value and the
 * remedy. `json_path` is the place of the object, "" for the whole file. If a member is absent,
 * `out` keeps its value. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"

#define YK_JSON_PATH_MAX 256 /* bytes of a place in a refusal; longer places are cut */
#define YK_SHOWN_MAX 80      /* bytes of a value in a refusal; longer values are cut */

/* Writes "place.name", or only "name" if the place is "". */
void yk_json_path(char out[YK_JSON_PATH_MAX], const char *json_path, const char *name);
/* Extends a place by the member `name` (`size` bytes), or by an element if `name` is NULL. Gives
 * the length before, to which the caller can cut it again. */
size_t yk_json_path_enter(char json_path[YK_JSON_PATH_MAX], const char *name, size_t size,
                          size_t index);
/* Writes the value as ASCII JSON and returns `out`. A long one is cut and ends with "...". */
const char *yk_shown(char out[YK_SHOWN_MAX], const json_t *value);
/* The same text in memory of the enclosing block. */
#define YK_SHOWN(value) yk_shown((char[YK_SHOWN_MAX]){0}, value)

/* False when `object` is not an object or has a member that is not one of the `count` names in
 * `known`. `why` then suggests the most similar known name. */
_Bool yk_members_check(const json_t *object, const char *json_path, const char *const *known,
                       size_t count, struct yk_refusal *why);
/* Reads a member that must be an object. `out` is borrowed. */
_Bool yk_member_object(const json_t *object, const char *json_path, const char *name, json_t **out,
                       struct yk_refusal *why);
/* Reads a member that must be a string of 1 to `most` bytes. `out` is borrowed. */
_Bool yk_member_string(const json_t *object, const char *json_path, const char *name, size_t most,
                       const char **out, struct yk_refusal *why);
/* Reads a member that must be an integer from `least` to `most`. */
_Bool yk_member_integer(const json_t *object, const char *json_path, const char *name,
                        json_int_t least, json_int_t most, json_int_t *out, struct yk_refusal *why);
/* Reads a member that must be true or false. */
_Bool yk_member_boolean(const json_t *object, const char *json_path, const char *name, _Bool *out,
                        struct yk_refusal *why);
/* Refuses an object without a required member. `remedy` completes the sentence "add ...". */
_Bool yk_member_missing(const char *json_path, const char *name, const char *remedy,
                        struct yk_refusal *why);
