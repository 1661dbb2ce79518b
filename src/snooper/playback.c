#include "snooper/playback.h"

#include <poll.h>
#include <signal.h>
#include <string.h>

#include "command/print.h"
#include "snooper/capture.h"

#define FLUSH_EVERY 64  /* datagrams after which the outputs are flushed */
#define CHECK_EVERY 500 /* milliseconds between checks of the screen's size */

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

/* SIGINT and SIGTERM end the reading; what was read until then is still shown. */
static void catch_signals(void)
{
    struct sigaction action = {.sa_handler = interrupt};

    sigemptyset(&action.sa_mask);
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    signal(SIGPIPE, SIG_IGN);
}

static void receive(struct yk_snoop *snoop, const struct yk_captured *captured,
                    struct yk_timestamp at)
{
    if (captured->stepped) {
        yk_observer_wall(snoop->observer, captured->wall);
    }
    if (snoop->reception.received % FLUSH_EVERY == 0 || yk_snoop_deadline(snoop) <= at.now) {
        yk_snoop_pass(snoop, at);
    }
    yk_snoop_receive(snoop, &captured->datagram, at);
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

static bool is_time_over(const struct yk_snoop *snoop, yk_time first, yk_time now)
{
    const struct yk_options *options = snoop->options;

    return options->listen_given && now - first > options->listen;
}

bool yk_playback_run(struct yk_snoop *snoop, const char *path, struct yk_timestamp *at,
                     struct yk_refusal *why)
{
    struct yk_capture_group group = {.port = snoop->access.network.port};
    struct yk_capture_reader *reader;
    struct yk_captured captured;
    enum yk_capture_result result;
    yk_time first = 0;

    memcpy(group.ip, snoop->access.network.group, sizeof group.ip);
    reader = yk_capture_open(path, group, why);
    if (reader == NULL) {
        return false;
    }
    catch_signals();
    snoop->started = true;
    while ((result = yk_capture_next(reader, &captured, why)) == YK_CAPTURE_DATAGRAM &&
           interrupted == 0 && !snoop->over) {
        first = snoop->reception.received == 0 ? captured.now : first;
        if (is_time_over(snoop, first, captured.now)) {
            break;
        }
        *at = (struct yk_timestamp){captured.now, captured.wall.unix_ns +
                                                      (int64_t)(captured.now - captured.wall.at)};
        receive(snoop, &captured, *at);
    }
    snoop->ended = true;
    yk_snoop_pass(snoop, *at);
    print_counts(yk_capture_counts(reader), snoop, path);
    yk_capture_close(reader);
    if (snoop->over) {
        *why = snoop->why;
    }
    return !snoop->over && result != YK_CAPTURE_BROKEN;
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

void yk_playback_stay(struct yk_snoop *snoop, struct yk_timestamp at)
{
    const struct yk_open_output *screen = screen_of(snoop);
    bool wanted = screen != NULL && snoop->ended;

    while (wanted && interrupted == 0 && !snoop->over) {
        struct pollfd keys = {.fd = screen->output->descriptor(screen->self), .events = POLLIN};

        if (poll(&keys, 1, CHECK_EVERY) > 0) {
            wanted = screen->output->ready(screen->self, snoop, at);
        }
        yk_snoop_pass(snoop, at);
    }
}
