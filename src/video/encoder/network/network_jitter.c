#include "encoder/network/network_jitter.h"

#include <assert.h>
#include <sys/param.h>

#define MS INT64_C(1000)
#define TRANSIT_PERIOD (250 * MS)
#define BURST_PERIOD (1000 * MS)
#define STALL_MIN (40 * MS)      /* of one frame; begins a stall */
#define BURST_MIN (100 * MS)     /* less is the ordinary jitter of a camera */
#define CATCH_UP_MAX (4000 * MS) /* after this, the delay has changed for good */
#define MARGIN (40 * MS)         /* plus a tenth */
/* The hold shrinks by 1 part in this many. Screens follow with audio by changing its pitch. */
#define SHRINK_SILENT 50
#define SHRINK_AUDIBLE 250

/* ---- recent values */

/* The slot for `now`, which starts with `initial` in each period. */
static int64_t *value_at(struct yk_jitter_slot *slots, int count, int64_t period, int64_t now,
                         int64_t initial)
{
    struct yk_jitter_slot *slot = &slots[now / period % count];

    if (slot->ends_at <= now) {
        *slot = (struct yk_jitter_slot){(now / period + 1) * period, initial};
    }
    return &slot->value;
}

static bool is_recent(const struct yk_jitter_slot *slot, int count, int64_t period, int64_t now)
{
    return slot->ends_at != 0 && now - slot->ends_at < (count - 1) * period;
}

static void note_transit(struct yk_jitter_connection *connection, int64_t transit, int64_t now)
{
    struct yk_jitter_slot *slots = connection->transits;
    int64_t *least = value_at(slots, YK_JITTER_TRANSITS, TRANSIT_PERIOD, now, transit);

    connection->least_transit = *least = MIN(*least, transit);
    for (int i = 0; i < YK_JITTER_TRANSITS; i++) {
        if (is_recent(&slots[i], YK_JITTER_TRANSITS, TRANSIT_PERIOD, now)) {
            connection->least_transit = MIN(connection->least_transit, slots[i].value);
        }
    }
}

/* When the frame arrived that came `age` frames before the current one. */
static int64_t arrival(const struct yk_jitter_connection *connection, uint64_t age)
{
    assert(age >= 1 && age <= MIN(connection->frames, YK_JITTER_ARRIVALS));
    return connection->arrivals[(connection->frames - age) % YK_JITTER_ARRIVALS];
}

static int64_t mean_interval(const struct yk_jitter_connection *connection, int64_t now)
{
    uint64_t count = MIN(connection->frames, YK_JITTER_ARRIVALS);

    return count == 0 ? 0 : (now - arrival(connection, count)) / (int64_t)count;
}

/* ---- bursts */

/* A burst is a pause, after which the frames catch up. A wrong clock, uneven timestamps, a low
 * frame rate and the backlog of a new connection each lack one of the two. Returns the lateness of
 * a burst that this frame completes, or 0. */
static int64_t find_burst(struct yk_jitter_connection *connection, int64_t transit,
                          int64_t least_size, int64_t now)
{
    int64_t previous = arrival(connection, 1) - connection->timestamp, size;

    if (connection->stall.began_at == 0 || now - connection->stall.began_at > CATCH_UP_MAX) {
        bool has_paused = now - arrival(connection, 1) > mean_interval(connection, now) + STALL_MIN;

        connection->stall.began_at = has_paused && transit - previous > STALL_MIN ? now : 0;
        connection->stall.base = previous;
        connection->stall.peak = transit;
        return 0;
    }
    connection->stall.peak = MAX(connection->stall.peak, transit);
    size = connection->stall.peak - connection->stall.base;
    if (transit - connection->stall.base > size / 2) {
        return 0;
    }
    connection->stall.began_at = 0;
    return size >= least_size ? connection->stall.peak - connection->least_transit : 0;
}

static int64_t hold_for(int64_t lateness)
{
    return lateness == 0 ? 0 : MIN(lateness + lateness / 10 + MARGIN, YK_JITTER_HOLD_MAX);
}

/* One burst may be an accident, so it keeps the hold from shrinking but does not raise it. */
static void adapt_hold(struct yk_jitter *jitter, int64_t shrinkage, int64_t now)
{
    int64_t largest = 0, second = 0;

    for (int i = 0; i < YK_JITTER_BURSTS; i++) {
        if (is_recent(&jitter->bursts[i], YK_JITTER_BURSTS, BURST_PERIOD, now)) {
            second = MAX(second, MIN(largest, jitter->bursts[i].value));
            largest = MAX(largest, jitter->bursts[i].value);
        }
    }
    if (jitter->hold > hold_for(largest)) {
        jitter->hold = MAX(jitter->hold - shrinkage, hold_for(largest));
    } else {
        jitter->hold = MAX(jitter->hold, hold_for(MIN(largest, 2 * second)));
    }
}

/* ---- packets */

void yk_jitter_restart(struct yk_jitter *jitter)
{
    jitter->connection = (struct yk_jitter_connection){.due = jitter->connection.due};
}

static int64_t due_time(const struct yk_jitter *jitter, int64_t timestamp, int64_t now)
{
    int64_t lateness = now - timestamp - jitter->connection.least_transit;

    return now + MAX(jitter->hold - MAX(lateness, 0), 0);
}

int64_t yk_jitter_video(struct yk_jitter *jitter, int64_t dts, bool has_audio, int64_t now)
{
    struct yk_jitter_connection *connection = &jitter->connection;
    int64_t interval = mean_interval(connection, now);
    int64_t timestamp = dts != YK_NO_TIME ? dts : connection->timestamp + interval;

    assert(now > 0);
    note_transit(connection, now - timestamp, now);
    if (connection->frames > 0) {
        /* Without timestamps, only frames that arrive together prove a burst. */
        int64_t least_size = dts != YK_NO_TIME ? BURST_MIN : MAX(BURST_MIN, interval);
        int64_t burst = find_burst(connection, now - timestamp, least_size, now);
        int64_t *largest = value_at(jitter->bursts, YK_JITTER_BURSTS, BURST_PERIOD, now, 0);

        *largest = MAX(*largest, burst);
        adapt_hold(jitter, interval / (has_audio ? SHRINK_AUDIBLE : SHRINK_SILENT), now);
    }
    connection->arrivals[connection->frames++ % YK_JITTER_ARRIVALS] = now;
    connection->timestamp = timestamp;
    connection->due = MAX(connection->due, due_time(jitter, timestamp, now));
    return connection->due;
}

int64_t yk_jitter_audio(const struct yk_jitter *jitter, int64_t dts, int64_t now)
{
    return due_time(jitter, dts, now);
}
