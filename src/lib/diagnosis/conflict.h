/* conflict.h - refuses a new node because a live one has its ID, its name or its stream. */
#pragma once

#include "base/refusal.h"
#include "core/site/peers.h"

/* `peer` is the live node, `host` says where it runs, and `choice` follows "choose another". Both return false. */
bool yk_refuse_same_node(struct yk_refusal *why, enum yk_exit exit, const struct yk_peers *peers,
                         const struct yk_peer *peer, const char *host, const char *choice);
bool yk_refuse_same_stream(struct yk_refusal *why, enum yk_exit exit, const struct yk_peers *peers,
                           const struct yk_peer *peer, const char *choice);
