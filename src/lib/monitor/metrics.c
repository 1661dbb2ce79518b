#include "monitor/metrics.h"

#include <inttypes.h>

#include "base/escape.h"
#include "core/wire/protocol.h"
#include "diagnosis/verdict.h"

/* Names are the longest texts in labels; longer ones are cut at a character boundary. */
#define LABEL_MAX YK_ESCAPED_MAX(YK_NAME_BYTES_MAX)

void yk_metric(FILE *out, const char *name, const char *type, const char *help)
{
    fprintf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void write_label(FILE *out, const struct yk_label *label)
{
    char text[LABEL_MAX];

    yk_escape(text, sizeof text, (const char *)label->value.data, label->value.size);
    fprintf(out, "%s=\"", label->name);
    for (const char *at = text; *at != '\0'; at++) {
        if (*at == '\\' || *at == '"') {
            fputc('\\', out);
        }
        fputc(*at, out);
    }
    fputc('"', out);
}

static void begin_sample(FILE *out, const char *name, const struct yk_label *labels, size_t count)
{
    fputs(name, out);
    for (size_t i = 0; i < count; i++) {
        fputc(i == 0 ? '{' : ',', out);
        write_label(out, &labels[i]);
    }
    fputs(count > 0 ? "} " : " ", out);
}

void yk_sample(FILE *out, const char *name, const struct yk_label *labels, size_t count,
               uint64_t value)
{
    begin_sample(out, name, labels, count);
    fprintf(out, "%" PRIu64 "\n", value);
}

void yk_sample_labelled(FILE *out, const char *name, const char *label, const char *word,
                        uint64_t value)
{
    struct yk_label labels[] = {{label, yk_slice_of(word)}};

    yk_sample(out, name, labels, 1, value);
}

void yk_metric_value(FILE *out, const char *name, const char *type, const char *help,
                     uint64_t value)
{
    yk_metric(out, name, type, help);
    yk_sample(out, name, NULL, 0, value);
}

void yk_sample_seconds(FILE *out, const char *name, const struct yk_label *labels, size_t count,
                       yk_time span)
{
    begin_sample(out, name, labels, count);
    fprintf(out, "%" PRIu64 ".%03u\n", span / YK_SECOND, (unsigned)(span % YK_SECOND / YK_MS));
}

void yk_metrics_build(FILE *out, const char *program, const char *commit)
{
    struct yk_label labels[] = {{"program", yk_slice_of(program)},
                                {"version", yk_slice_of(YK_VERSION)},
                                {"revision", yk_slice_of(commit)}};

    yk_metric(out, "yoke_build_info", "gauge", "Build information; always 1.");
    yk_sample(out, "yoke_build_info", labels, 3, 1);
}

void yk_metrics_frames(FILE *out, uint64_t accepted, const uint64_t *drops, uint64_t kernel_drops)
{
    yk_metric_value(out, "yoke_frames_accepted_total", "counter",
                    "Frames that passed signature and replay checks.", accepted);
    yk_metric(out, "yoke_frames_dropped_total", "counter", "Control datagrams dropped, by reason.");
    for (int drop = YK_DROP_NONE + 1; drop < YK_DROP_END; drop++) {
        yk_sample_labelled(out, "yoke_frames_dropped_total", "reason",
                           yk_drop_name((enum yk_drop)drop), drops[drop]);
    }
    yk_metric_value(out, "yoke_receive_lost_total", "counter",
                    "Datagrams dropped by the kernel because the receive buffer was full.",
                    kernel_drops);
}

void yk_metrics_nodes(FILE *out, const struct yk_peers *peers)
{
    enum { LOST = YK_STATE_END, GONE, END };
    unsigned counts[YK_ROLE_END][END] = {{0}};
    const struct yk_peer *peer = NULL;

    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        size_t column = peer->presence == YK_PRESENCE_LIVE   ? (size_t)peer->state
                        : peer->presence == YK_PRESENCE_LOST ? (size_t)LOST
                                                             : (size_t)GONE;

        counts[peer->role][column]++;
    }
    yk_metric(out, "yoke_nodes", "gauge",
              "Known nodes by state; offline nodes count as lost or gone.");
    for (int role = YK_ROLE_NONE + 1; role < YK_ROLE_END; role++) {
        for (int column = YK_STATE_NONE + 1; column < END; column++) {
            const char *word = column == LOST   ? "lost"
                               : column == GONE ? "gone"
                                                : yk_state_name((enum yk_state)column);
            struct yk_label labels[] = {{"role", yk_slice_of(yk_role_name((enum yk_role)role))},
                                        {"state", yk_slice_of(word)}};

            yk_sample(out, "yoke_nodes", labels, 2, counts[role][column]);
        }
    }
}

void yk_metrics_state(FILE *out, const struct yk_id *id, enum yk_state state)
{
    for (int each = YK_STATE_NONE + 1; each < YK_STATE_END; each++) {
        struct yk_label labels[] = {{"id", yk_slice_of(id->text)},
                                    {"state", yk_slice_of(yk_state_name((enum yk_state)each))}};

        yk_sample(out, "yoke_node_state", labels, 2, (int)state == each ? 1 : 0);
    }
}

void yk_metrics_http(const struct yk_http_counts *counts, FILE *out)
{
    yk_metric_value(out, "yoke_http_connections", "gauge", "Open HTTP connections.",
                    counts->connections);
    yk_metric_value(out, "yoke_http_streams", "gauge", "Open event streams.", counts->streams);
    yk_metric_value(out, "yoke_http_connections_total", "counter", "Accepted HTTP connections.",
                    counts->connections_total);
    yk_metric_value(out, "yoke_http_requests_total", "counter", "Well-formed HTTP requests.",
                    counts->requests_total);
    yk_metric_value(out, "yoke_http_requests_refused_total", "counter",
                    "HTTP requests answered with an error.", counts->refused_total);
    yk_metric_value(out, "yoke_http_connections_cut_total", "counter",
                    "HTTP connections closed for being too slow.", counts->cut_total);
}

void yk_metrics_network(FILE *out, const char *problem)
{
    yk_metric_value(out, "yoke_network_joined", "gauge",
                    "Whether the control group is joined and its interface has a carrier.",
                    problem[0] == '\0' ? 1 : 0);
}

void yk_metrics_verdict(FILE *out, const struct yk_peers *peers, const struct yk_peer *peer)
{
    struct yk_node_verdict verdict = yk_verdict_of(peers, peer);
    struct yk_label labels[] = {{"id", yk_slice_of(peer->entry.id.text)},
                                {"code", yk_slice_of(yk_fault_info(verdict.fault)->code)},
                                {"owner", yk_slice_of(yk_fault_owner_name(verdict.owner))},
                                {"node", yk_slice_of(verdict.node.text)}};

    yk_sample(out, "yoke_node_verdict", labels, verdict.fault != YK_FAULT_NONE ? 4 : 2, 1);
}

void yk_metrics_faults(FILE *out, const struct yk_peer *peer)
{
    yk_faults faults = yk_faults_of(peer);

    yk_faults_add(&faults, yk_is_in_standby(peer) ? YK_FAULT_TUNER_STANDBY : YK_FAULT_NONE);
    while (yk_faults_any(faults)) {
        struct yk_label labels[] = {
            {"id", yk_slice_of(peer->entry.id.text)},
            {"code", yk_slice_of(yk_fault_info(yk_faults_next(&faults))->code)}};

        yk_sample(out, "yoke_node_fault", labels, 2, 1);
    }
}
