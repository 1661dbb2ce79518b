/* status_node.h - a node in the agent's status: one of its peers, or the agent's own. */
#pragma once

#include "monitor/line.h"

#define YK_STATUS_NODE_MAX (2 * YK_LINE_MAX) /* bytes; media may be written twice */

/* Writes the node's object, with the given texts, in a form that jansson can parse. */
void yk_status_node(struct yk_json_writer *part, const struct yk_peer *peer,
                    struct yk_peer_text text, yk_time now);
