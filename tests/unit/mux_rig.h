/* mux_rig.h - generates transport streams and sends them to a screen's receiver. It does not use
 * biTStream, so the tests also check how the receiver uses that library. */
#pragma once

#include "screen/receiver.h"

#define BYTES(text) ((struct yk_slice){(const uint8_t *)(text), sizeof(text) - 1})
#define H264_DELIMITER "\0\0\0\1\x09\xf0"
#define H264_SPS "\0\0\1\x67sps"
#define H264_KEY H264_DELIMITER H264_SPS "\0\0\1\x65\x88.."
#define H264_DELTA H264_DELIMITER "\0\0\1\x41\x9a.."
#define HEVC_KEY "\0\0\0\1\x46\1\x10\0\0\1\x42\1sps\0\0\1\x26\1.."
#define ADTS_FRAME "\xff\xf1...."
#define MUX_OWN_PACKETS 10 /* padding and tables at the start of each output stream */

/* A track on a PID whose low byte is 0 gets video PES headers. */
struct mux_track {
    uint16_t pid;
    uint8_t type;
    struct yk_slice frame; /* empty: declared, but not sent */
    struct yk_slice descriptors;
    bool is_scrambled;
    yk_time offset; /* of its timestamps */
};

struct mux_program {
    uint16_t number, map_pid;
    struct mux_track tracks[5]; /* ends at PID 0 */
};

extern struct mux {
    struct yk_receiver receiver;
    struct yk_address from;
    yk_time now;
    struct mux_program programs[4]; /* ends at number 0 */
    uint8_t counters[YK_TS_PIDS];
    void (*intercept)(struct yk_slice packet); /* gets what would be sent; NULL: it is sent */
    uint8_t flags;                             /* for the adaptation field of the next packet */
    unsigned ended;                            /* output streams */
    size_t size;                               /* of `output` */
    uint8_t output[YK_RING_SIZE];
} mux;

/* Restarts the receiver. Program 1 has H.264 on PID 0x100 and AAC on 0x101. Sends nothing. */
void mux_start(void);
void mux_send(struct yk_slice datagram);
/* Builds a packet with at most 182 bytes of payload. Valid until the next call. */
struct yk_slice mux_packet(uint16_t pid, bool is_start, struct yk_slice payload);
/* Writes a PMT and returns its size. */
size_t mux_pmt(uint8_t *out, const struct mux_program *program);
/* Sets the length and the CRC of a section of `size` bytes in all. */
void mux_seal(uint8_t *section, size_t size);
void mux_send_sections(uint16_t pid, struct yk_slice sections);
void mux_send_pat(void);
void mux_send_tables(void);
void mux_send_frame(struct mux_track track);
/* Sends the tables and one frame of each track every 40 ms. */
void mux_play(unsigned ms);
/* Reads into `output` and returns the number of packets. */
size_t mux_read(void);
/* The input PID that is being played in a slot; 0: none. */
uint16_t mux_playing(enum yk_slot slot);
const struct yk_screen_facts *mux_facts(void);
