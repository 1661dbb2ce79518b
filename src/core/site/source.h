/* source.h - which address the frames of a node come from, and whether two senders use its id
 * (docs/protocol.md#limits). The result is only reported; it changes no state of the protocol. */
#pragma once

#include "core/wire/frame.h"

/* When an original frame is lost, a copy from a host that repeats frames arrives first. So the
 * address changes only after no frame came from the old one for this long. Even on a bad network,
 * one of five frames arrives. */
#define YK_SOURCE_HOLD (10 * YK_SECOND)
/* Two senders are forgotten when no frame has proved them for this long. */
#define YK_SOURCE_MEMORY (60 * YK_SECOND)

struct yk_source {
    struct yk_address address; /* ip[0] is 0: not known */
    struct yk_address other;   /* the second sender, when `is_two` */
    uint8_t hosts[2][4]; /* the two senders' own addresses, never a relay's; zero: not known */
    bool is_two;
    /* Only source.c uses the rest. */
    bool is_suspect;               /* one frame indicates two senders; a second one is needed */
    yk_time received;              /* when the last accepted frame came from `address` */
    yk_time proved;                /* when a frame last indicated two senders */
    struct yk_address accepted_at; /* the address of the last accepted frame */
    uint8_t accepted_host[4];      /* and its sender's own address */
    /* number of the remembered frame from there; 0: the next one is remembered */
    uint64_t mark_seq;
    int64_t mark_ms;   /* the latest timestamp seen until then */
    int64_t latest_ms; /* the latest timestamp seen */
};

/* Handles a correctly signed frame that was accepted, or dropped as YK_DROP_STALE or YK_DROP_DUP.
 * True when this frame proves that two senders use the id. */
bool yk_source_note(struct yk_source *source, const struct yk_frame *frame, enum yk_drop drop,
                    struct yk_address from, yk_time now);
/* Handles the removal of a node with this id at `from`. A second sender has to be proved anew. True
 * when the last accepted frame came from there. */
bool yk_source_note_removal(struct yk_source *source, struct yk_address from);
/* Corrects the addresses that have proved to be those of `relay`. `announced` is the address that
 * the node announces. */
void yk_source_note_relay(struct yk_source *source, struct yk_address relay,
                          const uint8_t announced[4]);
