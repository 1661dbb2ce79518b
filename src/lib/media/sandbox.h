/* sandbox.h - limits what the process that decodes streams may do, in case a stream exploits a flaw
 * in it. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

enum yk_sandbox_role {
    YK_SANDBOX_ENCODER,  /* libraries and fonts */
    YK_SANDBOX_RECORDER, /* an encoder with ALSA devices */
    YK_SANDBOX_NETWORK, /* an encoder with outgoing TCP, UDP, name resolution and CA certificates */
    YK_SANDBOX_PLAYER,  /* also sound, graphics and decoder drivers */
    YK_SANDBOX_PREVIEW  /* only its open descriptors, so it needs no yk_sandbox_files */
};

/* Allows only the files that the role needs, and `more`: files to read, and devices; the
 * last one is NULL. Call this before starting threads. False and `why` when the kernel has no
 * Landlock; the process may go on. */
bool yk_sandbox_files(enum yk_sandbox_role role, const char *const *more, struct yk_refusal *why);
/* True if a resolver file, such as /etc/resolv.conf, was created or replaced after
 * yk_sandbox_files. Landlock rules belong to inodes, so only a new process can read it. */
bool yk_sandbox_resolver_is_stale(void);
/* Forbids System V segments without a key (IPC_PRIVATE). mpv, Mesa and libav create them with mode
 * 0777 to share pictures with the X server, and fall back to its socket. Call this before
 * connecting. False and `why` when the kernel refuses. */
bool yk_sandbox_memory(struct yk_refusal *why);
/* Lets each socket send only to where it is connected: the kernel would let a datagram go anywhere.
 * Call this before yk_sandbox_calls. False and `why` when the kernel refuses. */
bool yk_sandbox_addresses(struct yk_refusal *why);
/* Forbids programs, and sockets that the role does not need, in all threads. Call this before reading a stream. False and
 * `why` when the kernel refuses. */
bool yk_sandbox_calls(enum yk_sandbox_role role, struct yk_refusal *why);
