#include "core/node/outbox.h"

#include <assert.h>
#include <string.h>

void yk_outbox_begin(struct yk_outbox *outbox, struct yk_effects *effects, yk_time now)
{
    effects->count = 0;
    effects->used = 0;
    outbox->effects = effects;
    outbox->now = now;
}

static struct yk_effect *add(struct yk_outbox *outbox, enum yk_effect_kind kind)
{
    struct yk_effects *effects = outbox->effects;
    struct yk_effect *effect;

    assert(effects->count < YK_EFFECTS_MAX);
    effect = &effects->list[effects->count++];
    effect->kind = kind;
    return effect;
}

/* Free space for one frame in the byte store of this step. */
static uint8_t *room(struct yk_outbox *outbox)
{
    assert(outbox->effects->used + YK_FRAME_MAX <= YK_EFFECTS_BYTES);
    return outbox->effects->bytes + outbox->effects->used;
}

static struct yk_slice keep(struct yk_outbox *outbox, size_t size)
{
    struct yk_slice kept = {room(outbox), size};

    outbox->effects->used += size;
    return kept;
}

static struct yk_slice copy_into(struct yk_outbox *outbox, struct yk_slice bytes)
{
    if (bytes.size > 0) {
        memcpy(room(outbox), bytes.data, bytes.size);
    }
    return keep(outbox, bytes.size);
}

bool yk_outbox_send(struct yk_outbox *outbox, struct yk_frame *frame)
{
    size_t size;

    if (!yk_sequence_next(&outbox->sequence, &frame->seq)) {
        outbox->mute = true;
        return false;
    }
    frame->origin = *outbox->origin;
    frame->ts_ms = (int64_t)(yk_wall_at(&outbox->wall, outbox->now) / YK_MS);
    size = yk_frame_encode(frame, outbox->auth, room(outbox));
    if (size == 0) {
        return false;
    }
    add(outbox, YK_EFFECT_SEND)->as.send.bytes = keep(outbox, size);
    return true;
}

/* The longest beginning of `text` that takes at most `most` bytes as JSON. */
static struct yk_slice cut_to_fit(struct yk_slice text, size_t most)
{
    while (yk_json_string_size(text) > most) {
        text.size = yk_utf8_cut(text, text.size - 1);
    }
    return text;
}

static void log_locally(struct yk_outbox *outbox, enum yk_event event, struct yk_slice detail)
{
    struct yk_effect *effect = add(outbox, YK_EFFECT_EVENT);

    effect->as.event.event = event;
    effect->as.event.detail = detail;
}

/* Writes {"detail": text, KEY: id}. The order is canonical, as "detail" sorts before
 * both keys that are used. */
static struct yk_slice write_detail(struct yk_outbox *outbox, const char *key,
                                    const struct yk_id *id, struct yk_slice text)
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, room(outbox), YK_FRAME_MAX);
    yk_json_open(&writer, '{');
    if (text.size > 0) {
        yk_json_key(&writer, "detail");
        yk_json_string(&writer, cut_to_fit(text, YK_EVENT_TEXT_MAX));
    }
    if (id != NULL) {
        yk_json_key(&writer, key);
        yk_json_string(&writer, yk_slice_of(id->text));
    }
    yk_json_close(&writer, '}');
    return keep(outbox, writer.size);
}

static void send_event(struct yk_outbox *outbox, enum yk_event event, struct yk_slice detail,
                       struct yk_slice logged)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT};

    frame.as.evt.event = event;
    frame.as.evt.detail = detail;
    log_locally(outbox, event, logged);
    yk_outbox_send(outbox, &frame);
}

void yk_outbox_event(struct yk_outbox *outbox, enum yk_event event, const struct yk_id *producer,
                     struct yk_slice text)
{
    struct yk_slice detail = write_detail(outbox, "producer", producer, text);

    send_event(outbox, event, detail, detail);
}

void yk_outbox_event_raw(struct yk_outbox *outbox, enum yk_event event, struct yk_slice detail,
                         struct yk_slice logged)
{
    send_event(outbox, event, detail, copy_into(outbox, logged));
}

void yk_outbox_note(struct yk_outbox *outbox, enum yk_event note, const struct yk_id *node,
                    struct yk_slice text)
{
    log_locally(outbox, note, write_detail(outbox, "node", node, text));
}

void yk_outbox_persist(struct yk_outbox *outbox, uint64_t request, const struct yk_durable *state)
{
    struct yk_effect *effect = add(outbox, YK_EFFECT_PERSIST);

    effect->as.persist.request = request;
    effect->as.persist.state = *state;
}

void yk_outbox_save_settings(struct yk_outbox *outbox, const struct yk_settings *settings)
{
    struct yk_json_writer writer;

    yk_json_writer_init(&writer, room(outbox), YK_FRAME_MAX);
    yk_settings_write(&writer, settings, yk_settings_written(settings), YK_SETTINGS_FULL);
    assert(!writer.full);
    add(outbox, YK_EFFECT_SAVE_SETTINGS)->as.save_settings.text = keep(outbox, writer.size);
}

void yk_outbox_attach(struct yk_outbox *outbox, uint64_t generation, struct yk_slice media)
{
    struct yk_effect *effect = add(outbox, YK_EFFECT_ATTACH);

    effect->as.attach.generation = generation;
    effect->as.attach.media = copy_into(outbox, media);
}

void yk_outbox_detach(struct yk_outbox *outbox, uint64_t generation, enum yk_detach_reason reason)
{
    struct yk_effect *effect = add(outbox, YK_EFFECT_DETACH);

    effect->as.detach.generation = generation;
    effect->as.detach.reason = reason;
}

void yk_outbox_poll(struct yk_outbox *outbox, uint64_t generation)
{
    add(outbox, YK_EFFECT_POLL)->as.poll.generation = generation;
}

void yk_outbox_reselect(struct yk_outbox *outbox)
{
    add(outbox, YK_EFFECT_RESELECT);
}

void yk_outbox_refresh(struct yk_outbox *outbox)
{
    add(outbox, YK_EFFECT_REFRESH);
}

void yk_outbox_identify(struct yk_outbox *outbox, uint32_t seconds)
{
    add(outbox, YK_EFFECT_IDENTIFY)->as.identify.seconds = seconds;
}

void yk_outbox_stopped(struct yk_outbox *outbox)
{
    add(outbox, YK_EFFECT_STOPPED);
}
