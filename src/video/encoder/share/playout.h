/* playout.h - maps a presenter's clock to ours, by the record that recently arrived soonest after
 * its time. So neither a stall nor a clock's drift adds lasting delay. Does no I/O. Times are
 * microseconds. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define YK_PLAYOUT_DELAY_US 300000      /* a third of this leaves gaps in the sound */
#define YK_PLAYOUT_LONG_DELAY_US 600000 /* while sound keeps arriving in large batches */
#define YK_PLAYOUT_PERIOD_US 3000000
#define YK_PLAYOUT_JUMP_MAX_US 10000000

/* All zeros is the initial state. A lag is a record's arrival minus its time. */
struct yk_playout {
    bool has_begun;
    int64_t lag;
    int64_t lowest, period_ends_at; /* the lowest lag in this period */
    int sounds, late_sounds;        /* records in this period */
    bool is_long;
    int misfits; /* periods in a row that called for the other delay */
};

/* Call this when a record arrives. False if its time has jumped. */
bool yk_playout_note(struct yk_playout *playout, int64_t time, int64_t now);
/* Call this next, if the record is sound. */
void yk_playout_note_sound(struct yk_playout *playout, int64_t time, int64_t now);
/* When a record with that time is due. */
int64_t yk_playout_due(const struct yk_playout *playout, int64_t time);
