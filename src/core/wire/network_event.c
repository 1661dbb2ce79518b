#include "core/wire/network_event.h"

bool yk_relay_filter_includes(const struct yk_relay_filter *filter, const struct yk_id *network)
{
    for (size_t i = 0; i < filter->count; i++) {
        if (yk_id_equal(&filter->names[i], network)) {
            return true;
        }
    }
    return filter->count == 0;
}

/* Returns 0 when it does not fit. */
static size_t write_detail(const struct yk_id *name, const struct yk_id *heard, size_t count,
                           uint8_t out[YK_NETWORK_DETAIL_MAX])
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, out, YK_NETWORK_DETAIL_MAX);
    yk_json_open(&writer, '{');
    if (count > 0) {
        yk_json_key(&writer, "hear");
        yk_json_open(&writer, '[');
        for (size_t i = 0; i < count; i++) {
            yk_json_string(&writer, yk_slice_of(heard[i].text));
        }
        yk_json_close(&writer, ']');
    }
    yk_json_key(&writer, "name");
    yk_json_string(&writer, yk_slice_of(name->text));
    yk_json_close(&writer, '}');
    return writer.full ? 0 : writer.size;
}

bool yk_network_event_fits(const struct yk_id *name, const struct yk_relay_filter *filter)
{
    uint8_t out[YK_NETWORK_DETAIL_MAX];

    return write_detail(name, filter->names, filter->count, out) > 0;
}

size_t yk_network_event_write(const struct yk_id *name, const struct yk_relay_filter *filter,
                              uint8_t out[YK_NETWORK_DETAIL_MAX])
{
    size_t size = write_detail(name, filter->names, filter->count, out);

    return size > 0 ? size : write_detail(name, NULL, 0, out);
}

static bool read_name(const struct yk_json *json, size_t token, struct yk_id *name)
{
    return json->tokens[token].type == YK_JSON_STRING &&
           yk_id_parse(name, yk_json_raw_string(json, token));
}

static bool read_filter(const struct yk_json *json, size_t list, struct yk_relay_filter *filter)
{
    if (json->tokens[list].type != YK_JSON_ARRAY) {
        return false;
    }
    for (size_t i = list + 1; i < json->tokens[list].next; i = json->tokens[i].next) {
        if (filter->count == YK_RELAY_FILTER_MAX ||
            !read_name(json, i, &filter->names[filter->count++])) {
            return false;
        }
    }
    return filter->count > 0;
}

bool yk_network_event_read(struct yk_slice detail, struct yk_id *name,
                           struct yk_relay_filter *filter)
{
    struct yk_json json;
    size_t list;

    filter->count = 0;
    if (yk_json_index_object(&json, detail, YK_DEPTH_MAX).size == 0 ||
        !read_name(&json, yk_json_member(&json, 0, "name"), name)) {
        return false;
    }
    list = yk_json_member(&json, 0, "hear");
    return list == 0 || read_filter(&json, list, filter);
}
