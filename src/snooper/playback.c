#include "snooper/playback.h"

#include <poll.h>
#include <string.h>

#include "base/duration.h"
#include "command/print.h"
#include "snooper/capture.h"

#define FLUSH_EVERY 64  /* datagrams after which the outputs are flushed */
#define CHECK_EVERY 500 /* milliseconds between checks of the screen's size */
/* 2020: a capture with an earlier date was made by a host whose clock was not set. */
#define CLOCK_SET_NS (INT64_C(1577836800) * (int64_t)YK_SECOND)

struct playback {
    struct yk_snoop *snoop;
    const char *path;
    struct yk_capture_reader *reader; /* NULL until the file's header is read */
    struct yk_timestamp at;           /* of the last packet */
    struct yk_timestamp received;     /* of the last datagram */
    yk_time first;
    bool is_time_over;      /* of --for */
    struct yk_wall highest; /* the capture's clock, had it never stepped back */
    bool back_reported, ahead_reported;
};

static volatile sig_atomic_t interrupted;

static void interrupt(int number)
{
    (void)number;
    interrupted = 1;
}

struct yk_timestamp yk_playback_start(void)
{
    return (struct yk_timestamp){.now = 0, .unix_ns = 0};
}

const volatile sig_atomic_t *yk_playback_catch_signals(void)
{
    struct sigaction action = {.sa_handler = interrupt};

    sigemptyset(&action.sa_mask);
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    signal(SIGPIPE, SIG_IGN);
    return &interrupted;
}

static void print_steps(struct playback *playback, const struct yk_capture_clock *clock)
{
    char size[YK_DURATION_MAX], counted[YK_DURATION_MAX];

    if (clock->back.packet != 0 && !playback->back_reported) {
        playback->back_reported = true;
        yk_print_error("%s: time steps back by %s at packet %llu: files were appended in the wrong "
                       "order, or the clock was set; packets are read in the file's order (sort "
                       "them with reordercap)",
                       playback->path, yk_duration(size, clock->back.size),
                       (unsigned long long)clock->back.packet);
    }
    if (clock->ahead.packet != 0 && !playback->ahead_reported) {
        playback->ahead_reported = true;
        yk_print_error("%s: time jumps ahead by %s at packet %llu: the clock was set, or separate "
                       "captures were joined; the gap counts as %s of silence",
                       playback->path, yk_duration(size, clock->ahead.size),
                       (unsigned long long)clock->ahead.packet,
                       yk_duration(counted, YK_CAPTURE_JUMP_TIME));
    }
}

/* Moves `at` to the last packet that was read, or to the end of --for. */
static void follow_clock(struct playback *playback)
{
    const struct yk_options *options = playback->snoop->options;
    const struct yk_capture_clock *clock = yk_capture_clock(playback->reader);
    struct yk_timestamp *at = &playback->at;

    if (at->now == 0) {
        playback->first = clock->now;
    } else {
        const struct yk_wall before = {at->unix_ns, at->now};
        uint64_t unix_ns;

        playback->is_time_over =
            options->listen_given && clock->now - playback->first > options->listen;
        at->now = playback->is_time_over ? playback->first + options->listen : clock->now;
        unix_ns = yk_wall_at(&before, at->now);
        at->unix_ns = unix_ns < INT64_MAX ? (int64_t)unix_ns : INT64_MAX;
        if (playback->is_time_over) {
            return;
        }
        print_steps(playback, clock);
        if (at->unix_ns != clock->unix_ns) { /* what was due before a step keeps its time */
            yk_snoop_pass(playback->snoop, *at);
        }
    }
    *at = (struct yk_timestamp){clock->now, clock->unix_ns};
    print_steps(playback, clock);
}

/* A capture's clock that is provably behind must not make healthy nodes seem ahead. */
static void set_wall(struct playback *playback, struct yk_wall wall)
{
    struct yk_observer *observer = playback->snoop->observer;
    uint64_t highest = yk_wall_at(&playback->highest, playback->at.now);

    if ((uint64_t)playback->at.unix_ns >= highest) {
        playback->highest = wall;
    }
    yk_observer_wall(observer, wall);
    observer->site.receiver.seq_floor = wall.unix_ns < CLOCK_SET_NS ? UINT64_MAX : highest;
}

static void receive(struct playback *playback, const struct yk_captured *captured)
{
    struct yk_snoop *snoop = playback->snoop;
    struct yk_timestamp at = playback->at;
    int64_t gap = at.unix_ns - playback->received.unix_ns;

    if (playback->received.now == 0) {
        yk_history_start(yk_snoop_history(snoop, at), at.now);
    }
    if (snoop->reception.received % FLUSH_EVERY == 0 || yk_snoop_deadline(snoop) <= at.now) {
        yk_snoop_pass(snoop, at);
    }
    set_wall(playback, captured->wall);
    if (playback->received.now != 0 &&
        (gap <= -(int64_t)YK_CAPTURE_STEP || gap >= (int64_t)YK_CAPTURE_JUMP)) {
        yk_snoop_restart(snoop);
    }
    playback->received = at;
    yk_snoop_receive(snoop, &captured->datagram, at);
}

/* To be called before the time up to this datagram passes, in which the nodes time out. */
static void mark_silence(struct playback *playback, const struct yk_captured *captured)
{
    struct yk_timestamp at = playback->at, last = playback->received;

    if (last.now != 0 && captured->now - last.now > YK_PEER_TIMEOUT) {
        int64_t length = yk_capture_clock(playback->reader)->unix_ns - last.unix_ns;

        yk_history_gap(yk_snoop_history(playback->snoop, at), YK_GAP_CAPTURE,
                       length > 0 ? (yk_time)length : captured->now - last.now, at.now);
    }
}

static void print_counts(const struct yk_capture_counts *counts, const struct yk_snoop *snoop,
                         const char *path)
{
    if (counts->datagrams == 0 && counts->tunnelled > 0) {
        yk_print_error("%s: %llu packets are inside a port mirroring tunnel (VXLAN, ERSPAN); strip "
                       "the tunnel header with: editcap -L -C 50 %s plain.pcap",
                       path, (unsigned long long)counts->tunnelled, path);
    } else if (counts->datagrams == 0 && counts->packets > counts->fragments + counts->cut) {
        yk_print_error(
            "%s: none of its %llu packets were sent to %s; specify the site's --group and --port",
            path, (unsigned long long)counts->packets, yk_access_network(&snoop->access.network));
    }
    if (counts->fragments + counts->cut > 0) {
        yk_print_error("%s: %llu fragments and %llu truncated packets were skipped; capture whole "
                       "packets (tcpdump -s 0)",
                       path, (unsigned long long)counts->fragments,
                       (unsigned long long)counts->cut);
    }
}

static const struct yk_open_output *screen_of(const struct yk_snoop *snoop)
{
    for (size_t i = 0; i < snoop->output_count; i++) {
        const struct yk_open_output *slot = &snoop->outputs[i];

        if (slot->output->descriptor != NULL && slot->output->descriptor(slot->self) >= 0) {
            return slot;
        }
    }
    return NULL;
}

/* Waits briefly for input on `fd` (-1: none) and handles keys. True when `fd` is readable. */
static bool wait_for_input(struct yk_snoop *snoop, int fd, struct yk_timestamp at)
{
    const struct yk_open_output *screen = screen_of(snoop);
    struct pollfd inputs[] = {
        {.fd = fd, .events = POLLIN},
        {.fd = screen != NULL ? screen->output->descriptor(screen->self) : -1, .events = POLLIN}};

    if (poll(inputs, 2, CHECK_EVERY) > 0 && screen != NULL && inputs[1].revents != 0 &&
        !screen->output->ready(screen->self, snoop, at)) {
        interrupted = 1;
    }
    return inputs[0].revents != 0;
}

static bool may_continue(const struct playback *playback)
{
    return interrupted == 0 && !playback->snoop->over && !playback->is_time_over;
}

/* While a pipe is empty, everything that was read is shown. */
static bool until_readable(void *owner, int fd)
{
    struct playback *playback = owner;
    struct yk_snoop *snoop = playback->snoop;
    bool is_readable = poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, 0) > 0;

    if (playback->reader != NULL) {
        follow_clock(playback);
    }
    snoop->feed = YK_FEED_WAITING;
    while (!is_readable && may_continue(playback)) {
        if (playback->at.now != 0) {
            yk_snoop_pass(snoop, playback->at);
        }
        is_readable = wait_for_input(snoop, fd, playback->at);
        snoop->feed = YK_FEED_STALLED;
    }
    snoop->feed = YK_FEED_FLOWING;
    return may_continue(playback);
}

bool yk_playback_run(struct yk_snoop *snoop, const char *path, struct yk_timestamp *at,
                     struct yk_refusal *why)
{
    struct playback playback = {.snoop = snoop, .path = path, .at = *at};
    const struct yk_capture_wait wait = {until_readable, &playback};
    struct yk_capture_group group = {.port = snoop->access.network.port};
    struct yk_captured captured;
    enum yk_capture_result result;

    memcpy(group.ip, snoop->access.network.group, sizeof group.ip);
    playback.reader = yk_capture_open(path, group, &wait, why);
    if (playback.reader == NULL) {
        return false;
    }
    snoop->started = true;
    do {
        result = yk_capture_next(playback.reader, &captured, why);
        if (result == YK_CAPTURE_DATAGRAM) {
            mark_silence(&playback, &captured);
        }
        follow_clock(&playback);
        if (result == YK_CAPTURE_DATAGRAM && !playback.is_time_over) {
            receive(&playback, &captured);
        }
    } while (result == YK_CAPTURE_DATAGRAM && !playback.is_time_over && !snoop->over);
    *at = playback.at;
    snoop->ended = true;
    yk_snoop_pass(snoop, *at);
    if (interrupted != 0) {
        yk_print_error("%s: interrupted after %llu packets", path,
                       (unsigned long long)yk_capture_counts(playback.reader)->packets);
    }
    print_counts(yk_capture_counts(playback.reader), snoop, path);
    yk_capture_close(playback.reader);
    if (snoop->over) {
        *why = snoop->why;
    }
    return !snoop->over && result != YK_CAPTURE_BROKEN;
}

void yk_playback_stay(struct yk_snoop *snoop, struct yk_timestamp at)
{
    while (screen_of(snoop) != NULL && snoop->ended && interrupted == 0 && !snoop->over) {
        wait_for_input(snoop, -1, at);
        yk_snoop_pass(snoop, at);
    }
}
