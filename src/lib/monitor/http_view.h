/* http_view.h - writes the documents that snooper and control serve over HTTP
 * (docs/reference/monitoring-api.md). No I/O. */
#pragma once

#include <stdio.h>

#include "diagnosis/problem_group.h"
#include "monitor/event_log.h"
#include "monitor/rates.h"
#include "monitor/reception.h"

/* The most entries of each kind in a document; those left out are counted. */
#define YK_VIEW_OPERATIONS_MAX 256
#define YK_VIEW_METRICS_NODES_MAX 512 /* nodes with metrics of their own */
/* Room for the frame counts, the notes and the members around them. */
#define YK_VIEW_HEAD_MAX (8192 + 2 * YK_FINDINGS_MAX * YK_FINDING_MAX)

/* Counts for the metrics, which the observer does not keep. */
struct yk_http_view_counts {
    uint64_t events[YK_EVENT_END];  /* changes by event; [YK_EVENT_NONE]: all others */
    uint64_t outcomes[YK_SEEN_END]; /* operations by outcome */
    uint64_t node_new, node_gone;
};

struct yk_http_view {
    const struct yk_observer *observer;
    const struct yk_reception *reception;
    const char *source, *program; /* "snooper", "yoke-snoop" */
    const char *commit;           /* the commit of this build */
    /* For a program that knows more nodes than `observer`; NULL: the view groups the verdicts. */
    struct yk_problem_label (*problem_group)(const void *context,
                                             const struct yk_node_verdict *verdict);
    /* For a program that knows which nodes run on boxes; may be NULL. */
    void (*locate)(const void *context, struct yk_node_verdict *verdict);
    const void *context;
    struct yk_timestamp started, at; /* `at`: the time for which documents are written */
    void *memory;                    /* of `rates` */
    struct yk_rates rates;
    struct yk_event_log event_log;
    struct yk_http_view_counts counts;
    struct yk_auth problem_secret;
};

/* Prepares a view whose members up to `context` are set, and whose others are zero. Returns false
 * and fills `why` on an error. yk_http_view_fini frees it in both cases. */
bool yk_http_view_init(struct yk_http_view *view, struct yk_refusal *why);
void yk_http_view_fini(struct yk_http_view *view);

/* Counts a change and adds it to the event log. */
void yk_http_view_changed(struct yk_http_view *view, struct yk_timestamp at,
                          const struct yk_change *change);
/* Makes the next heartbeat of the stream. */
void yk_http_view_heartbeat(struct yk_http_view *view);

/* Write the state as one JSON object, and the metrics in the text format of Prometheus (`http`:
 * the server's counts). Each call writes the next part, as struct yk_http_document requires. */
bool yk_http_view_state(const struct yk_http_view *view, FILE *out, struct yk_http_making *making);
bool yk_http_view_metrics(const struct yk_http_view *view, const struct yk_http_counts *http,
                          FILE *out, struct yk_http_making *making);

/* The state in two halves, for a program that adds members. The first writes its members without
 * the long lists into the open object, in YK_VIEW_HEAD_MAX bytes at most. The second writes a comma,
 * these lists and the end of the object, in parts. */
void yk_http_view_head(const struct yk_http_view *view, struct yk_json_writer *line);
bool yk_http_view_lists(const struct yk_http_view *view, FILE *out, struct yk_http_making *making);

/* The nodes of a document, sorted by id. Nodes may disappear while it is made. */
struct yk_http_view_nodes {
    size_t count;
    size_t reported; /* nodes written so far */
    struct yk_id ids[];
};
/* Returns the nodes that are known now, from malloc; NULL when there is no memory. */
struct yk_http_view_nodes *yk_http_view_nodes(const struct yk_http_view *view);
