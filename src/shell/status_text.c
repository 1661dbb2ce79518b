/* Writes the status as text. There can be thousands of nodes and intents, and each answer takes
 * the agent's time: writing them directly, without a tree of JSON objects, takes a tenth of the
 * time. */
#include <stdlib.h>

#include "base/escape.h"
#include "monitor/line.h"
#include "monitor/status.h"
#include "shell/status_describe.h"

/* Longest text of one entry. A node's or an intent's texts fit a frame; escapes make them
 * longer, and media may be written twice. */
#define ENTRY_TEXT_MAX (6 * YK_FRAME_MAX)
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

static void put_peer(const struct yk_peer *peer, yk_time now, FILE *out)
{
    uint8_t bytes[2 * YK_LINE_MAX];
    struct yk_json_writer part;
    struct yk_peer_text text = yk_peer_text(peer);
    struct yk_slice media = text.media;
    char *near_text = NULL;
    bool whole = true;

    if (!is_plain(media)) {
        json_t *near = yk_status_media(media, &whole);

        near_text = json_dumps(near, JSON_COMPACT | JSON_ENCODE_ANY);
        json_decref(near);
        text.media = yk_slice_of(near_text != NULL ? near_text : "null");
    }
    yk_json_writer_init(&part, bytes, sizeof bytes);
    yk_json_open(&part, '{');
    yk_line_node_as(&part, peer, &text, now);
    if (!whole) {
        yk_line_text(&part, "media_text", true, media);
    }
    if (peer->presence == YK_PRESENCE_GONE) {
        yk_line_bool(&part, "gone", true);
    }
    yk_json_key(&part, "clock_ahead_ms");
    if (peer->has_clock) {
        yk_json_signed(&part, peer->clock_ahead_ms);
    } else {
        yk_json_raw(&part, yk_slice_of("null"));
    }
    yk_json_close(&part, '}');
    yk_line_put(&part, out);
    free(near_text);
}

size_t yk_status_put_peers(const struct yk_peers *peers, yk_time now, size_t most,
                           const char *before, FILE *out)
{
    size_t count = peers->table.count, skipped = count > most ? count - most : 0;
    const struct yk_peer *peer = NULL;

    for (size_t i = 0; (peer = yk_peers_next(peers, peer)) != NULL; i++) {
        if (i >= skipped) {
            fputs(before, out);
            put_peer(peer, now, out);
            before = ",";
        }
    }
    return skipped;
}

static void put_intents(const struct yk_intents *intents, FILE *out)
{
    const struct yk_cached_intent *intent = NULL;
    const char *before = "";

    while ((intent = yk_intents_next(intents, intent)) != NULL) {
        uint8_t bytes[YK_LINE_MAX];
        struct yk_json_writer part;

        if (intent->cached) {
            yk_json_writer_init(&part, bytes, sizeof bytes);
            yk_json_open(&part, '{');
            yk_line_name(&part, "consumer", intent->entry.id.text);
            yk_line_name(&part, "op", yk_op_name(intent->op));
            yk_line_name(&part, "producer", intent->producer.text);
            yk_line_version(&part, &intent->version);
            yk_json_close(&part, '}');
            fputs(before, out);
            yk_line_put(&part, out);
            before = ",";
        }
    }
}

/* Escapes what jansson prints; it passes whole characters only. */
static int put_escaped(const char *text, size_t size, void *out)
{
    yk_escape_json(out, text, size);
    return 0;
}

bool yk_status_put_members(const json_t *object, FILE *out)
{
    return json_dump_callback(object, put_escaped, out,
                              JSON_COMPACT | JSON_EMBED | JSON_REAL_PRECISION(16)) == 0;
}

bool yk_status_write(const struct yk_node_view *view, const struct yk_status_facts *facts,
                     FILE *out)
{
    json_t *status = yk_status_describe(view, facts);
    bool good;

    fputc('{', out);
    good = status != NULL && yk_status_put_members(status, out);
    json_decref(status);
    fputs(",\"nodes\":[", out);
    yk_status_put_peers(view->peers, facts->evidence.now, SIZE_MAX, "", out);
    fputs("],\"intents\":[", out);
    put_intents(view->intents, out);
    fputs("]}", out);
    return good;
}

size_t yk_status_memory(uint32_t tracked)
{
    /* One more than the texts kept, because a text's buffer doubles while it grows. */
    return (size_t)tracked * ENTRY_TEXT_MAX * (YK_STATUS_TEXTS_MAX + 1);
}
