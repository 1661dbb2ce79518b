#include "box/link/members.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

#include "base/utf8.h"

bool yk_box_is_one_line(const char *text)
{
    const char *at = text;

    while (!iscntrl((unsigned char)*at)) {
        at++;
    }
    return at > text && *at == '\0';
}

static size_t valid_size(const char *text)
{
    size_t size = strlen(text), at = 0, step = 1;
    uint32_t point = 0;

    for (; at < size && step > 0; at += step) {
        step = yk_utf8_next(text + at, size - at, &point);
    }
    return at;
}

void yk_box_members_write(json_t *object, const struct yk_box_member *table, const void *values)
{
    for (; table->name != NULL; table++) {
        const char *text = (const char *)values + table->offset;

        if (text[0] != '\0') {
            json_object_set_new(object, table->name, json_stringn(text, valid_size(text)));
        }
    }
}

bool yk_box_members_read(void *values, const struct yk_box_member *table, const json_t *object,
                         uint64_t kind, const char *place, struct yk_refusal *why)
{
    if (!json_is_object(object)) {
        return yk_refuse(why, YK_EXIT_CONFIG, "%s: not a JSON object", place);
    }
    for (; table->name != NULL; table++) {
        const json_t *value = json_object_get(object, table->name);
        const char *text = json_string_value(value);

        if (value == NULL && (table->required & kind) == 0) {
            continue;
        }
        if (text == NULL || strlen(text) >= table->size ||
            (table->is_valid != NULL && !table->is_valid(text))) {
            return yk_refuse(why, YK_EXIT_CONFIG, "%s: \"%s\" is missing or not valid", place,
                             table->name);
        }
        memcpy((char *)values + table->offset, text, strlen(text) + 1);
    }
    return true;
}

void yk_box_members_dump(char *line, size_t capacity, json_t *object)
{
    size_t size = json_dumpb(object, line, capacity, JSON_COMPACT);

    json_decref(object);
    assert(size + sizeof "\n" <= capacity);
    memcpy(line + size, "\n", sizeof "\n");
}
