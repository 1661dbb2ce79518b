/* turns.h - limits the time that a server takes from the loop of its program. However many requests
 * it gets, everything else on the loop has three quarters of the time. The server's descriptors are
 * in an epoll of their own. The loop watches another epoll, which becomes readable when there is
 * work and the server may run. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define YK_REST_MAX UINT64_C(250000000)

/* Times are in nanoseconds; points in time are monotonic. */
struct yk_turns {
    int descriptor;      /* for the loop to watch */
    int work;            /* the server's epoll, borrowed */
    int timer;           /* `descriptor` watches the timer and `work` */
    uint64_t rest_until; /* the server has to rest until then; 0: it does not */
    uint64_t began;      /* start of the present turn, by yk_time_worked */
};

/* The processor time that this thread has used. Unlike clock time, it does not include time
 * when other processes ran. */
uint64_t yk_time_worked(void);
/* How long to rest after this much work: three times as long, at most YK_REST_MAX. */
uint64_t yk_rest_after(uint64_t work);

/* False and errno when it fails. yk_turns_close must be called in both cases. */
bool yk_turns_open(struct yk_turns *turns, int work);
/* Closes the descriptors. Those that are -1 are ignored. */
void yk_turns_close(struct yk_turns *turns);

/* To be called when `descriptor` is readable. True when the server may work,
 * false while it has to rest. */
bool yk_turns_begin(struct yk_turns *turns, uint64_t now);
/* True when a descriptor in `work` is readable. */
bool yk_turns_has_work(const struct yk_turns *turns);
/* To be called when there was nothing to do. The next turn is at `due` (UINT64_MAX: never),
 * or when there is work. */
void yk_turns_wait(struct yk_turns *turns, uint64_t due);
/* To be called after work. The server rests, and then gets its next turn. */
void yk_turns_end(struct yk_turns *turns);
/* Like yk_turns_end, with the given time to rest. */
void yk_turns_rest(struct yk_turns *turns, uint64_t rest);
