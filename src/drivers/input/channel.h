/* channel.h - exchanges input messages through an established link process. */
#pragma once

#include "drivers/input/message.h"
#include "drivers/link/link.h"

struct yk_input_channel;

struct yk_input_channel_events {
    void *owner;
    /* False ends the channel with YK_LINK_BAD_MESSAGE. Must not close it. */
    bool (*received)(void *owner, const struct yk_input_message *message);
    /* Must close the channel. */
    void (*ended)(void *owner, enum yk_link_end end);
};

/* Call it from the link's `established`. NULL without memory or descriptors. */
struct yk_input_channel *yk_input_channel_open(const struct yk_link *link,
                                               struct yk_input_channel_events events);
/* Never blocks or calls back. A peer that does not read loses the channel. */
void yk_input_channel_send(struct yk_input_channel *channel,
                           const struct yk_input_message *message);
/* True when a site key that the peer may have used is no longer accepted. */
bool yk_input_channel_has_retired_key(const struct yk_input_channel *channel,
                                      const struct yk_auth *auth);
/* Frees the channel, which ends its link process. */
void yk_input_channel_close(struct yk_input_channel *channel);
