/* tuning.h - decides when a TV tuner is tuned and when it is read. No I/O, no clock (ADR 88).
 *
 * Each order is sent once, and then confirmed by reading. At all other times the tuner is only
 * read, so a remote control has the last word. */
#pragma once

#include "core/wire/fault.h"
#include "tv_tuner/answer.h"

#define YK_TUNING_POLL (10 * YK_SECOND)   /* between reads */
#define YK_TUNING_CHECK (500 * YK_MS)     /* likewise, after a tune or a first failure */
#define YK_TUNING_CONFIRM (8 * YK_SECOND) /* for an accepted channel to be read back */

enum yk_tuning_request { YK_TUNING_NOTHING, YK_TUNING_READ, YK_TUNING_TUNE };
enum yk_tuning_phase {
    YK_TUNING_WATCHING,
    YK_TUNING_WAITING,
    YK_TUNING_SENT,
    YK_TUNING_CONFIRMING
};

/* Initialize it with `can_read` alone. */
struct yk_tuning {
    bool can_read;
    struct yk_tuned tuned; /* to announce */
    enum yk_fault warning;
    enum yk_tuning_phase phase;
    struct yk_tv_channel wanted, sent;
    yk_time until; /* the end of WAITING or CONFIRMING */
    yk_time ordered_at, read_at;
    enum yk_tuning_request in_flight;
    bool has_missed; /* the last read has failed */
};

/* A new order replaces the previous one. It is not sent at `until` or later, but the time that
 * it waits for a reachable tuner to finish an earlier order does not count. */
void yk_tuning_order(struct yk_tuning *tuning, uint64_t stamp, const struct yk_tv_channel *channel,
                     yk_time until, yk_time now);
/* Returns the request to start now. TUNE is for `sent`. Each is answered by one yk_tuning_done. */
enum yk_tuning_request yk_tuning_next(struct yk_tuning *tuning, yk_time now);
void yk_tuning_done(struct yk_tuning *tuning, const struct yk_tv_answer *answer, yk_time now);
/* When yk_tuning_next has to be called; YK_TIME_NEVER if only another input can change anything. */
yk_time yk_tuning_deadline(const struct yk_tuning *tuning);
