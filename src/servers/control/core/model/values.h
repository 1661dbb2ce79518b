/* values.h - reads and makes JSON values. NULL stands for a member that is missing or null, and may
 * be given wherever a value or a text is read. */
#pragma once

#include <jansson.h>

#include "core/wire/types.h"

/* Zeroed memory; aborts when there is none. */
void *yk_allocate(size_t size);

const char *yk_text_of(const json_t *object, const char *member);
json_int_t yk_integer_of(const json_t *object, const char *member); /* 0: none */
bool yk_flag_of(const json_t *object, const char *member);
/* The id with this text; "none" when it is not one. */
struct yk_id yk_id_from(const char *text);
/* The value of 1 to 15 decimal digits; -1 for any other text. */
json_int_t yk_count_from(const char *text);
/* True when both are there and equal. */
bool yk_text_is(const char *a, const char *b);
/* A checksum above 0 of `bytes`, after those whose checksum was `before`. */
json_int_t yk_checksum(json_int_t before, struct yk_slice bytes);

/* A new string of the valid UTF-8 at the start of `text`; null for "". */
json_t *yk_text_value(const char *text);
/* The object that is this member, which is made when it is missing. */
json_t *yk_object_in(json_t *object, const char *member);
/* Removes the oldest member of an object that has `most`. */
void yk_object_make_room(json_t *object, size_t most);

bool yk_list_has(const json_t *list, const char *text);
/* A new list of strings with `to` in the place of `from`, and nowhere else; NULL: without
 * `from`. */
json_t *yk_list_replace(const json_t *list, const char *from, const char *to);
