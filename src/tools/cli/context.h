/* context.h - the state that all tools share: the control group and key they were given, their
 * socket, and the nodes they have learned of. */
#pragma once

#include "base/clock.h"
#include "command/access.h"
#include "diagnosis/diagnosis.h"
#include "net/path_filter.h"
#include "net/socket.h"

struct yk_context {
    struct yk_access access;
    const char *about; /* the node that the command line names; NULL: none */
    struct yk_socket socket;
    uint64_t accepted; /* frames of other senders that this tool received itself */
    yk_time joined;    /* when the tool joined the group; 0: it has not */
    struct yk_path_filter path_filter;
    /* `site.self` is the origin of our own frames; empty: we send none. */
    struct yk_observer *observer;
    bool has_agent; /* a local agent has told what it knows */
    /* A local agent has run long enough to know every node: nobody has to be waited for. */
    bool is_complete;
    /* Fingerprint of the other key that a local agent uses with our group; "": unknown. */
    char other_key[YK_FINGERPRINT_SIZE];
    bool has_other_key; /* a local agent uses our group with another key */
    bool is_isolated;   /* the cause of this host's isolation has been printed */
    /* This user may not read the host's files, and nothing shows yet that the site is open. */
    bool may_need_root;
};

/* Reads the configuration and the key; opens no socket yet. Prints a warning on standard error
 * when there is no key. Returns NULL and fills `why` on an error. The caller closes the context. */
struct yk_context *yk_context_open(const struct yk_options *options, struct yk_refusal *why);
void yk_context_close(struct yk_context *context);

/* Opens the socket and joins the group, unless that is done. With `may_need_root`, it then waits for
 * a frame of an open site, and fails without one. Fills `why` on an error. */
bool yk_context_join(struct yk_context *context, struct yk_refusal *why);
/* To be called when a node has been found that the tool can talk to. */
void yk_context_found_site(struct yk_context *context);

/* Waits until a datagram arrives or the time `until` is reached. Records each accepted frame
 * that is not our own, then calls `on_frame` with it (may be NULL). Returns how many datagrams of
 * any kind came; the last are in `socket.batch`. After `until`, it reads all that are waiting. */
size_t yk_context_listen(struct yk_context *context, yk_time until, void *owner,
                         void (*on_frame)(void *owner, const struct yk_frame *frame, yk_time now));
/* Listens for all of that time, and then marks the nodes that have timed out. */
void yk_context_listen_until(struct yk_context *context, yk_time until);

/* Decided by the node's address, as its agent may be stopped or too busy to answer. `peer` may be
 * NULL. */
bool yk_is_on_this_host(const struct yk_peer *peer);

/* Returns a text like "239.121.111.107:9753 on eth0". It is valid until the next call. */
const char *yk_context_network(const struct yk_context *context);

/* Fills `findings` with the problems that this tool can see by itself after it has listened. */
void yk_context_diagnose(struct yk_context *context, struct yk_findings *findings);
/* Prints the likely cause and the next step when no frame was received. */
void yk_context_explain_silence(struct yk_context *context);
/* Prints why a frame could not be sent; `error` is an errno. */
void yk_context_explain_send_error(const struct yk_context *context, int error);
