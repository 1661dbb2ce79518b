/* datagram.h - the datagrams in the simulated network: frames as they were sent, decoded once,
 * and changed copies. */
#pragma once

#include "core/wire/frame.h"
#include "core/wire/report.h"
#include "sim/dice.h"
#include "sim/keys.h"

/* One frame from a sender that has the key. */
struct sent {
    unsigned references;
    uint32_t origin; /* endpoint of the sender */
    unsigned key;    /* number of the key that signed it */
    uint64_t number; /* in order of sending, from 1 */
    /* Media and evidence point into `bytes`; name, err and detail are unused. */
    struct yk_frame frame;
    size_t size;
    uint8_t bytes[]; /* the frame, then its evidence unescaped */
};

/* One datagram that arrives: an exact copy of `sent`, or other bytes. */
struct datagram {
    unsigned references;
    struct sent *sent; /* NULL when the bytes are not a frame that was sent */
    bool replayed;     /* an attacker has sent it again */
    bool own_bytes;
    size_t size; /* bytes in `bytes`, when `own_bytes`; else the datagram has those of `sent` */
    uint8_t bytes[];
};

/* Decodes a frame that a node or tool sends. Returns NULL when it is not a canonical frame that
 * the first of these keys has signed. */
struct sent *sent_make(const struct keys *keys, uint32_t origin, uint64_t number,
                       struct yk_slice bytes);
void sent_release(struct sent *sent);

#define DATAGRAM_MAX (YK_FRAME_MAX + 64)

struct datagram *datagram_of(struct sent *sent, bool replayed);
struct datagram *datagram_raw(struct yk_slice bytes);
struct yk_slice datagram_bytes(const struct datagram *datagram);
void datagram_release(struct datagram *datagram);

/* Makes a copy with changed bytes. It still belongs to `sent` when its canonical form is the
 * same. */
struct datagram *datagram_corrupt(struct sent *sent, struct dice *dice);
/* Makes a copy with another JSON text of the same frame. */
struct datagram *datagram_respell(struct sent *sent);

/* A random sample of all frames sent so far. */
#define ARCHIVE_MAX 4096
struct archive {
    struct sent *list[ARCHIVE_MAX];
    size_t count;
    uint64_t seen;
    struct dice dice;
};
void archive_add(struct archive *archive, struct sent *sent);
void archive_free(struct archive *archive);
