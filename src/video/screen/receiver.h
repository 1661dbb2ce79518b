/* receiver.h - turns the datagrams of a multicast group into single-program transport streams that
 * start with a keyframe. Does no I/O and has no clock. Accepts any bytes. The stages are in ts/:
 *
 *   decryption -> one sender -> rtp, repair -> reorder -> framing -> pids, tables
 *   -> selector -> timing, remux */
#pragma once

#include "screen/ts/decryption.h"
#include "screen/ts/remux.h"
#include "screen/ts/repair.h"
#include "screen/ts/timing.h"

#define YK_SENDER_TIMEOUT (500 * YK_MS)     /* after this silence another sender is accepted */
#define YK_PICTURES_TIMEOUT (2 * YK_SECOND) /* the same after so long without pictures */
#define YK_CAUSE_DELAY (2 * YK_SECOND)      /* a fault of a new stream is reported after this */

/* Must be zeroed before the first yk_receiver_start. */
struct yk_receiver {
    struct yk_address sender; /* port 0: none yet */
    struct yk_address other;  /* a second sender in the group; port 0: none */
    yk_time heard_at, other_at;
    yk_time pictures_at; /* when the sender was accepted, or last sent a part of a picture */
    yk_time closed_at;   /* the first datagram since the last stream ended; 0: none */
    uint64_t datagrams, bytes, packets, lost, repaired;
    yk_time disturbed_at; /* the last loss, or stall of this process; 0: none */
    yk_time sparse_until; /* keyframes count as far apart until then */
    yk_time live_at;      /* when the sender last offered keyframes on request */
    bool is_damaged;      /* video was lost since the last keyframe */
    bool is_resuming;     /* the sender is back, and no keyframe of it was taken yet */

    unsigned foreign;          /* rises with each datagram that is not MPEG-TS, falls with others */
    struct yk_rtp foreign_rtp; /* the last of them, without payload */
    bool is_foreign_rtp;
    enum yk_fault fault;
    yk_time fault_at;

    struct yk_framing framing;
    struct yk_decryption decryption;
    struct yk_selector selector;
    struct yk_timing timing;
    struct yk_reorder reorder;
    struct yk_repair repair;
    struct yk_pids pids;
    struct yk_tables tables;
    struct yk_remux remux;
};

/* What the current stream has supplied to the player. Timestamps and lengths are in seconds. */
struct yk_supply {
    bool is_open;
    bool has_audio, has_audio_ended, has_bad_audio;
    yk_time flow; /* see ts/pids.h */
    uint64_t frames;
    double video_end, audio_end; /* the newest timestamps */
    double audio_lag;            /* negative when the audio arrives first */
    double frame_interval;
    bool has_whole_frames; /* see ts/remux.h */
    bool has_own_shape;    /* see struct yk_marker */
    bool wants_key_frame;  /* the picture needs one, and the sender accepts requests */
    bool starts_quickly;   /* a new stream would get its keyframe within about 2 s */

    bool is_disturbed; /* data was lost or read late in the last seconds */

    bool is_timed;     /* the stream clock applies: the timestamps have not jumped */
    bool is_immediate; /* see ts/timing.h for these three */
    double video_ready;
    double due;
};

/* Starts with no data, for a new group. */
void yk_receiver_start(struct yk_receiver *receiver, struct yk_preferences preferences);
/* Discards unread data and starts again with whoever sends next. */
void yk_receiver_cut_sender(struct yk_receiver *receiver);
/* Handles a datagram that arrived at `now`. Returns true when the stream has ended: all later bytes belong to another. */
bool yk_receiver_handle(struct yk_receiver *receiver, struct yk_address from,
                        struct yk_slice datagram, yk_time now);
/* Call this several times a second, for datagrams that wait for a lost one. Returns the same. */
bool yk_receiver_tick(struct yk_receiver *receiver, yk_time now);
struct yk_supply yk_receiver_supply(const struct yk_receiver *receiver, yk_time now);
/* How many video frames after the timestamp `position` the decoder could have returned by now. */
unsigned yk_receiver_frames_after(const struct yk_receiver *receiver, double position);
/* Fills in the facts about datagrams and packets. `since` is when the stream was ordered. */
void yk_receiver_report(const struct yk_receiver *receiver, struct yk_screen_facts *facts,
                        yk_time since, yk_time now);
