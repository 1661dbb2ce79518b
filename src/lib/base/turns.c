#include "base/turns.h"

#include <stddef.h>
#include <sys/epoll.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"

#define SECOND UINT64_C(1000000000)
#define REST 3

uint64_t yk_time_worked(void)
{
    struct timespec time;

    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return (uint64_t)time.tv_sec * SECOND + (uint64_t)time.tv_nsec;
}

uint64_t yk_rest_after(uint64_t work)
{
    return work < YK_REST_MAX / REST ? REST * work : YK_REST_MAX;
}

static bool watch(struct yk_turns *turns, int operation, int fd, bool wanted)
{
    struct epoll_event event = {.events = wanted ? EPOLLIN : 0, .data.fd = fd};

    return epoll_ctl(turns->descriptor, operation, fd, &event) == 0;
}

bool yk_turns_open(struct yk_turns *turns, int work)
{
    turns->work = work;
    turns->rest_until = 0;
    turns->descriptor = epoll_create1(EPOLL_CLOEXEC);
    turns->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC);
    return turns->descriptor >= 0 && turns->timer >= 0 &&
           watch(turns, EPOLL_CTL_ADD, turns->timer, true) &&
           watch(turns, EPOLL_CTL_ADD, turns->work, true);
}

void yk_turns_close(struct yk_turns *turns)
{
    if (turns->timer >= 0) {
        close(turns->timer);
    }
    if (turns->descriptor >= 0) {
        close(turns->descriptor);
    }
    turns->timer = turns->descriptor = -1;
}

void yk_turns_wait(struct yk_turns *turns, uint64_t due)
{
    struct itimerspec time = {.it_value = {0, 0}}; /* all zero: the timer is off */
    uint64_t now = yk_now();
    uint64_t wait = due > now ? due - now : 1;

    if (due != UINT64_MAX) {
        time.it_value.tv_sec = (time_t)(wait / SECOND);
        time.it_value.tv_nsec = (long)(wait % SECOND);
    }
    timerfd_settime(turns->timer, 0, &time, NULL);
}

bool yk_turns_begin(struct yk_turns *turns, uint64_t now)
{
    uint64_t expirations;

    while (read(turns->timer, &expirations, sizeof expirations) > 0) {}
    if (turns->rest_until > now) {
        yk_turns_wait(turns, turns->rest_until);
        return false;
    }
    if (turns->rest_until != 0) {
        turns->rest_until = 0;
        watch(turns, EPOLL_CTL_MOD, turns->work, true);
    }
    turns->began = yk_time_worked();
    return true;
}

bool yk_turns_has_work(const struct yk_turns *turns)
{
    struct epoll_event event;

    return epoll_wait(turns->descriptor, &event, 1, 0) > 0;
}

void yk_turns_rest(struct yk_turns *turns, uint64_t rest)
{
    turns->rest_until = yk_now() + rest;
    watch(turns, EPOLL_CTL_MOD, turns->work, false); /* until then, work does not wake the loop */
    yk_turns_wait(turns, turns->rest_until);
}

void yk_turns_end(struct yk_turns *turns)
{
    yk_turns_rest(turns, yk_rest_after(yk_time_worked() - turns->began));
}
