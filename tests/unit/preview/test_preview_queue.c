#include "lib/suite.h"
#include "preview/child.h"
#include "preview/queue.h"

#define MBIT UINT64_C(1000000)

static struct yk_preview_queue queue;
static struct yk_preview_child child;

static void begin(unsigned joins, unsigned mbits_per_s, uint16_t requests)
{
    queue = (struct yk_preview_queue){.limits = {joins, mbits_per_s}};
    for (uint16_t port = 1; port <= requests; port++) {
        ck_assert(yk_preview_queue_add(&queue, &(struct yk_preview_request){.port = port}, 0, 0));
    }
}

static unsigned start_all(void)
{
    struct yk_preview_job *job;
    unsigned started = 0;

    for (; (job = yk_preview_queue_next(&queue)) != NULL; started++) {
        job->child = &child;
    }
    return started;
}

START_TEST(measured_rates_admit_more_up_to_the_joins)
{
    begin(4, 30, 6);
    ck_assert_uint_eq(start_all(), 3);
    for (size_t i = 0; i < 3; i++) {
        yk_preview_queue_measured(&queue, &queue.jobs[i], MBIT);
    }
    ck_assert_uint_eq(start_all(), 1);
    yk_preview_queue_remove(&queue, &queue.jobs[1]);
    ck_assert_uint_eq(yk_preview_queue_next(&queue)->request.port, 5);
}
END_TEST

START_TEST(the_newest_yields_when_the_streams_are_larger_than_assumed)
{
    begin(8, 30, 2);
    ck_assert_uint_eq(start_all(), 2);
    yk_preview_queue_measured(&queue, &queue.jobs[0], 20 * MBIT);
    ck_assert_ptr_null(yk_preview_queue_excess(&queue));
    yk_preview_queue_measured(&queue, &queue.jobs[0], 40 * MBIT);
    ck_assert_ptr_eq(yk_preview_queue_excess(&queue), &queue.jobs[1]);
    queue.jobs[1].child = NULL;
    ck_assert_ptr_null(yk_preview_queue_excess(&queue));
    ck_assert_uint_eq(start_all(), 0);
    yk_preview_queue_remove(&queue, &queue.jobs[0]);
    ck_assert(yk_preview_queue_add(&queue, &(struct yk_preview_request){.port = 1}, 0, 0));
    ck_assert_uint_eq(queue.jobs[1].bits_per_s, 40 * MBIT);
    ck_assert_uint_eq(start_all(), 1);
}
END_TEST

START_TEST(waiting_is_bounded_in_number_and_time)
{
    begin(1, 1, YK_PREVIEW_PENDING_MAX);
    ck_assert(!yk_preview_queue_add(&queue, &(struct yk_preview_request){.port = 1}, 0, 0));
    ck_assert_uint_eq(start_all(), 1);
    ck_assert_ptr_null(yk_preview_queue_overdue(&queue, YK_PREVIEW_WAIT_MAX - 1));
    ck_assert_ptr_eq(yk_preview_queue_overdue(&queue, YK_PREVIEW_WAIT_MAX), &queue.jobs[1]);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {measured_rates_admit_more_up_to_the_joins,
                                  the_newest_yields_when_the_streams_are_larger_than_assumed,
                                  waiting_is_bounded_in_number_and_time, NULL};

    return suite_main("preview queue", tests);
}
