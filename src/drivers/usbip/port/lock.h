/* lock.h - ensures that only one call of usbip runs at a time on a host, for all agents. Two
 * simultaneous attaches would choose the same port, and one would never end. */
#pragma once

/* Takes the lock without waiting. Returns a descriptor, which the caller closes to release the
 * lock, or -1 and errno: EWOULDBLOCK while another agent or a tool that is still running holds
 * it. A process started with the descriptor holds the lock until it ends, too. */
int yk_usbip_lock_acquire(const char *path);
