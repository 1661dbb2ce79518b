/* sealing.h - the agent's part of encrypted video. A source draws and announces its seal, and hands
 * out nonces. A screen derives the key. Nothing is stored, so each start of the agent has a new key. */
#pragma once

#include "media/multicast.h"

struct yk_igmp;

struct yk_igmp_sealing {
    char media[YK_FRAME_MAX + 1]; /* to announce: the configured ones and the seal */
    uint32_t runs;                /* encoder processes that were given the current key */
};

/* Prepares an encrypted source from its valid configured media. */
bool yk_igmp_sealing_init(struct yk_igmp_sealing *sealing, struct yk_slice media,
                          struct yk_refusal *why);
/* True if an encrypted source needs a new seal: at its start, with a new site key, or without nonces. */
bool yk_igmp_sealing_is_due(const struct yk_igmp *self);
/* Discards the key, and announces a new seal. False and `self->failure` if there is none. */
bool yk_igmp_sealing_renew(struct yk_igmp *self);
/* For a process that is about to start. Never returns a key with the same counters twice. */
struct yk_sealer yk_igmp_sealing_next_run(struct yk_igmp *self);

/* For a consumer: sets the key of media that have a seal. False and `why` if it cannot decrypt. */
bool yk_igmp_sealing_unlock(const struct yk_igmp *self, struct yk_igmp_media *media,
                            struct yk_refusal *why);
