/* stream.h - takes one picture from a multicast stream. Runs in a child. */
#pragma once

#include "media/preview.h"

/* Returns a socket that has joined the group, or ends the child. Call this before the sandbox. */
int yk_preview_join(const struct yk_preview_request *request);
/* Gives up on a stream that exceeds `mbits_per_s`. */
_Noreturn void yk_preview_watch(const struct yk_preview_request *request, int socket,
                                unsigned mbits_per_s);
