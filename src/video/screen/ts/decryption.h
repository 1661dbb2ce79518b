/* decryption.h - the first stage for an encrypted stream: passes on only what is authentic and new. */
#pragma once

#include "media/cipher.h"
#include "media/protocol.h"

/* Must be zeroed before the first yk_decryption_start. */
struct yk_decryption {
    /* `previous` keeps a source's datagrams from being replayed after a time on the fallback. */
    struct yk_unsealer current, previous;
    struct yk_address sender; /* of the accepted datagrams; port 0: none yet */
    uint64_t rejected;        /* since the last accepted one */
    yk_time first_rejected_at, last_rejected_at;
    char notice[YK_SEAL_NOTICE_SIZE]; /* the last one; only the agent can check it */
    uint8_t plain[YK_PLAIN_MAX];
};

/* For each new order, with or without a key. */
void yk_decryption_start(struct yk_decryption *decryption, const struct yk_stream_key *key);
/* Returns false for a datagram to drop. Otherwise replaces `datagram` with its content, which is
 * valid until the next call, and `from` with the stream's sender. Without a key, both stay. */
bool yk_decryption_handle(struct yk_decryption *decryption, struct yk_address *from,
                          struct yk_slice *datagram, yk_time now);
/* Corrects the receiver's facts if datagrams keep arriving and all are dropped. */
void yk_decryption_report(const struct yk_decryption *decryption, struct yk_screen_facts *facts,
                          yk_time now);
