/* network_queue.h - passes packets and failures from the thread that reads a network source to the
 * thread that sends. Times are microseconds of av_gettime_relative(). */
#pragma once

#include "encoder/sender.h"

struct yk_queue;

struct yk_queued {
    AVPacket *packet;
    enum yk_track track;
    int64_t due;
    bool is_still; /* instead of a packet */
};

/* NULL when out of memory. It lasts as long as the process. */
struct yk_queue *yk_queue_new(void);
/* Moves the packet's content into the queue, and cancels a pending failure. Waits while the queue
 * is full. Returns 0 or a libav error. */
int yk_queue_push(struct yk_queue *queue, struct yk_queued item);
bool yk_queue_is_half_full(struct yk_queue *queue);
/* Sets the failure to deliver once the queue is empty, but not before `due`. */
void yk_queue_fail(struct yk_queue *queue, const struct yk_failure *failure, int64_t due);
/* Drops all that is queued. After a short while, a still picture is due periodically, until the next
 * packet or failure. */
void yk_queue_hold(struct yk_queue *queue);
/* Waits until a packet is due, which the caller must free, or the still picture. False
 * if a failure is due instead. */
bool yk_queue_pop(struct yk_queue *queue, struct yk_queued *item, struct yk_failure *failure);
