#include "snooper/topology.h"

#include <stdlib.h>
#include <string.h>

#include "base/escape.h"
#include "base/natural.h"
#include "command/print.h"
#include "diagnosis/media.h"
#include "diagnosis/notes.h"
#include "diagnosis/trouble.h"
#include "monitor/line.h"
#include "snooper/severity.h"

/* ---- order */

static bool is_consumer(const struct yk_peer *peer)
{
    return peer->role == YK_ROLE_CONSUMER;
}

const struct yk_id *yk_topology_group(const struct yk_peer *peer)
{
    return is_consumer(peer) ? &peer->pairing.producer : &peer->entry.id;
}

/* An empty id sorts before all others, but the unpaired peers are to be last. */
static int by_group(const void *a, const void *b)
{
    const struct yk_peer *left = *(const struct yk_peer *const *)a;
    const struct yk_peer *right = *(const struct yk_peer *const *)b;
    bool left_alone = yk_topology_group(left)->size == 0,
         right_alone = yk_topology_group(right)->size == 0;
    int order = yk_natural_compare(yk_topology_group(left)->text, yk_topology_group(right)->text);

    if (left_alone != right_alone) {
        return left_alone ? 1 : -1;
    }
    if (order == 0) {
        order = (int)is_consumer(left) - (int)is_consumer(right);
    }
    return order != 0 ? order : yk_natural_compare(left->entry.id.text, right->entry.id.text);
}

bool yk_topology_init(struct yk_topology *topology, const struct yk_snoop *snoop, yk_time now)
{
    const struct yk_peers *peers = &snoop->observer->site.peers;
    const struct yk_peer *peer = NULL;

    *topology = (struct yk_topology){.snoop = snoop, .now = now};
    topology->peers = calloc(peers->table.count + 1, sizeof(struct yk_peer *));
    if (topology->peers == NULL) {
        return false;
    }
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        topology->peers[topology->count++] = peer;
    }
    qsort(topology->peers, topology->count, sizeof topology->peers[0], by_group);
    return true;
}

void yk_topology_fini(struct yk_topology *topology)
{
    free(topology->peers);
}

bool yk_topology_is_orphan(const struct yk_topology *topology, size_t i)
{
    const struct yk_peer *const *peers = topology->peers;

    return is_consumer(peers[i]) &&
           (i == 0 || !yk_id_equal(yk_topology_group(peers[i - 1]), yk_topology_group(peers[i])));
}

/* ---- text */

void yk_topology_marks(char out[YK_MARKS_MAX], const struct yk_condition *condition)
{
    strcpy(out, condition->verdict.off != YK_OFF_NO ? "TV off" : "");
    if (condition->verdict.fallback.size > 0) {
        yk_append(out, YK_MARKS_MAX, ", ", "fallback %s", condition->verdict.fallback.text);
    }
    if (condition->caution != YK_FAULT_NONE) {
        yk_append(out, YK_MARKS_MAX, ", ", "%s", yk_fault_info(condition->caution)->label);
    }
}

static void print_node(const struct yk_topology *topology, FILE *out, const struct yk_peer *peer,
                       const char *before)
{
    const struct yk_peers *peers = &topology->snoop->observer->site.peers;
    char label[YK_LABEL_MAX], media[YK_MEDIA_TEXT_MAX] = "", trouble[YK_TROUBLE_MAX];
    struct yk_condition condition = yk_condition_of(peers, peer);
    struct yk_peer_text text;
    struct yk_notes notes;

    text = yk_peer_text(peer);
    if (peer->has_media) {
        yk_media_brief(media, text.media);
    }
    yk_print(out, "%s%s  %s %s  %s%s%s", before, yk_label(label, peers, &peer->entry.id),
             yk_kind_name(peer->kind), yk_role_label(peer), yk_state_label(peers, peer),
             media[0] != '\0' ? "  " : "", media);
    if (yk_verdict_text(trouble, &topology->snoop->observer->site, peer, &condition.verdict,
                        topology->now)) {
        yk_print(out, "        %s", trouble);
    }
    yk_notes_of(&notes, peers, peer, &condition);
    for (size_t i = 0; i < notes.count; i++) {
        yk_print(out, "        %s", notes.list[i].text);
    }
}

/* Prints the heading of consumers whose producer is not in the list. */
static void print_absent(FILE *out, const struct yk_id *producer)
{
    if (producer->size > 0) {
        yk_print(out, "%s  offline", producer->text);
    } else {
        yk_print(out, "unpaired");
    }
}

void yk_topology_text(const struct yk_topology *topology, FILE *out)
{
    for (size_t i = 0; i < topology->count; i++) {
        const struct yk_peer *peer = topology->peers[i];

        if (yk_topology_is_orphan(topology, i)) {
            print_absent(out, yk_topology_group(peer));
        }
        print_node(topology, out, peer, is_consumer(peer) ? "  -> " : "");
    }
}

/* ---- JSON */

static void write_nodes(const struct yk_topology *topology, FILE *out)
{
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer part;

    for (size_t i = 0; i < topology->count; i++) {
        const struct yk_peer *peer = topology->peers[i];

        yk_json_writer_init(&part, bytes, sizeof bytes);
        yk_json_open(&part, '{');
        yk_line_node(&part, peer, topology->now);
        yk_line_verdict(&part, yk_verdict_of(&topology->snoop->observer->site.peers, peer));
        yk_json_close(&part, '}');
        fputs(i > 0 ? "," : "", out);
        yk_line_put(&part, out);
    }
}

static void write_edges(const struct yk_topology *topology, FILE *out)
{
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer part;
    const char *between = "";

    for (size_t i = 0; i < topology->count; i++) {
        const struct yk_peer *peer = topology->peers[i];

        if (!is_consumer(peer) || peer->pairing.producer.size == 0) {
            continue;
        }
        yk_json_writer_init(&part, bytes, sizeof bytes);
        yk_json_open(&part, '{');
        yk_line_name(&part, "producer", peer->pairing.producer.text);
        yk_line_name(&part, "consumer", peer->entry.id.text);
        yk_line_name(&part, "state", yk_state_name(peer->state));
        yk_line_version(&part, &peer->pairing.version);
        yk_json_close(&part, '}');
        fputs(between, out);
        yk_line_put(&part, out);
        between = ",";
    }
}

void yk_topology_json(const struct yk_topology *topology, FILE *out)
{
    fputs("{\"v\":1,\"type\":\"topology\",\"nodes\":[", out);
    write_nodes(topology, out);
    fputs("],\"edges\":[", out);
    write_edges(topology, out);
    fputs("]}\n", out);
}

/* ---- graphviz */

/* Writes a quoted string of the dot language. Text that is escaped for a terminal contains
 * backslashes, which are doubled; an ampersand would begin a character reference. */
static void write_quoted(FILE *out, const char *text)
{
    char escaped[YK_ESCAPED_MAX(YK_PRINT_MAX)];

    yk_escape(escaped, sizeof escaped, text, strlen(text));
    for (const char *at = escaped; *at != '\0'; at++) {
        if (*at == '"' || *at == '\\') {
            fputc('\\', out);
        }
        fputs(*at == '&' ? "&amp;" : (char[]){*at, '\0'}, out);
    }
}

static const char *const colours[] = {
    [YK_SEVERITY_PLAIN] = "#455a64", [YK_SEVERITY_FAINT] = "#9e9e9e",
    [YK_SEVERITY_GOOD] = "#2e7d32",  [YK_SEVERITY_WAITING] = "#b26a00",
    [YK_SEVERITY_BAD] = "#c62828",
};

static void write_dot_node(FILE *out, const struct yk_peer *peer,
                           const struct yk_condition *condition)
{
    const struct yk_node_verdict *verdict = &condition->verdict;
    char plain[YK_NAME_BYTES_MAX + 1], marks[YK_MARKS_MAX];

    fprintf(out, "  \"%s\" [shape=%s, color=\"%s\", label=\"", peer->entry.id.text,
            is_consumer(peer) ? "box" : "ellipse", colours[yk_severity_of_node(peer, condition)]);
    write_quoted(out, yk_plain(plain, sizeof plain, yk_peer_text(peer).name));
    fprintf(out, "\\n%s, %s %s", peer->entry.id.text, yk_kind_name(peer->kind),
            yk_presence_label(peer));
    if (verdict->fault != YK_FAULT_NONE && verdict->fault != YK_FAULT_OFFLINE) {
        fprintf(out, "\\n%s [%s]", yk_verdict_words(verdict)->label,
                yk_fault_info(verdict->fault)->code);
    }
    yk_topology_marks(marks, condition);
    fprintf(out, "%s%s\"];\n", marks[0] != '\0' ? "\\n" : "", marks);
}

static void write_dot_edge(const struct yk_topology *topology, FILE *out,
                           const struct yk_peer *peer, const struct yk_condition *condition)
{
    const struct yk_id *producer = &peer->pairing.producer;

    if (yk_peers_find(&topology->snoop->observer->site.peers, producer) == NULL) {
        fprintf(out, "  \"%s\" [shape=ellipse, style=dashed, label=\"%s\\noffline\"];\n",
                producer->text, producer->text);
    }
    fprintf(out, "  \"%s\" -> \"%s\" [color=\"%s\", style=%s];\n", producer->text,
            peer->entry.id.text, colours[yk_severity_of_node(peer, condition)],
            yk_id_equal(&condition->playing, producer) ? "solid" : "dashed");
}

void yk_topology_dot(const struct yk_topology *topology, FILE *out)
{
    fputs("digraph yoke {\n"
          "  rankdir=LR;\n"
          "  node [fontname=\"sans-serif\", penwidth=2];\n",
          out);
    for (size_t i = 0; i < topology->count; i++) {
        const struct yk_peer *peer = topology->peers[i];
        struct yk_condition condition =
            yk_condition_of(&topology->snoop->observer->site.peers, peer);

        write_dot_node(out, peer, &condition);
        if (is_consumer(peer) && peer->pairing.producer.size > 0) {
            write_dot_edge(topology, out, peer, &condition);
        }
    }
    fputs("}\n", out);
}
