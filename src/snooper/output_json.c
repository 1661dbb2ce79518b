#include "snooper/output_json.h"

#include <stdio.h>
#include <string.h>

#include "base/escape.h"
#include "monitor/history_words.h"
#include "monitor/line.h"
#include "snooper/outputs.h"

const char *yk_from_text(char out[YK_FROM_TEXT_MAX], const struct yk_address *from)
{
    snprintf(out, YK_FROM_TEXT_MAX, "%u.%u.%u.%u:%u", from->ip[0], from->ip[1], from->ip[2],
             from->ip[3], from->port);
    return out;
}

static struct yk_slice finish(struct yk_json_writer *line)
{
    yk_json_close(line, '}');
    return (struct yk_slice){line->out, line->size};
}

static void write_hex(struct yk_json_writer *line, const char *name, struct yk_slice raw)
{
    char text[2 * (YK_FRAME_MAX + 1)];
    size_t size = raw.size < sizeof text / 2 ? raw.size : sizeof text / 2;

    yk_hex_digits(text, raw.data, size);
    yk_line_text(line, name, true, (struct yk_slice){(const uint8_t *)text, 2 * size});
}

struct yk_slice yk_frame_json(uint8_t bytes[YK_SNOOP_LINE_MAX], struct yk_timestamp at,
                              const struct yk_received_frame *received)
{
    bool is_object = received->canonical.size > 0 && received->canonical.data[0] == '{';
    struct yk_json_writer line;
    char from[YK_FROM_TEXT_MAX];

    yk_line_open(&line, bytes, YK_SNOOP_LINE_MAX, "frame");
    yk_timestamp_json(&line, at);
    yk_line_name(&line, "from", yk_from_text(from, &received->from));
    yk_line_unsigned(&line, "size", received->raw.size);
    yk_line_name(&line, "verdict",
                 received->verdict == YK_DROP_NONE ? "accept" : yk_drop_name(received->verdict));
    yk_line_bool(&line, "trusted", received->trusted);
    yk_line_name(&line, "key", received->key);
    if (is_object) {
        yk_line_bool(&line, "canonical", received->is_canonical);
        yk_json_key(&line, "frame");
        yk_json_raw(&line, received->canonical);
        yk_line_null(&line, "raw");
    } else {
        yk_line_bool(&line, "canonical", false);
        yk_line_null(&line, "frame");
        write_hex(&line, "raw", received->raw);
    }
    return finish(&line);
}

struct yk_slice yk_change_json(uint8_t bytes[YK_SNOOP_LINE_MAX], const struct yk_snoop *snoop,
                               struct yk_timestamp at, const struct yk_change *change)
{
    struct yk_json_writer line;

    yk_line_open(&line, bytes, YK_SNOOP_LINE_MAX, "change");
    yk_change_members(&line, snoop->observer, at, change);
    return finish(&line);
}

/* ---- the output */

static bool is_wanted(const struct yk_options *options)
{
    return options->json && !options->check && !options->media;
}

static void print(struct yk_slice line)
{
    yk_escape_json(stdout, (const char *)line.data, line.size);
    putchar('\n');
}

static void on_frame(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_received_frame *received)
{
    uint8_t bytes[YK_SNOOP_LINE_MAX];

    (void)self;
    if (!snoop->options->quiet && !snoop->options->history) {
        print(yk_frame_json(bytes, at, received));
    }
}

static void changed(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                    const struct yk_change *change)
{
    uint8_t bytes[YK_SNOOP_LINE_MAX];

    (void)self;
    if (!snoop->options->history) {
        print(yk_change_json(bytes, snoop, at, change));
    }
}

static void reported(void *self, const struct yk_snoop *snoop, struct yk_timestamp at,
                     const struct yk_history_entry *entry)
{
    uint8_t bytes[YK_SNOOP_LINE_MAX + 6 * YK_HISTORY_TEXT_MAX]; /* an escape takes six bytes */
    struct yk_json_writer line;

    (void)self;
    if (snoop->options->history && yk_history_is_mark(entry)) {
        yk_line_open(&line, bytes, sizeof bytes, "mark");
        yk_mark_members(&line, &snoop->observer->site, at, entry);
        print(finish(&line));
    } else if (snoop->options->history || entry->changes_condition) {
        yk_line_open(&line, bytes, sizeof bytes, "change");
        yk_history_members(&line, &snoop->observer->site, at, entry,
                           snoop->options->history ? yk_history_kind_name(entry->kind)
                                                   : "condition");
        print(finish(&line));
    }
}

const struct yk_output yk_output_json = {
    .is_wanted = is_wanted,
    .received = on_frame,
    .changed = changed,
    .reported = reported,
    .flush = yk_snoop_flush_output,
};
