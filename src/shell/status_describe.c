#include "shell/status_describe.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/build.h"
#include "base/owner.h"
#include "monitor/status.h"

static json_t *text_or_null(struct yk_slice text, bool there)
{
    return there ? json_stringn((const char *)text.data, text.size) : json_null();
}

static json_t *string_or_null(const char *text)
{
    return text[0] != 0 ? json_string(text) : json_null();
}

static json_t *describe_version(const struct yk_version *version)
{
    return json_pack("[I,s]", (json_int_t)version->n, version->author.text);
}

static json_t *describe_pairing(const struct yk_pairing *pairing)
{
    return json_pack("{s:o,s:o}", "producer", string_or_null(pairing->producer.text), "version",
                     describe_version(&pairing->version));
}

/* True when the value contains a real number. The recursion is limited by the nesting that a
 * frame may have. */
static bool has_real(const json_t *value)
{
    const char *name;
    json_t *member;
    size_t index;

    json_object_foreach ((json_t *)value, name, member) {
        if (has_real(member)) {
            return true;
        }
    }
    json_array_foreach (value, index, member) {
        if (has_real(member)) {
            return true;
        }
    }
    return json_is_real(value);
}

json_t *yk_status_media(struct yk_slice media, bool *whole)
{
    json_t *object = json_loadb((const char *)media.data, media.size, JSON_ALLOW_NUL, NULL);

    *whole = object != NULL && !has_real(object);
    return object != NULL ? object : json_null();
}

static void add_media(json_t *node, struct yk_slice media)
{
    bool whole = true;

    json_object_set_new(node, "media",
                        media.size == 0 ? json_null() : yk_status_media(media, &whole));
    if (!whole) {
        json_object_set_new(node, "media_text", text_or_null(media, true));
    }
}

static json_t *describe_evidence(struct yk_slice evidence)
{
    return evidence.size == 0 ? json_null()
                              : json_pack("{s:o}", "detail", text_or_null(evidence, true));
}

static void write_ip(char out[16], const uint8_t ip[4])
{
    snprintf(out, 16, "%u.%u.%u.%u", ip[0], ip[1], ip[2], ip[3]);
}

static json_t *describe_stream(const struct yk_stream_seen *stream)
{
    json_t *object;

    if (!stream->is_known) {
        return json_null();
    }
    object = json_pack("{s:b}", "arrives", stream->arrives);
    if (stream->is_measured) {
#define NUMBER(name, help) \
    json_object_set_new(object, #name, json_integer((json_int_t)stream->name));
        YK_STREAM_NUMBERS(NUMBER)
#undef NUMBER
#define TEXT(name, size) json_object_set_new(object, #name, string_or_null(stream->name));
        YK_STREAM_TEXTS(TEXT)
#undef TEXT
        json_object_set_new(object, "second_sender", string_or_null(stream->second_sender));
    }
    return object;
}

/* True when this node has sent nothing for so long that other nodes consider it lost. */
static bool is_silent(const struct yk_status_facts *facts)
{
    return facts->evidence.now >= facts->sent + YK_PEER_TIMEOUT;
}

static json_t *describe_self(const struct yk_node_view *view, const struct yk_status_facts *facts)
{
    const struct yk_node_options *self = view->options;
    char address[16] = "", also_at[16] = "";
    bool live = !is_silent(facts);
    json_int_t age_ms = live ? 0 : (json_int_t)((facts->evidence.now - facts->sent) / YK_MS);
    json_t *object;

    if (facts->socket->joined_ifindex != 0) {
        write_ip(address, (const uint8_t *)&facts->socket->joined_address);
    }
    if (view->id_conflict) {
        write_ip(also_at, view->conflict_from.ip);
    }
    object =
        json_pack("{s:s,s:s,s:s,s:o,s:s,s:o,s:o,s:o,s:b,s:I,s:o,s:o,s:o,s:n}", "id", self->id.text,
                  "role", yk_role_name(self->role), "kind", yk_kind_name(self->kind), "name",
                  text_or_null(self->name, true), "state", yk_state_name(view->state), "err",
                  text_or_null(view->err, view->err.size > 0), "pairing",
                  self->role == YK_ROLE_CONSUMER ? describe_pairing(view->pairing) : json_null(),
                  "driver_status", describe_evidence(view->evidence), "live", live, "age_ms",
                  age_ms, "address", string_or_null(address), "also_at", string_or_null(also_at),
                  "key", string_or_null(facts->auth->key.fingerprint), "clock_ahead_ms");
    if (object != NULL) {
        add_media(object, self->media);
        json_object_set_new(object, "stream", describe_stream(&facts->stream));
    }
    return object;
}

static json_t *describe_drops(const uint64_t *drops)
{
    json_t *object = json_object();

    for (int drop = YK_DROP_NONE + 1; drop < YK_DROP_END; drop++) {
        json_object_set_new(object, yk_drop_name((enum yk_drop)drop),
                            json_integer((json_int_t)drops[drop]));
    }
    return object;
}

/* Adds "warnings", the texts alone, and "findings", the texts with their causes and nodes. */
static void add_findings(json_t *status, const struct yk_evidence *evidence)
{
    json_t *warnings = json_array(), *list = json_array();
    struct yk_findings findings;

    yk_diagnose(&findings, evidence);
    for (size_t i = 0; i < findings.count; i++) {
        const struct yk_finding *finding = &findings.list[i];

        json_array_append_new(warnings, json_string(finding->text));
        json_array_append_new(
            list, json_pack("{s:s,s:o,s:s}", "cause", yk_cause_name(finding->cause), "node",
                            string_or_null(finding->node.text), "text", finding->text));
    }
    json_object_set_new(status, "warnings", warnings);
    json_object_set_new(status, "findings", list);
}

static json_t *describe_querier(const struct yk_querier_seen *seen)
{
    json_t *received = json_null();

    if (!seen->known) {
        return json_null();
    }
    if (seen->received) {
        received = json_pack("{s:s,s:i,s:I}", "address", seen->address, "version", seen->version,
                             "age_ms", (json_int_t)(seen->age / YK_MS));
    }
    return json_pack("{s:s,s:o,s:I,s:o}", "interface", seen->interface, "unheard",
                     string_or_null(seen->unheard), "listened_ms",
                     (json_int_t)(seen->listened / YK_MS), "heard", received);
}

void yk_status_see(struct yk_status_facts *facts, const struct yk_node_view *view)
{
    struct yk_evidence *evidence = &facts->evidence;

    evidence->site = view->site;
    evidence->key = facts->auth->key.fingerprint;
    evidence->id = &view->options->id;
    evidence->media = view->options->media;
    /* The first save after the start takes a moment; other nodes do not notice such a short
     * silence. */
    evidence->is_mute = view->seq_left == 0 && !view->listening &&
                        (evidence->save_failure[0] != '\0' || is_silent(facts));
    evidence->is_ahead = view->clock_ahead;
    evidence->seq_bound = view->seq_bound;
    evidence->clocks = view->clocks;
    evidence->conflict = view->id_conflict ? &view->conflict_from : NULL;
    evidence->querier = &facts->querier;
    evidence->stream = &facts->stream;
    evidence->kernel_drops = facts->socket->kernel_drops;
    evidence->receive_buffer = facts->socket->granted;
}

static json_t *retry_ms(const struct yk_node_view *view, yk_time now)
{
    yk_time at = view->retry_at;

    return at == YK_TIME_NEVER ? json_null()
                               : json_integer(at > now ? (json_int_t)((at - now) / YK_MS) : 0);
}

json_t *yk_status_describe(const struct yk_node_view *view, const struct yk_status_facts *facts)
{
    yk_time now = facts->evidence.now;
    json_t *status;
    char group[16];

    write_ip(group, facts->network->group);
    status = json_pack(
        "{s:i,s:s,s:s,s:i,s:I,s:s,s:s,s:s,s:i,s:s,s:o,s:I,s:o,s:I,s:I,s:i,s:o,s:o,s:o}", "v", 1,
        "type", "status", "id", view->options->id.text, "pid", (int)getpid(), "user",
        (json_int_t)yk_owner_of_commands(), "version", YK_VERSION, "commit", yk_build_commit,
        "group", group, "port", (int)facts->network->port, "interface", facts->network->interface,
        "key", string_or_null(facts->auth->key.fingerprint), "up_ms",
        (json_int_t)((now - facts->started) / YK_MS), "retry_ms", retry_ms(view, now), "seq_bound",
        (json_int_t)view->seq_bound, "kernel_drops", (json_int_t)facts->socket->kernel_drops,
        "receive_buffer", facts->socket->granted, "drops", describe_drops(view->drops), "self",
        describe_self(view, facts), "querier", describe_querier(&facts->querier));
    if (status != NULL) {
        add_findings(status, &facts->evidence);
    }
    return status;
}
