/* announce.h - our announcement, which always encodes (docs/protocol.md#announcements). */
#pragma once

#include "core/node/outbox.h"
#include "core/node/status.h"

/* The optional parts of an announcement. */
struct yk_extras {
    struct yk_slice alias; /* the configured name, if the node was renamed */
    struct yk_traits traits;
    struct yk_settings settings; /* only keys in traits.can */
    enum yk_setting next;        /* the first key to list when not all of them fit */
    char answers[YK_FRAME_MAX];  /* the tokens since the last announcement */
};

/* Sends the announcement, shortened to fit if necessary. False when no sequence number was left:
 * then nothing was sent. `pairing` is NULL for a producer. */
bool yk_announce(struct yk_outbox *outbox, const struct yk_node_options *options,
                 const struct yk_pairing *pairing, const struct yk_status_text *status,
                 struct yk_extras *extras, bool wants_key_frame);

/* True when the node has room to announce `can`, and the longest name with its setting. */
bool yk_announce_fits_any_name(const struct yk_node_options *options, yk_setting_set can);

/* announce.c also defines yk_node_fits, which node.h declares. */
