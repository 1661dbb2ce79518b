/* status_describe.h - describes an agent and the nodes it knows, as the JSON object of status.h. */
#pragma once

#include <jansson.h>

#include "base/process.h"
#include "core/node/node.h"
#include "diagnosis/diagnosis.h"
#include "net/socket.h"
#include "shell/status_folder.h"

/* What the status needs besides the node's own view; all pointers are borrowed for the call. */
struct yk_status_facts {
    const struct yk_network *network;
    const struct yk_socket *socket;
    const struct yk_auth *auth;
    yk_time started; /* start of the agent */
    yk_time sent;    /* last successful send, or the start if there was none */
    struct yk_querier_seen querier;
    struct yk_stream_seen stream;
    char last_line[YK_PROCESS_QUOTE_MAX];  /* of a user's program that fails; only for this host */
    struct yk_evidence evidence;           /* `querier` and `stream` point to those above */
    const struct yk_status_folder *folder; /* NULL: the process runs a single node */
};

/* Fills in the evidence that comes from the view; the caller fills in the rest. */
void yk_status_see(struct yk_status_facts *facts, const struct yk_node_view *view);

/* Returns a new object with everything except nodes and intents; NULL without memory. */
json_t *yk_status_describe(const struct yk_node_view *view, const struct yk_status_facts *facts);

/* Writes the whole object; false without memory. */
bool yk_status_write(const struct yk_node_view *view, const struct yk_status_facts *facts,
                     FILE *out);
/* Writes the members of an object without its braces. */
bool yk_status_put_members(const json_t *object, FILE *out);
/* Writes the other nodes of the process and the `most` most recently received peers, with `before`
 * in front of the first and commas between them. Returns how many were left out. */
size_t yk_status_put_peers(const struct yk_node_view *view, const struct yk_status_facts *facts,
                           size_t most, const char *before, FILE *out);
/* Adds "last_line" to the status, or to a member of its folder, if there is one. */
void yk_status_add_last_line(json_t *object, const struct yk_status_facts *facts);
/* Returns the time until the driver is called again, or JSON null. */
json_t *yk_status_retry_ms(const struct yk_node_view *view, yk_time now);

/* Worst-case memory, in bytes, while answers wait for slow readers. */
size_t yk_status_memory(uint32_t tracked);
/* Fills in the record that another node would keep of this one. Returns its texts uncut. */
struct yk_peer_text yk_status_self(struct yk_peer *peer, const struct yk_node_view *view,
                                   const struct yk_status_facts *facts);
