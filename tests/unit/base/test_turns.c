#include "base/turns.h"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/suite.h"

#define MS UINT64_C(1000000)

static struct yk_turns turns;
static int work, event;

static void start(void)
{
    struct epoll_event wanted = {.events = EPOLLIN};

    work = epoll_create1(0);
    event = eventfd(0, 0);
    ck_assert_int_eq(epoll_ctl(work, EPOLL_CTL_ADD, event, &wanted), 0);
    ck_assert(yk_turns_open(&turns, work));
}

static bool can_be_read(int timeout_ms)
{
    struct epoll_event ready;
    int outer = epoll_create1(0);
    struct epoll_event wanted = {.events = EPOLLIN};
    int count;

    ck_assert_int_eq(epoll_ctl(outer, EPOLL_CTL_ADD, turns.descriptor, &wanted), 0);
    count = epoll_wait(outer, &ready, 1, timeout_ms);
    close(outer);
    return count == 1;
}

START_TEST(server_rests_three_times_as_long_as_it_worked)
{
    uint64_t began, worked;

    start();
    ck_assert_int_eq(eventfd_write(event, 1), 0);
    ck_assert(can_be_read(0));
    ck_assert(yk_turns_begin(&turns, yk_now()) && yk_turns_has_work(&turns));
    for (began = yk_time_worked(); yk_time_worked() - began < 20 * MS;) {}
    worked = yk_now();
    yk_turns_end(&turns);
    ck_assert(!yk_turns_begin(&turns, worked + 59 * MS)); /* although there is more work */
    ck_assert(can_be_read(-1));                           /* the end of the rest */
    ck_assert(yk_turns_begin(&turns, yk_now()) && yk_turns_has_work(&turns));
    yk_turns_close(&turns);
}
END_TEST

START_TEST(who_had_nothing_to_do_is_run_when_it_is_due)
{
    start();
    ck_assert(yk_turns_begin(&turns, yk_now()) && !yk_turns_has_work(&turns));
    yk_turns_wait(&turns, UINT64_MAX);
    ck_assert(!can_be_read(0));
    yk_turns_wait(&turns, yk_now() + MS);
    ck_assert(can_be_read(-1));
    yk_turns_close(&turns);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        server_rests_three_times_as_long_as_it_worked,
        who_had_nothing_to_do_is_run_when_it_is_due,
        NULL,
    };

    return suite_main("turns", tests);
}
