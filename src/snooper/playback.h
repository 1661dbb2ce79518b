/* playback.h - reads a capture file instead of the network, as fast as possible. All times are
 * those of the capture's clock. */
#pragma once

#include <signal.h>

#include "snooper/snoop.h"

/* From now on, SIGINT and SIGTERM end the reading, and set the flag that is returned. */
const volatile sig_atomic_t *yk_playback_catch_signals(void);
/* Returns the time with which to open a snooper that reads a capture: zero, as the capture sets
 * both clocks. */
struct yk_timestamp yk_playback_start(void);
/* Passes on the datagrams of the file `path` that went to the group, until its end, the time of
 * --for, SIGINT or SIGTERM, or until no output can show more. Sets `at` to the time of the last
 * packet of any kind. Returns false and fills `why` when the file cannot be read to its end; what could be read
 * was passed on. */
bool yk_playback_run(struct yk_snoop *snoop, const char *path, struct yk_timestamp *at,
                     struct yk_refusal *why);
/* To be called after that: keeps the screen of --top as it was at `at` until the user quits or a
 * signal arrives. Returns at once where there is no screen. */
void yk_playback_stay(struct yk_snoop *snoop, struct yk_timestamp at);
