#include "shell/desk_requests.h"

#include <inttypes.h>
#include <stdio.h>

#include "core/site/operations.h"
#include "core/site/resend.h"
#include "media/desk_id.h"

static bool is_for(const struct yk_desk_request *request, const struct yk_peer *consumer)
{
    return request->expires_at != 0 && yk_id_equal(&request->intent.consumer, &consumer->entry.id);
}

/* The index of the consumer's request, else of a free slot, else of the oldest request. */
static size_t slot_of(const struct yk_desk_requests *requests, const struct yk_peer *consumer)
{
    size_t oldest = 0;

    for (size_t i = 0; i < YK_DESK_REQUESTS_MAX; i++) {
        if (is_for(&requests->list[i], consumer)) {
            return i;
        }
        if (requests->list[i].expires_at < requests->list[oldest].expires_at) {
            oldest = i;
        }
    }
    return oldest;
}

bool yk_desk_requests_has(const struct yk_desk_requests *requests, const struct yk_peer *consumer)
{
    return is_for(&requests->list[slot_of(requests, consumer)], consumer);
}

static const struct yk_cached_intent *cached_for(const struct yk_desk_requests *requests,
                                                 const struct yk_peer *consumer)
{
    static const struct yk_cached_intent none;
    const struct yk_cached_intent *cached =
        yk_table_find(&requests->intents->table, &consumer->entry.id);

    return cached != NULL ? cached : &none;
}

struct yk_pairing yk_desk_requests_newest(const struct yk_desk_requests *requests,
                                          const struct yk_peer *consumer)
{
    const struct yk_cached_intent *cached = cached_for(requests, consumer);
    const struct yk_desk_request *own = &requests->list[slot_of(requests, consumer)];
    struct yk_pairing newest = consumer->pairing;

    if (cached->cached && yk_version_compare(&cached->version, &newest.version) > 0) {
        newest = (struct yk_pairing){cached->producer, cached->version};
    }
    if (is_for(own, consumer) && yk_version_compare(&own->intent.version, &newest.version) > 0) {
        newest = (struct yk_pairing){own->intent.producer, own->intent.version};
    }
    return newest;
}

static struct yk_id new_author(struct yk_desk_requests *requests, const char *prefix)
{
    const uint64_t number = requests->authored++;
    const struct yk_slice parts[] = {{requests->secret, sizeof requests->secret},
                                     {(const uint8_t *)&number, sizeof number}};
    uint8_t digest[YK_DIGEST_SIZE];
    char text[YK_ID_MAX + 1];
    struct yk_id author;
    uint64_t suffix;

    yk_hash(parts, digest);
    memcpy(&suffix, digest, sizeof suffix);
    snprintf(text, sizeof text, "%s%016" PRIx64, prefix, suffix);
    yk_id_parse(&author, yk_slice_of(text));
    return author;
}

void yk_desk_requests_add(struct yk_desk_requests *requests, const struct yk_peer *consumer,
                          const struct yk_id *producer, yk_time now)
{
    const uint64_t newest = yk_desk_requests_newest(requests, consumer).version.n;
    const uint64_t rejected = cached_for(requests, consumer)->rejected.n;
    const uint64_t known = newest > rejected ? newest : rejected;
    struct yk_intent intent = {.op = YK_OP_UNPAIR, .consumer = consumer->entry.id};

    if (known >= YK_INT_MAX) {
        return;
    }
    if (producer != NULL) {
        intent.op = YK_OP_PAIR;
        intent.producer = *producer;
    }
    intent.version.n = known + 1;
    intent.version.author =
        new_author(requests, producer != NULL ? YK_DESK_PAIR_AUTHOR : YK_DESK_UNPAIR_AUTHOR);
    requests->list[slot_of(requests, consumer)] =
        (struct yk_desk_request){.intent = intent,
                                 .expires_at = now + YK_OPERATION_TIMEOUT,
                                 .send_at = now,
                                 .retry = YK_RESEND_MIN};
}

static bool is_answered(const struct yk_desk_requests *requests, const struct yk_intent *intent)
{
    const struct yk_peer *consumer = yk_peers_find(requests->peers, &intent->consumer);

    return consumer == NULL ||
           yk_version_compare(&consumer->pairing.version, &intent->version) >= 0 ||
           yk_version_compare(&cached_for(requests, consumer)->rejected, &intent->version) == 0;
}

void yk_desk_requests_prune(struct yk_desk_requests *requests, yk_time now)
{
    for (size_t i = 0; i < YK_DESK_REQUESTS_MAX; i++) {
        struct yk_desk_request *request = &requests->list[i];

        if (now >= request->expires_at || is_answered(requests, &request->intent)) {
            request->expires_at = 0;
        }
    }
}

const struct yk_intent *yk_desk_requests_next(struct yk_desk_requests *requests, yk_time now)
{
    for (size_t i = 0; i < YK_DESK_REQUESTS_MAX; i++) {
        struct yk_desk_request *request = &requests->list[i];

        if (request->expires_at != 0 && now >= request->send_at) {
            request->send_at = now + request->retry;
            request->retry = yk_resend_next(request->retry);
            return &request->intent;
        }
    }
    return NULL;
}

yk_time yk_desk_requests_deadline(const struct yk_desk_requests *requests)
{
    yk_time deadline = YK_TIME_NEVER;

    for (size_t i = 0; i < YK_DESK_REQUESTS_MAX; i++) {
        if (requests->list[i].expires_at != 0 && requests->list[i].send_at < deadline) {
            deadline = requests->list[i].send_at;
        }
    }
    return deadline;
}
