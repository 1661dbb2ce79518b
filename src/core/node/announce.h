/* announce.h - our announcement, which always encodes (docs/protocol.md#announcements). */
#pragma once

#include "core/node/outbox.h"
#include "core/node/status.h"

/* Sends the announcement. To make it fit, leaves out the evidence first, then cuts the
 * error text. False when no sequence number was left: then nothing was sent. `pairing`
 * is NULL for a producer. */
bool yk_announce(struct yk_outbox *outbox, const struct yk_node_options *options,
                 const struct yk_pairing *pairing, const struct yk_status_text *status,
                 bool wants_key_frame);

/* announce.c also defines yk_node_fits, which node.h declares. */
