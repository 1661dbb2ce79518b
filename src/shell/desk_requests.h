/* desk_requests.h - the pairing requests that a desk has made and repeats until their consumers
 * announce them. No I/O, no clock. */
#pragma once

#include "core/node/intent_cache.h"
#include "core/site/peers.h"
#include "core/wire/hash.h"

#define YK_DESK_REQUESTS_MAX 16 /* a further request replaces the oldest */

struct yk_desk_request {
    struct yk_intent intent;
    yk_time expires_at; /* 0: the slot is free */
    yk_time send_at, retry;
};

/* The owner sets the first three members, and zeroes the rest. */
struct yk_desk_requests {
    const struct yk_peers *peers;
    const struct yk_intents *intents;
    uint8_t secret[YK_DIGEST_SIZE]; /* random; makes the version authors unpredictable */
    uint64_t authored;
    struct yk_desk_request list[YK_DESK_REQUESTS_MAX];
};

/* The pairing that the consumer has or is about to have: the newest of its announcement, anyone's
 * intent and our request. */
struct yk_pairing yk_desk_requests_newest(const struct yk_desk_requests *requests,
                                          const struct yk_peer *consumer);
bool yk_desk_requests_has(const struct yk_desk_requests *requests, const struct yk_peer *consumer);
/* Replaces any request for this consumer; `producer` NULL unpairs it. Does nothing if its version
 * counter is exhausted. */
void yk_desk_requests_add(struct yk_desk_requests *requests, const struct yk_peer *consumer,
                          const struct yk_id *producer, yk_time now);
/* Drops the requests that were applied, refused or superseded, or have timed out. */
void yk_desk_requests_prune(struct yk_desk_requests *requests, yk_time now);
/* Returns an intent to send now, or NULL. */
const struct yk_intent *yk_desk_requests_next(struct yk_desk_requests *requests, yk_time now);
yk_time yk_desk_requests_deadline(const struct yk_desk_requests *requests);
