#include "snooper/live.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "base/handle.h"
#include "command/print.h"
#include "config/key.h"
#include "net/group.h"
#include "service/log.h"
#include "service/wall.h"
#include "snooper/silence.h"

/* SIGHUP (a closed terminal) and SIGQUIT (Control-\) also end the program in order, so that the
 * screen is restored. */
static const int signal_numbers[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
#define SIGNAL_COUNT (sizeof signal_numbers / sizeof signal_numbers[0])

/* Watches the descriptor of an output. */
struct output_watch {
    uv_poll_t poll;
    struct live *live;
    const struct yk_open_output *slot;
};

struct live {
    struct yk_snoop *snoop;
    struct output_watch watches[YK_OUTPUTS_MAX];
    uv_loop_t loop;
    uv_timer_t due, limit;
    uv_signal_t signals[SIGNAL_COUNT];
    struct yk_group group;
    struct yk_wall_watch wall;
    int64_t clock_offset; /* the wall clock minus the other, when they were last read */
};

struct yk_timestamp yk_live_now(void)
{
    return (struct yk_timestamp){.now = uv_hrtime(), .unix_ns = yk_wall_now()};
}

static void when_due(uv_timer_t *timer);

static int64_t offset_of(struct yk_timestamp at)
{
    return at.unix_ns - (int64_t)at.now;
}

/* A suspend steps only the wall clock (ADR 23). Frames may arrive before the kernel reports it. */
static void mark_step(struct live *live, struct yk_timestamp at)
{
    int64_t step = offset_of(at) - live->clock_offset;
    yk_time size = (yk_time)llabs(step);

    live->clock_offset = offset_of(at);
    if (size > YK_PEER_TIMEOUT) {
        yk_observer_wall(live->snoop->observer, (struct yk_wall){at.unix_ns, at.now});
        yk_history_gap(yk_snoop_history(live->snoop, at),
                       step > 0 ? YK_GAP_SUSPEND : YK_GAP_CLOCK_BACK, size, at.now);
    }
}

static void mark_network(struct live *live, struct yk_timestamp at)
{
    struct yk_history *history = yk_snoop_history(live->snoop, at);
    struct yk_join *join = &live->group.join;
    const uint8_t *address =
        join->socket->joined_ifindex != 0 ? (const uint8_t *)&join->socket->joined_address : NULL;

    if (join->returned) { /* the loss may have been too short to see */
        join->returned = false;
        yk_history_network(history, false, address, at.now);
    }
    yk_history_network(history, join->problem[0] == '\0', address, at.now);
}

/* To be called after time has passed or a batch was handled. */
static void pass(struct live *live, struct yk_timestamp at)
{
    struct yk_peers *peers = &live->snoop->observer->site.peers;
    yk_time due;

    yk_peers_resume(peers, yk_peers_deadline(peers), at.now);
    yk_reception_update(&live->snoop->reception, &live->group.join);
    if (yk_snoop_diagnosis_is_due(live->snoop, at.now)) { /* reading it takes longer than a frame */
        live->snoop->reception.filtered = yk_group_filtered(&live->group, at.now);
    }
    mark_step(live, at);
    mark_network(live, at);
    yk_snoop_pass(live->snoop, at);
    if (live->snoop->over) {
        uv_stop(&live->loop);
        return;
    }
    due = yk_snoop_deadline(live->snoop);
    if (due == YK_TIME_NEVER) {
        uv_timer_stop(&live->due);
    } else {
        uv_update_time(&live->loop);
        uv_timer_start(&live->due, when_due, due > at.now ? (due - at.now) / YK_MS + 1 : 0, 0);
    }
}

static void on_datagram(void *owner, const struct yk_datagram *datagram)
{
    struct live *live = owner;
    struct yk_timestamp at = {.now = live->group.read_at, .unix_ns = live->group.read_wall_ns};

    mark_step(live, at);
    yk_snoop_receive(live->snoop, datagram, at);
}

static void readable(void *owner)
{
    struct live *live = owner;

    yk_group_read(&live->group, YK_GROUP_BATCHES_MAX);
    pass(live, yk_live_now());
}

/* Announcements that are waiting in the socket count before any timeout. */
static void when_due(uv_timer_t *timer)
{
    readable(timer->data);
}

static void stop(struct live *live)
{
    uv_stop(&live->loop);
}

static void when_over(uv_timer_t *timer)
{
    stop(timer->data);
}

static void signalled(uv_signal_t *handle, int number)
{
    (void)number;
    stop(handle->data);
}

static void output_ready(uv_poll_t *poll, int status, int events)
{
    struct output_watch *watch = poll->data;
    struct live *live = watch->live;
    struct yk_timestamp at = yk_live_now();

    (void)events;
    if (status != 0) {
        uv_poll_stop(poll); /* a broken descriptor would wake us again and again */
    }
    if (!watch->slot->output->ready(watch->slot->self, live->snoop, at)) {
        stop(live);
        return;
    }
    pass(live, at);
}

/* True when SIGHUP is ignored, as nohup sets it: then it stays ignored. */
static bool is_ignored(int number)
{
    struct sigaction action;

    return number == SIGHUP && sigaction(number, NULL, &action) == 0 &&
           action.sa_handler == SIG_IGN;
}

static void clock_stepped(void *owner)
{
    struct live *live = owner;
    struct yk_timestamp at = yk_live_now();

    yk_observer_wall(live->snoop->observer, (struct yk_wall){at.unix_ns, at.now});
}

/* yk_join handles the change itself; here only the diagnosis is made again. */
static void network_changed(void *owner)
{
    pass(owner, yk_live_now());
}

/* Opens the socket, shuts it down for writing before the first read, and joins the group. Fails
 * when the group cannot be joined now; later failures are repaired by yk_join. */
static bool open_socket(struct live *live, struct yk_refusal *why)
{
    const struct yk_network *network = &live->snoop->access.network;
    struct in_addr address;
    int ifindex;

    if (!yk_access_find_interface(&live->snoop->access, &ifindex, &address, why) ||
        !yk_group_open(&live->group, network, yk_silence_mute, why)) {
        return false;
    }
    if (!yk_socket_join(&live->group.socket, ifindex, address)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: cannot join the group: %s; select the control network's interface "
                         "with --interface (see \"ip -br address\")",
                         yk_access_network(network), strerror(errno));
    }
    return true;
}

static int watch_signals(struct live *live)
{
    int error = 0;

    for (size_t i = 0; error == 0 && i < SIGNAL_COUNT; i++) {
        if (is_ignored(signal_numbers[i])) {
            continue;
        }
        error = uv_signal_init(&live->loop, &live->signals[i]);
        live->signals[i].data = live;
        error =
            error != 0 ? error : uv_signal_start(&live->signals[i], signalled, signal_numbers[i]);
    }
    return error;
}

static int watch_outputs(struct live *live)
{
    int error = 0;

    for (size_t i = 0; error == 0 && i < live->snoop->output_count; i++) {
        const struct yk_open_output *slot = &live->snoop->outputs[i];
        struct output_watch *watch = &live->watches[i];
        int fd = slot->output->descriptor != NULL ? slot->output->descriptor(slot->self) : -1;

        if (fd >= 0) {
            int flags = fcntl(fd, F_GETFL);

            watch->live = live;
            watch->slot = slot;
            error = yk_poll_open(&live->loop, &watch->poll, fd, watch, output_ready);
            fcntl(fd, F_SETFL, flags); /* the shell shares a terminal's flags */
        }
    }
    return error;
}

static bool open_handles(struct live *live, struct yk_refusal *why)
{
    const struct yk_group_callbacks callbacks = {
        .ready = readable, .datagram = on_datagram, .changed = network_changed};
    const struct yk_options *options = live->snoop->options;
    int error = uv_timer_init(&live->loop, &live->due);

    error = error != 0 ? error : uv_timer_init(&live->loop, &live->limit);
    live->due.data = live->limit.data = live;
    error = error != 0 ? error : watch_signals(live);
    error = error != 0 ? error : watch_outputs(live);
    error = error != 0 ? error : yk_wall_open(&live->wall, &live->loop, live, clock_stepped);
    if (error == 0 && options->listen_given) {
        uv_update_time(&live->loop); /* the time before the join does not count */
        error = uv_timer_start(&live->limit, when_over, options->listen / YK_MS, 0);
    }
    if (error != 0) {
        return yk_refuse(why, YK_EXIT_INTERNAL,
                         "event loop: %s; raise the open file limit (ulimit -n)",
                         uv_strerror(error));
    }
    return yk_group_start(&live->group, &live->loop, live, callbacks, why);
}

/* Closes what is open, also after a start that failed halfway. */
static void close_all(struct live *live)
{
    yk_handle_close(&live->due);
    yk_handle_close(&live->limit);
    yk_group_close(&live->group);
    for (size_t i = 0; i < YK_OUTPUTS_MAX; i++) {
        yk_handle_close(&live->watches[i].poll);
    }
    for (size_t i = 0; i < SIGNAL_COUNT; i++) {
        yk_handle_close(&live->signals[i]);
    }
    if (yk_handle_is_open(&live->wall.poll)) {
        yk_wall_close(&live->wall);
    }
    do { /* a pending uv_stop makes the first run return at once */
        uv_run(&live->loop, UV_RUN_DEFAULT);
    } while (uv_loop_close(&live->loop) == UV_EBUSY);
}

/* timeout(1) sends SIGTERM twice. Without libuv's handler the second one would end us before the
 * outputs have written their last lines. Ctrl-C still does. */
static void hold_sigterm(void)
{
    sigset_t held;

    sigemptyset(&held);
    sigaddset(&held, SIGTERM);
    sigprocmask(SIG_BLOCK, &held, NULL);
}

static bool run(struct live *live, struct yk_refusal *why)
{
    struct yk_snoop *snoop = live->snoop;

    if (!open_handles(live, why)) {
        return false;
    }
    snoop->started = true;
    if (snoop->access.auth.next
            .set) { /* it answers no request, so this is a rotation's only proof */
        yk_print_error("listening with %s", yk_key_text(&snoop->access.auth));
    }

    struct yk_timestamp start = yk_live_now();

    snoop->reception.listening_since = start.now;
    live->clock_offset = offset_of(start);
    yk_history_start(yk_snoop_history(snoop, start), start.now);
    pass(live, start);
    uv_run(&live->loop, UV_RUN_DEFAULT);
    snoop->diagnosed_at = 0; /* makes a last diagnosis, however short the run was */
    yk_group_read(&live->group, YK_SOCKET_BACKLOG); /* what arrived before the stop */
    pass(live, yk_live_now());
    if (snoop->over) {
        *why = snoop->why;
    }
    return !snoop->over;
}

bool yk_live_run(struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct live *live = yk_new(sizeof *live, why);
    bool good;

    if (live == NULL) {
        return false;
    }
    live->snoop = snoop;
    signal(SIGPIPE, SIG_IGN); /* a write to a closed pipe then fails and is reported */
    yk_log_init(YK_LOG_WARNING);
    good = uv_loop_init(&live->loop) == 0 ||
           yk_refuse(why, YK_EXIT_INTERNAL,
                     "cannot create the event loop; check the memory and open file limits");
    if (good) {
        good = open_socket(live, why) && run(live, why);
        hold_sigterm();
        close_all(live);
        snoop->reception.network_problem = ""; /* the text belonged to `live` */
    }
    free(live);
    return good;
}
