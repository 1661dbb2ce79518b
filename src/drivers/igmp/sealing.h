/* sealing.h - the agent's part of encrypted video. A source draws and announces its seal, and hands
 * out nonces. A screen derives the key, from the announced seal or from a newer one that the stream
 * carries. Nothing is stored, so each start of the agent has a new key. */
#pragma once

#include "media/multicast.h"

struct yk_igmp;

struct yk_igmp_sealing {
    char plain[YK_FRAME_MAX + 1]; /* the configured media */
    char media[YK_FRAME_MAX + 1]; /* to announce: the same with the seal */
    uint64_t seals;               /* drawn since the node started */
    uint64_t sending_polls;       /* at which the encoder was sending with the current key */
    uint32_t runs;                /* encoder processes that were given the current key */
};

/* Prepares a source that may be encrypted from its valid configured media. */
bool yk_igmp_sealing_init(struct yk_igmp *self, struct yk_slice media, struct yk_refusal *why);
/* True for a source that is encrypted with the site key that is now in force. */
bool yk_igmp_sealing_applies(const struct yk_igmp *self);
/* True if a source needs a new seal: at its start, with a new site key, or without nonces. Also true
 * if it must lose its seal, because a reload has opened the site. */
bool yk_igmp_sealing_is_due(const struct yk_igmp *self);
/* Discards the key, and announces the new media. False and `self->failure` if a seal cannot be made. */
bool yk_igmp_sealing_renew(struct yk_igmp *self);
/* For a process that is about to start. Never returns a key with the same counters twice. */
struct yk_sealer yk_igmp_sealing_next_run(struct yk_igmp *self);
/* For each poll while yoke-encoder has a process. */
void yk_igmp_sealing_poll(struct yk_igmp *self);

/* For a consumer: sets the key of media that have a seal. False and `why` if it cannot decrypt. */
bool yk_igmp_sealing_unlock(const struct yk_igmp *self, struct yk_igmp_media *media,
                            struct yk_refusal *why);
/* For a consumer whose key decrypts nothing in the stream of `source`. Takes the seal of a genuine
 * notice with a higher number, or else the announced one if the source is live. True if that has
 * changed the key. */
bool yk_igmp_sealing_follow(const struct yk_igmp *self, struct yk_igmp_media *media,
                            const char *source, bool is_live, const char *notice);
