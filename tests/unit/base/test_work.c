#include "base/work.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>

#include "lib/suite.h"

#define COUNT (3 * YK_WORK_THREADS_MAX)

static struct yk_work works[COUNT];
static uv_sem_t started, released;
static atomic_uint starts;
static unsigned ends;
static bool is_out_of_threads;

/* Replaces libuv's function, so that it can fail as under a task limit. */
int uv_thread_create_ex(uv_thread_t *thread, const uv_thread_options_t *options, uv_thread_cb entry,
                        void *argument)
{
    (void)options;
    return is_out_of_threads
               ? UV_EAGAIN
               : -pthread_create(thread, NULL, (void *(*)(void *))(void (*)(void))entry, argument);
}

static void block(void *owner)
{
    (void)owner;
    starts++;
    uv_sem_post(&started);
    uv_sem_wait(&released);
}

static void count_end(void *owner)
{
    (void)owner;
    ends++;
}

static void return_at_once(void *owner)
{
    (void)owner;
}

static void init(uv_loop_t *loop)
{
    ck_assert_int_eq(uv_loop_init(loop), 0);
    ck_assert_int_eq(uv_sem_init(&started, 0), 0);
    ck_assert_int_eq(uv_sem_init(&released, 0), 0);
}

static void run_until_ends(uv_loop_t *loop, unsigned count)
{
    while (ends < count) {
        uv_run(loop, UV_RUN_ONCE);
    }
}

static void release_all(uv_loop_t *loop, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        uv_sem_post(&released);
    }
    uv_run(loop, UV_RUN_DEFAULT);
    ck_assert_uint_eq(ends, count);
    ck_assert_int_eq(uv_loop_close(loop), 0);
}

START_TEST(work_beyond_the_thread_limit_waits_its_turn)
{
    uv_loop_t loop;

    init(&loop);
    for (int i = 0; i < COUNT; i++) {
        yk_work_begin(&works[i], &loop, NULL, block, count_end);
        ck_assert_int_eq(works[i].has_thread, i < YK_WORK_THREADS_MAX);
    }
    for (int i = 0; i < YK_WORK_THREADS_MAX; i++) {
        uv_sem_wait(&started);
    }
    ck_assert_uint_eq(starts, YK_WORK_THREADS_MAX);
    uv_sem_post(&released);
    run_until_ends(&loop, 1);
    ck_assert(works[YK_WORK_THREADS_MAX].has_thread);
    ck_assert(!works[YK_WORK_THREADS_MAX + 1].has_thread);
    release_all(&loop, COUNT);
}
END_TEST

START_TEST(hanging_background_work_delays_no_other_work)
{
    uv_loop_t loop;

    init(&loop);
    for (int i = 1; i < COUNT; i++) {
        works[i].is_background = true;
        yk_work_begin(&works[i], &loop, NULL, block, count_end);
        ck_assert_int_eq(works[i].has_thread, i <= YK_WORK_BACKGROUND_MAX);
    }
    yk_work_begin(&works[0], &loop, NULL, return_at_once, count_end);
    ck_assert(works[0].has_thread);
    run_until_ends(&loop, 1);
    ck_assert(!works[YK_WORK_BACKGROUND_MAX + 1].has_thread);
    release_all(&loop, COUNT);
}
END_TEST

START_TEST(a_free_thread_goes_to_background_work_last)
{
    struct yk_work *earlier = &works[YK_WORK_THREADS_MAX], *later = earlier + 1;
    uv_loop_t loop;

    init(&loop);
    earlier->is_background = true;
    for (struct yk_work *work = works; work <= later; work++) {
        yk_work_begin(work, &loop, NULL, block, count_end);
    }
    uv_sem_post(&released);
    run_until_ends(&loop, 1);
    ck_assert(later->has_thread && !earlier->has_thread);
    release_all(&loop, YK_WORK_THREADS_MAX + 2);
}
END_TEST

START_TEST(background_work_runs_on_the_loop_only_if_no_thread_can_become_free)
{
    uv_loop_t loop;

    init(&loop);
    works[0].is_background = works[1].is_background = true;
    yk_work_begin(&works[0], &loop, NULL, block, count_end);
    is_out_of_threads = true;
    yk_work_begin(&works[1], &loop, NULL, return_at_once, count_end);
    ck_assert_int_eq(yk_work_threadless(), 0);
    yk_work_begin(&works[2], &loop, NULL, return_at_once, count_end);
    run_until_ends(&loop, 1);
    uv_run(&loop, UV_RUN_NOWAIT);
    ck_assert_uint_eq(ends, 1);
    release_all(&loop, 3);
    ck_assert(!works[1].has_thread);
    ck_assert_int_eq(yk_work_threadless(), EAGAIN);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        work_beyond_the_thread_limit_waits_its_turn, hanging_background_work_delays_no_other_work,
        a_free_thread_goes_to_background_work_last,
        background_work_runs_on_the_loop_only_if_no_thread_can_become_free, NULL};

    return suite_main("work", tests);
}
