#include "control/core/switching/box_heirs.h"

#include "control/core/model/heirs.h"
#include "control/core/model/hosts.h"
#include "diagnosis/desk.h"

/* An heir keeps the suffix of its ID, so an input node stays with its screen or source. */
static struct yk_id heir_id(const char *box, const char *former)
{
    struct yk_id id = yk_id_from(former), video = yk_video_id(&id);
    struct yk_id stem = video.size > 0 ? video : id;
    char text[YK_ID_MAX + 1] = "";

    snprintf(text, sizeof text, "%.*s", (int)YK_BOX_ID_SIZE - 1, former);
    if (yk_box_id_is_valid(text)) {
        snprintf(text, sizeof text, "%s%s", box, former + strlen(box));
    } else { /* it was added in a shell */
        snprintf(text, sizeof text, "%s-%08x%s", box,
                 (unsigned)yk_checksum(0, yk_slice_of(stem.text)), former + stem.size);
    }
    return yk_id_from(text);
}

static void put_heir(struct yk_call *call, struct yk_heir heir, const char *box)
{
    struct yk_id id = heir_id(box, heir.former);

    heir.box = box;
    heir.id = id.text;
    heir.cause = NULL;
    heir.who = call->who;
    yk_call_put(call, YK_HEIRS, heir.former, yk_heir_write(&heir));
}

static void put_screen_heir(struct yk_call *call, const char *old, const char *box)
{
    const json_t *record = yk_record(call->control, YK_BOX_NODES, old);
    json_t *export = json_object_get(record, "export");
    struct yk_heir heir = {
        .former = old, .type = "screen", .needs = yk_text_of(record, "lacks"), .export = export};

    if (export == NULL) { /* nobody knows whether it controlled its display */
        heir.state = YK_HEIR_RESTORED;
        heir.needs = "power";
    }
    if (yk_box_lacks_tv(call->control, old) || !yk_text_is(yk_text_of(export, "power"), "none") ||
        !yk_text_is(yk_text_of(export, "sound_output"), "auto")) {
        put_heir(call, heir, box);
    }
}

static void put_heirs(struct yk_call *call, const char *old, const char *box)
{
    const struct yk_control *control = call->control;
    struct yk_heir heir = {0};

    for (const struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        const char *id = yk_device_id(at);
        const json_t *record = yk_record(control, YK_BOX_NODES, id);
        const char *type = yk_text_of(record, "type");

        if (type != NULL && yk_text_is(yk_text_of(record, "box"), old) && !yk_text_is(id, old) &&
            !yk_is_removed(control, id)) {
            put_heir(call, (struct yk_heir){.former = id, .type = type}, box);
        }
    }
    put_screen_heir(call, old, box);
    while (yk_heir_next(&heir, control, old)) { /* the old box was itself a replacement */
        if (heir.state != YK_HEIR_RESTORED) {
            heir.state = YK_HEIR_QUEUED;
            put_heir(call, heir, box);
        }
    }
}

const json_t *yk_desk_computers(const json_t *record)
{
    const json_t *unsent = json_object_get(record, "computers");

    return unsent != NULL ? unsent
                          : json_object_get(json_object_get(record, "export"), "computers");
}

void yk_hand_over_to_boxes(struct yk_call *call, const char *gone, const char *successor)
{
    json_t *unsent = json_object_get(yk_record(call->control, YK_BOX_NODES, gone), "computers");
    const char *id = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(call->control, YK_BOX_NODES), id, record) {
        const json_t *ids = yk_desk_computers(record);

        if (yk_text_is(id, successor) && unsent != NULL) {
            json_object_set(yk_call_edit(call, YK_BOX_NODES, id), "computers", unsent);
        } else if (yk_list_has(ids, gone) &&
                   (successor != NULL || json_array_size(ids) > 1)) { /* a desk needs one */
            json_object_set_new(yk_call_edit(call, YK_BOX_NODES, id), "computers",
                                yk_list_replace(ids, gone, successor));
        }
    }
    if (successor != NULL && yk_box_id_is_valid(gone) &&
        yk_text_is(yk_box_of(call->control, successor), successor)) {
        put_heirs(call, gone, successor);
    }
}
