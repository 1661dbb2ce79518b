#include "control/core/model/heirs.h"

#include "diagnosis/desk.h"

/* Records and the API have a waiting heir as a queued one that needs this. */
#define UPDATE "update"

static const char *const states[] = {"queued", "added", "restored", "failed", "queued"};

bool yk_heir_read(struct yk_heir *heir, const struct yk_control *control, const char *former)
{
    const json_t *record = yk_record(control, YK_HEIRS, former);

    *heir = (struct yk_heir){.former = former,
                             .box = yk_text_of(record, "box"),
                             .id = yk_text_of(record, "id"),
                             .type = yk_text_of(record, "type"),
                             .cause = yk_text_of(record, "cause"),
                             .needs = yk_text_of(record, "needs"),
                             .export = json_object_get(record, "export"),
                             .who = json_object_get(record, "who")};
    while (heir->state < YK_HEIR_FAILED &&
           !yk_text_is(states[heir->state], yk_text_of(record, "state"))) {
        heir->state++;
    }
    if (yk_text_is(heir->needs, UPDATE)) {
        heir->state = heir->state == YK_HEIR_QUEUED ? YK_HEIR_WAITING : heir->state;
        heir->needs = nullptr;
    }

    bool is_handed_over = heir->state == YK_HEIR_RESTORED || yk_text_is(heir->id, heir->box);

    return heir->id != NULL && heir->type != NULL &&
           yk_text_is(yk_box_of(control, heir->id), heir->box) &&
           yk_device_find(control, is_handed_over ? heir->id : former) != NULL;
}

bool yk_heir_next(struct yk_heir *heir, const struct yk_control *control, const char *box)
{
    json_t *records = yk_records(control, YK_HEIRS);
    void *at = heir->former != NULL
                   ? json_object_iter_next(records, json_object_iter_at(records, heir->former))
                   : json_object_iter(records);

    while (at != NULL && !(yk_heir_read(heir, control, json_object_iter_key(at)) &&
                           (box == NULL || yk_text_is(heir->box, box)))) {
        at = json_object_iter_next(records, at);
    }
    return at != NULL;
}

json_t *yk_heir_write(const struct yk_heir *heir)
{
    return json_pack("{s:s, s:s, s:s, s:s, s:o?, s:s?, s:O*, s:O*}", "box", heir->box, "id",
                     heir->id, "type", heir->type, "state", states[heir->state], "cause",
                     heir->cause != NULL ? yk_text_value(heir->cause) : NULL, "needs",
                     heir->state == YK_HEIR_WAITING ? UPDATE : heir->needs, "export", heir->export,
                     "who", heir->who);
}

void yk_heir_set(struct yk_control *control, struct yk_heir *heir, enum yk_heir_state state,
                 const char *cause)
{
    control->has_work_for_boxes |= state == YK_HEIR_QUEUED && !yk_heir_is_pending(heir);
    heir->state = state;
    heir->cause = cause;
    json_object_set_new(yk_records(control, YK_HEIRS), heir->former, yk_heir_write(heir));
    yk_record_save(control, YK_HEIRS, heir->former);
}

static void set_lacking(struct yk_control *control, const char *node, const char *field)
{
    json_t *record = yk_record(control, YK_BOX_NODES, node);

    if (record != nullptr && field != nullptr) {
        json_object_set_new(record, "lacks", json_string(field));
        yk_record_save(control, YK_BOX_NODES, node);
    } else if (json_object_del(record, "lacks") == 0) {
        yk_record_save(control, YK_BOX_NODES, node);
    }
}

/* A node's export does not show that the node itself was restored without a secret. */
static const char *inherited_need(const struct yk_control *control, const struct yk_heir *heir)
{
    return yk_text_is(heir->id, heir->box)
               ? heir->needs
               : yk_text_of(yk_record(control, YK_BOX_NODES, heir->former), "lacks");
}

static void note_added(struct yk_control *control, const json_t *arguments, const json_t *result)
{
    const char *former = yk_text_of(arguments, "node");
    struct yk_id video = yk_id_from(former), input = yk_input_id(&video);
    struct yk_heir heir;

    if (yk_heir_read(&heir, control, former) && heir.state != YK_HEIR_RESTORED) {
        const char *needs = yk_text_of(result, "needs");

        if (needs == nullptr && json_object_get(arguments, "settings") == nullptr) {
            needs = inherited_need(control, &heir);
        }
        heir.needs = needs;
        /* The owner can correct a link in the browser, which the server does not notice. */
        set_lacking(control, heir.id, yk_text_is(needs, "renew_link") ? nullptr : needs);
        yk_heir_set(control, &heir,
                    yk_text_is(heir.id, heir.box) ? YK_HEIR_RESTORED : YK_HEIR_ADDED, NULL);
    }
    /* A computer's keyboard fails until its video source exists. */
    if (yk_heir_read(&heir, control, input.text) && heir.state == YK_HEIR_FAILED) {
        yk_heir_set(control, &heir, YK_HEIR_QUEUED, NULL);
    }
}

static bool supplies(const struct yk_box_request *request, const char *field)
{
    return yk_text_is(yk_text_of(request->arguments, "node"), request->box) ||
           json_object_get(request->arguments, "url") || json_object_get(request->arguments, field);
}

void yk_heirs_note(struct yk_control *control, const struct yk_box_request *request,
                   const json_t *result)
{
    const char *node = yk_text_of(request->arguments, "node");
    bool is_screen = yk_text_is(node, request->box);
    struct yk_heir heir = {0};

    if (request->verb == YK_BOX_RECREATE) {
        note_added(control, request->arguments, result);
    }
    if (request->verb == YK_BOX_CHANGE &&
        supplies(request, yk_text_of(yk_record(control, YK_BOX_NODES, node), "lacks"))) {
        set_lacking(control, node, nullptr);
    }
    while (request->verb == YK_BOX_CHANGE && yk_heir_next(&heir, control, request->box)) {
        if (yk_text_is(heir.id, node) && supplies(request, heir.needs)) {
            heir.needs = NULL;
            yk_heir_set(control, &heir, is_screen ? YK_HEIR_RESTORED : heir.state, NULL);
        }
    }
}

/* The old box of an heir, if its screen is online again. It is adopted only for such heirs. */
static const char *returned_box(const struct yk_control *control, const struct yk_heir *heir)
{
    const char *box = yk_box_of(control, heir->former);
    const struct yk_device *screen = yk_device_find(control, box);
    bool holds_box = heir->state != YK_HEIR_RESTORED && !yk_text_is(heir->id, heir->box);

    return holds_box && screen != nullptr && yk_device_is_live(control, screen) ? box : nullptr;
}

json_t *yk_heirs_summary(const struct yk_control *control)
{
    json_t *boxes = json_object(), *list = json_array();
    struct yk_heir heir = {0};

    while (yk_heir_next(&heir, control, NULL)) {
        json_t *counts = yk_object_in(boxes, heir.box);
        bool is_restored = heir.state == YK_HEIR_RESTORED;
        const char *member = heir.cause != NULL || (is_restored && heir.needs != NULL) ? "open"
                             : is_restored                                             ? "restored"
                                                                                       : "running";

        if (json_object_size(counts) == 0) {
            json_object_update_new(counts, json_pack("{s:s, s:i, s:i, s:i}", "box", heir.box,
                                                     "restored", 0, "running", 0, "open", 0));
            json_array_append(list, counts);
        }
        json_object_set_new(counts, member, json_integer(yk_integer_of(counts, member) + 1));
        json_object_update_new(counts,
                               json_pack("{s:s*}", "returned", returned_box(control, &heir)));
        if (heir.state == YK_HEIR_FAILED) {
            json_object_update_missing_new(counts, json_pack("{s:[]}", "failed"));
            json_array_append_new(json_object_get(counts, "failed"), json_string(heir.former));
        }
    }
    json_decref(boxes);
    return list;
}
