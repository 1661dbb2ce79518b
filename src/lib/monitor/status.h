/* status.h - the local status socket: a read-only Unix stream socket that sends one JSON object per
 * connection.
 *
 * The object (members may be added, never renamed):
 *   v 1, type "status", id, pid, version and commit (of yoke), group, port, interface,
 *   user: the number of the user as whom its player runs,
 *   key: its fingerprint, or null without a key,
 *   up_ms: how long the agent has run; before one announcement interval it may not know all nodes,
 *   retry_ms: time until the driver is called again, or null,
 *   last_line: what a user's program printed last, only while it fails. It may have a password, so
 *     it is in no frame and no HTTP response,
 *   seq_bound, kernel_drops, receive_buffer, drops {malformed ... dup},
 *   self: a node object as in `yoke list --json`, without v and type, and with
 *     `also_at`: a second address that uses this node's id, or null,
 *     `gone`: true for a peer that said goodbye, else missing,
 *     `clock_ahead_ms`: the node's clock minus this host's, or null when it is not known,
 *     `stream`: what a decoder receives, or null when that is not known: {"arrives": bool}, and with the player
 *       yoke-screen the numbers and texts of media/stream.h and "second_sender": another encoder in the group, or null,
 *   nodes: an array of node objects, one for each peer. If jansson cannot represent the media
 *     exactly (large integers, all digits of a real), `media` is null or an approximation, and
 *     `media_text` has the canonical text,
 *   intents: the cached ones, [{"consumer", "op", "producer", "version"}],
 *   querier: {"interface": on which media arrive, "unheard": why queries cannot be received, or
 *     null, "listened_ms", "heard": the last IGMP query, {"address", "version", "age_ms"}, or
 *     null},
 *   other_keys: the senders of frames with another key in the last 10 s, which anybody can forge:
 *     [{"id", "network": 0 for this one, and "address" or else "relay"}],
 *   warnings: an array of strings for the operator,
 *   findings: the same texts with their causes and nodes: [{"cause": a slug of
 *     diagnosis/causes.def, "node": an id, or null for this host, "text"}].
 *
 * A process that runs a folder of nodes describes one of them as `self`, lists the others in `nodes`
 * even while the network is down, and adds:
 *   folder: its path,
 *   members: the running nodes, [{"id", "retry_ms", "last_line"}],
 *   `member` in each finding that concerns one node only: its id. The cause "agent" means that its
 *     file was refused.
 *
 * `nodes` and `intents` come last, so that a client can leave them unparsed. */
#pragma once

#include <jansson.h>
#include <stdio.h>
#include <uv.h>

#include "base/refusal.h"
#include "core/wire/types.h"

#define YK_STATUS_FOLDER_MARK '@' /* begins the name of a folder's socket */
#define YK_STATUS_READERS_MAX 64  /* connections at one time; further ones are closed at once */
#define YK_STATUS_A_USER_MAX 48   /* of these for one user, ... */
#define YK_STATUS_A_PROCESS_MAX 4 /* ... and for one process, so that nobody can block all others */
#define YK_STATUS_TEXTS_MAX 4     /* answers kept for readers; a new one replaces the oldest */
#define YK_STATUS_BYTES_MAX (128 * 1024 * 1024) /* the client's limit on the size of one answer */
#define YK_STATUS_READER_MS 5000                /* a reader slower than that is cut off */

/* The server. `write` writes the object and returns false on failure. Readers that connect while
 * others are being served share one answer, which is made after they connected. */
struct yk_status;
struct yk_status *yk_status_open(uv_loop_t *loop, const char *path, void *owner,
                                 bool (*write)(void *owner, FILE *out), struct yk_refusal *why);
void yk_status_close(struct yk_status *status, void (*closed)(void *owner));

/* The end of an answer, `nodes` and `intents`, before it is parsed. That takes most of a client's
 * time, and is much the same for all agents of a host. */
struct yk_status_site {
    char *answer;     /* the caller frees it */
    const char *text; /* within `answer`; NULL: the object is complete */
    size_t entries;   /* how many nodes and intents there are */
};

/* The client. Returns the object of the agent at `path`, which the caller owns, or NULL. Waits at
 * most `timeout_ms` for a place, and then as long for the answer. With NULL, errno is EBUSY when
 * the agent is serving too many others: try again; and ETIMEDOUT when it did not answer. Otherwise
 * `site` has what the object still lacks. */
json_t *yk_status_ask(const char *path, int timeout_ms, struct yk_status_site *site);
/* Completes the object. False when the text is invalid. */
bool yk_status_add_site(json_t *status, const struct yk_status_site *site);
