#include "shell/status_node.h"

#include <jansson.h>
#include <stdlib.h>

#define DIGITS_MAX 18 /* an integer with more digits may not fit 64 bits */

/* False when the media may contain an escape or a number that other libraries cannot represent.
 * They are then parsed to find out. */
static bool is_plain(struct yk_slice media)
{
    bool quoted = false;
    size_t digits = 0;

    for (size_t i = 0; i < media.size; i++) {
        uint8_t byte = media.data[i];

        if (byte == '\\') {
            return false;
        }
        if (byte == '"') {
            quoted = !quoted;
        } else if (!quoted && byte >= '0' && byte <= '9') {
            if (++digits > DIGITS_MAX) {
                return false;
            }
            continue;
        } else if (digits > 0 && (byte == '.' || byte == 'e')) {
            return false;
        }
        digits = 0;
    }
    return true;
}

/* True when the value contains a real number. The recursion is limited by the nesting that a
 * frame may have. */
static bool has_real(const json_t *value)
{
    const char *name;
    json_t *member;
    size_t index;

    json_object_foreach ((json_t *)value, name, member) {
        if (has_real(member)) {
            return true;
        }
    }
    json_array_foreach (value, index, member) {
        if (has_real(member)) {
            return true;
        }
    }
    return json_is_real(value);
}

/* Returns media as a new jansson value. `whole` is false when jansson cannot represent them
 * exactly. */
static json_t *load_media(struct yk_slice media, bool *whole)
{
    json_t *object = json_loadb((const char *)media.data, media.size, JSON_ALLOW_NUL, NULL);

    *whole = object != NULL && !has_real(object);
    return object != NULL ? object : json_null();
}

void yk_status_node(struct yk_json_writer *part, const struct yk_peer *peer,
                    struct yk_peer_text text, yk_time now)
{
    struct yk_slice media = text.media;
    char *near_text = NULL;
    bool whole = true;

    if (!is_plain(media)) {
        json_t *near = load_media(media, &whole);

        near_text = json_dumps(near, JSON_COMPACT | JSON_ENCODE_ANY);
        json_decref(near);
        text.media = yk_slice_of(near_text != NULL ? near_text : "null");
    }
    yk_json_open(part, '{');
    yk_line_node_as(part, peer, &text, now);
    if (!whole) {
        yk_line_text(part, "media_text", true, media);
    }
    if (peer->presence == YK_PRESENCE_GONE) {
        yk_line_bool(part, "gone", true);
    }
    yk_json_key(part, "clock_ahead_ms");
    if (peer->has_clock) {
        yk_json_signed(part, peer->clock_ahead_ms);
    } else {
        yk_json_raw(part, yk_slice_of("null"));
    }
    yk_json_close(part, '}');
    free(near_text);
}
