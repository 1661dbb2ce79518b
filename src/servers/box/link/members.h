/* members.h - copies the texts of a struct to and from a JSON object, by a table. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/refusal.h"

struct yk_box_member {
    const char *name; /* NULL: the end of the table */
    size_t offset, size;
    bool (*is_valid)(const char *text); /* NULL: any text that fits */
    uint64_t required;                  /* bits of the kinds of object that must have it */
};

#define YK_BOX_MEMBER(type, name, field, is_valid, required) \
    {name, offsetof(type, field), sizeof((type *)NULL)->field, is_valid, required}

/* True if the text is not empty and has no control characters. */
bool yk_box_is_one_line(const char *text);

/* Adds the texts that are not empty. A text is cut where it is not valid UTF-8. */
void yk_box_members_write(json_t *object, const struct yk_box_member *table, const void *values);
/* `kind` is one bit, or 0. A refusal begins with `place`, and does not repeat the value. */
bool yk_box_members_read(void *values, const struct yk_box_member *table, const json_t *object,
                         uint64_t kind, const char *place, struct yk_refusal *why);
/* Writes the object, which it frees, as one terminated line. That must fit. */
void yk_box_members_dump(char *line, size_t capacity, json_t *object);
