/* Writes state and events as JSON. */
#include <arpa/inet.h>
#include <stdlib.h>

#include "base/natural.h"
#include "diagnosis/condition.h"
#include "diagnosis/location.h"
#include "diagnosis/media.h"
#include "diagnosis/trouble.h"
#include "monitor/change_json.h"
#include "monitor/http_view.h"
#include "monitor/line.h"
#include "monitor/words.h"

#define NODES_A_PART 32
#define NOTE_MAX 512 /* bytes of a note's text */
/* Room for a change with its node and its description. */
#define EVENT_MAX (YK_SNOOP_LINE_MAX + YK_LINE_MAX + 8 * YK_TEXT_MAX_BYTES)

bool yk_http_view_init(struct yk_http_view *view, struct yk_refusal *why)
{
    uint32_t tracked = view->observer->site.peers.table.capacity;
    uint64_t random[2];
    uint8_t secret[YK_PROBLEM_SECRET_SIZE];

    if (!yk_random(random, sizeof random, why) || !yk_random(secret, sizeof secret, why) ||
        (view->memory = yk_new(yk_rates_memory(tracked), why)) == NULL) {
        return false;
    }
    yk_rates_init(&view->rates, view->memory, tracked, random[0]);
    yk_event_log_init(&view->event_log, random[1]);
    yk_auth_init(&view->problem_secret, (struct yk_slice){secret, sizeof secret},
                 (struct yk_slice){NULL, 0});
    return true;
}

void yk_http_view_fini(struct yk_http_view *view)
{
    yk_event_log_fini(&view->event_log);
    free(view->memory);
}

static uint64_t ms_since(const struct yk_http_view *view, yk_time when)
{
    return (view->at.now - when) / YK_MS;
}

static void write_tenths(struct yk_json_writer *line, const char *name, unsigned tenths)
{
    char text[16];

    snprintf(text, sizeof text, "%u.%u", tenths / 10, tenths % 10);
    yk_json_key(line, name);
    yk_json_raw(line, yk_slice_of(text));
}

static void write_event_id(const struct yk_http_view *view, struct yk_json_writer *line)
{
    char id[YK_EVENT_LOG_ID_MAX];

    yk_event_log_id(id, &view->event_log, view->event_log.newest);
    yk_line_name(line, "event", id);
}

/* ---- notes */

static void open_note(struct yk_json_writer *line, const char *what, const char *text)
{
    yk_json_open(line, '{');
    yk_line_name(line, "what", what);
    yk_line_name(line, "text", text);
}

/* These causes keep the names that programs know from earlier versions. */
static const char *note_name(enum yk_cause cause)
{
    return cause == YK_CAUSE_OTHER_KEY ? "wrong-key"
           : cause == YK_CAUSE_LOSSES  ? "lost"
                                       : yk_cause_name(cause);
}

static void write_notes(const struct yk_http_view *view, struct yk_json_writer *line)
{
    uint64_t discarded = yk_observer_discarded(view->observer);
    struct yk_findings findings;
    char text[NOTE_MAX];

    yk_json_key(line, "notes");
    yk_json_open(line, '[');
    yk_reception_diagnose(view->reception, &view->observer->site, view->at.now, &findings);
    for (size_t i = 0; i < findings.count; i++) {
        const struct yk_finding *finding = &findings.list[i];

        open_note(line, note_name(finding->cause), finding->text);
        if (finding->node.size > 0) {
            yk_line_name(line, "id", finding->node.text);
        }
        yk_json_close(line, '}');
    }
    if (discarded > 0) {
        snprintf(text, sizeof text,
                 "%llu nodes and operations were evicted: the limit is %u of each",
                 (unsigned long long)discarded, view->observer->site.peers.table.capacity);
        open_note(line, "not-kept", text);
        yk_json_close(line, '}');
    }
    yk_json_close(line, ']');
}

/* ---- frames */

static void write_other_keys(const struct yk_http_view *view, struct yk_json_writer *line)
{
    const struct yk_site *site = &view->observer->site;
    const struct yk_refused *refused = NULL;

    yk_json_key(line, "other_keys");
    yk_json_open(line, '[');
    while ((refused = yk_site_next_refused(site, YK_REFUSED_KEY, refused, view->at.now)) != NULL) {
        yk_json_open(line, '{');
        yk_line_name(line, "id", refused->origin.text);
        yk_line_name(line, "from", YK_SENDER_TEXT(refused->from));
        yk_json_close(line, '}');
    }
    yk_json_close(line, ']');
}

static void write_frames(const struct yk_http_view *view, struct yk_json_writer *line)
{
    const struct yk_reception *reception = view->reception;
    const uint64_t *drops = view->observer->site.receiver.drops;

    yk_json_key(line, "frames");
    yk_json_open(line, '{');
    yk_line_unsigned(line, "heard", reception->received);
    yk_line_unsigned(line, "accepted", drops[YK_DROP_NONE]);
    yk_line_unsigned(line, "dropped", reception->received - drops[YK_DROP_NONE]);
    yk_json_key(line, "drops");
    yk_json_open(line, '{');
    for (int drop = YK_DROP_NONE + 1; drop < YK_DROP_END; drop++) {
        yk_line_unsigned(line, yk_drop_name((enum yk_drop)drop), drops[drop]);
    }
    yk_json_close(line, '}');
    write_other_keys(view, line);
    write_tenths(line, "heard_per_s", yk_rates_tenths(&view->rates, &view->rates.received));
    write_tenths(line, "dropped_per_s", yk_rates_tenths(&view->rates, &view->rates.dropped));
    yk_line_unsigned(line, "lost_before_reading", reception->kernel_drops);
    yk_line_unsigned(line, "receive_buffer", (uint64_t)reception->receive_buffer);
    yk_line_unsigned(line, "not_kept", yk_observer_discarded(view->observer));
    yk_json_close(line, '}');
}

/* ---- nodes */

static int by_id(const void *a, const void *b)
{
    const struct yk_id *left = a, *right = b;

    return yk_natural_compare(left->text, right->text);
}

struct yk_http_view_nodes *yk_http_view_nodes(const struct yk_http_view *view)
{
    const struct yk_peers *peers = &view->observer->site.peers;
    struct yk_http_view_nodes *nodes =
        malloc(sizeof *nodes + peers->table.count * sizeof nodes->ids[0]);
    const struct yk_peer *peer = NULL;

    if (nodes != NULL) {
        nodes->count = nodes->reported = 0;
        while ((peer = yk_peers_next(peers, peer)) != NULL) {
            nodes->ids[nodes->count++] = peer->entry.id;
        }
        qsort(nodes->ids, nodes->count, sizeof nodes->ids[0], by_id);
    }
    return nodes;
}

static struct yk_problem_label problem_group(const struct yk_http_view *view,
                                             const struct yk_node_verdict *verdict)
{
    if (view->problem_group != NULL) {
        return view->problem_group(view->context, verdict);
    }

    struct yk_problem_group group = yk_problem_group_in(&view->observer->site.peers, verdict);

    return yk_problem_group_opaque(&group, &view->problem_secret);
}

static void write_node(const struct yk_http_view *view, struct yk_json_writer *line,
                       const struct yk_peer *peer)
{
    const struct yk_observer *observer = view->observer;
    char trouble[YK_TROUBLE_MAX], brief[YK_MEDIA_TEXT_MAX] = "";
    struct yk_condition condition = yk_condition_of(&observer->site.peers, peer);
    struct yk_node_verdict verdict = condition.verdict;

    if (view->locate != NULL) {
        view->locate(view->context, &verdict);
    }

    bool troubled = yk_verdict_text(trouble, &observer->site, peer, &verdict, view->at.now);

    yk_json_open(line, '{');
    yk_line_node(line, peer, view->at.now);
    yk_line_name(line, "presence",
                 peer->presence == YK_PRESENCE_LIVE ? "live" : yk_presence_name(peer));
    yk_line_verdict(line, verdict);
    yk_line_name(line, "problem_group", problem_group(view, &verdict).text);
    yk_line_text(line, "trouble", troubled, yk_slice_of(troubled ? trouble : ""));
    yk_line_caution(line, condition.caution);
    yk_line_name(line, "playing", condition.playing.text);
    if (peer->has_media) {
        yk_media_brief(brief, yk_peer_text(peer).media);
    }
    yk_line_name(line, "media_brief", brief);
    write_tenths(line, "frames_per_s", yk_rates_of(&view->rates, &peer->entry.id));
    yk_json_close(line, '}');
}

static void put(const struct yk_json_writer *part, FILE *out)
{
    if (!part->full) {
        yk_line_put(part, out);
    }
}

/* Writes the next nodes. Returns true when there are no more. */
static bool put_nodes(const struct yk_http_view *view, FILE *out, struct yk_http_making *making)
{
    struct yk_http_view_nodes *nodes = making->memory;
    size_t end = making->next + NODES_A_PART;
    uint8_t bytes[2 * YK_LINE_MAX];
    struct yk_json_writer part;

    for (; making->next < nodes->count && making->next < end; making->next++) {
        const struct yk_peer *peer =
            yk_peers_find(&view->observer->site.peers, &nodes->ids[making->next]);

        if (peer != NULL) {
            yk_json_writer_init(&part, bytes, sizeof bytes);
            write_node(view, &part, peer);
            fputs(nodes->reported++ > 0 ? "," : "", out);
            put(&part, out);
        }
    }
    return making->next == nodes->count;
}

/* ---- operations */

static int by_settling(const void *a, const void *b)
{
    const struct yk_operation *left = *(const struct yk_operation *const *)a;
    const struct yk_operation *right = *(const struct yk_operation *const *)b;

    return left->settled < right->settled ? 1 : left->settled > right->settled ? -1 : 0;
}

/* Lists the operations with the newest outcomes. The caller frees the list. */
static const struct yk_operation **list_operations(const struct yk_operations *operations,
                                                   size_t *count)
{
    const struct yk_operation **list =
        calloc((size_t)operations->table.count * YK_OPERATIONS_MAX + 1, sizeof *list);
    const struct yk_id *consumer = NULL;

    *count = 0;
    while (list != NULL && (consumer = yk_operations_next(operations, consumer)) != NULL) {
        const struct yk_operation *some[YK_OPERATIONS_MAX];
        size_t its = yk_operations_of(operations, consumer, some);

        for (size_t i = 0; i < its; i++) {
            list[(*count)++] = some[i];
        }
    }
    if (list != NULL) {
        qsort(list, *count, sizeof *list, by_settling);
    }
    return list;
}

static void put_operations(const struct yk_http_view *view, FILE *out)
{
    uint8_t bytes[2048];
    size_t count, published;
    const struct yk_operation **list = list_operations(&view->observer->operations, &count);
    struct yk_json_writer part;

    published = count < YK_VIEW_OPERATIONS_MAX ? count : YK_VIEW_OPERATIONS_MAX;
    for (size_t i = 0; list != NULL && i < published; i++) {
        yk_json_writer_init(&part, bytes, sizeof bytes);
        yk_json_open(&part, '{');
        yk_operation_members(&part, list[i], view->at.now);
        yk_line_unsigned(&part, "settled_ms", ms_since(view, list[i]->settled));
        yk_json_close(&part, '}');
        fputs(i > 0 ? "," : "", out);
        put(&part, out);
    }
    free(list);
    fprintf(out, "],\"operations_left_out\":%zu,", count - published);
}

/* ---- the document */

static void write_network(const struct yk_http_view *view, struct yk_json_writer *line)
{
    const struct yk_network *network = view->reception->network;
    char group[INET_ADDRSTRLEN];

    inet_ntop(AF_INET, network->group, group, sizeof group);
    yk_json_key(line, "build");
    yk_json_open(line, '{');
    yk_line_name(line, "program", view->program);
    yk_line_name(line, "version", YK_VERSION);
    yk_line_name(line, "commit", view->commit);
    yk_json_close(line, '}');
    yk_json_key(line, "network");
    yk_json_open(line, '{');
    yk_line_name(line, "group", group);
    yk_line_unsigned(line, "port", network->port);
    yk_line_text(line, "interface", true, yk_slice_of(network->interface));
    yk_json_close(line, '}');
    yk_line_name(line, "key", view->observer->site.receiver.auth->key.fingerprint);
}

static void write_now(const struct yk_http_view *view, struct yk_json_writer *line)
{
    yk_timestamp_json(line, view->at);
    yk_line_unsigned(line, "up_ms", ms_since(view, view->started.now));
    write_event_id(view, line);
    write_frames(view, line);
    write_notes(view, line);
}

void yk_http_view_head(const struct yk_http_view *view, struct yk_json_writer *line)
{
    yk_line_name(line, "source", view->source);
    write_network(view, line);
    write_now(view, line);
}

bool yk_http_view_lists(const struct yk_http_view *view, FILE *out, struct yk_http_making *making)
{
    switch (making->part) {
    case 0:
        making->memory = yk_http_view_nodes(view);
        fputs(",\"nodes\":[", out);
        making->part++;
        break;
    case 1:
        making->part += put_nodes(view, out, making) ? 1 : 0;
        break;
    default:
        fputs("],\"operations\":[", out);
        put_operations(view, out);
        fputs("\"events\":[", out);
        yk_event_log_list(&view->event_log, YK_ALL_EVENTS, out);
        fputs("],\"notable_events\":[", out);
        yk_event_log_list(&view->event_log, YK_NOTABLE_EVENTS, out);
        fputs("]}\n", out);
        making->done = true;
        break;
    }
    return making->memory != NULL;
}

bool yk_http_view_state(const struct yk_http_view *view, FILE *out, struct yk_http_making *making)
{
    uint8_t bytes[YK_VIEW_HEAD_MAX];
    struct yk_json_writer head = {.full = false};

    if (making->part == 0) {
        yk_line_open(&head, bytes, sizeof bytes, "state");
        yk_http_view_head(view, &head);
        put(&head, out);
    }
    return !head.full && yk_http_view_lists(view, out, making);
}

void yk_http_view_heartbeat(struct yk_http_view *view)
{
    uint8_t bytes[YK_VIEW_HEAD_MAX];
    struct yk_json_writer line;

    yk_line_open(&line, bytes, sizeof bytes, "beat");
    write_now(view, &line);
    yk_json_close(&line, '}');
    if (!line.full) {
        yk_event_log_heartbeat(&view->event_log, (struct yk_slice){line.out, line.size});
    }
}

static void count_change(struct yk_http_view_counts *counts, const struct yk_change *change)
{
    switch (change->kind) {
    case YK_CHANGE_NODE_NEW:
        counts->node_new++;
        break;
    case YK_CHANGE_NODE_GONE:
        counts->node_gone++;
        break;
    case YK_CHANGE_OPERATION:
        counts->outcomes[change->operation.outcome]++;
        break;
    case YK_CHANGE_EVENT:
    case YK_CHANGE_LOST:
    case YK_CHANGE_RETURNED:
    case YK_CHANGE_STATE:
        counts->events[change->event]++;
        break;
    }
}

void yk_http_view_changed(struct yk_http_view *view, struct yk_timestamp at,
                          const struct yk_change *change)
{
    const struct yk_peer *peer = yk_peers_find(&view->observer->site.peers, &change->id);
    uint8_t bytes[EVENT_MAX];
    char words[YK_TEXT_MAX_BYTES];
    struct yk_json_writer line;

    view->at = at;
    count_change(&view->counts, change);
    if (!yk_event_log_begin(&view->event_log, at.now)) {
        return;
    }
    yk_line_open(&line, bytes, sizeof bytes, "change");
    yk_change_members(&line, view->observer, at, change);
    yk_change_text(words, view->observer, change);
    yk_line_text(&line, "text", true, yk_slice_of(words));
    if (change->kind == YK_CHANGE_LOST) {
        yk_line_bool(&line, "no_network", view->reception->network_problem[0] != 0);
    }
    write_event_id(view, &line);
    if (peer != NULL) {
        yk_json_key(&line, "node");
        write_node(view, &line, peer);
    } else {
        yk_line_null(&line, "node");
    }
    yk_json_close(&line, '}');
    if (!line.full) { /* all nodes repeat rx-drop while one has a wrong key */
        yk_event_log_add(&view->event_log, (struct yk_slice){line.out, line.size},
                         change->event != YK_EVENT_RX_DROP);
    }
}
