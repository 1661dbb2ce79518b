/* capture.h - reads and writes capture files as Wireshark and tcpdump do. Only capture_read.c
 * and capture_write.c include libpcap's headers: on 32-bit systems its packet header depends on
 * the size of time_t, which the other files choose themselves. */
#pragma once

#include "base/refusal.h"
#include "config/config.h"
#include "core/site/receiver.h"
#include "net/socket.h"

/* The multicast group and port of the datagrams to write or to read. */
struct yk_capture_group {
    uint8_t ip[4];
    uint16_t port; /* in host byte order */
};

/* ---- writing */

struct yk_capture_writer;

/* Creates the file (mode 0600) with link type raw IP. Refuses a regular file that exists (exit
 * status 73); writes to an existing pipe or terminal. Returns NULL and fills `why` on an error. */
struct yk_capture_writer *yk_capture_create(const char *path, struct yk_capture_group group,
                                            struct yk_refusal *why);
/* Adds a datagram that was received at `unix_ns` (Unix time, nanoseconds). Its IP and UDP
 * headers are made from what the socket knows; the UDP checksum is 0 (not computed).
 * yk_capture_flush reports errors. */
void yk_capture_add(struct yk_capture_writer *writer, const struct yk_datagram *datagram,
                    int64_t unix_ns);
/* Writes what was added to the file. Returns false and fills `why` when a write has failed, and
 * after that on every call. */
YK_MUST_USE bool yk_capture_flush(struct yk_capture_writer *writer, struct yk_refusal *why);
/* Returns the path of the file, valid until the writer is freed. */
const char *yk_capture_path(const struct yk_capture_writer *writer);
/* Returns the number of datagrams that were added. */
uint64_t yk_capture_written(const struct yk_capture_writer *writer);
/* Flushes, closes and frees; `writer` may be NULL. Returns false and fills `why` when writing
 * failed. */
YK_MUST_USE bool yk_capture_finish(struct yk_capture_writer *writer, struct yk_refusal *why);
/* Closes and frees, and removes the file if yk_capture_create made it. */
void yk_capture_abandon(struct yk_capture_writer *writer);

/* ---- reading */

struct yk_capture_reader;

/* Counts of the packets that were read so far. */
struct yk_capture_counts {
    uint64_t packets;   /* all packets */
    uint64_t datagrams; /* whole datagrams to the group and port, which yk_capture_next returns */
    /* IP fragments to the group: skipped, as our frames are never fragmented. */
    uint64_t fragments;
    uint64_t cut; /* packets to the group that were captured only in part: skipped */
    /* Mirrored packets that a switch sent in a tunnel: their content is not read. */
    uint64_t tunnelled;
};

/* A longer gap between two packets is a jump of the capture's clock. It counts as
 * YK_CAPTURE_JUMP_TIME, so that the nodes go offline but are not forgotten. */
#define YK_CAPTURE_JUMP YK_PEER_FORGET
#define YK_CAPTURE_JUMP_TIME YK_HOUR
/* A step back of the capture's clock; smaller ones are differences between interfaces. */
#define YK_CAPTURE_STEP YK_SECOND

struct yk_capture_step {
    uint64_t packet; /* the number of the first packet after it; 0: there was no step */
    yk_time size;
};

/* The time of the last packet of any kind. Zero before the first datagram. */
struct yk_capture_clock {
    yk_time now; /* as in struct yk_captured */
    int64_t unix_ns;
    struct yk_capture_step back, ahead; /* the first step back, and the first jump */
};

/* One datagram; its bytes are valid until the next call. */
struct yk_captured {
    struct yk_datagram datagram;
    yk_time now; /* time by the capture's clock; it starts at one second and never goes back */
    /* The Unix time that belongs to `now`. `stepped`: this is the first datagram, or the
     * capture's clock has stepped since the last one, so `wall` has changed. */
    struct yk_wall wall;
    bool stepped;
};

enum yk_capture_result {
    YK_CAPTURE_DATAGRAM = 1, /* a datagram was read */
    YK_CAPTURE_END,          /* the file ends as it should, or `wait` has ended the reading */
    /* The rest cannot be read and `why` is filled; all before it was returned. */
    YK_CAPTURE_BROKEN
};

/* Called before each read from `fd`, also for the file's header. Returns true when `fd` is
 * readable, or false to end the reading. */
struct yk_capture_wait {
    bool (*until_readable)(void *owner, int fd);
    void *owner;
};

/* Opens a pcap or pcapng file ("-": standard input) with link type Ethernet (VLAN tags allowed),
 * Linux cooked (v1 and v2) or raw IP. Returns NULL and fills `why` (exit status 78) when it
 * cannot be opened or is another kind of file. `wait` may be NULL: reads block then. */
struct yk_capture_reader *yk_capture_open(const char *path, struct yk_capture_group group,
                                          const struct yk_capture_wait *wait,
                                          struct yk_refusal *why);
/* Reads the next datagram to the group and port. */
YK_MUST_USE enum yk_capture_result yk_capture_next(struct yk_capture_reader *reader,
                                                   struct yk_captured *captured,
                                                   struct yk_refusal *why);
const struct yk_capture_counts *yk_capture_counts(const struct yk_capture_reader *reader);
const struct yk_capture_clock *yk_capture_clock(const struct yk_capture_reader *reader);
/* Closes and frees; `reader` may be NULL. */
void yk_capture_close(struct yk_capture_reader *reader);
