/* metrics.h - writes metrics in the text format of Prometheus (version 0.0.4), for snooper and
 * agent. All names begin with yoke_ and contain the unit; those of counters end in _total. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "core/site/peers.h"
#include "http/http.h"

#define YK_METRICS_PATH "/metrics"
#define YK_METRICS_TYPE "text/plain; version=0.0.4; charset=utf-8"

/* One label. The value may come from a peer: it is escaped for terminals first, and then for the
 * format. */
struct yk_label {
    const char *name;
    struct yk_slice value;
};

/* Writes the two lines that introduce a metric; `type` is "counter" or "gauge". */
void yk_metric(FILE *out, const char *name, const char *type, const char *help);
/* Writes one sample; `name` is that of the metric. */
void yk_sample(FILE *out, const char *name, const struct yk_label *labels, size_t count,
               uint64_t value);
/* Writes a sample with one label, whose value needs no escaping. */
void yk_sample_labelled(FILE *out, const char *name, const char *label, const char *word,
                        uint64_t value);
/* Writes a metric with a single sample without labels. */
void yk_metric_value(FILE *out, const char *name, const char *type, const char *help,
                     uint64_t value);
/* Writes a time span as a sample in seconds, with its fraction. */
void yk_sample_seconds(FILE *out, const char *name, const struct yk_label *labels, size_t count,
                       yk_time span);

/* Writes yoke_build_info. */
void yk_metrics_build(FILE *out, const char *program, const char *commit);
/* Writes the counts of frames accepted, dropped (by enum yk_drop) and lost in the kernel. */
void yk_metrics_frames(FILE *out, uint64_t accepted, const uint64_t *drops, uint64_t kernel_drops);
/* Writes the number of peers by role and by state; peers that are not live are counted
 * separately. */
void yk_metrics_nodes(FILE *out, const struct yk_peers *peers);
#define YK_METRICS_STATE_HELP "1 for the last announced state, 0 for the others."
/* Writes the samples of yoke_node_state for one node. */
void yk_metrics_state(FILE *out, const struct yk_id *id, enum yk_state state);
#define YK_METRICS_VERDICT_HELP "A node's diagnosis, with code ok when healthy; always 1."
/* Writes the sample of yoke_node_verdict for one node. */
void yk_metrics_verdict(FILE *out, const struct yk_peers *peers, const struct yk_peer *peer);
#define YK_METRICS_FAULT_HELP "A fault or warning in a node's latest announcement; always 1."
/* Writes the samples of yoke_node_fault for one node. */
void yk_metrics_faults(FILE *out, const struct yk_peer *peer);
/* Writes the HTTP server's own counts. */
void yk_metrics_http(const struct yk_http_counts *counts, FILE *out);

/* Writes whether the control group can be reached. `problem` says why it is not joined or that
 * there is no carrier; "" means no problem. */
void yk_metrics_network(FILE *out, const char *problem);
