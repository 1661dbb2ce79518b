#include "monitor/change_json.h"

#include <inttypes.h>
#include <stdio.h>

#include "diagnosis/label.h"
#include "monitor/history_words.h"
#include "monitor/line.h"

/* Unix time in seconds with microseconds. Written as digits, as a double would round it. */
void yk_timestamp_json(struct yk_json_writer *line, struct yk_timestamp at)
{
    int64_t microseconds = at.unix_ns > 0 ? at.unix_ns / 1000 : 0;
    char text[32];

    snprintf(text, sizeof text, "%" PRId64 ".%06" PRId64, microseconds / 1000000,
             microseconds % 1000000);
    yk_json_key(line, "time");
    yk_json_raw(line, yk_slice_of(text));
}

static void write_sender(struct yk_json_writer *line, const char *key,
                         struct yk_origin_parts sender)
{
    if (sender.program != NULL) {
        yk_json_key(line, key);
        yk_json_open(line, '{');
        yk_line_name(line, "program", sender.program);
        yk_line_name(line, "name", sender.name);
        yk_json_close(line, '}');
    }
}

void yk_operation_members(struct yk_json_writer *line, const struct yk_operation *operation,
                          yk_time now)
{
    yk_line_name(line, "op", yk_op_name(operation->op));
    yk_line_name(line, "consumer", operation->consumer.text);
    yk_line_name(line, "producer", operation->producer.text);
    yk_line_version(line, &operation->version);
    yk_line_name(line, "outcome", yk_operation_outcome_name(operation->outcome));
    yk_line_name(line, "reason", yk_reason_name(operation->reason));
    yk_line_name(line, "sender", operation->sender.text);
    write_sender(line, "sent_by", yk_origin_parse(operation->sender.text));
    yk_line_unsigned(line, "intents", operation->intents);
    if (operation->asked == 0) { /* only its acknowledgment was received */
        yk_line_null(line, "age_ms");
    } else {
        yk_line_unsigned(line, "age_ms", (now - operation->asked) / YK_MS);
    }
}

static void write_peer(struct yk_json_writer *line, const struct yk_observer *observer,
                       const struct yk_id *id, yk_time now)
{
    const struct yk_peer *peer = yk_peers_find(&observer->site.peers, id);

    if (peer != NULL) {
        yk_line_node(line, peer, now);
    }
}

/* Marks changes that no node announced but the observer concluded. */
static void write_detail(struct yk_json_writer *line, const struct yk_observer *observer,
                         const struct yk_change *change)
{
    yk_time now = observer->now;

    yk_json_key(line, "detail");
    if (change->kind == YK_CHANGE_EVENT) {
        yk_json_raw(line, change->detail);
        return;
    }
    yk_json_open(line, '{');
    switch (change->kind) {
    case YK_CHANGE_NODE_NEW:
        write_peer(line, observer, &change->id, now);
        break;
    case YK_CHANGE_OPERATION:
        yk_operation_members(line, &change->operation, now);
        break;
    case YK_CHANGE_STATE:
        yk_line_name(line, "former", yk_state_name(change->former));
        yk_line_name(line, "state", yk_state_name(change->state));
        break;
    case YK_CHANGE_NODE_GONE:
    case YK_CHANGE_LOST:
    case YK_CHANGE_RETURNED:
    case YK_CHANGE_EVENT:
        break;
    }
    yk_json_close(line, '}');
}

void yk_change_members(struct yk_json_writer *line, const struct yk_observer *observer,
                       struct yk_timestamp at, const struct yk_change *change)
{
    yk_timestamp_json(line, at);
    yk_line_text(line, "what", true, yk_change_name(change));
    yk_line_name(line, "id", change->id.text);
    write_sender(line, "sent_by", yk_origin_parse(change->id.text));
    yk_line_bool(line, "said", change->kind == YK_CHANGE_EVENT);
    write_detail(line, observer, change);
}

void yk_history_members(struct yk_json_writer *line, const struct yk_site *site,
                        struct yk_timestamp at, const struct yk_history_entry *entry,
                        const char *what)
{
    char text[YK_HISTORY_TEXT_MAX];

    yk_timestamp_json(line, at);
    yk_line_name(line, "what", what);
    yk_line_name(line, "id", entry->id.text);
    yk_line_bool(line, "said", false);
    yk_json_key(line, "detail");
    yk_json_open(line, '{');
    yk_line_name(line, "text", yk_history_text(text, site, entry));
    yk_line_name(line, "code",
                 entry->fault != YK_FAULT_NONE ? yk_fault_info(entry->fault)->code : "");
    write_sender(line, "by", entry->by);
    if (entry->is_meanwhile) {
        yk_line_bool(line, "meanwhile", true);
    }
    if (entry->has_restarted) {
        yk_line_bool(line, "restarted", true);
    }
    if (entry->is_unclean) {
        yk_line_bool(line, "unclean", true);
    }
    if (entry->peer != NULL) {
        yk_json_key(line, "node");
        yk_json_open(line, '{');
        yk_line_node(line, entry->peer, entry->now);
        yk_line_verdict(line, entry->condition.verdict);
        yk_json_close(line, '}');
    } else if (entry->operation != NULL) {
        yk_json_key(line, "operation");
        yk_json_open(line, '{');
        yk_operation_members(line, entry->operation, entry->now);
        yk_json_close(line, '}');
    }
    yk_json_close(line, '}');
}

void yk_mark_members(struct yk_json_writer *line, const struct yk_site *site,
                     struct yk_timestamp at, const struct yk_history_entry *mark)
{
    char text[YK_HISTORY_TEXT_MAX];

    yk_timestamp_json(line, at);
    yk_line_name(line, "what", yk_history_kind_name(mark->kind));
    yk_json_key(line, "detail");
    yk_json_open(line, '{');
    yk_line_name(line, "text", yk_history_text(text, site, mark));
    yk_line_name(line, "cause", yk_gap_cause_name(mark->gap));
    if (mark->duration > 0) {
        yk_line_unsigned(line, "duration_ms", mark->duration / YK_MS);
    }
    yk_json_close(line, '}');
}
