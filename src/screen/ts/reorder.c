#include "screen/ts/reorder.h"

#include <assert.h>
#include <bitstream/mpeg/ts.h>

#define MEMORY YK_SECOND /* after this, equal content is not a duplicate */
#define LOSS_EVIDENCE 4  /* later datagrams that suggest loss rather than reordering */
#define PLAIN_SLOTS 8    /* four-bit counters are ambiguous over longer distances */
#define PLAIN_HISTORY 256
#define FAILURES_MAX 3
#define FAILURE_PAUSE (5 * YK_SECOND)

void yk_reorder_init(struct yk_reorder *reorder, const struct yk_pids *pids, struct yk_ts_sink sink)
{
    memset(reorder, 0, offsetof(struct yk_reorder, held));
    reorder->pids = pids;
    reorder->sink = sink;
}

/* ---- continuity counters */

static bool is_counted(const uint8_t *packet)
{
    return ts_has_payload(packet) && ts_get_pid(packet) != YK_TS_NULL_PID &&
           !ts_get_transporterror(packet);
}

/* The counter of the last packet of a PID before `end`, or -1. */
static int last_counter(const uint8_t *data, struct yk_ts_grid grid, size_t end, uint16_t pid)
{
    int counter = -1;

    for (size_t at = grid.offset; grid.stride != 0 && at < end; at += grid.stride) {
        if (is_counted(data + at) && ts_get_pid(data + at) == pid) {
            counter = ts_get_cc(data + at);
        }
    }
    return counter;
}

/* How the first packets of each PID in a datagram relate to what came before. */
struct continuity {
    unsigned following, repeating, skipping;
};

/* Compares with the datagram `before`, or, if that is NULL, with all that was passed on. */
static struct continuity compare(const struct yk_reorder *reorder, struct yk_slice datagram,
                                 const struct yk_slice *before)
{
    struct yk_ts_grid grid = yk_framing_aligned(datagram);
    struct continuity found = {0};

    for (size_t at = grid.offset; grid.stride != 0 && at < datagram.size && at < YK_REORDER_SIZE;
         at += grid.stride) {
        const uint8_t *packet = datagram.data + at;
        uint16_t pid = ts_get_pid(packet);
        int last = before == NULL
                       ? yk_pids_find(reorder->pids, pid)->counter
                       : last_counter(before->data, yk_framing_aligned(*before), before->size, pid);
        int step = (ts_get_cc(packet) - last) & 0xf;

        if (last >= 0 && is_counted(packet) && last_counter(datagram.data, grid, at, pid) < 0 &&
            !(yk_ts_has_flags(packet) && tsaf_has_discontinuity(packet))) {
            found.repeating += step == 0;
            found.following += step == 1;
            found.skipping += step > 1;
        }
    }
    return found;
}

/* ---- the queue, in the order in which it is passed on when waiting fails */

static struct yk_slice bytes_of(const struct yk_held_datagram *held)
{
    return (struct yk_slice){held->bytes, held->size};
}

static void deliver(struct yk_reorder *reorder, struct yk_slice bytes, uint16_t sequence)
{
    reorder->next = (uint16_t)(sequence + 1);
    reorder->sink.handle(reorder->sink.context, bytes);
}

static void hold(struct yk_reorder *reorder, struct yk_slice bytes, uint16_t sequence, yk_time now)
{
    struct yk_held_datagram *held = reorder->held + reorder->count;

    assert(reorder->count < YK_REORDER_SLOTS && bytes.size <= YK_REORDER_SIZE);
    for (; held > reorder->held && (int16_t)(held[-1].sequence - sequence) > 0; held--) {
        held[0] = held[-1];
    }
    held->at = now;
    held->sequence = sequence;
    held->size = (uint16_t)bytes.size;
    memcpy(held->bytes, bytes.data, bytes.size);
    reorder->count++;
}

static void release(struct yk_reorder *reorder, size_t index)
{
    struct yk_held_datagram *held = reorder->held + index;

    deliver(reorder, bytes_of(held), held->sequence);
    memmove(held, held + 1, (--reorder->count - index) * sizeof *held);
}

static bool is_due(const struct yk_reorder *reorder, const struct yk_held_datagram *held)
{
    struct continuity found;

    if (reorder->is_rtp) {
        return held->sequence == reorder->next;
    }
    found = compare(reorder, bytes_of(held), NULL);
    return found.skipping == 0 && (found.following > 0 || found.repeating == 0);
}

/* Returns true when it released any. */
static bool release_due(struct yk_reorder *reorder)
{
    size_t before = reorder->count, index = 0;

    while (index < reorder->count) {
        if (is_due(reorder, reorder->held + index)) {
            release(reorder, index);
            index = 0;
        } else {
            index++;
        }
    }
    return reorder->count < before;
}

static void flush(struct yk_reorder *reorder)
{
    while (reorder->count > 0) {
        release(reorder, 0);
    }
}

void yk_reorder_expire(struct yk_reorder *reorder, yk_time now)
{
    while (reorder->count > 0) {
        bool is_full = reorder->count == (reorder->is_rtp ? YK_REORDER_SLOTS : PLAIN_SLOTS);
        bool seems_lost = reorder->count >= LOSS_EVIDENCE && !reorder->saw_late;

        if (!is_full &&
            now - reorder->held[0].at < (seems_lost ? YK_REORDER_WAIT : YK_REORDER_WAIT_MAX)) {
            return;
        }
        reorder->failures++;
        reorder->failed_at = now;
        release(reorder, 0);
        release_due(reorder);
    }
}

/* ---- RTP */

static void restart(struct yk_reorder *reorder, const struct yk_rtp *rtp)
{
    flush(reorder);
    memset(reorder->seen, 0, sizeof reorder->seen);
    reorder->is_rtp = true;
    reorder->source = rtp->source;
    reorder->next = rtp->sequence;
}

void yk_reorder_rtp(struct yk_reorder *reorder, const struct yk_rtp *rtp, yk_time now)
{
    struct yk_seen_datagram *seen = &reorder->seen[rtp->sequence % YK_REORDER_HISTORY];
    bool is_reused = seen->at != 0 && seen->sequence == rtp->sequence;
    uint64_t hash = yk_ts_hash(rtp->payload);
    int ahead = (int16_t)(rtp->sequence - reorder->next);

    if (is_reused && seen->hash == hash && now - seen->at < MEMORY) {
        return;
    }
    if (!reorder->is_rtp || rtp->source != reorder->source || is_reused ||
        ahead >= YK_REORDER_HISTORY || ahead <= -YK_REORDER_HISTORY ||
        (ahead < 0 && now - reorder->accepted_at > YK_REORDER_WAIT_MAX)) {
        restart(reorder, rtp);
    } else if (ahead < 0) {
        reorder->saw_late = true;
        return;
    }
    *seen = (struct yk_seen_datagram){.hash = hash, .at = now, .sequence = rtp->sequence};
    reorder->type = rtp->type;
    reorder->accepted_at = now;
    if (rtp->sequence == reorder->next) {
        deliver(reorder, rtp->payload, rtp->sequence);
        release_due(reorder);
    } else if (rtp->payload.size > YK_REORDER_SIZE) {
        flush(reorder);
        deliver(reorder, rtp->payload, rtp->sequence);
    } else {
        hold(reorder, rtp->payload, rtp->sequence, now);
    }
    yk_reorder_expire(reorder, now);
}

/* ---- plain UDP */

static bool was_seen(const struct yk_reorder *reorder, uint64_t hash, yk_time now)
{
    for (size_t i = 0; i < PLAIN_HISTORY; i++) {
        if (reorder->seen[i].hash == hash && now - reorder->seen[i].at < MEMORY) {
            return true;
        }
    }
    return false;
}

/* True when the first and the last packet have the same payload, as filler data has. */
static bool is_uniform(struct yk_slice datagram, struct yk_ts_grid grid)
{
    const uint8_t *first = datagram.data + grid.offset;

    return yk_slice_equal(yk_ts_payload(first), yk_ts_payload(first + datagram.size - grid.stride));
}

/* Padding, tables and filler data repeat byte for byte, but then their counters are in sequence.
 * Those of a late duplicate are in sequence one time in 16. */
static bool is_duplicate(struct yk_reorder *reorder, struct yk_slice datagram,
                         struct continuity found, yk_time now)
{
    uint64_t hash = yk_ts_hash(datagram);

    if (was_seen(reorder, hash, now)) {
        struct yk_ts_grid grid = yk_framing_aligned(datagram);

        if (grid.stride == 0 || found.repeating + found.skipping > 0) {
            reorder->duplicate_at = now;
            return true;
        }
        if (now - reorder->duplicate_at < MEMORY && !is_uniform(datagram, grid)) {
            return true;
        }
    }
    reorder->seen[reorder->arrivals++ % PLAIN_HISTORY] =
        (struct yk_seen_datagram){.hash = hash, .at = now};
    return false;
}

/* After a loss the counters wrap, and a later datagram can look like the missing one. */
static bool follows_held(const struct yk_reorder *reorder, struct yk_slice datagram)
{
    struct yk_slice newest;
    struct continuity found;

    if (reorder->count == 0) {
        return false;
    }
    newest = bytes_of(reorder->held + reorder->count - 1);
    found = compare(reorder, datagram, &newest);
    return found.following > 0 && found.skipping == 0;
}

void yk_reorder_plain(struct yk_reorder *reorder, struct yk_slice datagram, yk_time now)
{
    /* With plain loss, or a sender whose counters are wrong, waiting only adds jitter. */
    bool is_futile = reorder->failures >= FAILURES_MAX && now - reorder->failed_at < FAILURE_PAUSE;
    struct continuity found;

    if (reorder->is_rtp) {
        flush(reorder);
        reorder->is_rtp = false;
    }
    found = compare(reorder, datagram, NULL);
    if (is_duplicate(reorder, datagram, found, now)) {
        return;
    }
    if (is_futile || datagram.size > YK_REORDER_SIZE || yk_framing_aligned(datagram).stride == 0) {
        flush(reorder);
        deliver(reorder, datagram, 0);
    } else if (found.skipping > 0 || follows_held(reorder, datagram)) {
        hold(reorder, datagram, 0, now);
    } else {
        deliver(reorder, datagram, 0);
        if (release_due(reorder)) {
            reorder->failures = 0;
        }
    }
    yk_reorder_expire(reorder, now);
}
