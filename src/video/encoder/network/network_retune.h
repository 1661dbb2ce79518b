/* network_retune.h - changes a tuner's channel, which is a change of URL. The old connection is
 * closed first, to free the tuner, and opened again if the new one fails. For the thread that reads
 * the network. */
#pragma once

#include "base/url.h"
#include "encoder/status.h"

/* Call this before each connection. True if the agent has asked for a channel, whose URL has then
 * replaced `url`. */
bool yk_retune_begin(char url[YK_URL_MAX]);
/* True when the connection has to end: for a new channel, or because its own takes too long. */
bool yk_retune_must_abort(void);
/* Call this when video was queued. */
void yk_retune_played(void);
/* Call this when a connection has failed. True if that is no fault of the source, and `url` is to be
 * opened next. */
bool yk_retune_failed(char url[YK_URL_MAX], const struct yk_failure *failure);
