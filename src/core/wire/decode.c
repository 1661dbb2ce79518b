#include <string.h>

#include "core/wire/frame.h"
#include "core/wire/number.h"

/* The known members of each object, in the order of their names. */
enum envelope { BODY, ORIGIN, SEQ, SIG, TS, TYPE, V, ENVELOPE_COUNT };
static const char *const envelope_names[] = {"body", "origin", "seq", "sig", "ts", "type", "v"};

enum ann {
    ANN_ADDRESS,
    ANN_ALIAS,
    ANN_ANSWERS,
    ANN_APPLYING,
    ANN_CAN,
    ANN_DECODES,
    ANN_DEVICE,
    ANN_DISPLAY,
    ANN_STATUS,
    ANN_ERR,
    ANN_FAULTS,
    ANN_KEEPS,
    ANN_KEY_FRAME,
    ANN_KIND,
    ANN_MAC,
    ANN_MAC_FOUND,
    ANN_MEDIA,
    ANN_NAME,
    ANN_PAIRING,
    ANN_PREVIEW,
    ANN_PRIVATE,
    ANN_RELEASE,
    ANN_ROLE,
    ANN_SETTINGS,
    ANN_PARTIAL,
    ANN_SHOWING,
    ANN_STATE,
    ANN_SYSTEM,
    ANN_TUNED,
    ANN_TV,
    ANN_VOLUME,
    ANN_WAKE,
    ANN_WARNINGS,
    ANN_COUNT
};
static const char *const ann_names[] = {
    "address",          "alias",   "answers",       "applying",  "can",    "decodes",
    "device",           "display", "driver_status", "err",       "faults", "keeps",
    "key_frame",        "kind",    "mac",           "mac_found", "media",  "name",
    "pairing",          "preview", "private",       "release",   "role",   "settings",
    "settings_partial", "showing", "state",         "system",    "tuned",  "tv",
    "volume",           "wake",    "warnings"};

enum pairing { PAIRING_PRODUCER, PAIRING_VERSION, PAIRING_COUNT };
static const char *const pairing_names[] = {"producer", "version"};

enum intent { INT_CONSUMER, INT_OP, INT_PRODUCER, INT_VERSION, INT_COUNT };
static const char *const int_names[] = {"consumer", "op", "producer", "version"};

enum ack { ACK_APPLIED, ACK_REASON, ACK_VERSION, ACK_COUNT };
static const char *const ack_names[] = {"applied", "reason", "version"};

enum evt { EVT_DETAIL, EVT_EVENT, EVT_COUNT };
static const char *const evt_names[] = {"detail", "event"};

/* In the functions below, token 0 means that the member is missing. */

static bool is(const struct yk_decoder *decoder, size_t token, enum yk_json_type type)
{
    return token != 0 && decoder->json.tokens[token].type == type;
}

/* The raw content of a string; empty when the token is not a string. Only for names and ids, whose
 * valid characters never need an escape. */
static struct yk_slice word(const struct yk_decoder *decoder, size_t token)
{
    return is(decoder, token, YK_JSON_STRING) ? yk_json_raw_string(&decoder->json, token)
                                              : (struct yk_slice){NULL, 0};
}

/* A string without its escapes. `decoder->text` has room for all strings of a frame, as escapes
 * only ever make a string longer. */
static struct yk_slice read_text(struct yk_decoder *decoder, size_t token)
{
    struct yk_slice raw = yk_json_raw_string(&decoder->json, token);
    uint8_t *out = decoder->text + decoder->text_used;
    size_t size;

    if (!decoder->json.tokens[token].escaped) {
        return raw;
    }
    size = yk_json_unescape(raw, out);
    decoder->text_used += size;
    return (struct yk_slice){out, size};
}

/* ---- envelope */

/* Indexes the canonical form of `raw`. Usually `raw` is canonical already. */
static bool index_frame(struct yk_decoder *decoder, struct yk_slice raw, enum yk_path path)
{
    size_t size;

    decoder->encoded = raw;
    if (path != YK_PATH_GENERAL && yk_json_index_canonical(&decoder->json, raw)) {
        return true;
    }
    decoder->encoded.size = 0;
    if (!yk_json_index(&decoder->json, raw)) {
        return false;
    }
    size = yk_json_canonicalise(&decoder->json, decoder->canonical, sizeof(decoder->canonical));
    decoder->encoded = (struct yk_slice){decoder->canonical, size};
    return size != 0 && yk_json_index(&decoder->json, decoder->encoded);
}

/* True when the object has exactly the seven members. */
static bool is_complete(const struct yk_json *json, const size_t members[ENVELOPE_COUNT])
{
    size_t end = 1;

    for (int i = 0; i < ENVELOPE_COUNT; i++) {
        if (members[i] != end + 1) { /* the value must follow the next key of the text */
            return false;
        }
        end = json->tokens[members[i]].next;
    }
    return end == json->count;
}

static bool read_members(struct yk_decoder *decoder, const size_t members[ENVELOPE_COUNT],
                         struct yk_frame *frame)
{
    const struct yk_json *json = &decoder->json;

    if (!is_complete(json, members) || !is(decoder, members[BODY], YK_JSON_OBJECT) ||
        !is(decoder, members[SIG], YK_JSON_STRING) ||
        (!is(decoder, members[TS], YK_JSON_INTEGER) && !is(decoder, members[TS], YK_JSON_REAL))) {
        return false;
    }
    frame->type = yk_type_from_string(word(decoder, members[TYPE]));
    frame->ts_ms = yk_seconds_to_ms(yk_json_encoded(json, members[TS]));
    decoder->sig = yk_json_raw_string(json, members[SIG]);
    decoder->body_token = members[BODY];
    return frame->type != YK_TYPE_NONE &&
           yk_id_parse(&frame->origin, word(decoder, members[ORIGIN])) &&
           yk_json_get_uint(json, members[SEQ], &frame->seq) && frame->seq >= 1;
}

enum yk_drop yk_frame_read_envelope(struct yk_decoder *decoder, struct yk_slice raw,
                                    enum yk_path path, struct yk_frame *frame)
{
    size_t members[ENVELOPE_COUNT];

    if (raw.size > YK_FRAME_MAX) {
        return YK_DROP_OVERSIZE;
    }
    decoder->text_used = 0;
    frame->type = YK_TYPE_NONE;
    frame->origin.size = 0;
    frame->seq = 0;
    if (!index_frame(decoder, raw, path) || decoder->json.tokens[0].type != YK_JSON_OBJECT) {
        return YK_DROP_MALFORMED;
    }
    yk_json_members(&decoder->json, 0, envelope_names, ENVELOPE_COUNT, members);
    if (!is(decoder, members[V], YK_JSON_INTEGER)) {
        return YK_DROP_MALFORMED;
    }
    if (!yk_slice_equal(yk_json_encoded(&decoder->json, members[V]), yk_slice_of("1"))) {
        return YK_DROP_VERSION;
    }
    return read_members(decoder, members, frame) ? YK_DROP_NONE : YK_DROP_MALFORMED;
}

void yk_frame_signed_parts(const struct yk_decoder *decoder, struct yk_slice parts[2])
{
    /* sig is neither the first member nor the last, so the comma before it is left out too. */
    const uint8_t *start = decoder->sig.data - strlen(",\"sig\":\"");
    const uint8_t *end = decoder->sig.data + decoder->sig.size + strlen("\"");
    struct yk_slice encoded = decoder->encoded;

    parts[0] = (struct yk_slice){encoded.data, (size_t)(start - encoded.data)};
    parts[1] = (struct yk_slice){end, (size_t)(encoded.data + encoded.size - end)};
}

/* ---- bodies */

/* Reads [n, author]. The zero version is valid only if `zero` is true. */
static bool read_version(const struct yk_decoder *decoder, size_t array, bool zero,
                         struct yk_version *version)
{
    const struct yk_json_token *tokens = decoder->json.tokens;
    size_t n = array + 1;
    struct yk_slice text;

    /* There must be exactly two values, and neither may be a container. */
    if (!is(decoder, array, YK_JSON_ARRAY) || tokens[array].next != n + 2 ||
        tokens[n].next != n + 1 || !is(decoder, n + 1, YK_JSON_STRING) ||
        !yk_json_get_uint(&decoder->json, n, &version->n)) {
        return false;
    }
    text = yk_json_raw_string(&decoder->json, n + 1);
    if (version->n == 0) {
        return zero && text.size == 0;
    }
    return yk_id_parse(&version->author, text);
}

static bool read_pairing(const struct yk_decoder *decoder, size_t object,
                         struct yk_pairing *pairing)
{
    size_t members[PAIRING_COUNT];

    if (!is(decoder, object, YK_JSON_OBJECT)) {
        return false;
    }
    yk_json_members(&decoder->json, object, pairing_names, PAIRING_COUNT, members);
    if (!read_version(decoder, members[PAIRING_VERSION], true, &pairing->version)) {
        return false;
    }
    if (is(decoder, members[PAIRING_PRODUCER], YK_JSON_NULL)) {
        return true;
    }
    return pairing->version.n != 0 &&
           yk_id_parse(&pairing->producer, word(decoder, members[PAIRING_PRODUCER]));
}

/* Evidence is optional: if it has another form, it counts as absent. */
static void read_evidence(struct yk_decoder *decoder, size_t status, struct yk_ann *ann)
{
    size_t detail;

    if (!is(decoder, status, YK_JSON_OBJECT)) {
        return;
    }
    detail = yk_json_member(&decoder->json, status, "detail");
    if (is(decoder, detail, YK_JSON_STRING)) {
        ann->has_evidence = true;
        ann->evidence = read_text(decoder, detail);
    }
}

/* Optional too: anything but an array counts as absent. */
static void read_codes(const struct yk_decoder *decoder, size_t array, bool are_warnings,
                       yk_faults *faults)
{
    const struct yk_json_token *tokens = decoder->json.tokens;

    if (!is(decoder, array, YK_JSON_ARRAY)) {
        return;
    }
    for (size_t code = array + 1; code < tokens[array].next; code = tokens[code].next) {
        struct yk_slice text = word(decoder, code);

        yk_faults_add(faults, are_warnings ? yk_warning_parse(text) : yk_fault_parse(text));
    }
}

static bool name_fits(struct yk_slice name)
{
    size_t points;

    return name.size <= YK_NAME_MAX || (yk_utf8_valid(name, &points) && points <= YK_NAME_MAX);
}

static bool read_name(struct yk_decoder *decoder, size_t name, struct yk_ann *ann)
{
    if (!is(decoder, name, YK_JSON_STRING)) {
        return false;
    }
    ann->name = read_text(decoder, name);
    return name_fits(ann->name);
}

/* Optional: a value that is not a valid name counts as absent. */
static void read_alias(struct yk_decoder *decoder, size_t token, struct yk_ann *ann)
{
    if (is(decoder, token, YK_JSON_STRING)) {
        struct yk_slice alias = read_text(decoder, token);

        ann->alias = name_fits(alias) ? alias : (struct yk_slice){NULL, 0};
    }
}

static bool read_err(struct yk_decoder *decoder, size_t err, struct yk_ann *ann)
{
    ann->has_err = is(decoder, err, YK_JSON_STRING);
    if (ann->has_err) {
        ann->err = read_text(decoder, err);
    }
    return ann->has_err || is(decoder, err, YK_JSON_NULL);
}

/* Reads the members that depend on the role: a consumer has a pairing, a
 * producer may have media. */
static bool read_role_part(struct yk_decoder *decoder, const size_t members[ANN_COUNT],
                           struct yk_ann *ann)
{
    size_t media = members[ANN_MEDIA];

    if (ann->role == YK_ROLE_CONSUMER) {
        return is(decoder, media, YK_JSON_NULL) &&
               read_pairing(decoder, members[ANN_PAIRING], &ann->pairing);
    }
    if (is(decoder, media, YK_JSON_OBJECT)) {
        ann->media = yk_json_encoded(&decoder->json, media);
    } else if (!is(decoder, media, YK_JSON_NULL)) {
        return false;
    }
    return is(decoder, members[ANN_PAIRING], YK_JSON_NULL);
}

static uint16_t read_preview_port(const struct yk_decoder *decoder, size_t object)
{
    size_t token =
        is(decoder, object, YK_JSON_OBJECT) ? yk_json_member(&decoder->json, object, "port") : 0;
    uint64_t port;

    return token != 0 && yk_json_get_uint(&decoder->json, token, &port) && port <= UINT16_MAX
               ? (uint16_t)port
               : 0;
}

/* All traits are optional: a member of another form counts as absent, as does an unknown name. */
static void read_traits(const struct yk_decoder *decoder, const size_t members[ANN_COUNT],
                        struct yk_traits *traits)
{
    const struct yk_json_token *tokens = decoder->json.tokens;
    size_t can = members[ANN_CAN], decodes = members[ANN_DECODES];
    uint64_t volume = 0;

    for (size_t i = can + 1; is(decoder, can, YK_JSON_ARRAY) && i < tokens[can].next;
         i = tokens[i].next) {
        traits->can |= YK_SETTING_BIT(yk_setting_find(word(decoder, i))) & YK_SETTINGS_ALL;
    }
    for (size_t i = decodes + 1; is(decoder, decodes, YK_JSON_ARRAY) && i < tokens[decodes].next;
         i = tokens[i].next) {
        traits->decodes |= yk_format_find(word(decoder, i));
    }
    if (is(decoder, members[ANN_DISPLAY], YK_JSON_STRING)) {
        traits->display = yk_display_find(word(decoder, members[ANN_DISPLAY]));
    }
    traits->is_applying = is(decoder, members[ANN_APPLYING], YK_JSON_TRUE);
    traits->address = yk_host_address_parse(word(decoder, members[ANN_ADDRESS]));
    traits->preview_port = read_preview_port(decoder, members[ANN_PREVIEW]);
    traits->is_private = is(decoder, members[ANN_PRIVATE], YK_JSON_TRUE);
    traits->has_volume = members[ANN_VOLUME] != 0 &&
                         yk_json_get_uint(&decoder->json, members[ANN_VOLUME], &volume) &&
                         volume <= 100;
    traits->volume = traits->has_volume ? (uint8_t)volume : 0;
    yk_traits_set_device(traits, word(decoder, members[ANN_DEVICE]));
    yk_traits_set_release(traits, word(decoder, members[ANN_RELEASE]));
    traits->mac = yk_mac_parse(word(decoder, members[ANN_MAC]));
    traits->mac_found = yk_mac_parse(word(decoder, members[ANN_MAC_FOUND]));
    traits->wake = yk_mac_parse(word(decoder, members[ANN_WAKE]));
    yk_id_parse(&traits->showing, word(decoder, members[ANN_SHOWING]));
    yk_id_parse(&traits->keeps, word(decoder, members[ANN_KEEPS]));
    yk_id_parse(&traits->system, word(decoder, members[ANN_SYSTEM]));
    if (members[ANN_TUNED] != 0) {
        yk_tuned_read(&decoder->json, members[ANN_TUNED], &traits->tuned);
    }
    if (members[ANN_TV] != 0) {
        yk_tv_read(&decoder->json, members[ANN_TV], &traits->tv);
    }
}

void yk_frame_read_traits(const struct yk_decoder *decoder, struct yk_traits *traits)
{
    size_t members[ANN_COUNT];

    yk_json_members(&decoder->json, 0, ann_names, ANN_COUNT, members);
    read_traits(decoder, members, traits);
}

/* Needs the name, which is the value of its setting. */
static void read_settings(const struct yk_decoder *decoder, const size_t members[ANN_COUNT],
                          struct yk_ann *ann)
{
    if (members[ANN_SETTINGS] != 0) {
        ann->listed =
            yk_settings_read(&decoder->json, members[ANN_SETTINGS], &ann->name, &ann->settings);
    }
    ann->is_partial = is(decoder, members[ANN_PARTIAL], YK_JSON_TRUE);
}

bool yk_ann_read(struct yk_decoder *decoder, size_t object, struct yk_ann *ann)
{
    size_t members[ANN_COUNT];

    yk_json_members(&decoder->json, object, ann_names, ANN_COUNT, members);
    ann->role = yk_role_from_string(word(decoder, members[ANN_ROLE]));
    ann->kind = yk_kind_from_string(word(decoder, members[ANN_KIND]));
    ann->state = yk_state_from_string(word(decoder, members[ANN_STATE]));
    if (ann->role == YK_ROLE_NONE || ann->kind == YK_KIND_NONE || ann->state == YK_STATE_NONE) {
        return false;
    }
    read_evidence(decoder, members[ANN_STATUS], ann);
    read_codes(decoder, members[ANN_FAULTS], false, &ann->faults);
    read_codes(decoder, members[ANN_WARNINGS], true, &ann->faults);
    ann->wants_key_frame =
        ann->role == YK_ROLE_CONSUMER && is(decoder, members[ANN_KEY_FRAME], YK_JSON_TRUE);
    if (!read_name(decoder, members[ANN_NAME], ann)) {
        return false;
    }
    read_alias(decoder, members[ANN_ALIAS], ann);
    ann->has_answers = is(decoder, members[ANN_ANSWERS], YK_JSON_STRING);
    if (ann->has_answers) {
        ann->answers = read_text(decoder, members[ANN_ANSWERS]);
    }
    read_traits(decoder, members, &ann->traits);
    read_settings(decoder, members, ann);
    return read_err(decoder, members[ANN_ERR], ann) && read_role_part(decoder, members, ann);
}

static bool read_intent(const struct yk_decoder *decoder, struct yk_intent *intent)
{
    size_t members[INT_COUNT];

    yk_json_members(&decoder->json, decoder->body_token, int_names, INT_COUNT, members);
    intent->op = yk_op_from_string(word(decoder, members[INT_OP]));
    if (intent->op == YK_OP_NONE ||
        !yk_id_parse(&intent->consumer, word(decoder, members[INT_CONSUMER])) ||
        !read_version(decoder, members[INT_VERSION], false, &intent->version)) {
        return false;
    }
    if (intent->op == YK_OP_UNPAIR) {
        return true;
    }
    /* If the string is not a valid node id, the producer stays "none" and the
     * intent is still valid. */
    (void)yk_id_parse(&intent->producer, word(decoder, members[INT_PRODUCER]));
    return is(decoder, members[INT_PRODUCER], YK_JSON_STRING);
}

static bool read_ack(const struct yk_decoder *decoder, struct yk_ack *ack)
{
    size_t members[ACK_COUNT];

    yk_json_members(&decoder->json, decoder->body_token, ack_names, ACK_COUNT, members);
    ack->applied = is(decoder, members[ACK_APPLIED], YK_JSON_TRUE);
    ack->reason = yk_reason_from_string(word(decoder, members[ACK_REASON]));
    return (ack->applied || is(decoder, members[ACK_APPLIED], YK_JSON_FALSE)) &&
           ack->reason != YK_REASON_NONE &&
           read_version(decoder, members[ACK_VERSION], false, &ack->version);
}

#define SLUG_MAX 64 /* bytes */

static bool slug_fits(struct yk_slice text)
{
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        bool alphanumeric = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');

        if (!alphanumeric && (c != '-' || i == 0)) {
            return false;
        }
    }
    return text.size >= 1 && text.size <= SLUG_MAX;
}

static bool read_evt(const struct yk_decoder *decoder, struct yk_evt *evt)
{
    size_t members[EVT_COUNT];

    yk_json_members(&decoder->json, decoder->body_token, evt_names, EVT_COUNT, members);
    evt->slug = word(decoder, members[EVT_EVENT]);
    evt->event = yk_event_from_string(evt->slug);
    if (!slug_fits(evt->slug) || !is(decoder, members[EVT_DETAIL], YK_JSON_OBJECT)) {
        return false;
    }
    evt->detail = yk_json_encoded(&decoder->json, members[EVT_DETAIL]);
    return true;
}

bool yk_frame_read_body(struct yk_decoder *decoder, struct yk_frame *frame)
{
    memset(&frame->as, 0, sizeof(frame->as));
    switch (frame->type) {
    case YK_TYPE_ANN:
        return yk_ann_read(decoder, decoder->body_token, &frame->as.ann);
    case YK_TYPE_INTENT:
        return read_intent(decoder, &frame->as.intent);
    case YK_TYPE_ACK:
        return read_ack(decoder, &frame->as.ack);
    case YK_TYPE_EVT:
        return read_evt(decoder, &frame->as.evt);
    case YK_TYPE_BYE:
        return true;
    case YK_TYPE_NONE:
    case YK_TYPE_END:
        break;
    }
    return false;
}
