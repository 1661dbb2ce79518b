#include "snooper/outputs.h"

#include <stdio.h>
#include <stdlib.h>

#include "command/print.h"
#include "monitor/line.h"
#include "monitor/words.h"
#include "snooper/conformance/conformance.h"
#include "snooper/output_json.h"

#define WORD_WIDTH 18 /* columns for a rule's id; the longest has 16 */

struct output {
    struct yk_conformance check;
    void *memory;
    unsigned restarts; /* those of the snooper that were handled */
};

static bool is_wanted(const struct yk_options *options)
{
    return options->check;
}

static bool open_output(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    uint32_t tracked = snoop->observer->site.peers.table.capacity;
    struct output *output = self;
    uint64_t seed;

    if (!yk_random(&seed, sizeof seed, why) ||
        (output->memory = yk_new(yk_conformance_memory(tracked), why)) == NULL) {
        return false;
    }
    yk_conformance_init(&output->check, output->memory, tracked, seed, &snoop->access.auth,
                        snoop->observer->now);
    output->check.is_of_capture = snoop->options->read != NULL;
    return true;
}

/* ---- violations */

static const char *severity_of(enum yk_rule rule)
{
    return yk_rule_is_note(rule) ? "note" : "violation";
}

static const char *prefix_of(enum yk_rule rule)
{
    return yk_rule_is_note(rule) ? "note: " : "";
}

static void print_line(const struct yk_violation *violation, struct yk_timestamp at)
{
    char clock[16], from[YK_FROM_TEXT_MAX];
    const char *check = violation->verified || violation->id.size == 0 ? "" : "?";

    yk_clock_text(clock, at);
    yk_print(stdout, "%s  %-*s %s%s%s%s  %s%s", clock, WORD_WIDTH,
             yk_rule_text(violation->rule)->word, violation->id.text, check,
             violation->id.size > 0 ? " " : "", yk_from_text(from, &violation->from),
             prefix_of(violation->rule), violation->detail);
}

static void print_json(const struct yk_violation *violation, struct yk_timestamp at)
{
    const struct yk_rule_text *rule = yk_rule_text(violation->rule);
    uint8_t bytes[YK_LINE_MAX];
    char from[YK_FROM_TEXT_MAX];
    struct yk_json_writer line;

    yk_line_open(&line, bytes, sizeof bytes, severity_of(violation->rule));
    yk_timestamp_json(&line, at);
    yk_line_name(&line, "rule", rule->word);
    yk_line_name(&line, "section", rule->section);
    yk_line_name(&line, "id", violation->id.text);
    yk_line_bool(&line, "verified", violation->verified);
    yk_line_name(&line, "from", yk_from_text(from, &violation->from));
    yk_line_name(&line, "detail", violation->detail);
    yk_line_close(&line, stdout);
}

static void print(const struct output *output, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    for (size_t i = 0; i < output->check.count; i++) {
        if (snoop->options->json) {
            print_json(&output->check.violations[i], at);
        } else {
            print_line(&output->check.violations[i], at);
        }
    }
}

static void pass_time(struct output *output, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    while (yk_conformance_deadline(&output->check) <= at.now) {
        yk_conformance_tick(&output->check, snoop->observer, at.now);
        print(output, snoop, at);
    }
}

static void on_frame(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_received_frame *received)
{
    struct output *output = self;

    if (output->restarts != snoop->restarts) {
        output->restarts = snoop->restarts;
        yk_conformance_restart(&output->check, at.now);
    }
    yk_conformance_receive(&output->check, snoop->observer, received);
    if (snoop->surplus == 0 || snoop->options->json) {
        print(output, snoop, at);
    } else if (snoop->surplus == 1) {
        yk_print(stdout, YK_SNOOP_SURPLUS);
    }
    pass_time(output, snoop, at);
}

static bool flush(void *self, const struct yk_snoop *snoop, struct yk_refusal *why)
{
    if (snoop->ended || snoop->feed != YK_FEED_FLOWING) {
        pass_time(self, snoop, snoop->passed);
    }
    return yk_snoop_flush_output(self, snoop, why);
}

/* ---- the totals */

static void sum_line(const struct output *output, const struct yk_snoop *snoop)
{
    const uint64_t *totals = output->check.totals;
    unsigned broken = 0;
    char sum[YK_REFUSAL_MAX];

    for (int rule = YK_RULE_NONE + 1; rule < YK_RULE_END; rule++) {
        const struct yk_rule_text *text = yk_rule_text((enum yk_rule)rule);

        if (totals[rule] > 0) {
            broken += yk_rule_is_note((enum yk_rule)rule) ? 0 : 1;
            yk_print(stdout, "%10llu x %-*s %s%s: %s", (unsigned long long)totals[rule], WORD_WIDTH,
                     text->word, prefix_of((enum yk_rule)rule), text->section, text->sentence);
        }
    }
    yk_snoop_sum(snoop, sum);
    yk_print(stdout, "%s", sum);
    if (snoop->reception.received == 0) {
        yk_print(stdout, "no frames received, so nothing was checked");
    } else if (broken == 0) {
        yk_print(stdout, "no violations of the %d rules in the received frames", YK_RULE_END - 1);
    } else {
        yk_print(stdout, "broken: %u of %d rules, %llu times", broken, YK_RULE_END - 1,
                 (unsigned long long)totals[YK_RULE_NONE]);
    }
}

static void write_totals(struct yk_json_writer *line, const char *key, const struct output *output,
                         bool of_notes)
{
    yk_json_key(line, key);
    yk_json_open(line, '{');
    for (int rule = YK_RULE_NONE + 1; rule < YK_RULE_END; rule++) {
        if (output->check.totals[rule] > 0 && yk_rule_is_note((enum yk_rule)rule) == of_notes) {
            yk_line_unsigned(line, yk_rule_text((enum yk_rule)rule)->word,
                             output->check.totals[rule]);
        }
    }
    yk_json_close(line, '}');
}

static void sum_json(const struct output *output, const struct yk_snoop *snoop)
{
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;

    yk_line_open(&line, bytes, sizeof bytes, "conformance");
    yk_line_unsigned(&line, "heard", snoop->reception.received);
    yk_line_unsigned(&line, "lost", snoop->reception.kernel_drops);
    yk_line_unsigned(&line, "not_kept", output->check.discarded);
    yk_line_unsigned(&line, "violations", output->check.totals[YK_RULE_NONE]);
    write_totals(&line, "rules", output, false);
    yk_line_unsigned(&line, "notes", output->check.notes);
    write_totals(&line, "note_rules", output, true);
    yk_line_close(&line, stdout);
}

static enum yk_exit close_output(void *self, const struct yk_snoop *snoop, struct yk_timestamp at)
{
    struct output *output = self;
    enum yk_exit status = YK_EXIT_OK;

    pass_time(output, snoop, at);
    if (snoop->started) {
        if (snoop->options->json) {
            sum_json(output, snoop);
        } else {
            sum_line(output, snoop);
        }
        if (snoop->reception.received == 0) {
            yk_print_error("--check: nothing was checked, because no frames to %s were received; "
                           "check --group, --port and %s",
                           yk_access_network(&snoop->access.network),
                           snoop->options->read != NULL ? "the capture" : "--interface");
        }
        if (snoop->options->read != NULL && output->check.totals[YK_RULE_REPEATED] > 0) {
            yk_print_error(
                "%s: if it was merged from hosts whose clocks differ by a second or more, "
                "that explains seq-repeated; align the files with editcap -t",
                snoop->options->read);
        }
        status = output->check.totals[YK_RULE_NONE] > 0 ? YK_EXIT_NO : YK_EXIT_OK;
    }
    free(output->memory);
    return status;
}

const struct yk_output yk_output_check = {
    .is_wanted = is_wanted,
    .size = sizeof(struct output),
    .open = open_output,
    .received = on_frame,
    .flush = flush,
    .close = close_output,
};

/* ---- the list of rules */

static void list_json(enum yk_rule rule)
{
    const struct yk_rule_text *text = yk_rule_text(rule);
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;

    yk_line_open(&line, bytes, sizeof bytes, "rule");
    yk_line_name(&line, "rule", text->word);
    yk_line_name(&line, "section", text->section);
    yk_line_name(&line, "sentence", text->sentence);
    yk_line_name(&line, "severity", severity_of(rule));
    yk_line_close(&line, stdout);
}

void yk_check_list(bool json)
{
    for (int rule = YK_RULE_NONE + 1; rule < YK_RULE_END; rule++) {
        const struct yk_rule_text *text = yk_rule_text((enum yk_rule)rule);

        if (json) {
            list_json((enum yk_rule)rule);
        } else {
            printf("%-*s %s%s: %s\n", WORD_WIDTH, text->word, prefix_of((enum yk_rule)rule),
                   text->section, text->sentence);
        }
    }
}
