#include "control/core/model/values.h"

#include <stdlib.h>

#include "base/utf8.h"
#include "core/wire/body_hash.h"

void *yk_allocate(size_t size)
{
    void *memory = calloc(1, size);

    if (memory == NULL) {
        abort();
    }
    return memory;
}

const char *yk_text_of(const json_t *object, const char *member)
{
    return json_string_value(json_object_get(object, member));
}

json_int_t yk_integer_of(const json_t *object, const char *member)
{
    return json_integer_value(json_object_get(object, member));
}

bool yk_flag_of(const json_t *object, const char *member)
{
    return json_object_get(object, member) == json_true();
}

struct yk_id yk_id_from(const char *text)
{
    struct yk_id id;

    yk_id_parse(&id, yk_slice_of(text));
    return id;
}

json_int_t yk_count_from(const char *text)
{
    size_t digits = text != NULL ? strspn(text, "0123456789") : 0;

    return digits > 0 && digits <= 15 && text[digits] == 0 ? strtoll(text, NULL, 10) : -1;
}

bool yk_text_is(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

json_int_t yk_checksum(json_int_t before, struct yk_slice bytes)
{
    return (json_int_t)(yk_hash_add((uint64_t)before + 1, bytes) >> 1 | 1);
}

json_t *yk_text_value(const char *text)
{
    size_t size = text != NULL ? strlen(text) : 0, valid = 0, next;
    uint32_t point;

    while (valid < size && (next = yk_utf8_next(text + valid, size - valid, &point)) > 0) {
        valid += next;
    }
    return valid > 0 ? json_stringn_nocheck(text, valid) : json_null();
}

json_t *yk_object_in(json_t *object, const char *member)
{
    if (json_object_get(object, member) == NULL) {
        json_object_set_new(object, member, json_object());
    }
    return json_object_get(object, member);
}

void yk_object_make_room(json_t *object, size_t most)
{
    if (json_object_size(object) >= most) {
        json_object_del(object, json_object_iter_key(json_object_iter(object)));
    }
}

bool yk_list_has(const json_t *list, const char *text)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (yk_text_is(json_string_value(json_array_get(list, i)), text)) {
            return true;
        }
    }
    return false;
}

json_t *yk_list_replace(const json_t *list, const char *from, const char *to)
{
    json_t *made = json_array(), *item;
    size_t i;

    json_array_foreach (list, i, item) {
        const char *text = json_string_value(item);

        if (!yk_text_is(text, to)) {
            json_array_append_new(made,
                                  yk_text_is(text, from) ? json_string(to) : json_incref(item));
        }
    }
    return made;
}
