#include "control/core/calls/view_digest.h"

#include <string.h>

#include "control/core/model/values.h"

static void add_bytes(json_int_t *sum, const void *bytes, size_t size)
{
    *sum = yk_checksum(*sum, (struct yk_slice){bytes, size});
}

static void add_value(struct yk_view_digest *digest, const char *name, json_t *value)
{
    const char kind = (char)json_typeof(value);
    json_t *member = NULL;
    size_t i = 0;

    add_bytes(&digest->facts, &kind, sizeof kind);
    if (json_is_object(value)) {
        json_object_foreach (value, name, member) {
            add_bytes(&digest->facts, name, strlen(name));
            add_value(digest, name, member);
        }
    } else if (json_is_array(value)) {
        json_array_foreach (value, i, member) {
            add_value(digest, "", member);
        }
    } else if (json_is_number(value)) {
        double number = json_number_value(value);

        add_bytes(strcmp(name, "left_ms") == 0 ? &digest->clocks : &digest->facts, &number,
                  sizeof number);
    } else if (json_is_string(value)) {
        add_bytes(strcmp(name, "why") == 0 ? &digest->clocks : &digest->facts,
                  json_string_value(value), json_string_length(value));
    }
    add_bytes(&digest->facts, "", 1); /* marks the end */
}

struct yk_view_digest yk_view_digest(json_t *view)
{
    struct yk_view_digest digest = {0};

    add_value(&digest, "", view);
    return digest;
}
