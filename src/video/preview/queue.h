/* queue.h - decides which requests run, within a number of joins and a bandwidth. Does no I/O and
 * has no clock. */
#pragma once

#include "media/preview.h"

#define YK_PREVIEW_JOINS_MAX 64
#define YK_PREVIEW_WAIT_MAX (18 * YK_SECOND)             /* in the queue */
#define YK_PREVIEW_ASSUMED_BITS_PER_S UINT64_C(10000000) /* of a source that was not measured */

struct yk_preview_limits {
    unsigned joins;       /* at once, including downloads from appliances */
    unsigned mbits_per_s; /* of all of them */
};

struct yk_preview_job {
    struct yk_preview_request request;
    int client; /* its socket */
    yk_time asked_at;
    uint64_t bits_per_s;            /* measured, remembered or assumed */
    struct yk_preview_child *child; /* NULL: waiting */
};

struct yk_preview_rate {
    struct in_addr address;
    uint16_t port;
    uint64_t bits_per_s;
};

/* Zero this, then set `limits`. */
struct yk_preview_queue {
    struct yk_preview_limits limits;
    size_t count;
    struct yk_preview_job jobs[YK_PREVIEW_PENDING_MAX]; /* the oldest first */
    size_t next_rate;
    struct yk_preview_rate rates[YK_PREVIEW_PENDING_MAX];
};

/* False when the queue is full. */
bool yk_preview_queue_add(struct yk_preview_queue *queue, const struct yk_preview_request *request,
                          int client, yk_time now);
/* Moves the later jobs forward. */
void yk_preview_queue_remove(struct yk_preview_queue *queue, struct yk_preview_job *job);
/* Sets a job's rate, and remembers it for later requests. */
void yk_preview_queue_measured(struct yk_preview_queue *queue, struct yk_preview_job *job,
                               uint64_t bits_per_s);
/* The oldest waiting job if it may start now, or NULL. One job may always run. */
struct yk_preview_job *yk_preview_queue_next(struct yk_preview_queue *queue);
/* The newest running job if the running ones exceed the bandwidth, or NULL. It must wait again. */
struct yk_preview_job *yk_preview_queue_excess(struct yk_preview_queue *queue);
/* A job that has waited for YK_PREVIEW_WAIT_MAX, or NULL. */
struct yk_preview_job *yk_preview_queue_overdue(struct yk_preview_queue *queue, yk_time now);
