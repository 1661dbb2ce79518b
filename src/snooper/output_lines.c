#include "snooper/outputs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/columns.h"
#include "base/escape.h"
#include "command/print.h"
#include "monitor/history_words.h"
#include "monitor/words.h"
#include "snooper/output_json.h"
#include "snooper/severity.h"

/* Longer texts push the rest to the right. */
#define ORIGIN_COLUMNS 12
#define LABEL_COLUMNS 24

static const char *const severities[] = {
    [YK_SEVERITY_PLAIN] = "",        [YK_SEVERITY_FAINT] = "\033[2m",
    [YK_SEVERITY_GOOD] = "\033[32m", [YK_SEVERITY_WAITING] = "\033[33m",
    [YK_SEVERITY_BAD] = "\033[31m",  [YK_SEVERITY_STRONG] = "\033[1m",
};

struct output {
    bool colours;
    bool dated; /* lines have the date: a capture may be of any day */
};

/* Uses colours only on a terminal, and not when NO_COLOR is set. */
static bool wants_colours(void)
{
    const char *terminal = getenv("TERM");
    const char *refused = getenv("NO_COLOR");

    return isatty(STDOUT_FILENO) == 1 && terminal != NULL && strcmp(terminal, "dumb") != 0 &&
           (refused == NULL || refused[0] == '\0');
}

static bool is_wanted(const struct yk_options *options)
{
    return !options->json && options->topology == YK_TOPOLOGY_NONE && !options->check &&
           !options->media && !options->top;
}

static bool open_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    struct output *output = self;

    (void)why;
    output->colours = wants_colours();
    output->dated = snoop->options->read != NULL;
    return true;
}

/* Prints "TIME VERDICT ORIGIN TYPE WORDS". Texts from the network are escaped already, or cannot
 * contain control characters. */
static void print(const struct output *output, enum yk_severity severity, struct yk_timestamp at,
                  const char *verdict, const char *origin, const char *type, const char *words)
{
    bool colour = output->colours && severity != YK_SEVERITY_PLAIN;
    char clock[28];

    if (output->dated) {
        yk_date_words(clock, at);
    } else {
        yk_clock_text(clock, at);
    }
    printf("%s%s  %-4s  %-*s  %-4s  %s%s\n", colour ? severities[severity] : "", clock, verdict,
           ORIGIN_COLUMNS, origin, type, words, colour ? "\033[0m" : "");
}

/* Prints a frame. Without a readable origin it shows the sender's address. */
static void on_frame(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_received_frame *received)
{
    const char *verdict = received->verdict == YK_DROP_NONE ? "" : yk_drop_name(received->verdict);
    enum yk_severity severity = yk_severity_of_frame(received);
    char words[YK_TEXT_MAX_BYTES];

    if (snoop->options->quiet || snoop->options->history) {
        return;
    }
    if (snoop->surplus == 1) {
        print(self, YK_SEVERITY_BAD, at, "", "", "*", YK_SNOOP_SURPLUS);
    }
    if (snoop->surplus > 0) {
        return;
    }
    yk_frame_text(words, received);
    if (received->has_envelope) {
        print(self, severity, at, verdict, received->frame.origin.text,
              yk_type_name(received->frame.type), words);
    } else {
        char from[YK_FROM_TEXT_MAX];

        print(self, severity, at, verdict, yk_from_text(from, &received->from), "?", words);
    }
}

/* Prints a change. An event has its own frame, whose line is shown already unless --quiet hides
 * frames. */
static void changed(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                    const struct yk_change *change)
{
    char words[YK_TEXT_MAX_BYTES];

    if (!snoop->options->history && (snoop->options->quiet || change->kind != YK_CHANGE_EVENT)) {
        yk_change_text(words, snoop->observer, change);
        print(self, yk_severity_of_change(change), at, "", change->id.text, "*", words);
    }
}

/* Prints "DATE TIME NODE WORDS". */
static void print_history(const struct output *output, enum yk_severity severity,
                          struct yk_timestamp at, const char *label, const char *words)
{
    bool colour = output->colours && severity != YK_SEVERITY_PLAIN;
    char date[28], node[YK_ESCAPED_MAX(YK_LABEL_MAX)];
    size_t columns;

    yk_date_words(date, at);
    yk_escape(node, sizeof node, label, strlen(label));
    columns = yk_columns(node, strlen(node));
    printf("%s%.19s  %s%*s  %s%s\n", colour ? severities[severity] : "", date, node,
           columns < LABEL_COLUMNS ? (int)(LABEL_COLUMNS - columns) : 0, "", words,
           colour ? "\033[0m" : "");
}

static void reported(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_history_entry *entry)
{
    const struct yk_site *site = &snoop->observer->site;
    char label[YK_LABEL_MAX], text[YK_HISTORY_TEXT_MAX], words[YK_ESCAPED_MAX(sizeof text)];

    yk_history_text(text, site, entry);
    yk_escape(words, sizeof words, text, strlen(text));
    if (snoop->options->history) {
        print_history(self, yk_severity_of_entry(entry), at, yk_history_label(label, site, entry),
                      words);
    } else if (entry->changes_condition) {
        print(self, yk_severity_of_entry(entry), at, "", entry->id.text, "*", words);
    }
}

static void print_sum(const struct yk_snoop *snoop)
{
    char sum[YK_REFUSAL_MAX];

    fflush(stdout);
    yk_snoop_sum(snoop, sum);
    yk_print_error("%s", sum);
    if (snoop->reception.received == 0 && snoop->options->read == NULL) {
        yk_print_error("no traffic received at %s; check the cable and --interface, and that "
                       "agents are running",
                       yk_access_network(&snoop->access.network));
    }
}

static enum yk_exit close_output(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    (void)self;
    (void)at;
    if (snoop->started) {
        print_sum(snoop);
    }
    return YK_EXIT_OK;
}

const struct yk_output yk_output_lines = {
    .is_wanted = is_wanted,
    .size = sizeof(struct output),
    .open = open_output,
    .received = on_frame,
    .changed = changed,
    .reported = reported,
    .flush = yk_snoop_flush_output,
    .close = close_output,
};
