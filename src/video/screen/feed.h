/* feed.h - a receiver shared by two threads: ours writes datagrams, mpv's reads the stream. */
#pragma once

#include <pthread.h>

#include "screen/captions.h"
#include "screen/watchdog.h"

struct yk_feed {
    pthread_mutex_t lock;
    pthread_cond_t changed;
    uint64_t stream;   /* number of the newest stream; older ones have ended */
    uint64_t canceled; /* number of the newest stream that its reader canceled */
    uint64_t withheld; /* number of the stream that its reader gets no more of */
    yk_time latest;    /* the receiver's time, which must not go back */
    struct yk_receiver receiver;
};

/* Call this before the sandbox. */
void yk_feed_init(struct yk_feed *feed);
/* Ends the stream and starts one of another group. */
void yk_feed_start(struct yk_feed *feed, struct yk_preferences preferences);
/* Ends the stream and starts again with the next key frame of the same group, from any sender. */
void yk_feed_cut(struct yk_feed *feed);
/* Reads the datagrams in a socket, a limited number at a time, with their arrival times if it has
 * SO_TIMESTAMPNS. Another stream may begin, as in yk_receiver_handle. */
void yk_feed_receive(struct yk_feed *feed, int socket);
/* Call this several times a second. Another stream may begin. */
void yk_feed_tick(struct yk_feed *feed, yk_time now);
/* Withholds the rest of this stream from its reader, and drops what has arrived. Repeat this. */
void yk_feed_discard(struct yk_feed *feed);
/* The number of frames that the decoder holds back. Repeat this: a new sender resets it. */
void yk_feed_set_held_frames(struct yk_feed *feed, unsigned frames);
void yk_feed_recover(struct yk_feed *feed, struct yk_recovery recovery);
/* The captions to load the current stream with. */
struct yk_captions yk_feed_captions(struct yk_feed *feed, const struct yk_caption_goal *goal);
/* Starts another stream at the next keyframe if it would get other captions than `loaded`. Call this
 * after yk_feed_recover, which cancels it. */
void yk_feed_follow_captions(struct yk_feed *feed, const struct yk_caption_goal *goal,
                             const struct yk_captions *loaded);
struct yk_supply yk_feed_supply(struct yk_feed *feed, yk_time now);
unsigned yk_feed_frames_after(struct yk_feed *feed, double position);
void yk_feed_report(struct yk_feed *feed, struct yk_screen_facts *facts, yk_time since,
                    yk_time now);

/* For the reader's thread: waits for data. Returns the number of bytes, 0 once the stream is
 * canceled. */
size_t yk_feed_read(struct yk_feed *feed, uint64_t stream, uint8_t *out, size_t capacity);
/* Ends a stream for its reader; any thread may call this. */
void yk_feed_cancel(struct yk_feed *feed, uint64_t stream);
