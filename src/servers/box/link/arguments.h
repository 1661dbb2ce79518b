/* arguments.h - reads the arguments of a management request into a struct, by a table. */
#pragma once

#include "box/link/request.h"

enum yk_box_type {
    YK_BOX_TEXT = 1, /* without control characters */
    YK_BOX_INTEGER,
    YK_BOX_NUMBER, /* may have a fraction; the caller checks its range */
    YK_BOX_BOOLEAN,
    YK_BOX_ARRAY
};

enum yk_box_presence { YK_BOX_REQUIRED, YK_BOX_OPTIONAL /* may be absent or null */ };

/* The pointers are borrowed from the request. */
struct yk_box_value {
    bool is_given; /* also for null, which leaves the rest zero */
    const char *text;
    int64_t number; /* a boolean is 0 or 1 */
    double real;    /* of YK_BOX_NUMBER */
    const json_t *array;
};

struct yk_box_argument {
    const char *name; /* NULL: the end of the table */
    size_t offset;    /* of a struct yk_box_value */
    enum yk_box_type type;
    enum yk_box_presence presence;
    int64_t min, max; /* the value, the bytes of a text, or the elements of an array */
};

/* Example: YK_BOX_ARGUMENT(struct settings, seconds, INTEGER, OPTIONAL, 1, 3600) */
#define YK_BOX_ARGUMENT(owner, field, type, presence, min, max) \
    {#field, offsetof(owner, field), YK_BOX_##type, YK_BOX_##presence, min, max}

/* Fails `reply` as invalid if a member is unknown, missing, of another type or out of range. The
 * error never repeats a text. A NULL `object` counts as empty. */
bool yk_box_arguments_read(void *values, const struct yk_box_argument *table, const json_t *object,
                           struct yk_box_reply *reply);
