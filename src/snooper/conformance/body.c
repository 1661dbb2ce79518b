/* Rules on the body of one frame: first those on malformed bodies, then those that a receiver
 * does not check. */
#include "core/node/node.h"
#include "core/wire/identify_event.h"
#include "core/wire/network_event.h"
#include "snooper/conformance/internal.h"

static bool is(const struct yk_rule_context *context, size_t token, enum yk_json_type type)
{
    return token != 0 && yk_view_json(context)->tokens[token].type == type;
}

/* Returns the text of a string token without its quotes, still escaped; size 0: it is not a
 * string. */
static struct yk_slice text_of(const struct yk_rule_context *context, size_t token)
{
    return is(context, token, YK_JSON_STRING) ? yk_json_raw_string(yk_view_json(context), token)
                                              : (struct yk_slice){NULL, 0};
}

/* Returns the token of the version in an intent, an acknowledgment or a consumer's pairing; 0:
 * none. */
static size_t version_token(const struct yk_rule_context *context)
{
    size_t pairing;

    if (context->received->frame.type != YK_TYPE_ANN) {
        return yk_rule_member(context, "version");
    }
    pairing = yk_rule_member(context, "pairing");
    return is(context, pairing, YK_JSON_OBJECT)
               ? yk_json_member(yk_view_json(context), pairing, "version")
               : 0;
}

/* Returns true and fills `n` when the token is [n, author] or [0, ""]. */
static bool read_version(const struct yk_rule_context *context, size_t array, uint64_t *n)
{
    const struct yk_json *json = yk_view_json(context);
    struct yk_slice author;
    struct yk_id id;

    if (!is(context, array, YK_JSON_ARRAY) || json->tokens[array].next != array + 3 ||
        !is(context, array + 2, YK_JSON_STRING) || !yk_json_get_uint(json, array + 1, n)) {
        return false;
    }
    author = yk_json_raw_string(json, array + 2);
    return *n == 0 ? author.size == 0 : yk_id_parse(&id, author);
}

bool yk_rule_pairing_version(struct yk_rule_context *context)
{
    size_t token = version_token(context);
    uint64_t n = 0;

    if (token == 0) {
        return false;
    }
    if (!read_version(context, token, &n)) {
        return yk_rule_report(context, "malformed version");
    }
    return n == 0 && context->received->frame.type != YK_TYPE_ANN &&
           yk_rule_report(context, "version [0,\"\"] in an operation");
}

bool yk_rule_zero_paired(struct yk_rule_context *context)
{
    size_t pairing = yk_rule_member(context, "pairing");
    uint64_t n = 0;

    return is(context, pairing, YK_JSON_OBJECT) &&
           read_version(context, version_token(context), &n) && n == 0 &&
           is(context, yk_json_member(yk_view_json(context), pairing, "producer"),
              YK_JSON_STRING) &&
           yk_rule_report(context, "a producer with version [0,\"\"]");
}

/* `parse` returns an enum, which is an unsigned int for the compiler. */
static bool is_odd_word(struct yk_rule_context *context, const char *name,
                        unsigned (*parse)(struct yk_slice))
{
    size_t token = yk_rule_member(context, name);

    return is(context, token, YK_JSON_STRING) && parse(text_of(context, token)) == 0 &&
           yk_rule_report(context, "invalid %s", name);
}

bool yk_rule_name(struct yk_rule_context *context)
{
    switch (context->received->frame.type) {
    case YK_TYPE_ANN:
        return is_odd_word(context, "role", yk_role_from_string) ||
               is_odd_word(context, "kind", yk_kind_from_string) ||
               is_odd_word(context, "state", yk_state_from_string);
    case YK_TYPE_INTENT:
        return is_odd_word(context, "op", yk_op_from_string);
    case YK_TYPE_ACK:
        return is_odd_word(context, "reason", yk_reason_from_string);
    case YK_TYPE_EVT:
    case YK_TYPE_BYE:
    case YK_TYPE_NONE:
    case YK_TYPE_END:
        break;
    }
    return false;
}

bool yk_rule_name_length(struct yk_rule_context *context)
{
    struct yk_slice raw = text_of(context, yk_rule_member(context, "name"));
    uint8_t text[YK_FRAME_MAX];
    size_t points = 0;

    return raw.size <= sizeof text &&
           yk_utf8_valid((struct yk_slice){text, yk_json_unescape(raw, text)}, &points) &&
           points > YK_NAME_MAX && yk_rule_report(context, "a name of %zu characters", points);
}

static enum yk_role role_of(const struct yk_rule_context *context)
{
    return yk_role_from_string(text_of(context, yk_rule_member(context, "role")));
}

static bool is_there(const struct yk_rule_context *context, const char *name)
{
    size_t token = yk_rule_member(context, name);

    return token != 0 && !is(context, token, YK_JSON_NULL);
}

bool yk_rule_producer_pairing(struct yk_rule_context *context)
{
    return role_of(context) == YK_ROLE_PRODUCER && is_there(context, "pairing") &&
           yk_rule_report(context, "a producer with a pairing");
}

bool yk_rule_consumer_media(struct yk_rule_context *context)
{
    return role_of(context) == YK_ROLE_CONSUMER && is_there(context, "media") &&
           yk_rule_report(context, "a consumer with media");
}

bool yk_rule_slug_form(struct yk_rule_context *context)
{
    size_t event = yk_rule_member(context, "event");

    /* Both members have the right type, so only the form of the event's name can be wrong. */
    return is(context, event, YK_JSON_STRING) &&
           is(context, yk_rule_member(context, "detail"), YK_JSON_OBJECT) &&
           yk_rule_report(context, "malformed event name");
}

bool yk_rule_body(struct yk_rule_context *context)
{
    return !context->body_explained &&
           yk_rule_report(context, "%s: a member is missing or has the wrong type",
                          yk_type_name(context->received->frame.type));
}

/* ---- well-formed bodies */

bool yk_rule_event(struct yk_rule_context *context)
{
    const struct yk_evt *evt = &context->received->frame.as.evt;

    return evt->event == YK_EVENT_NONE &&
           yk_rule_report(context, "event %.*s", (int)evt->slug.size, (const char *)evt->slug.data);
}

bool yk_rule_drops_form(struct yk_rule_context *context)
{
    const struct yk_json *json = yk_view_json(context);
    size_t detail = yk_rule_member(context, "detail");
    uint64_t count;

    if (context->received->frame.as.evt.event != YK_EVENT_RX_DROP) {
        return false;
    }
    for (int drop = YK_DROP_NONE + 1; drop < YK_DROP_DUP; drop++) {
        const char *name = yk_drop_name((enum yk_drop)drop);

        if (!yk_json_get_uint(json, yk_json_member(json, detail, name), &count)) {
            return yk_rule_report(context, "no counter %s", name);
        }
    }
    return false;
}

/* Returns true when the token is null, or a list of one or more node ids. */
static bool names_screens(const struct yk_rule_context *context, size_t list)
{
    const struct yk_json *json = yk_view_json(context);
    struct yk_id id;

    if (!is(context, list, YK_JSON_ARRAY)) {
        return is(context, list, YK_JSON_NULL);
    }
    for (size_t i = list + 1; i < json->tokens[list].next; i = json->tokens[i].next) {
        if (!yk_id_parse(&id, text_of(context, i))) {
            return false;
        }
    }
    return json->tokens[list].next > list + 1;
}

bool yk_rule_identify_form(struct yk_rule_context *context)
{
    const struct yk_json *json = yk_view_json(context);
    size_t detail = yk_rule_member(context, "detail");
    uint64_t seconds;

    if (context->received->frame.as.evt.event != YK_EVENT_IDENTIFY) {
        return false;
    }
    if (!names_screens(context, yk_json_member(json, detail, "screens"))) {
        return yk_rule_report(context, "screens is neither null nor a list of IDs");
    }
    return (!yk_json_get_uint(json, yk_json_member(json, detail, "seconds"), &seconds) ||
            seconds == 0 || seconds > YK_IDENTIFY_SECONDS_MAX) &&
           yk_rule_report(context, "seconds is not a number from 1 to %d", YK_IDENTIFY_SECONDS_MAX);
}

bool yk_rule_set_form(struct yk_rule_context *context)
{
    const struct yk_evt *evt = &context->received->frame.as.evt;
    struct yk_settings settings;
    struct yk_id screen;

    return evt->event == YK_EVENT_SET && !yk_set_event_read(evt->detail, &screen, &settings) &&
           yk_rule_report(context, "no node, or no setting that this version accepts");
}

bool yk_rule_network_form(struct yk_rule_context *context)
{
    const struct yk_evt *evt = &context->received->frame.as.evt;
    struct yk_relay_filter filter;
    struct yk_id name;

    return evt->event == YK_EVENT_NETWORK && !yk_network_event_read(evt->detail, &name, &filter) &&
           yk_rule_report(context, "name is not a name, or hear is not a list of names");
}

bool yk_rule_ack_reason(struct yk_rule_context *context)
{
    const struct yk_ack *ack = &context->received->frame.as.ack;

    return ack->applied != (ack->reason == YK_REASON_APPLIED) &&
           yk_rule_report(context, "applied is %s, but the reason is %s",
                          ack->applied ? "true" : "false", yk_reason_name(ack->reason));
}

bool yk_rule_evidence(struct yk_rule_context *context)
{
    return yk_rule_member(context, "driver_status") != 0 &&
           !context->received->frame.as.ann.has_evidence &&
           yk_rule_report(context, "malformed driver_status");
}

bool yk_rule_media_budget(struct yk_rule_context *context)
{
    const struct yk_frame *frame = &context->received->frame;
    const struct yk_ann *ann = &frame->as.ann;
    struct yk_node_options options = {.id = frame->origin,
                                      .name = ann->name,
                                      .role = ann->role,
                                      .kind = ann->kind,
                                      .media = ann->media,
                                      .auth = context->auth};
    size_t over;

    return ann->media.size > 0 && !yk_node_fits(&options, &over) &&
           yk_rule_report(context, "media of %zu bytes, %zu too many", ann->media.size, over);
}

static const struct yk_ann *consumer(const struct yk_rule_context *context)
{
    const struct yk_ann *ann = &context->received->frame.as.ann;

    return ann->role == YK_ROLE_CONSUMER ? ann : NULL;
}

bool yk_rule_self_pair(struct yk_rule_context *context)
{
    const struct yk_ann *ann = consumer(context);

    return ann != NULL && yk_id_equal(&ann->pairing.producer, &context->received->frame.origin) &&
           yk_rule_report(context, "paired with itself");
}

bool yk_rule_active_unpaired(struct yk_rule_context *context)
{
    const struct yk_ann *ann = consumer(context);

    return ann != NULL && ann->state == YK_STATE_ACTIVE && ann->pairing.producer.size == 0 &&
           yk_rule_report(context, "active without a producer");
}

bool yk_rule_idle_paired(struct yk_rule_context *context)
{
    const struct yk_ann *ann = consumer(context);

    return ann != NULL && ann->state == YK_STATE_IDLE && ann->pairing.producer.size > 0 &&
           yk_rule_report(context, "idle with the producer %s", ann->pairing.producer.text);
}
