#include "media/announced.h"

#include <string.h>

#include "base/escape.h"

bool yk_announced_index(struct yk_json *index, struct yk_slice json)
{
    return json.size > 0 && json.size <= YK_FRAME_MAX && yk_json_index_canonical(index, json) &&
           index->tokens[0].type == YK_JSON_OBJECT;
}

const char *yk_announced_show(char out[YK_SHOWN_MAX], const struct yk_json *index, size_t token)
{
    out[0] = 0;
    if (token != 0) {
        struct yk_slice text = yk_json_encoded(index, token);

        yk_escape(out, YK_SHOWN_MAX, (const char *)text.data, text.size);
    }
    return out;
}

bool yk_announced_string(char *out, size_t capacity, const struct yk_json *index, size_t token)
{
    struct yk_slice raw;

    if (index->tokens[token].type != YK_JSON_STRING || index->tokens[token].escaped) {
        return false;
    }
    raw = yk_json_raw_string(index, token);
    if (raw.size >= capacity) {
        return false;
    }
    memcpy(out, raw.data, raw.size);
    out[raw.size] = 0;
    return true;
}

bool yk_announced_port(uint16_t *port, const struct yk_json *index, size_t token)
{
    uint64_t value;

    if (!yk_json_get_uint(index, token, &value) || value < 1 || value > UINT16_MAX) {
        return false;
    }
    *port = (uint16_t)value;
    return true;
}
