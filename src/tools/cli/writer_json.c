/* JSON lines for programs. Members may be added but never renamed; unknown values are null. */
#include "cli/pairing_result.h"
#include "cli/writer.h"
#include "diagnosis/decoding.h"
#include "diagnosis/wall.h"
#include "monitor/line.h"

static void result(FILE *out, const struct yk_request *operation)
{
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;
    bool authored = operation->authored > 0;
    struct yk_node_verdict verdict = yk_verdict_from_source(
        yk_peers_find(&operation->observer->site.peers, &operation->producer.id));
    struct yk_node_verdict own = yk_pairing_verdict(operation);

    yk_line_open(&line, bytes, sizeof bytes, "result");
    yk_line_name(&line, "op", yk_op_name(operation->options.op));
    yk_line_name(&line, "consumer", operation->consumer.id.text);
    yk_line_name(&line, "producer", operation->producer.id.text);
    if (authored) {
        yk_line_version(&line, &operation->intent.version);
    } else {
        yk_line_null(&line, "version");
    }
    yk_line_name(&line, "authored",
                 !authored                    ? ""
                 : operation->version_guessed ? "blind"
                                              : "known");
    yk_line_name(&line, "outcome", yk_outcome_name(operation->outcome));
    yk_line_name(&line, "reason", yk_request_reason(operation));
    yk_line_tile(&line, operation->options.tile);
    yk_line_name(&line, "state", yk_state_name(operation->state));
    yk_line_text(&line, "err", operation->consumer_heard && operation->has_err,
                 (struct yk_slice){(const uint8_t *)operation->err, operation->err_size});
    yk_line_unsigned(&line, "elapsed_ms", (operation->ended - operation->started) / YK_MS);
    if (verdict.fault != YK_FAULT_NONE) {
        yk_line_verdict(&line, verdict);
    }
    if (own.fault != YK_FAULT_NONE) {
        yk_line_verdict_as(&line, "screen_verdict", own);
    }
    yk_line_caution(&line, yk_pairing_caution(operation));
    yk_line_close(&line, out);
}

static void stream(struct yk_json_writer *line, const struct yk_stream_seen *seen)
{
    if (seen == NULL || !seen->is_known) {
        yk_line_null(line, "stream");
        return;
    }
    yk_json_key(line, "stream");
    yk_json_open(line, '{');
    yk_line_bool(line, "arrives", seen->arrives);
    if (seen->is_measured) {
#define NUMBER(name, help) yk_line_unsigned(line, #name, seen->name);
        YK_STREAM_NUMBERS(NUMBER)
#undef NUMBER
#define TEXT(name, size) yk_line_name(line, #name, seen->name);
        YK_STREAM_TEXTS(TEXT)
#undef TEXT
        yk_line_name(line, "second_sender", seen->second_sender);
    }
    yk_json_close(line, '}');
}

/* The box to check, and how many screens it affects. */
static void problem(struct yk_json_writer *line, const struct yk_problem *problem)
{
    const struct yk_peer *peer = problem != NULL ? problem->peer : NULL;

    if (problem == NULL) {
        yk_line_null(line, "problem");
        return;
    }
    yk_json_key(line, "problem");
    yk_json_open(line, '{');
    yk_line_name(line, "id", problem->id.text);
    yk_line_text(line, "name", peer != NULL,
                 peer != NULL ? yk_peer_text(peer).name : yk_slice_of(""));
    yk_line_name(line, "device", peer != NULL ? peer->traits.device : "");
    yk_line_name(line, "code", yk_fault_info(problem->fault)->code);
    yk_line_unsigned(line, "screens", problem->screen_count);
    yk_json_close(line, '}');
}

static void waiting(struct yk_json_writer *line, struct yk_pairing pairing)
{
    if (pairing.version.n == 0) {
        yk_line_null(line, "waiting");
        return;
    }
    yk_json_key(line, "waiting");
    yk_pairing_write(line, &pairing);
}

static void node(FILE *out, const struct yk_roster *roster, const struct yk_peer *peer)
{
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;
    struct yk_wall_report wall;
    struct yk_condition condition = yk_condition_of(&roster->context->observer->site.peers, peer);
    const struct yk_stream_seen *local_stream =
        roster->local != NULL ? yk_local_stream_of(roster->local, &peer->entry.id) : NULL;

    yk_line_open(&line, bytes, sizeof bytes, "node");
    yk_line_node(&line, peer, roster->now);
    if (peer->has_clock || local_stream != NULL) {
        yk_json_key(&line, "clock_ahead_ms");
        yk_json_signed(&line, local_stream != NULL ? 0 : peer->clock_ahead_ms);
    } else {
        yk_line_null(&line, "clock_ahead_ms");
    }
    stream(&line, local_stream);
    yk_line_verdict(&line, condition.verdict);
    problem(&line, yk_problem_of(&roster->problems, &peer->entry.id));
    yk_faults_write(&line, "warnings", condition.warnings);
    yk_line_name(&line, "playing", condition.playing.text);
    waiting(&line, yk_observer_waiting(roster->context->observer, &peer->entry.id));
    if (yk_wall_report(&wall, roster->problems.peers, peer) && wall.gaps > 0) {
        yk_line_bool(&line, "wall_incomplete", true);
    }
    yk_line_close(&line, out);
}

static void roster(FILE *out, const struct yk_roster *roster)
{
    for (size_t i = 0; i < roster->count; i++) {
        node(out, roster, roster->peers[i]);
    }
}

/* Writes a line for each check and a last one with the result. */
static void check(FILE *out, const struct yk_id *node, const struct yk_check *check)
{
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;

    yk_line_open(&line, bytes, sizeof bytes, "link");
    yk_line_name(&line, "consumer", node->text);
    yk_line_name(&line, "link", check->name);
    yk_line_name(&line, "verdict", yk_verdict_name(check->verdict));
    yk_line_name(&line, "text", check->text);
    yk_line_name(&line, "next", check->next);
    yk_line_close(&line, out);
}

static void checks(FILE *out, const struct yk_id *consumer, const struct yk_path_checks *checks,
                   const struct yk_problems *problems)
{
    const struct yk_check *last = &checks->checks[checks->count - 1];
    bool whole = last->verdict != YK_CHECK_BROKEN;
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;

    for (size_t i = 0; i < checks->count; i++) {
        check(out, consumer, &checks->checks[i]);
    }
    yk_line_open(&line, bytes, sizeof bytes, "why");
    yk_line_name(&line, "consumer", consumer->text);
    yk_line_bool(&line, "whole", whole);
    yk_line_name(&line, "broken", whole ? "" : last->name);
    yk_line_name(&line, "next", whole ? "" : last->next);
    yk_line_verdict(&line, checks->verdict);
    problem(&line, yk_problem_of(problems, consumer));
    yk_line_name(&line, "off", yk_off_name(checks->verdict.off));
    yk_line_bool(&line, "muted", checks->verdict.is_muted);
    yk_line_name(&line, "showing", checks->verdict.fallback.text);
    yk_faults_write(&line, "warnings", checks->warnings);
    yk_line_name(&line, "playing", checks->playing.text);
    waiting(&line, checks->waiting);
    if (checks->is_wall_incomplete) {
        yk_line_bool(&line, "wall_incomplete", true);
    }
    yk_line_close(&line, out);
}

static void screen(FILE *out, const struct yk_peers *peers, const struct yk_id *id, bool is_shown)
{
    static const char *const reasons[] = {[YK_UNSHOWN_UNKNOWN] = "",
                                          [YK_UNSHOWN_OFFLINE] = "device-offline",
                                          [YK_UNSHOWN_NO_BROWSER] = "no-browser",
                                          [YK_UNSHOWN_NO_OUTPUT] = "no-output",
                                          [YK_UNSHOWN_UNSUPPORTED] = "no-osd"};
    const struct yk_peer *peer = yk_peers_find(peers, id);
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;

    yk_line_open(&line, bytes, sizeof bytes, "screen");
    yk_line_name(&line, "id", id->text);
    yk_line_text(&line, "name", peer != NULL,
                 peer != NULL ? yk_peer_text(peer).name : yk_slice_of(""));
    yk_line_bool(&line, "shown", is_shown);
    if (!is_shown) {
        yk_line_name(&line, "reason", reasons[yk_unshown_of(peer)]);
    }
    yk_line_close(&line, out);
}

static void versions(FILE *out, const struct yk_part *parts, size_t count)
{
    uint8_t bytes[YK_LINE_MAX];
    struct yk_json_writer line;

    yk_line_open(&line, bytes, sizeof bytes, "version");
    for (size_t i = 0; i < count; i++) {
        yk_line_name(&line, parts[i].name, parts[i].version);
    }
    yk_line_close(&line, out);
}

const struct yk_writer yk_writer_json = {
    .result = result,
    .roster = roster,
    .check = check,
    .checks = checks,
    .screen = screen,
    .version = versions,
};
