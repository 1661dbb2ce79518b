#include "base/work.h"

#include <stdatomic.h>

#include "lib/suite.h"

#define COUNT (3 * YK_WORK_THREADS_MAX)

static struct yk_work works[COUNT];
static uv_sem_t started, released;
static atomic_uint starts;
static unsigned ends;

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

START_TEST(work_beyond_the_thread_limit_waits_its_turn)
{
    uv_loop_t loop;

    ck_assert_int_eq(uv_loop_init(&loop), 0);
    ck_assert_int_eq(uv_sem_init(&started, 0), 0);
    ck_assert_int_eq(uv_sem_init(&released, 0), 0);
    for (int i = 0; i < COUNT; i++) {
        yk_work_begin(&works[i], &loop, NULL, block, count_end);
        ck_assert_int_eq(works[i].has_thread, i < YK_WORK_THREADS_MAX);
    }
    for (int i = 0; i < YK_WORK_THREADS_MAX; i++) {
        uv_sem_wait(&started);
    }
    ck_assert_uint_eq(starts, YK_WORK_THREADS_MAX);
    uv_sem_post(&released);
    while (ends == 0) {
        uv_run(&loop, UV_RUN_ONCE);
    }
    ck_assert(works[YK_WORK_THREADS_MAX].has_thread);
    ck_assert(!works[YK_WORK_THREADS_MAX + 1].has_thread);
    for (int i = 1; i < COUNT; i++) {
        uv_sem_post(&released);
    }
    uv_run(&loop, UV_RUN_DEFAULT);
    ck_assert_uint_eq(ends, COUNT);
    ck_assert_int_eq(uv_loop_close(&loop), 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {work_beyond_the_thread_limit_waits_its_turn, NULL};

    return suite_main("work", tests);
}
