#include "cli/node_parse.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "core/site/clocks.h"
#include "core/wire/json.h"

static struct yk_slice text_of(const json_t *value)
{
    return (struct yk_slice){(const uint8_t *)json_string_value(value), json_string_length(value)};
}

static struct yk_slice member_text(const json_t *object, const char *name)
{
    return text_of(json_object_get(object, name));
}

static bool parse_version(struct yk_version *version, const json_t *array)
{
    const json_t *n = json_array_get(array, 0);
    const json_t *author = json_array_get(array, 1);

    if (json_array_size(array) != 2 || !json_is_integer(n) || json_integer_value(n) < 0 ||
        !json_is_string(author)) {
        return false;
    }
    version->n = (uint64_t)json_integer_value(n);
    return yk_id_parse(&version->author, text_of(author)) ? version->n > 0 : version->n == 0;
}

static bool parse_pairing(struct yk_pairing *pairing, const json_t *object)
{
    const json_t *producer = json_object_get(object, "producer");

    return parse_version(&pairing->version, json_object_get(object, "version")) &&
           (json_is_null(producer) || yk_id_parse(&pairing->producer, text_of(producer)));
}

static void parse_address(struct yk_address *address, const char *text)
{
    char ip[INET_ADDRSTRLEN];
    size_t size = text != NULL ? strcspn(text, ":") : 0;

    if (size > 0 && size < sizeof ip) {
        memcpy(ip, text, size);
        ip[size] = '\0';
        inet_pton(AF_INET, ip, address->ip);
    }
}

static void parse_faults(struct yk_ann *ann, const json_t *codes)
{
    ann->has_faults = json_is_array(codes);
    for (size_t i = 0; i < json_array_size(codes); i++) {
        ann->faults |= YK_FAULT_BIT(yk_fault_parse(text_of(json_array_get(codes, i))));
    }
}

static void parse_traits(struct yk_traits *traits, const json_t *object)
{
    const json_t *decodes = json_object_get(object, "decodes"),
                 *can = json_object_get(object, "can");

    yk_traits_set_device(traits, member_text(object, "device"));
    for (size_t i = 0; i < json_array_size(decodes); i++) {
        traits->decodes |= yk_format_find(text_of(json_array_get(decodes, i)));
    }
    for (size_t i = 0; i < json_array_size(can); i++) {
        traits->can |=
            YK_SETTING_BIT(yk_setting_find(text_of(json_array_get(can, i)))) & YK_SETTINGS_ALL;
    }
    if (json_is_string(json_object_get(object, "display"))) {
        traits->display = yk_display_find(member_text(object, "display"));
    }
    if (!yk_id_parse(&traits->showing, member_text(object, "showing"))) {
        traits->showing = (struct yk_id){0};
    }
}

/* Reads [STAMP, VALUE]; null resets the key. An invalid entry is skipped. */
static void parse_setting(struct yk_ann *ann, enum yk_setting key, const json_t *entry)
{
    json_int_t stamp = json_integer_value(json_array_get(entry, 0));
    const json_t *value = json_array_get(entry, 1);
    struct yk_slice text = text_of(value);
    char digits[32];

    if (json_is_boolean(value)) {
        text = yk_slice_of(json_is_true(value) ? "on" : "off");
    } else if (json_is_integer(value)) {
        snprintf(digits, sizeof digits, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
        text = yk_slice_of(digits);
    }
    if (stamp > 0 && (uint64_t)stamp <= YK_STAMP_MAX &&
        yk_setting_parse(&ann->settings, key, text)) {
        ann->settings.stamps[key] = (uint64_t)stamp;
        ann->listed |= YK_SETTING_BIT(key);
    }
}

/* An agent of this host is trusted, but its texts must keep the bounds of a frame. */
static bool parse_announcement(struct yk_ann *ann, const json_t *object)
{
    const json_t *err = json_object_get(object, "err");
    const json_t *detail = json_object_get(json_object_get(object, "driver_status"), "detail");
    size_t points;

    ann->role = yk_role_from_string(member_text(object, "role"));
    ann->kind = yk_kind_from_string(member_text(object, "kind"));
    ann->state = yk_state_from_string(member_text(object, "state"));
    ann->name = member_text(object, "name");
    ann->has_err = json_is_string(err);
    ann->err = text_of(err);
    ann->has_evidence = json_is_string(detail);
    ann->evidence = text_of(detail);
    parse_faults(ann, json_object_get(object, "faults"));
    parse_traits(&ann->traits, object);
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        parse_setting(ann, key,
                      json_object_get(json_object_get(object, "settings"), yk_setting_name(key)));
    }
    return ann->name.size + ann->err.size + ann->evidence.size <= YK_FRAME_MAX &&
           ann->role != YK_ROLE_NONE && ann->kind != YK_KIND_NONE && ann->state != YK_STATE_NONE &&
           yk_utf8_valid(ann->name, &points) && points <= YK_NAME_MAX &&
           (ann->role == YK_ROLE_PRODUCER ||
            parse_pairing(&ann->pairing, json_object_get(object, "pairing")));
}

/* Returns the announced media as JSON text, which the caller frees; NULL: none. The member with
 * the original text is preferred to the parsed object, which may have lost digits or the order
 * of members. */
static char *parse_media(const json_t *object)
{
    const json_t *media = json_object_get(object, "media");
    struct yk_slice text = member_text(object, "media_text");
    struct yk_json json;

    if (text.size > 0 && text.data[0] == '{' && yk_json_index_canonical(&json, text)) {
        return strndup((const char *)text.data, text.size);
    }
    return json_is_object(media) ? json_dumps(media, JSON_COMPACT | JSON_SORT_KEYS) : NULL;
}

bool yk_node_parse(struct yk_node_parsed *node, const json_t *object)
{
    json_int_t age_ms = json_integer_value(json_object_get(object, "age_ms"));
    struct yk_slice key = member_text(object, "key");

    memset(node, 0, sizeof *node);
    node->frame.type = YK_TYPE_ANN;
    if (!yk_id_parse(&node->frame.origin, member_text(object, "id")) ||
        !parse_announcement(&node->frame.as.ann, object)) {
        return false;
    }
    if (key.size < sizeof node->key) {
        memcpy(node->key, key.size > 0 ? (const char *)key.data : "", key.size);
    }
    parse_address(&node->address, json_string_value(json_object_get(object, "address")));
    parse_address(&node->also_at, json_string_value(json_object_get(object, "also_at")));
    node->has_clock = json_is_integer(json_object_get(object, "clock_ahead_ms"));
    node->clock_ahead_ms = yk_clock_ahead(
        json_integer_value(json_object_get(object, "clock_ahead_ms")), 0); /* bounds the value */
    node->live = json_is_true(json_object_get(object, "live"));
    node->age = age_ms > 0 ? yk_time_of_ms((uint64_t)age_ms) : 0;
    node->is_not_off =
        json_object_get(object, "off") != NULL && member_text(object, "off").size == 0;
    /* Agents of 0.1.0 do not say it. */
    node->is_gone = json_is_true(json_object_get(object, "gone")) ||
                    (!node->live && node->age < YK_PEER_TIMEOUT);
    if (node->frame.as.ann.role == YK_ROLE_PRODUCER) {
        node->media = parse_media(object);
        node->frame.as.ann.media =
            node->media != NULL ? yk_slice_of(node->media) : (struct yk_slice){NULL, 0};
    }
    return true;
}

bool yk_intent_parse(struct yk_frame *frame, const json_t *object)
{
    struct yk_intent *intent = &frame->as.intent;

    memset(frame, 0, sizeof *frame);
    frame->type = YK_TYPE_INTENT;
    intent->op = yk_op_from_string(member_text(object, "op"));
    return intent->op != YK_OP_NONE &&
           yk_id_parse(&intent->consumer, member_text(object, "consumer")) &&
           (intent->op == YK_OP_UNPAIR ||
            yk_id_parse(&intent->producer, member_text(object, "producer"))) &&
           parse_version(&intent->version, json_object_get(object, "version"));
}
