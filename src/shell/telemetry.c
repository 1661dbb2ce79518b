#include "shell/telemetry.h"

#include "base/build.h"
#include "base/handle.h"
#include "base/listen.h"
#include "base/module.h"
#include "monitor/metrics.h"
#include "monitor/status.h"
#include "service/log.h"
#include "service/wall.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))

/* ---- documents */

static json_t *notes_of(const json_t *warnings)
{
    json_t *notes = json_array();
    json_t *warning;
    size_t index;

    json_array_foreach (warnings, index, warning) {
        json_array_append_new(notes, json_pack("{s:s,s:O}", "what", "warning", "text", warning));
    }
    return notes;
}

/* Copies some members of the status, under the given names. */
static json_t *select_members(const json_t *status, const char *const names[][2], size_t count)
{
    json_t *object = json_object();

    for (size_t i = 0; i < count; i++) {
        json_object_set(object, names[i][1], json_object_get(status, names[i][0]));
    }
    return object;
}

/* Makes everything except the nodes from the local socket's status, in the form of the snooper's
 * state. */
static json_t *describe_state(const json_t *status)
{
    static const char *const top[][2] = {{"up_ms", "up_ms"}, {"id", "self"}, {"key", "key"}};
    static const char *const network[][2] = {
        {"group", "group"}, {"port", "port"}, {"interface", "interface"}};
    static const char *const frames[][2] = {{"drops", "drops"},
                                            {"kernel_drops", "lost_before_reading"},
                                            {"receive_buffer", "receive_buffer"}};
    json_t *state = json_pack("{s:i,s:s,s:s,s:{s:s,s:s,s:s},s:f,s:n,s:[],s:i,s:[],s:[]}", "v", 1,
                              "type", "state", "source", "agent", "build", "program", "yoke-agent",
                              "version", YK_VERSION, "commit", yk_build_commit, "time",
                              (double)(yk_wall_now() / (int64_t)YK_MS) / 1000.0, "event",
                              "operations", "operations_left_out", 0, "events", "notable_events");

    if (state != NULL) {
        json_object_update_new(state, select_members(status, top, COUNT(top)));
        json_object_set_new(state, "network", select_members(status, network, COUNT(network)));
        json_object_set_new(state, "frames", select_members(status, frames, COUNT(frames)));
        json_object_set_new(state, "notes", notes_of(json_object_get(status, "warnings")));
    }
    return state;
}

static bool write_state(const struct yk_node_view *view, const struct yk_status_facts *facts,
                        FILE *out)
{
    json_t *status = yk_status_describe(view, facts);
    json_t *state = describe_state(status);
    size_t left_out;
    bool good;

    fputc('{', out);
    good = state != NULL && yk_status_put_members(state, out);
    fputs(",\"nodes\":[{", out);
    good = good && yk_status_put_members(json_object_get(status, "self"), out);
    fputc('}', out);
    left_out = yk_status_put_peers(view, facts, YK_TELEMETRY_NODES_MAX, ",", out);
    fprintf(out, "],\"nodes_left_out\":%zu}", left_out);
    json_decref(state);
    json_decref(status);
    return good;
}

static void write_info(const struct yk_peer *node, FILE *out)
{
    const struct yk_id *producer = &node->pairing.producer;
    struct yk_label labels[] = {{"id", yk_slice_of(node->entry.id.text)},
                                {"role", yk_slice_of(yk_role_name(node->role))},
                                {"kind", yk_slice_of(yk_kind_name(node->kind))},
                                {"name", yk_peer_text(node).name},
                                {"producer", yk_slice_of(producer->text)}};

    yk_sample(out, "yoke_node_info", labels, producer->size > 0 ? 5 : 4, 1);
}

static const struct yk_peer *node_at(const struct yk_peer *self,
                                     const struct yk_status_folder *folder, size_t index)
{
    return index == 0 ? self : &folder->others[index - 1];
}

/* Writes the metrics that have a sample for each node of the process. */
static void write_nodes(const struct yk_node_view *view, const struct yk_status_facts *facts,
                        FILE *out)
{
    const struct yk_status_folder *folder = facts->folder;
    size_t count = 1 + (folder != NULL ? folder->other_count : 0);
    struct yk_peer self;

    yk_status_self(&self, view, facts);
    yk_metric(out, "yoke_node_info", "gauge", "Node identity; always 1.");
    for (size_t i = 0; i < count; i++) {
        write_info(node_at(&self, folder, i), out);
    }
    yk_metric(out, "yoke_node_state", "gauge", YK_METRICS_STATE_HELP);
    for (size_t i = 0; i < count; i++) {
        const struct yk_peer *node = node_at(&self, folder, i);

        yk_metrics_state(out, &node->entry.id, node->state);
    }
    yk_metric(out, "yoke_node_verdict", "gauge", YK_METRICS_VERDICT_HELP);
    for (size_t i = 0; i < count; i++) {
        yk_metrics_verdict(out, view->peers, node_at(&self, folder, i));
    }
    yk_metric(out, "yoke_node_fault", "gauge", YK_METRICS_FAULT_HELP);
    for (size_t i = 0; i < count; i++) {
        yk_metrics_faults(out, node_at(&self, folder, i));
    }
}

static void write_stream(const struct yk_stream_seen *stream, FILE *out)
{
    if (!stream->is_known) {
        return;
    }
    yk_metric_value(out, "yoke_stream_arrives", "gauge",
                    "Whether this node is receiving its source's stream.", stream->arrives ? 1 : 0);
    if (stream->is_measured) {
#define NUMBER(name, help) yk_metric_value(out, "yoke_stream_" #name, "gauge", help, stream->name);
        YK_STREAM_NUMBERS(NUMBER)
#undef NUMBER
    }
}

/* For a folder, each value is that of its worst node. */
static void write_health(const struct yk_node_view *view, const struct yk_status_facts *facts,
                         FILE *out)
{
    const struct yk_status_folder alone = {.has_save_failure =
                                               facts->evidence.save_failure[0] != '\0',
                                           .has_id_conflict = view->id_conflict,
                                           .has_clock_ahead = view->clock_ahead,
                                           .least_seq_left = view->seq_left};
    const struct yk_status_folder *all = facts->folder != NULL ? facts->folder : &alone;

    yk_metrics_network(out, facts->evidence.network_problem);
    yk_metric_value(out, "yoke_state_saved", "gauge",
                    "Whether the last save of the state succeeded.", all->has_save_failure ? 0 : 1);
    yk_metric_value(out, "yoke_id_conflict", "gauge",
                    "Whether another node is using this node's ID.", all->has_id_conflict ? 1 : 0);
    yk_metric_value(out, "yoke_clock_ahead", "gauge",
                    "Whether this node's sequence numbers are too far ahead of the clock.",
                    all->has_clock_ahead ? 1 : 0);
    yk_metric_value(out, "yoke_sequence_left", "gauge", "Reserved sequence numbers not yet used.",
                    all->least_seq_left);
    if (facts->folder != NULL) {
        yk_metric_value(out, "yoke_nodes_not_started", "gauge",
                        "Node files in the folder that were refused.", all->refused);
    }
}

static void write_metrics(const struct yk_node_view *view, const struct yk_status_facts *facts,
                          const struct yk_http_counts *http, FILE *out)
{
    yk_metrics_build(out, "yoke-agent", yk_build_commit);
    yk_metric(out, "yoke_uptime_seconds", "gauge", "Time since the process started.");
    yk_sample_seconds(out, "yoke_uptime_seconds", NULL, 0, facts->evidence.now - facts->started);
    yk_metrics_frames(out, view->accepted, view->drops, facts->socket->kernel_drops);
    write_nodes(view, facts, out);
    write_health(view, facts, out);
    write_stream(&facts->stream, out);
    yk_metrics_nodes(out, view->peers);
    yk_metrics_http(http, out);
}

/* ---- callbacks of the server */

static bool make_state(void *owner, FILE *out, struct yk_http_making *making)
{
    struct yk_telemetry *telemetry = owner;
    struct yk_status_facts facts;
    struct yk_node_view view;

    making->done = true;
    return telemetry->look(telemetry->owner, &view, &facts) && write_state(&view, &facts, out);
}

static bool make_metrics(void *owner, FILE *out, struct yk_http_making *making)
{
    struct yk_telemetry *telemetry = owner;
    struct yk_http_counts counts = telemetry->table->counts(telemetry->http);
    struct yk_status_facts facts;
    struct yk_node_view view;

    if (!telemetry->look(telemetry->owner, &view, &facts)) {
        return false;
    }
    write_metrics(&view, &facts, &counts, out);
    making->done = true;
    return true;
}

static const struct yk_http_document documents[] = {
    {"/api/v1/state", "application/json", make_state},
    {YK_METRICS_PATH, YK_METRICS_TYPE, make_metrics},
};

/* ---- open and close */

static void readable(uv_poll_t *poll, int status, int events)
{
    struct yk_telemetry *telemetry = poll->data;

    (void)status;
    (void)events;
    telemetry->table->run(telemetry->http);
}

bool yk_telemetry_open(struct yk_telemetry *telemetry, uv_loop_t *loop,
                       const struct yk_config *config, void *owner,
                       bool (*look)(void *owner, struct yk_node_view *view,
                                    struct yk_status_facts *facts),
                       struct yk_refusal *why)
{
    struct yk_http_content content = {.owner = telemetry,
                                      .names = &config->telemetry_names,
                                      .names_option =
                                          "telemetry.names in the agent's configuration",
                                      .documents = documents,
                                      .document_count = COUNT(documents)};
    char text[YK_ENDPOINT_TEXT_MAX];
    struct yk_endpoint at = config->telemetry_at;
    int listener, error;

    telemetry->owner = owner;
    telemetry->look = look;
    telemetry->table = yk_module_table(YK_HTTP_MODULE, sizeof *telemetry->table, why);
    if (telemetry->table == NULL || (listener = yk_listen(&at, "telemetry.listen", why)) < 0) {
        return false;
    }
    telemetry->http = telemetry->table->open(&content, listener, why);
    if (telemetry->http == NULL) {
        return false;
    }
    error = yk_poll_open(loop, &telemetry->readable, telemetry->table->descriptor(telemetry->http),
                         telemetry, readable);
    if (error != 0) {
        yk_telemetry_close(telemetry);
        return yk_refuse(why, YK_EXIT_INTERNAL,
                         "telemetry: %s; raise the open file limit (ulimit -n)",
                         uv_strerror(error));
    }
    yk_log(YK_LOG_INFO, "telemetry: http://%s" YK_METRICS_PATH "%s", yk_endpoint_text(text, &at),
           yk_endpoint_is_loopback(&at) ? "" : ", open to anyone who can reach this address");
    return true;
}

void yk_telemetry_close(struct yk_telemetry *telemetry)
{
    yk_handle_close(&telemetry->readable);
    if (telemetry->http != NULL) {
        telemetry->table->close(telemetry->http);
        telemetry->http = NULL;
    }
}

size_t yk_telemetry_memory(uint32_t tracked)
{
    uint32_t published = tracked < YK_TELEMETRY_NODES_MAX ? tracked : YK_TELEMETRY_NODES_MAX;

    /* One document while it is made, as a tree and as text (escapes can make it several times as
     * long as a status text), and what slow readers hold. */
    return YK_HTTP_ANSWERS_BYTES + yk_status_memory(published) +
           (size_t)YK_HTTP_CONNECTIONS_MAX * (YK_HTTP_REQUEST_BYTES);
}
