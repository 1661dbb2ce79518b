#include "snooper/snoop.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "command/output.h"
#include "command/print.h"
#include "core/wire/times.h"

#define NOTICE_PAUSE (2 * YK_SECOND) /* time between two notices about losses */
#define DIAGNOSIS_PAUSE YK_SECOND    /* time between two diagnoses */

static struct yk_timestamp back_to(yk_time then, struct yk_timestamp at)
{
    return (struct yk_timestamp){then, at.unix_ns - (int64_t)(at.now - then)};
}

static void report(void *owner, const struct yk_history_entry *entry)
{
    const struct yk_snoop *snoop = owner;

    for (size_t i = 0; i < snoop->output_count; i++) {
        const struct yk_open_output *slot = &snoop->outputs[i];

        if (slot->output->reported != NULL) {
            slot->output->reported(slot->self, snoop, back_to(entry->now, snoop->history_at),
                                   entry);
        }
    }
}

/* Precedes each call of the observer, so that a recording gives the same history. */
static void pass_history(struct yk_snoop *snoop, struct yk_timestamp at)
{
    snoop->history_at = at;
    while (yk_history_deadline(snoop->history) <= at.now) {
        yk_history_tick(snoop->history);
    }
}

struct yk_history *yk_snoop_history(struct yk_snoop *snoop, struct yk_timestamp at)
{
    pass_history(snoop, at);
    return snoop->history;
}

bool yk_snoop_open(struct yk_snoop *snoop, const struct yk_options *options,
                   const struct yk_output *const *outputs, size_t count, struct yk_timestamp start,
                   struct yk_refusal *why)
{
    memset(snoop, 0, sizeof *snoop);
    snoop->options = options;
    snoop->reception.network = &snoop->access.network;
    snoop->reception.network_problem = "";
    if (!yk_access_read(&snoop->access, options, why)) {
        return false;
    }
    snoop->observer =
        yk_access_observe(&snoop->access, options->tracked, start.unix_ns, start.now, why);
    if (snoop->observer == NULL) {
        return false;
    }
    snoop->history = yk_history_new(snoop->observer, report, snoop);
    if (snoop->history == NULL) {
        return yk_refuse(why, YK_EXIT_INTERNAL, "out of memory; lower --tracked");
    }
    for (size_t i = 0; i < count && snoop->output_count < YK_OUTPUTS_MAX; i++) {
        struct yk_open_output *slot = &snoop->outputs[snoop->output_count];

        if (!outputs[i]->is_wanted(options)) {
            continue;
        }
        slot->output = outputs[i];
        slot->self = yk_new(outputs[i]->size, why);
        if (slot->self == NULL ||
            (outputs[i]->open != NULL && !outputs[i]->open(slot->self, snoop, why))) {
            free(slot->self);
            return false;
        }
        snoop->output_count++;
    }
    return true;
}

enum yk_exit yk_snoop_close(struct yk_snoop *snoop, struct yk_timestamp at)
{
    enum yk_exit status = YK_EXIT_OK;

    for (size_t i = 0; i < snoop->output_count; i++) {
        const struct yk_open_output *slot = &snoop->outputs[i];
        enum yk_exit its =
            slot->output->close != NULL ? slot->output->close(slot->self, snoop, at) : YK_EXIT_OK;

        free(slot->self);
        status = status == YK_EXIT_OK ? its : status;
    }
    yk_auth_fini(&snoop->access.auth);
    free(snoop->history);
    free(snoop->observer);
    return status;
}

static void report_changes(struct yk_snoop *snoop, struct yk_timestamp at)
{
    const struct yk_observer *observer = snoop->observer;

    for (size_t i = 0; i < snoop->output_count; i++) {
        const struct yk_open_output *slot = &snoop->outputs[i];

        for (size_t j = 0; slot->output->changed != NULL && j < observer->change_count; j++) {
            slot->output->changed(slot->self, snoop, at, &observer->changes[j]);
        }
    }
}

/* Prints only causes of silence. The others are shown with their nodes or were printed already. */
static void print_finding(void *owner, enum yk_cause cause, bool has_begun, const char *text)
{
    (void)owner;
    (void)has_begun;
    if (yk_cause_explains_silence(cause) && cause != YK_CAUSE_NETWORK) {
        yk_print_error("%s", text);
    }
}

bool yk_snoop_diagnosis_is_due(const struct yk_snoop *snoop, yk_time now)
{
    return now >= snoop->diagnosed_at + DIAGNOSIS_PAUSE || snoop->ended ||
           snoop->feed == YK_FEED_STALLED;
}

static void print_findings(struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct yk_findings findings;

    if (yk_snoop_diagnosis_is_due(snoop, at.now)) {
        snoop->diagnosed_at = at.now;
        if (snoop->options->history && yk_history_is_in_gap(snoop->history)) {
            return; /* its mark explains the silence */
        }
        yk_reception_diagnose(&snoop->reception, &snoop->observer->site, at.now, &findings);
        yk_findings_follow(&snoop->reported, &findings, snoop, print_finding);
    }
}

static void count_refused(struct yk_snoop *snoop, enum yk_drop verdict, yk_time now)
{
    snoop->surplus = 0;
    if (verdict == YK_DROP_NONE || snoop->reception.listening_since == 0) {
        return;
    }
    if (now >= snoop->minute + 60 * YK_SECOND) {
        snoop->minute = now;
        snoop->refused = 0;
    }
    if (++snoop->refused > YK_SNOOP_REFUSED_MAX) {
        snoop->surplus = snoop->refused - YK_SNOOP_REFUSED_MAX;
    }
}

void yk_snoop_restart(struct yk_snoop *snoop)
{
    yk_replay_expire(&snoop->observer->site.receiver.replay, YK_TIME_NEVER, UINT_MAX);
    snoop->restarts++;
}

void yk_snoop_receive(struct yk_snoop *snoop, const struct yk_datagram *datagram,
                      struct yk_timestamp at)
{
    struct yk_received_frame received;

    snoop->reception.received++;
    pass_history(snoop, at);
    yk_observer_receive(snoop->observer, datagram->bytes, datagram->from, at.now, &received);
    count_refused(snoop, received.verdict, at.now);
    for (size_t i = 0; i < snoop->output_count; i++) {
        const struct yk_open_output *slot = &snoop->outputs[i];

        if (slot->output->received != NULL) {
            slot->output->received(slot->self, snoop, at, &received);
        }
    }
    report_changes(snoop, at);
    yk_history_follow(snoop->history, &received);
}

/* Prints what was lost and therefore not shown. */
static void print_losses(struct yk_snoop *snoop, yk_time now)
{
    uint64_t discarded = yk_observer_discarded(snoop->observer);

    if (now < snoop->notices_due) {
        return;
    }
    if (snoop->reception.kernel_drops != snoop->drops_printed) {
        yk_print_error("%llu datagrams were lost: receive buffer full (%d bytes); raise "
                       "net.core.rmem_max, or reduce output with -q",
                       (unsigned long long)snoop->reception.kernel_drops,
                       snoop->reception.receive_buffer);
        snoop->drops_printed = snoop->reception.kernel_drops;
        snoop->notices_due = now + NOTICE_PAUSE;
    }
    if (discarded != snoop->discarded_reported) {
        yk_print_error(
            "%llu nodes and operations were evicted: the limit is %u of each; raise --tracked",
            (unsigned long long)discarded, snoop->observer->site.peers.table.capacity);
        snoop->discarded_reported = discarded;
        snoop->notices_due = now + NOTICE_PAUSE;
    }
}

void yk_snoop_pass(struct yk_snoop *snoop, struct yk_timestamp at)
{
    while (yk_observer_deadline(snoop->observer) <= at.now) {
        yk_time due = yk_observer_deadline(snoop->observer);
        struct yk_timestamp timestamp = due > snoop->observer->now ? back_to(due, at) : at;

        pass_history(snoop, timestamp);
        yk_observer_tick(snoop->observer, timestamp.now);
        report_changes(snoop, timestamp);
        yk_history_follow(snoop->history, NULL);
    }
    pass_history(snoop, at);
    snoop->passed = at;
    print_losses(snoop, at.now);
    print_findings(snoop, at);
    for (size_t i = 0; i < snoop->output_count && !snoop->over; i++) {
        const struct yk_open_output *slot = &snoop->outputs[i];

        snoop->over =
            slot->output->flush != NULL && !slot->output->flush(slot->self, snoop, &snoop->why);
    }
}

yk_time yk_snoop_deadline(const struct yk_snoop *snoop)
{
    yk_time due =
        yk_earlier(yk_observer_deadline(snoop->observer), yk_history_deadline(snoop->history));
    yk_time look = snoop->diagnosed_at + DIAGNOSIS_PAUSE; /* also when nothing is received */

    due = look < due ? look : due;
    for (size_t i = 0; i < snoop->output_count; i++) {
        const struct yk_open_output *slot = &snoop->outputs[i];

        if (slot->output->deadline != NULL) {
            yk_time its = slot->output->deadline(slot->self);

            due = its < due ? its : due;
        }
    }
    return due;
}

bool yk_snoop_flush_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    int error = yk_output_flush();

    (void)self;
    (void)snoop;
    if (error != 0) {
        return yk_refuse(
            why, YK_EXIT_INTERNAL,
            "standard output: cannot be written (%s); the pipe is closed or the disk is full",
            strerror(error));
    }
    return true;
}

void yk_snoop_sum(const struct yk_snoop *snoop, char *out)
{
    const uint64_t *drops = snoop->observer->site.receiver.drops;
    unsigned long long dropped = snoop->reception.received - drops[YK_DROP_NONE];
    const char *between = " (";

    snprintf(out, YK_REFUSAL_MAX, "%llu frames: %llu accepted, %llu dropped",
             (unsigned long long)snoop->reception.received, (unsigned long long)drops[YK_DROP_NONE],
             dropped);
    for (int drop = YK_DROP_NONE + 1; drop < YK_DROP_END; drop++) {
        if (drops[drop] > 0) {
            yk_append(out, YK_REFUSAL_MAX, between, "%llu %s", (unsigned long long)drops[drop],
                      yk_drop_name((enum yk_drop)drop));
            between = ", ";
        }
    }
    yk_append(out, YK_REFUSAL_MAX, dropped > 0 ? ")" : "",
              "; %llu lost to buffer overflow; %llu nodes and operations evicted",
              (unsigned long long)snoop->reception.kernel_drops,
              (unsigned long long)yk_observer_discarded(snoop->observer));
}
