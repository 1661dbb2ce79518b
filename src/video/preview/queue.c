#include "preview/queue.h"

#include <assert.h>

struct load {
    unsigned joins;
    uint64_t bits_per_s;
    struct yk_preview_job *newest, *waiting; /* the last running job, and the first waiting one */
};

static struct yk_preview_rate *rate_of(struct yk_preview_queue *queue,
                                       const struct yk_preview_request *request)
{
    for (size_t i = 0; i < YK_PREVIEW_PENDING_MAX; i++) {
        struct yk_preview_rate *rate = &queue->rates[i];

        if (rate->bits_per_s != 0 && rate->address.s_addr == request->address.s_addr &&
            rate->port == request->port) {
            return rate;
        }
    }
    return NULL;
}

bool yk_preview_queue_add(struct yk_preview_queue *queue, const struct yk_preview_request *request,
                          int client, yk_time now)
{
    const struct yk_preview_rate *rate = rate_of(queue, request);

    if (queue->count == YK_PREVIEW_PENDING_MAX) {
        return false;
    }
    queue->jobs[queue->count++] = (struct yk_preview_job){
        .request = *request,
        .client = client,
        .asked_at = now,
        .bits_per_s = rate != NULL ? rate->bits_per_s : YK_PREVIEW_ASSUMED_BITS_PER_S};
    return true;
}

void yk_preview_queue_remove(struct yk_preview_queue *queue, struct yk_preview_job *job)
{
    size_t index = (size_t)(job - queue->jobs);

    assert(index < queue->count);
    queue->count--;
    memmove(job, job + 1, (queue->count - index) * sizeof *job);
}

void yk_preview_queue_measured(struct yk_preview_queue *queue, struct yk_preview_job *job,
                               uint64_t bits_per_s)
{
    struct yk_preview_rate *rate = rate_of(queue, &job->request);

    if (rate == NULL) {
        rate = &queue->rates[queue->next_rate++ % YK_PREVIEW_PENDING_MAX];
    }
    *rate = (struct yk_preview_rate){job->request.address, job->request.port, bits_per_s};
    job->bits_per_s = bits_per_s;
}

static struct load load_of(struct yk_preview_queue *queue)
{
    struct load load = {0};

    for (size_t i = 0; i < queue->count; i++) {
        struct yk_preview_job *job = &queue->jobs[i];

        if (job->child != NULL) {
            load.joins++;
            load.bits_per_s += job->bits_per_s;
            load.newest = job;
        } else if (load.waiting == NULL) {
            load.waiting = job;
        }
    }
    return load;
}

static uint64_t bandwidth_of(const struct yk_preview_queue *queue)
{
    return queue->limits.mbits_per_s * UINT64_C(1000000);
}

struct yk_preview_job *yk_preview_queue_next(struct yk_preview_queue *queue)
{
    struct load load = load_of(queue);

    if (load.waiting == NULL || load.joins == 0) {
        return load.waiting;
    }
    return load.joins < queue->limits.joins &&
                   load.bits_per_s + load.waiting->bits_per_s <= bandwidth_of(queue)
               ? load.waiting
               : NULL;
}

struct yk_preview_job *yk_preview_queue_excess(struct yk_preview_queue *queue)
{
    struct load load = load_of(queue);

    return load.joins > 1 && load.bits_per_s > bandwidth_of(queue) ? load.newest : NULL;
}

struct yk_preview_job *yk_preview_queue_overdue(struct yk_preview_queue *queue, yk_time now)
{
    struct yk_preview_job *job = load_of(queue).waiting;

    return job != NULL && now - job->asked_at >= YK_PREVIEW_WAIT_MAX ? job : NULL;
}
