#include "control/core/boxes/box_errands.h"

#include <assert.h>
#include <stdlib.h>

#include "core/wire/times.h"

#define JOBS_MAX 8
#define JOBS_RESERVED 2 /* for boxes that respond */
#define ERRANDS_MAX 8
#define REVIEW_INTERVAL YK_SECOND
#define REVIEW_DELAY_MAX (4 * YK_SECOND)
#define PAUSE_MIN (2 * YK_SECOND)
#define SILENT_PAUSE_MAX (30 * YK_SECOND) /* a box can be reachable while its nodes are not heard */
#define REFUSED_PAUSE_MAX (3600 * YK_SECOND)

struct yk_errand_box {
    struct yk_errand_box *next;
    char id[YK_BOX_ID_SIZE];
    char address[INET_ADDRSTRLEN];
    bool is_live;
    bool responds; /* to its last errand, or its nodes have returned since */
    uint64_t last_job;
    const struct yk_box_errand *const *errands;
    struct attempt {
        yk_time at; /* YK_TIME_NEVER: not due */
        yk_time pause;
    } attempts[ERRANDS_MAX];
    size_t running;        /* index of the job's errand */
    struct yk_box_job job; /* number 0: none */
};

static struct yk_errand_box *find_or_add(struct yk_control *control, const char *id)
{
    struct yk_errand_box **at = &control->errand_boxes;

    while (*at != NULL && !yk_text_is((*at)->id, id)) {
        at = &(*at)->next;
    }
    if (*at == NULL) {
        *at = yk_allocate(sizeof **at);
        yk_append((*at)->id, sizeof(*at)->id, "", "%s", id);
    }
    return *at;
}

static void clear_job(struct yk_box_job *job)
{
    json_decref(job->request.arguments);
    yk_piece_drop(job->piece);
    *job = (struct yk_box_job){0};
}

static void notice_return(struct yk_control *control, struct yk_errand_box *box)
{
    const struct yk_device *device = yk_box_device(control, box->id, NULL);
    const char *address = yk_box_address(control, box->id);
    bool is_live = device != NULL && yk_device_is_live(control, device);

    if ((is_live && !box->is_live) || !yk_text_is(address, box->address)) {
        memset(box->attempts, 0, sizeof box->attempts);
        box->responds = is_live;
    }
    box->is_live = is_live;
    snprintf(box->address, sizeof box->address, "%s", address);
}

/* The index of the errand that is due first. */
static size_t next_errand(const struct yk_errand_box *box)
{
    size_t next = 0;

    for (size_t i = 0; box->errands[i] != NULL; i++) {
        assert(i < ERRANDS_MAX);
        next = box->attempts[i].at < box->attempts[next].at ? i : next;
    }
    return next;
}

static bool precedes(const struct yk_errand_box *a, const struct yk_errand_box *b)
{
    return a->responds != b->responds ? a->responds : a->last_job < b->last_job;
}

/* NULL: no idle box has an errand due. */
static struct yk_errand_box *next_box(const struct yk_control *control)
{
    struct yk_errand_box *next = NULL;

    for (struct yk_errand_box *box = control->errand_boxes; box != NULL; box = box->next) {
        if (box->job.number == 0 && (next == NULL || precedes(box, next)) &&
            box->attempts[next_errand(box)].at <= control->now &&
            yk_box_of(control, box->id) != NULL) {
            next = box;
        }
    }
    return next;
}

static bool begin_job(struct yk_control *control, struct yk_errand_box *box)
{
    struct yk_box_job *job = &box->job;

    for (size_t i = next_errand(box); box->attempts[i].at <= control->now; i = next_errand(box)) {
        box->attempts[i].at = YK_TIME_NEVER;
        memcpy(job->request.box, box->id, sizeof box->id);
        yk_box_job_aim(control, job);
        if (box->errands[i]->prepare(control, job)) {
            box->running = i;
            box->last_job = job->number;
            yk_control_emit(control, YK_CONTROL_BOX_JOB, NULL)->box_job = job;
            return true;
        }
        clear_job(job);
    }
    return false;
}

bool yk_box_review_is_due(struct yk_control *control, yk_time *at)
{
    bool is_due = control->now >= *at;

    if (is_due) {
        *at = control->now + REVIEW_INTERVAL;
    }
    yk_control_wake_at(control, *at + REVIEW_DELAY_MAX);
    return is_due;
}

/* Until `heard_at`, a box's stored address may be old. */
void yk_box_errands_advance(struct yk_control *control, const struct yk_box_errand *const *errands)
{
    json_t *records = yk_records(control, YK_BOXES), *record = NULL;
    const char *id = NULL;
    size_t running = 0;

    if (json_object_size(records) == 0 || !control->is_loaded || control->is_stopping ||
        !yk_control_is_due(control, control->heard_at) ||
        !yk_box_review_is_due(control, &control->errands_review_at)) {
        return;
    }
    for (const struct yk_errand_box *box = control->errand_boxes; box != NULL; box = box->next) {
        running += box->job.number != 0;
    }
    json_object_foreach (records, id, record) {
        if (yk_flag_of(record, "adopted") && yk_box_id_is_valid(id)) {
            struct yk_errand_box *box = find_or_add(control, id);

            box->errands = errands;
            notice_return(control, box);
        }
    }
    for (struct yk_errand_box *box; (box = next_box(control)) != NULL &&
                                    running < JOBS_MAX - (box->responds ? 0 : JOBS_RESERVED);) {
        running += begin_job(control, box);
    }
}

void yk_box_errand_want(struct yk_control *control, const struct yk_box_errand *errand,
                        const char *box)
{
    for (struct yk_errand_box *at = control->errand_boxes; at != NULL; at = at->next) {
        for (size_t i = 0; at->errands[i] != NULL; i++) {
            if (at->errands[i] == errand && (box == NULL || yk_text_is(at->id, box))) {
                at->attempts[i] = (struct attempt){0};
            }
        }
    }
    control->errands_review_at = control->due = control->now;
}

static struct yk_errand_box *find_job(const struct yk_control *control, uint64_t number)
{
    struct yk_errand_box *box = control->errand_boxes;

    while (box != NULL && box->job.number != number) {
        box = box->next;
    }
    return box;
}

bool yk_box_job_is_errand(const struct yk_control *control, uint64_t number)
{
    return number != 0 && find_job(control, number) != NULL;
}

static enum yk_errand_outcome outcome_of(const struct yk_box_result *result)
{
    if (result->outcome != YK_BOX_REFUSED) {
        return result->outcome == YK_BOX_DONE ? YK_ERRAND_DONE : YK_ERRAND_SILENT;
    }
    return YK_ERRAND_REFUSED;
}

void yk_box_errands_job_ended(struct yk_control *control, const struct yk_box_results *results)
{
    struct yk_errand_box *box = find_job(control, results->number);

    assert(box != NULL);

    struct attempt *attempt = &box->attempts[box->running];
    struct yk_box_result result = results->peers[0];
    enum yk_errand_outcome outcome =
        results->problem[0] != 0 ? YK_ERRAND_REFUSED : outcome_of(&result);
    const char *problem = outcome == YK_ERRAND_SILENT
                              ? "the box does not respond; check its power and network"
                              : results->problem;
    /* Nothing announces an update with apt. */
    bool may_end_soon = outcome == YK_ERRAND_SILENT || result.reply.reason == YK_BOX_OUTDATED;

    if (problem[0] != 0) {
        snprintf(result.reply.error, sizeof result.reply.error, "%s", problem);
    } else if (outcome == YK_ERRAND_REFUSED) {
        yk_box_refusal_name_release(&result.reply);
    }
    box->responds = outcome != YK_ERRAND_SILENT;
    attempt->pause = outcome == YK_ERRAND_DONE
                         ? 0
                         : yk_earlier(2 * attempt->pause + PAUSE_MIN,
                                      may_end_soon ? SILENT_PAUSE_MAX : REFUSED_PAUSE_MAX);
    if (outcome != YK_ERRAND_DONE) {
        attempt->at = yk_earlier(attempt->at, control->now + attempt->pause);
    }
    if (box->errands[box->running]->ended != NULL) {
        box->errands[box->running]->ended(control, &box->job, outcome, &result.reply);
    }
    clear_job(&box->job);
    control->errands_review_at = control->now;
}

void yk_box_errands_free(struct yk_control *control)
{
    for (struct yk_errand_box *box; (box = control->errand_boxes) != NULL; free(box)) {
        control->errand_boxes = box->next;
        clear_job(&box->job);
    }
}
