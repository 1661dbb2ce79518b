/* Metrics: a few series that always exist, and some for each node. */
#include "monitor/http_view.h"
#include "monitor/metrics.h"

/* Writes the count of changes by event, whether a node announced the event or the observer
 * concluded it. All unknown events share one series. */
static void write_events(const struct yk_http_view_counts *counts, FILE *out)
{
    static const char name[] = "yoke_events_total";

    yk_metric(out, name, "counter", "Observed changes, by event.");
    yk_sample_labelled(out, name, "event", "node-new", counts->node_new);
    yk_sample_labelled(out, name, "event", "node-gone", counts->node_gone);
    for (int event = YK_EVENT_NONE + 1; event < YK_EVENT_END; event++) {
        struct yk_slice word = yk_slice_of(yk_event_name((enum yk_event)event));

        /* Not an event of the local log only. */
        if (yk_event_from_string(word) != YK_EVENT_NONE) {
            yk_sample_labelled(out, name, "event", (const char *)word.data, counts->events[event]);
        }
    }
    yk_sample_labelled(out, name, "event", "other", counts->events[YK_EVENT_NONE]);
    yk_metric(out, "yoke_operations_total", "counter",
              "Operation outcomes; one operation can have several in sequence.");
    for (int outcome = YK_SEEN_WAITING; outcome < YK_SEEN_END; outcome++) {
        yk_sample_labelled(out, "yoke_operations_total", "outcome",
                           yk_operation_outcome_name((enum yk_operation_outcome)outcome),
                           counts->outcomes[outcome]);
    }
}

/* Calls `write` for each node that still exists and has metrics of its own. */
static void
each_node(const struct yk_http_view *view, const struct yk_http_view_nodes *nodes, FILE *out,
          void (*write)(const struct yk_http_view *view, const struct yk_peer *peer, FILE *out))
{
    for (size_t i = 0; i < nodes->count && i < YK_VIEW_METRICS_NODES_MAX; i++) {
        const struct yk_peer *peer = yk_peers_find(&view->observer->site.peers, &nodes->ids[i]);

        if (peer != NULL) {
            write(view, peer, out);
        }
    }
}

static void write_info(const struct yk_http_view *view, const struct yk_peer *peer, FILE *out)
{
    struct yk_label labels[] = {{"id", yk_slice_of(peer->entry.id.text)},
                                {"role", yk_slice_of(yk_role_name(peer->role))},
                                {"kind", yk_slice_of(yk_kind_name(peer->kind))},
                                {"name", yk_peer_text(peer).name},
                                {"producer", yk_slice_of(peer->pairing.producer.text)}};

    (void)view;
    /* Prometheus treats an empty label as missing; a producer has none. */
    yk_sample(out, "yoke_node_info", labels, peer->pairing.producer.size > 0 ? 5 : 4, 1);
}

static void write_up(const struct yk_http_view *view, const struct yk_peer *peer, FILE *out)
{
    (void)view;
    yk_sample_labelled(out, "yoke_node_up", "id", peer->entry.id.text,
                       peer->presence == YK_PRESENCE_LIVE ? 1 : 0);
}

static void write_state(const struct yk_http_view *view, const struct yk_peer *peer, FILE *out)
{
    (void)view;
    yk_metrics_state(out, &peer->entry.id, peer->state);
}

static void write_verdict(const struct yk_http_view *view, const struct yk_peer *peer, FILE *out)
{
    yk_metrics_verdict(out, &view->observer->site.peers, peer);
}

static void write_faults(const struct yk_http_view *view, const struct yk_peer *peer, FILE *out)
{
    (void)view;
    yk_metrics_faults(out, peer);
}

static void write_age(const struct yk_http_view *view, const struct yk_peer *peer, FILE *out)
{
    struct yk_label labels[] = {{"id", yk_slice_of(peer->entry.id.text)}};

    yk_sample_seconds(out, "yoke_node_announcement_age_seconds", labels, 1,
                      view->at.now - peer->last_ann);
}

/* Writes the metrics that do not belong to one node. */
static bool write_all(const struct yk_http_view *view, const struct yk_http_counts *http, FILE *out,
                      struct yk_http_making *making)
{
    const struct yk_observer *observer = view->observer;
    const struct yk_http_view_nodes *nodes = making->memory = yk_http_view_nodes(view);

    if (nodes == NULL) {
        return false;
    }
    yk_metrics_build(out, view->program, view->commit);
    yk_metric(out, "yoke_uptime_seconds", "gauge", "Time since the process started.");
    yk_sample_seconds(out, "yoke_uptime_seconds", NULL, 0, view->at.now - view->started.now);
    yk_metrics_frames(out, observer->site.receiver.drops[YK_DROP_NONE],
                      observer->site.receiver.drops, view->reception->kernel_drops);
    yk_metrics_network(out, view->reception->network_problem);
    yk_metric_value(out, "yoke_not_kept_total", "counter",
                    "Nodes and operations evicted from full tables.",
                    yk_observer_discarded(observer));
    write_events(&view->counts, out);
    yk_metrics_http(http, out);
    yk_metrics_nodes(out, &observer->site.peers);
    yk_metric_value(
        out, "yoke_nodes_without_series", "gauge",
        "Nodes omitted from per-node metrics because of the series limit.",
        nodes->count > YK_VIEW_METRICS_NODES_MAX ? nodes->count - YK_VIEW_METRICS_NODES_MAX : 0);
    return true;
}

bool yk_http_view_metrics(const struct yk_http_view *view, const struct yk_http_counts *http,
                          FILE *out, struct yk_http_making *making)
{
    static const struct {
        const char *name, *help;
        void (*write)(const struct yk_http_view *view, const struct yk_peer *peer, FILE *out);
    } families[] = {
        {"yoke_node_info", "Node identity; always 1.", write_info},
        {"yoke_node_up", "Whether a node is online.", write_up},
        {"yoke_node_state", YK_METRICS_STATE_HELP, write_state},
        {"yoke_node_verdict", YK_METRICS_VERDICT_HELP, write_verdict},
        {"yoke_node_fault", YK_METRICS_FAULT_HELP, write_faults},
        {"yoke_node_announcement_age_seconds", "Time since a node's last announcement.", write_age},
    };
    const size_t count = sizeof families / sizeof families[0];
    unsigned part = making->part++;

    if (part == 0) {
        return write_all(view, http, out, making);
    }
    yk_metric(out, families[part - 1].name, "gauge", families[part - 1].help);
    each_node(view, making->memory, out, families[part - 1].write);
    making->done = part == count;
    return true;
}
