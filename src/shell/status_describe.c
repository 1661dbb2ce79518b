#include "shell/status_describe.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/build.h"
#include "base/owner.h"
#include "diagnosis/verdict.h"
#include "monitor/status.h"
#include "shell/status_node.h"

static json_t *string_or_null(const char *text)
{
    return text[0] != 0 ? json_string(text) : json_null();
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

/* Fills in the record that another node would keep of this one, and returns its texts. */
static struct yk_peer_text self_as_peer(struct yk_peer *peer, const struct yk_node_view *view,
                                        const struct yk_status_facts *facts)
{
    const struct yk_node_options *self = view->options;

    *peer = (struct yk_peer){
        .entry.id = self->id,
        .role = self->role,
        .kind = self->kind,
        .state = view->state,
        .faults = view->faults,
        .traits = *view->traits,
        .presence = is_silent(facts) ? YK_PRESENCE_LOST : YK_PRESENCE_LIVE,
        .last_ann = is_silent(facts) ? facts->sent : facts->evidence.now,
        .has_err = view->err.size > 0,
        .has_evidence = view->evidence.size > 0,
        .has_media = self->media.size > 0,
        .source = {.is_two = view->id_conflict, .other = view->conflict_from},
    };
    yk_peer_set_settings(peer, view->settings);
    if (self->role == YK_ROLE_CONSUMER) {
        peer->pairing = *view->pairing;
    }
    if (facts->socket->joined_ifindex != 0) {
        memcpy(peer->source.address.ip, &facts->socket->joined_address,
               sizeof peer->source.address.ip);
    }
    memcpy(peer->key, facts->auth->key.fingerprint, sizeof peer->key);
    return (struct yk_peer_text){.name = self->name,
                                 .alias = view->alias,
                                 .err = view->err,
                                 .evidence = view->evidence,
                                 .media = self->media};
}

struct yk_peer_text yk_status_self(struct yk_peer *peer, const struct yk_node_view *view,
                                   const struct yk_status_facts *facts)
{
    struct yk_peer_text text = self_as_peer(peer, view, facts);

    yk_peer_set_text(peer, text);
    return text;
}

static json_t *describe_verdict(struct yk_node_verdict verdict)
{
    struct yk_verdict_members members;
    json_t *object;

    if (verdict.fault == YK_FAULT_NONE) {
        return json_null();
    }
    yk_verdict_members(&members, &verdict);
    object = json_object();
    for (size_t i = 0; i < YK_VERDICT_MEMBERS; i++) {
        json_object_set_new(object, members.list[i].name, json_string(members.list[i].value));
    }
    return object;
}

static json_t *describe_self(const struct yk_node_view *view, const struct yk_status_facts *facts)
{
    uint8_t bytes[YK_STATUS_NODE_MAX];
    struct yk_json_writer part;
    struct yk_peer peer;
    struct yk_peer_text text = yk_status_self(&peer, view, facts);
    json_t *object;

    yk_json_writer_init(&part, bytes, sizeof bytes);
    yk_status_node(&part, &peer, text, facts->evidence.now);
    object = json_loadb((const char *)bytes, part.size, JSON_ALLOW_NUL, NULL);
    if (object != NULL) {
        json_object_set_new(object, "verdict", describe_verdict(yk_verdict_of(view->peers, &peer)));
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

static json_t *describe_other_keys(const struct yk_site *site, yk_time now)
{
    json_t *list = json_array();
    const struct yk_refused *refused = NULL;
    char ip[16];

    while ((refused = yk_site_next_refused(site, YK_REFUSED_KEY, refused, now)) != NULL) {
        write_ip(ip, refused->from.ip);
        json_array_append_new(
            list, json_pack("{s:s,s:s,s:i}", "id", refused->origin.text,
                            refused->from.network != YK_OWN_NETWORK ? "relay" : "address", ip,
                            "network", refused->from.network));
    }
    return list;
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

void yk_status_add_last_line(json_t *object, const struct yk_status_facts *facts)
{
    if (facts->last_line[0] != '\0') {
        json_object_set_new(object, "last_line", json_string(facts->last_line));
    }
}

json_t *yk_status_retry_ms(const struct yk_node_view *view, yk_time now)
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
    status =
        json_pack("{s:i,s:s,s:s,s:i,s:I,s:s,s:s,s:s,s:i,s:s,s:o,s:I,s:o,s:I,s:I,s:i,s:o,s:o,s:o}",
                  "v", 1, "type", "status", "id", view->options->id.text, "pid", (int)getpid(),
                  "user", (json_int_t)yk_owner_of_commands(), "version", YK_VERSION, "commit",
                  yk_build_commit, "group", group, "port", (int)facts->network->port, "interface",
                  facts->network->interface, "key", string_or_null(facts->auth->key.fingerprint),
                  "up_ms", (json_int_t)((now - facts->started) / YK_MS), "retry_ms",
                  yk_status_retry_ms(view, now), "seq_bound", (json_int_t)view->seq_bound,
                  "kernel_drops", (json_int_t)facts->socket->kernel_drops, "receive_buffer",
                  facts->socket->granted, "drops", describe_drops(view->drops), "self",
                  describe_self(view, facts), "querier", describe_querier(&facts->querier));
    if (status != NULL) {
        add_findings(status, &facts->evidence);
        json_object_set_new(status, "other_keys", describe_other_keys(view->site, now));
        yk_status_add_last_line(status, facts);
    }
    if (status != NULL && facts->folder != NULL) {
        yk_status_folder_extend(facts->folder, status);
    }
    return status;
}
