/* link.h - an agent's link processes, one for each encrypted import (link_wire.h). They run without
 * a keeper, so an import survives a crash of the agent. A process ends when the kernel closes its
 * socket. */
#pragma once

#include <netinet/in.h>
#include <uv.h>

#include "base/refusal.h"
#include "drivers/link/link_wire.h"

#define YK_LINK_HANDSHAKE_MS 10000 /* from the start of the process to its message */

enum yk_link_stage {
    YK_LINK_HANDSHAKE = 1,
    YK_LINK_ESTABLISHED, /* its message has arrived */
    YK_LINK_STOPPED      /* the owner hears no more of it */
};

struct yk_link {
    struct yk_links *links;
    struct yk_link *next; /* an older one */
    enum yk_link_stage stage;
    char address[INET_ADDRSTRLEN];  /* of the other host */
    struct yk_link_request request; /* valid at a port, and at a source once it is established */
    struct yk_link_reply reply;     /* valid at a port once it is established */
    int kernel;                     /* the socket for the kernel; open during `established` */
    int control;
    char fingerprints[2][YK_FINGERPRINT_SIZE]; /* of the site keys at its start; "": none */
    uv_process_t process;
    uv_poll_t poll;
    uv_timer_t limit;
    unsigned handles; /* not closed yet */
};

struct yk_links {
    uv_loop_t *loop;
    bool is_source;
    void *owner;
    /* The owner gives link->kernel to the kernel or duplicates it now, or never. */
    void (*established)(void *owner, struct yk_link *link);
    /* The last event of a link that was not stopped; link->stage says how far it came. */
    void (*ended)(void *owner, struct yk_link *link, enum yk_link_end end);
    struct yk_link *newest; /* all whose process has not exited */
};

/* Starts a process for the TCP socket `network`, which is closed here in any case. `request` is NULL
 * at a source. NULL and `why` when it cannot be started. */
struct yk_link *yk_link_start(struct yk_links *links, int network, const char *address,
                              const struct yk_auth *auth, const struct yk_link_request *request,
                              struct yk_refusal *why);
/* At a source, during `established`: has the process send the reply. */
void yk_link_answer(struct yk_link *link, const struct yk_link_reply *reply);
void yk_link_stop(struct yk_link *link);
/* Forgets all links. Those that the kernel uses continue. */
void yk_links_close(struct yk_links *links);

/* Writes the fingerprints of both site keys; "": none. */
void yk_link_note_keys(char fingerprints[2][YK_FINGERPRINT_SIZE], const struct yk_auth *auth);
/* True if the fingerprint is that of either site key. */
bool yk_link_accepts_key(const char *fingerprint, const struct yk_auth *auth);
/* True if one of the noted keys is no longer a site key. */
bool yk_link_has_retired_key(const char fingerprints[2][YK_FINGERPRINT_SIZE],
                             const struct yk_auth *auth);

/* The cause and, where there is one, the remedy. */
const char *yk_link_end_text(enum yk_link_end end);
