/* Writes the status as text. There can be thousands of nodes and intents, and each answer takes
 * the agent's time: writing them directly, without a tree of JSON objects, takes a tenth of the
 * time. */
#include <stdlib.h>

#include "base/escape.h"
#include "monitor/line.h"
#include "monitor/status.h"
#include "shell/status_describe.h"
#include "shell/status_node.h"

/* Longest text of one entry. A node's or an intent's texts fit a frame; escapes make them
 * longer, and media may be written twice. */
#define ENTRY_TEXT_MAX (6 * YK_FRAME_MAX)

static void put_peer(const struct yk_peer *peer, yk_time now, FILE *out)
{
    uint8_t bytes[YK_STATUS_NODE_MAX];
    struct yk_json_writer part;

    yk_json_writer_init(&part, bytes, sizeof bytes);
    yk_status_node(&part, peer, yk_peer_text(peer), now);
    yk_line_put(&part, out);
}

static bool is_in_process(const struct yk_node_view *view, const struct yk_status_folder *folder,
                          const struct yk_id *id)
{
    return folder != NULL &&
           (yk_id_equal(id, &view->options->id) || yk_status_folder_has_other(folder, id));
}

size_t yk_status_put_peers(const struct yk_node_view *view, const struct yk_status_facts *facts,
                           size_t most, const char *before, FILE *out)
{
    const struct yk_status_folder *folder = facts->folder;
    size_t count = view->peers->table.count, oldest = count > most ? count - most : 0, skipped = 0;
    const struct yk_peer *peer = NULL;

    for (size_t i = 0; (peer = yk_peers_next(view->peers, peer)) != NULL; i++) {
        if (is_in_process(view, folder, &peer->entry.id)) {
            continue;
        }
        if (i < oldest) {
            skipped++;
            continue;
        }
        fputs(before, out);
        put_peer(peer, facts->evidence.now, out);
        before = ",";
    }
    for (size_t i = 0; folder != NULL && i < folder->other_count; i++) {
        fputs(before, out);
        put_peer(&folder->others[i], facts->evidence.now, out);
        before = ",";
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
    yk_status_put_peers(view, facts, SIZE_MAX, "", out);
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
