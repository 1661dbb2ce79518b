/* sandbox.h - limits what the process that decodes streams may do, in case a stream exploits a flaw
 * in it. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

/* Allows only the files that libraries and fonts need, and `more`: files to read, and devices; the
 * last one is NULL. Call this before starting threads. False and `why` when the kernel has no
 * Landlock; the process may go on. */
bool yk_sandbox_files(const char *const *more, struct yk_refusal *why);
/* Forbids the shared memory of System V, where mpv draws when no graphics card does, and where
 * libav gets the pictures of a desktop: all users of the host may read and write there. Now these
 * pictures go through the connection to the X server. Call this before connecting. False and `why`
 * when the kernel refuses. */
bool yk_sandbox_memory(struct yk_refusal *why);
/* Lets each socket send only to where it is connected: the kernel would let a datagram go anywhere.
 * Call this before yk_sandbox_calls. False and `why` when the kernel refuses. */
bool yk_sandbox_addresses(struct yk_refusal *why);
/* Forbids new sockets and programs, in all threads. Call this before reading a stream. False and
 * `why` when the kernel refuses. */
bool yk_sandbox_calls(struct yk_refusal *why);
