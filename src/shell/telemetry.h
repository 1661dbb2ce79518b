/* telemetry.h - serves an agent's state and metrics over HTTP, read-only (docs/reference/monitoring-api.md). The
 * server itself is the module yoke-http.so. */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "core/node/node.h"
#include "http/http.h"
#include "shell/status_describe.h"

/* The most nodes that an agent reports. For larger sites there is the snooper, whose only task
 * this is. */
#define YK_TELEMETRY_NODES_MAX 512

struct yk_telemetry {
    const struct yk_http_table *table;
    struct yk_http *http; /* NULL: not open */
    uv_poll_t readable;
    void *owner;
    bool (*look)(void *owner, struct yk_node_view *view, struct yk_status_facts *facts);
};

/* Opens the address in `config`, which must outlive it. `look` fills in the current state, valid
 * while one document is made. `telemetry` is zeroed before. On failure returns false and `why`,
 * and nothing is open. */
bool yk_telemetry_open(struct yk_telemetry *telemetry, uv_loop_t *loop,
                       const struct yk_config *config, void *owner,
                       bool (*look)(void *owner, struct yk_node_view *view,
                                    struct yk_status_facts *facts),
                       struct yk_refusal *why);
/* Closes it; may be called when it is not open. */
void yk_telemetry_close(struct yk_telemetry *telemetry);

/* Worst-case memory in bytes. */
size_t yk_telemetry_memory(uint32_t tracked);
