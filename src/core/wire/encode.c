#include <string.h>

#include "core/wire/frame.h"
#include "core/wire/number.h"

/* Keys are written in the order of the canonical form. */

static void write_name(struct yk_json_writer *writer, const char *key, const char *word)
{
    yk_json_key(writer, key);
    yk_json_string(writer, yk_slice_of(word));
}

static void write_id(struct yk_json_writer *writer, const char *key, const struct yk_id *id)
{
    write_name(writer, key, id->text);
}

static void write_null(struct yk_json_writer *writer, const char *key)
{
    yk_json_key(writer, key);
    yk_json_raw(writer, yk_slice_of("null"));
}

static void write_version(struct yk_json_writer *writer, const struct yk_version *version)
{
    yk_json_key(writer, "version");
    yk_json_open(writer, '[');
    yk_json_unsigned(writer, version->n);
    yk_json_string(writer, yk_slice_of(version->author.text));
    yk_json_close(writer, ']');
}

void yk_pairing_write_members(struct yk_json_writer *writer, const struct yk_pairing *pairing)
{
    if (pairing->producer.size == 0) {
        write_null(writer, "producer");
    } else {
        write_id(writer, "producer", &pairing->producer);
    }
    write_version(writer, &pairing->version);
}

void yk_pairing_write(struct yk_json_writer *writer, const struct yk_pairing *pairing)
{
    yk_json_open(writer, '{');
    yk_pairing_write_members(writer, pairing);
    yk_json_close(writer, '}');
}

/* The optional members whose names sort before all others. */
static void write_traits(struct yk_json_writer *writer, const struct yk_ann *ann)
{
    const struct yk_traits *traits = &ann->traits;

    if (traits->address.ip[0] != 0) {
        char text[YK_HOST_ADDRESS_TEXT_MAX];

        write_name(writer, "address", yk_host_address_format(text, traits->address));
    }
    if (ann->alias.size > 0) {
        yk_json_key(writer, "alias");
        yk_json_string(writer, ann->alias);
    }
    if (ann->has_answers) {
        yk_json_key(writer, "answers");
        yk_json_string(writer, ann->answers);
    }
    if (traits->is_applying) {
        yk_json_key(writer, "applying");
        yk_json_raw(writer, yk_slice_of("true"));
    }
    if (traits->can != 0) {
        yk_json_key(writer, "can");
        yk_can_write(writer, traits->can);
    }
    if (traits->decodes != 0) {
        yk_json_key(writer, "decodes");
        yk_formats_write(writer, traits->decodes);
    }
    if (traits->device[0] != '\0') {
        write_name(writer, "device", traits->device);
    }
    if (traits->display != YK_DISPLAY_NONE) {
        write_name(writer, "display", yk_display_name(traits->display));
    }
}

static void write_mac(struct yk_json_writer *writer, const char *key, struct yk_mac mac)
{
    if (yk_mac_is_set(mac)) {
        write_name(writer, key, YK_MAC_TEXT(mac));
    }
}

static void write_preview(struct yk_json_writer *writer, const struct yk_traits *traits)
{
    if (traits->preview_port != 0) {
        yk_json_key(writer, "preview");
        yk_json_open(writer, '{');
        yk_json_key(writer, "port");
        yk_json_unsigned(writer, traits->preview_port);
        yk_json_close(writer, '}');
    }
    if (traits->is_private) {
        yk_json_key(writer, "private");
        yk_json_raw(writer, yk_slice_of("true"));
    }
}

static void write_settings(struct yk_json_writer *writer, const struct yk_ann *ann)
{
    if (ann->listed != 0) {
        yk_json_key(writer, "settings");
        yk_settings_write(writer, &ann->settings, ann->listed, YK_SETTINGS_ANNOUNCED);
    }
    if (ann->is_partial) {
        yk_json_key(writer, "settings_partial");
        yk_json_raw(writer, yk_slice_of("true"));
    }
    if (ann->traits.showing.size > 0) {
        write_id(writer, "showing", &ann->traits.showing);
    }
}

void yk_ann_write(struct yk_json_writer *writer, const struct yk_ann *ann)
{
    bool consumer = ann->role == YK_ROLE_CONSUMER;
    yk_faults faults = ann->faults, warnings = yk_faults_split(&faults);

    write_traits(writer, ann);
    if (ann->has_evidence) {
        yk_json_key(writer, "driver_status");
        yk_json_open(writer, '{');
        yk_json_key(writer, "detail");
        yk_json_string(writer, ann->evidence);
        yk_json_close(writer, '}');
    }
    if (ann->has_err) {
        yk_json_key(writer, "err");
        yk_json_string(writer, ann->err);
    } else {
        write_null(writer, "err");
    }
    if (yk_faults_any(faults)) {
        yk_faults_write(writer, "faults", faults);
    }
    if (ann->traits.keeps.size > 0) {
        write_id(writer, "keeps", &ann->traits.keeps);
    }
    if (ann->wants_key_frame) {
        yk_json_key(writer, "key_frame");
        yk_json_raw(writer, yk_slice_of("true"));
    }
    write_name(writer, "kind", yk_kind_name(ann->kind));
    write_mac(writer, "mac", ann->traits.mac);
    write_mac(writer, "mac_found", ann->traits.mac_found);
    if (consumer || ann->media.size == 0) {
        write_null(writer, "media");
    } else {
        yk_json_key(writer, "media");
        yk_json_raw(writer, ann->media);
    }
    yk_json_key(writer, "name");
    yk_json_string(writer, ann->name);
    if (consumer) {
        yk_json_key(writer, "pairing");
        yk_pairing_write(writer, &ann->pairing);
    } else {
        write_null(writer, "pairing");
    }
    write_preview(writer, &ann->traits);
    if (ann->traits.release[0] != '\0') {
        write_name(writer, "release", ann->traits.release);
    }
    write_name(writer, "role", yk_role_name(ann->role));
    write_settings(writer, ann);
    write_name(writer, "state", yk_state_name(ann->state));
    if (ann->traits.system.size > 0) {
        write_id(writer, "system", &ann->traits.system);
    }
    yk_tuned_write(writer, &ann->traits.tuned);
    yk_tv_write(writer, &ann->traits.tv);
    if (ann->traits.has_volume) {
        yk_json_key(writer, "volume");
        yk_json_unsigned(writer, ann->traits.volume);
    }
    write_mac(writer, "wake", ann->traits.wake);
    if (yk_faults_any(warnings)) {
        yk_faults_write(writer, "warnings", warnings);
    }
}

static void write_intent(struct yk_json_writer *writer, const struct yk_intent *intent)
{
    write_id(writer, "consumer", &intent->consumer);
    write_name(writer, "op", yk_op_name(intent->op));
    if (intent->op == YK_OP_PAIR) {
        write_id(writer, "producer", &intent->producer);
    }
    write_version(writer, &intent->version);
}

static void write_ack(struct yk_json_writer *writer, const struct yk_ack *ack)
{
    yk_json_key(writer, "applied");
    yk_json_raw(writer, yk_slice_of(ack->applied ? "true" : "false"));
    write_name(writer, "reason", yk_reason_name(ack->reason));
    write_version(writer, &ack->version);
}

static void write_evt(struct yk_json_writer *writer, const struct yk_evt *evt)
{
    yk_json_key(writer, "detail");
    yk_json_raw(writer, evt->detail);
    write_name(writer, "event", yk_event_name(evt->event));
}

static void write_body(struct yk_json_writer *writer, const struct yk_frame *frame)
{
    yk_json_key(writer, "body");
    yk_json_open(writer, '{');
    switch (frame->type) {
    case YK_TYPE_ANN:
        yk_ann_write(writer, &frame->as.ann);
        break;
    case YK_TYPE_INTENT:
        write_intent(writer, &frame->as.intent);
        break;
    case YK_TYPE_ACK:
        write_ack(writer, &frame->as.ack);
        break;
    case YK_TYPE_EVT:
        write_evt(writer, &frame->as.evt);
        break;
    case YK_TYPE_BYE:
    case YK_TYPE_NONE:
    case YK_TYPE_END:
        break;
    }
    yk_json_close(writer, '}');
}

size_t yk_frame_encode(const struct yk_frame *frame, const struct yk_auth *auth,
                       uint8_t out[YK_FRAME_MAX])
{
    struct yk_json_writer writer;
    char sig[YK_SIG_SIZE] = {0}; /* a placeholder until the signed bytes are written */
    size_t sig_size = auth->key.set ? YK_SIG_SIZE : 0;
    char ts[YK_REAL_MAX];
    size_t before;
    size_t after;

    yk_json_writer_init(&writer, out, YK_FRAME_MAX);
    yk_json_open(&writer, '{');
    write_body(&writer, frame);
    write_id(&writer, "origin", &frame->origin);
    yk_json_key(&writer, "seq");
    yk_json_unsigned(&writer, frame->seq);
    before = writer.size;
    yk_json_key(&writer, "sig");
    memset(sig, '0', sig_size);
    yk_json_string(&writer, (struct yk_slice){(const uint8_t *)sig, sig_size});
    after = writer.size;
    yk_json_key(&writer, "ts");
    yk_json_raw(&writer,
                (struct yk_slice){(const uint8_t *)ts, yk_seconds_write(frame->ts_ms, ts)});
    write_name(&writer, "type", yk_type_name(frame->type));
    yk_json_key(&writer, "v");
    yk_json_unsigned(&writer, 1);
    yk_json_close(&writer, '}');
    if (writer.full) {
        return 0;
    }
    yk_auth_sign(auth, (struct yk_slice[]){{out, before}, {out + after, writer.size - after}}, sig);
    memcpy(out + after - 1 - sig_size, sig, sig_size);
    return writer.size;
}

bool yk_intent_equal(const struct yk_intent *a, const struct yk_intent *b)
{
    return a->op == b->op && yk_id_equal(&a->consumer, &b->consumer) &&
           yk_id_equal(&a->producer, &b->producer) &&
           yk_version_compare(&a->version, &b->version) == 0;
}
