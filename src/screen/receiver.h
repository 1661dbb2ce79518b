/* receiver.h - turns the datagrams of a multicast group into an MPEG transport stream that starts
 * with a key frame, so that a demuxer can begin with it. Does no I/O, has no clock and allocates
 * nothing. Accepts any bytes. */
#pragma once

#include "media/protocol.h"
#include "screen/tables.h"

#define YK_TS_SIZE 188                      /* bytes of a transport stream packet */
#define YK_TS_PIDS 8192                     /* number of possible PIDs */
#define YK_RING_SIZE ((size_t)1 << 22)      /* bytes; two seconds of 16 Mbit/s */
#define YK_SENDER_TIMEOUT (500 * YK_MS)     /* after this silence another sender is accepted */
#define YK_PICTURES_TIMEOUT (2 * YK_SECOND) /* the same after so long without pictures */
/* After this time a key frame without its flag is accepted. */
#define YK_KEY_FLAG_TIMEOUT (2 * YK_SECOND)
/* After this time the stream starts without a key frame. */
#define YK_KEY_TIMEOUT (3 * YK_SECOND)

struct yk_receiver {
    struct yk_address sender; /* port 0: none yet */
    struct yk_address other;  /* a second sender in the group; port 0: none */
    yk_time heard_at, other_at;
    yk_time pictures_at; /* when the sender was accepted, or last sent a part of a picture */
    uint64_t datagrams, bytes, packets, lost;

    bool open;         /* a key frame has come; all later packets are passed on */
    yk_time closed_at; /* time of the first datagram without a key frame; 0: none */
    yk_time key_at;    /* time of the last key frame; 0: none */
    yk_time key_interval;

    uint8_t packet[YK_TS_SIZE];  /* the start of a packet; some senders split packets */
    size_t held;                 /* bytes in `packet` */
    int8_t counters[YK_TS_PIDS]; /* continuity counter of the last packet; -1: none */
    struct yk_tables tables;
    bool is_other; /* the last datagram began another stream */

    size_t written, ready,
        read; /* bytes since the start; `ready` is behind `written` until the key frame */
    uint8_t ring[YK_RING_SIZE];
};

/* Starts with no data, for a new stream. */
void yk_receiver_start(struct yk_receiver *receiver);
/* Discards unread data and starts again with the next key frame. */
void yk_receiver_cut(struct yk_receiver *receiver);
/* The same, but with whoever sends next: the present sender may send no pictures. */
void yk_receiver_cut_sender(struct yk_receiver *receiver);
/* Handles a datagram. Returns true when another stream has begun: another sender replaced a silent
 * one, or the pictures have another codec. */
bool yk_receiver_handle(struct yk_receiver *receiver, struct yk_address from,
                        struct yk_slice datagram, yk_time now);
/* Copies the next bytes of the stream, at most `capacity`. Returns how many. */
size_t yk_receiver_read(struct yk_receiver *receiver, uint8_t *out, size_t capacity);
/* Fills in the facts about datagrams and packets. `since` is when the stream was ordered. */
void yk_receiver_report(const struct yk_receiver *receiver, struct yk_screen_facts *facts,
                        yk_time since, yk_time now);
