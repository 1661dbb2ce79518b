#include "screen/ts/reorder.h"

#include <assert.h>
#include <bitstream/mpeg/ts.h>

#define MEMORY YK_SECOND /* after this, equal content is not a duplicate */
#define LOSS_EVIDENCE 4  /* later datagrams that suggest loss rather than reordering */
#define PLAIN_SLOTS 8    /* four-bit counters are ambiguous over longer distances */
#define PLAIN_HISTORY 256
#define SEARCH_STEPS 128 /* datagrams without a common PID fit in any order */
#define FAILURES_MAX 8
#define FAILURE_PAUSE (5 * YK_SECOND)

void yk_reorder_init(struct yk_reorder *reorder, const struct yk_pids *pids,
                     const struct yk_framing *framing, struct yk_ts_sink sink)
{
    memset(reorder, 0, offsetof(struct yk_reorder, held));
    reorder->pids = pids;
    reorder->framing = framing;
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

static struct yk_slice bytes_of(const struct yk_held_datagram *held)
{
    return (struct yk_slice){held->bytes, held->size};
}

/* A possible order of held datagrams. */
struct chain {
    bool is_detached; /* it need not continue what was passed on */
    size_t length;
    uint8_t indexes[PLAIN_SLOTS];
};

static const struct chain empty_chain;

static int counter_after(const struct yk_reorder *reorder, const struct chain *chain, uint16_t pid)
{
    for (size_t i = chain->length; i-- > 0;) {
        struct yk_slice bytes = bytes_of(reorder->held + chain->indexes[i]);
        int counter = last_counter(bytes.data, yk_framing_aligned(bytes), bytes.size, pid);

        if (counter >= 0) {
            return counter;
        }
    }
    return chain->is_detached ? -1 : yk_pids_find(reorder->pids, pid)->counter;
}

/* How the first packets of each PID in a datagram relate to what came before. */
struct continuity {
    unsigned repeating, skipping;
};

/* Only video, audio and subtitles count: inserted tables often have arbitrary counters. */
static struct continuity compare(const struct yk_reorder *reorder, struct yk_slice datagram,
                                 const struct chain *before)
{
    struct yk_ts_grid grid = yk_framing_aligned(datagram);
    struct continuity found = {0};

    for (size_t at = grid.offset; grid.stride != 0 && at < datagram.size && at < YK_REORDER_SIZE;
         at += grid.stride) {
        const uint8_t *packet = datagram.data + at;
        uint16_t pid = ts_get_pid(packet);

        if (is_counted(packet) && yk_pids_find(reorder->pids, pid)->is_pes &&
            last_counter(datagram.data, grid, at, pid) < 0 &&
            !(yk_ts_has_flags(packet) && tsaf_has_discontinuity(packet))) {
            int last = counter_after(reorder, before, pid);
            int step = last < 0 ? 1 : (ts_get_cc(packet) - last) & 0xf;

            found.repeating += step == 0;
            found.skipping += step > 1;
        }
    }
    return found;
}

bool yk_reorder_continues(const struct yk_reorder *reorder, struct yk_slice datagram)
{
    struct continuity found = compare(reorder, datagram, &empty_chain);

    return found.repeating + found.skipping == 0;
}

/* Appends a held datagram if it continues the chain. */
static bool extend(const struct yk_reorder *reorder, struct chain *chain, size_t index)
{
    struct continuity found = compare(reorder, bytes_of(reorder->held + index), chain);

    if (found.repeating + found.skipping > 0) {
        return false;
    }
    assert(chain->length < PLAIN_SLOTS);
    chain->indexes[chain->length++] = (uint8_t)index;
    return true;
}

/* After a loss the counters wrap, and a later datagram can look like the missing one. Only a
 * second discontinuity shows that a datagram is out of place. */
static bool arrived_in_order(const struct yk_reorder *reorder)
{
    struct chain chain = {.is_detached = true};

    for (size_t i = 0; i < reorder->count; i++) {
        if (!extend(reorder, &chain, i)) {
            return false;
        }
    }
    return true;
}

/* Searches depth-first for a gapless chain that includes the first `oldest` held datagrams.
 * Several may exist. The likeliest starts with one of the two latest arrivals. */
static bool find_chain(const struct yk_reorder *reorder, struct chain *chain, size_t oldest)
{
    unsigned used = 0, required = (1u << oldest) - 1, steps = 0;
    size_t count = reorder->count, rank = 0, index;

    assert(count >= 2 && count <= PLAIN_SLOTS);
    while ((used & required) != required) {
        if (rank < count) {
            index = chain->length == 0 ? (rank + count - 2) % count : rank;
            rank++;
            if ((used & 1u << index) == 0 && steps++ < SEARCH_STEPS &&
                extend(reorder, chain, index)) {
                used |= 1u << index;
                rank = 0;
            }
        } else if (chain->length > 0) {
            index = chain->indexes[--chain->length];
            used &= ~(1u << index);
            rank = (chain->length == 0 ? (index + 2) % count : index) + 1;
        } else {
            return false;
        }
    }
    return true;
}

/* ---- the queue, in the order in which it is passed on when waiting fails */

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

static void release_due(struct yk_reorder *reorder)
{
    while (reorder->count > 0 &&
           (reorder->is_rtp
                ? reorder->held[0].sequence == reorder->next
                : compare(reorder, bytes_of(reorder->held), &empty_chain).skipping == 0)) {
        release(reorder, 0);
    }
}

/* Plain UDP: passes on at least the `oldest` first datagrams, if some order leaves no gap. */
static bool repair(struct yk_reorder *reorder, size_t oldest)
{
    struct chain chain = {0};

    if (arrived_in_order(reorder) || !find_chain(reorder, &chain, oldest)) {
        return false;
    }
    for (size_t i = 0; i < chain.length; i++) {
        size_t index = chain.indexes[i];

        for (size_t earlier = 0; earlier < i; earlier++) {
            index -= chain.indexes[earlier] < chain.indexes[i];
        }
        release(reorder, index);
    }
    reorder->failures = 0;
    return true;
}

void yk_reorder_flush(struct yk_reorder *reorder)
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
        if (reorder->is_rtp) {
            release(reorder, 0);
        } else if (reorder->failures > 0 || !repair(reorder, 1)) {
            reorder->failures =
                now - reorder->failed_at < 2 * FAILURE_PAUSE ? reorder->failures + 1 : 1;
            reorder->failed_at = now;
            release(reorder, 0);
        }
        release_due(reorder);
    }
}

/* ---- RTP */

static void restart(struct yk_reorder *reorder, const struct yk_rtp *rtp)
{
    yk_reorder_flush(reorder);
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
        yk_reorder_flush(reorder);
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
static bool is_uniform(struct yk_slice datagram)
{
    struct yk_ts_grid grid = yk_framing_find(datagram);
    const uint8_t *first = datagram.data + grid.offset;
    size_t count = grid.stride != 0 ? (datagram.size - grid.offset) / grid.stride : 0;

    return count == 0 ||
           yk_slice_equal(yk_ts_payload(first), yk_ts_payload(first + (count - 1) * grid.stride));
}

/* Padding, tables and filler data repeat byte for byte, but then their counters are in sequence.
 * Those of a late duplicate are in sequence one time in 16. */
static bool is_duplicate(struct yk_reorder *reorder, struct yk_slice datagram,
                         struct continuity found, yk_time now)
{
    uint64_t hash = yk_ts_hash(datagram);

    for (size_t i = 0; i < reorder->count; i++) {
        if (yk_slice_equal(datagram, bytes_of(reorder->held + i))) {
            return true;
        }
    }
    if (was_seen(reorder, hash, now)) {
        struct yk_ts_grid grid = yk_framing_aligned(datagram);

        if (grid.stride == 0 ? !yk_framing_continues(reorder->framing, datagram)
                             : found.repeating + found.skipping > 0) {
            reorder->duplicate_at = is_uniform(datagram) ? reorder->duplicate_at : now;
            return true;
        }
        if (now - reorder->duplicate_at < MEMORY && !is_uniform(datagram)) {
            return true;
        }
    }
    reorder->seen[reorder->arrivals++ % PLAIN_HISTORY] =
        (struct yk_seen_datagram){.hash = hash, .at = now};
    return false;
}

void yk_reorder_plain(struct yk_reorder *reorder, struct yk_slice datagram, yk_time now)
{
    /* With plain loss, or a sender whose counters are wrong, waiting only adds jitter. */
    bool is_futile = reorder->failures >= FAILURES_MAX && now - reorder->failed_at < FAILURE_PAUSE;
    struct continuity found;

    if (reorder->is_rtp) {
        yk_reorder_flush(reorder);
        reorder->is_rtp = false;
    }
    found = compare(reorder, datagram, &empty_chain);
    if (is_duplicate(reorder, datagram, found, now)) {
        return;
    }
    if (is_futile || datagram.size > YK_REORDER_SIZE || yk_framing_aligned(datagram).stride == 0) {
        yk_reorder_flush(reorder);
        deliver(reorder, datagram, 0);
    } else if (found.skipping > 0 || reorder->count > 0) {
        hold(reorder, datagram, 0, now);
        repair(reorder, reorder->count);
    } else {
        deliver(reorder, datagram, 0);
    }
    yk_reorder_expire(reorder, now);
}
