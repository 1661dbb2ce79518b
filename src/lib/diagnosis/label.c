#include "diagnosis/label.h"

#include <stdio.h>
#include <string.h>

#include "base/box_id.h"
#include "base/utf8.h"
#include "media/desk_id.h"

#define SUFFIX_DIGITS 16

const char *yk_plain(char *out, size_t capacity, struct yk_slice text)
{
    static const char zero_symbol[] = "\u2400";
    size_t used = 0;

    for (size_t at = 0; at < text.size;) {
        const char *from = (const char *)text.data + at;
        uint32_t point = 0;
        size_t run = yk_plain_copy(out, capacity, &used, from, text.size - at);
        size_t length, size;

        if (run > 0) {
            at += run;
            continue;
        }
        length = yk_utf8_next(from, text.size - at, &point);
        length = length == 0 ? 1 : length;
        size = *from == '\0' ? strlen(zero_symbol) : length;
        if (size >= capacity - used) {
            break;
        }
        memcpy(out + used, *from == '\0' ? zero_symbol : from, size);
        used += size;
        at += length;
    }
    out[used] = '\0';
    return out;
}

const char *yk_name_of(char out[YK_NAME_BYTES_MAX + 1], const struct yk_peers *peers,
                       const struct yk_id *id, const char *unnamed)
{
    const struct yk_peer *peer = yk_peers_find(peers, id);
    const bool has_name = peer != NULL && peer->name_size > 0;

    yk_plain(out, YK_NAME_BYTES_MAX + 1,
             has_name ? yk_peer_text(peer).name : yk_slice_of(id->text));
    return yk_is_generated_id(out) ? strcpy(out, unnamed) : out;
}

const char *yk_label(char *out, const struct yk_peers *peers, const struct yk_id *id)
{
    const struct yk_peer *peer = yk_peers_find(peers, id);
    struct yk_peer_text text;
    char name[YK_NAME_BYTES_MAX + 1];

    snprintf(out, YK_LABEL_MAX, "%s", id->text);
    if (peer != NULL) {
        text = yk_peer_text(peer);
        if (text.name.size > 0 && !yk_slice_equal(text.name, yk_slice_of(id->text))) {
            snprintf(out, YK_LABEL_MAX, "%s \"%s\"", id->text,
                     yk_plain(name, sizeof name, text.name));
        }
    }
    return out;
}

struct yk_origin_parts yk_origin_parse(const char *id)
{
    static const struct {
        const char *prefix, *program;
    } programs[] = {{"cli-", "cli"},
                    {"control-", "control"},
                    {YK_DESK_ORIGIN, "desk"},
                    {YK_DESK_PAIR_AUTHOR, "desk"},
                    {YK_DESK_UNPAIR_AUTHOR, "desk"}};
    size_t size = id != NULL ? strlen(id) : 0;
    struct yk_origin_parts sender = {0};

    if (size <= SUFFIX_DIGITS || id[size - SUFFIX_DIGITS - 1] != '-' ||
        strspn(id + size - SUFFIX_DIGITS, "0123456789abcdef") != SUFFIX_DIGITS) {
        return sender;
    }
    for (size_t i = 0; i < sizeof programs / sizeof *programs; i++) {
        size_t start = strlen(programs[i].prefix), end = size - SUFFIX_DIGITS - 1;

        if (strncmp(id, programs[i].prefix, start) == 0) {
            sender.program = programs[i].program;
            snprintf(sender.name, sizeof sender.name, "%.*s", (int)(end > start ? end - start : 0),
                     id + start);
        }
    }
    return sender;
}
