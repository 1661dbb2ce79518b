#include "control/core/boxes/box_queue.h"

#include <assert.h>
#include <stdlib.h>

#include "control/core/boxes/box_export.h"

#define LANE_JOBS_MAX 8             /* on all boxes together */
#define WAIT_LIMIT (60 * YK_SECOND) /* for the lane */
#define UPDATE_POLL_INTERVAL (30 * YK_SECOND)
#define UPDATE_LIMIT_MS (60 * YK_MINUTE_MS) /* a box has 45 to install, and 10 for its check */

/* Boxes that their last piece did not reach. The next one is not answered early, or an upload to a
 * box that is off would seem to progress. */
#define LOST_PIECES "lost_pieces"

enum lane { QUICK, THUMBNAILS, PIECES, CHANGES, SURVEYS };

static const struct verb {
    enum lane lane;
    const char *action, *done; /* for the log; NULL: a failure, or a success, gets no entry */
    const char *object;        /* of both, unless the request names one */
} verbs[YK_BOX_VERB_END] = {
    [YK_BOX_TRY] = {CHANGES, "try", "tried", "a source"},
    [YK_BOX_ADD] = {CHANGES, "add", "added", "a source"},
    [YK_BOX_CHANGE] = {CHANGES, "change", "changed", "a source"},
    [YK_BOX_REMOVE] = {CHANGES, "remove", "removed", "a source"},
    [YK_BOX_IMPORT] = {CHANGES, "import", "imported", "appliances"},
    [YK_BOX_REBOOT] = {QUICK, "restart", "restarted", "the system"},
    [YK_BOX_IMAGE] = {.lane = CHANGES}, /* so that no reply predates a started update */
    [YK_BOX_UPDATE] = {CHANGES, "start", "started", "an update"},
    [YK_BOX_RESET] = {CHANGES, "start", "started", "a factory reset"},
    [YK_BOX_AUTHORITY] = {CHANGES, "replace", "replaced", "the certificate authority"},
    [YK_BOX_SCAN] = {SURVEYS, "scan", "scanned", "a range"},
    [YK_BOX_REPORT] = {SURVEYS, "create", "created", "a report"},
    [YK_BOX_UPLOAD] = {QUICK, "upload", NULL, "a file"},
    [YK_BOX_PUT] = {PIECES, "upload", "uploaded", "a file"},
    [YK_BOX_ARRANGE] = {QUICK, "reorder", "reordered", "the files"},
    [YK_BOX_EDIT] = {QUICK, "change", "changed", "a file"},
    [YK_BOX_TIMES] = {QUICK, "change", "changed", "a file"},
    [YK_BOX_DELETE] = {QUICK, "delete", "deleted", "a file"},
    [YK_BOX_DOWNLOAD] = {.lane = PIECES},
    [YK_BOX_RECREATE] = {CHANGES, "restore", "restored", "a source"},
    [YK_BOX_THUMBNAIL] = {.lane = THUMBNAILS},
};

static const struct verb renewal = {CHANGES, "renew the link of", "renewed the link of",
                                    "a browser screen"};

static const struct reason {
    const char *name;
    enum yk_error error;
    bool is_temporary; /* an upload continues after it */
} reasons[] = {
    {"invalid", YK_ERROR_SYNTAX, false},         {"unknown", YK_ERROR_UNKNOWN, false},
    {"too-large", YK_ERROR_TOO_LARGE, false},    {"busy", YK_ERROR_WAIT, true},
    {"conflict", YK_ERROR_BOX_REFUSED, true},    {"offline", YK_ERROR_BOX_OFFLINE, true},
    {"interrupted", YK_ERROR_BOX_OFFLINE, true}, {NULL, YK_ERROR_BOX_REFUSED, false},
};

struct yk_box_order {
    struct yk_box_order *next;
    struct yk_box_job job; /* has its `number` once it is running */
    uint64_t ticket;
    json_t *who;
    bool is_for_source;
    bool answers_early; /* when it starts, so that the next piece arrives meanwhile */
    yk_time deadline;
};

/* ---- the log */

static void add_failure(json_t *row, const char *field, const char *cause)
{
    char text[2 * YK_REFUSAL_MAX] = "";

    if (cause != NULL) {
        yk_append(text, sizeof text, "", "%s", cause);
        json_object_update_new(
            row, json_pack("{s:b, s:o}", "failed", true, "text", yk_text_value(text)));
        yk_add_field(row, field);
    }
}

void yk_box_log(struct yk_control *control, json_t *row, const char *cause)
{
    add_failure(row, nullptr, cause);
    yk_row_publish(control, row);
}

static const char *name_of(const struct yk_control *control, const char *node)
{
    const struct yk_device *device = yk_device_find(control, node);

    return device != NULL ? yk_device_name(device) : node;
}

/* Of the arguments, only names and a scan's range are logged: the others can hold secrets. */
static json_t *summarize(const struct yk_control *control, const struct yk_box_order *order,
                         const json_t *result)
{
    const struct yk_box_request *request = &order->job.request;
    const struct verb *verb =
        yk_flag_of(request->arguments, "renew_link") ? &renewal : &verbs[request->verb];
    const char *id = yk_text_of(request->arguments, "node");
    const char *node = yk_text_is(id, request->box) ? "the screen" : name_of(control, id);
    const char *type = yk_text_of(request->arguments, "type");
    const char *const objects[] = {yk_box_is_content(request->verb) ? yk_text_of(result, "name")
                                                                    : node,
                                   yk_text_of(request->arguments, "name"),
                                   yk_text_of(request->arguments, "range"),
                                   name_of(control, yk_text_of(result, "node")),
                                   yk_text_is(type, "desk") ? "a desk" : NULL,
                                   yk_text_is(type, "computer") ? "a computer" : NULL,
                                   yk_text_is(type, "browser_screen") ? "a browser screen" : NULL,
                                   verb->object};
    const char *const *object = objects;
    const char *done = yk_flag_of(result, "was_upload") ? "cancelled an upload of" : verb->done;
    char text[YK_REFUSAL_MAX] = "";

    while (*object == NULL) {
        object++;
    }
    yk_append(text, sizeof text, "", "%s%s %s on %s", result != NULL ? "" : "could not ",
              result != NULL ? done : verb->action, *object,
              order->is_for_source ? node : yk_box_name(control, request->box));
    return yk_text_value(text);
}

/* `result` is NULL for a refusal, and `cause` for a success. */
static void log_order(struct yk_control *control, const struct yk_box_order *order,
                      const json_t *result, const char *field, const char *cause)
{
    const struct yk_box_request *request = &order->job.request;
    struct yk_id node =
        yk_id_from(yk_text_of(request->verb == YK_BOX_ADD ? result : request->arguments, "node"));
    json_t *row = yk_row_new(control, order->who, "box");

    json_object_update_new(row, json_pack("{s:s, s:s, s:s*, s:o}", "box", request->box, "action",
                                          yk_box_verb_name(request->verb), "node",
                                          node.size > 0 ? node.text : NULL, "summary",
                                          summarize(control, order, result)));
    add_failure(row, field, cause);
    yk_row_publish(control, row);
}

/* ---- the site's one update, which outlasts its request and even this server */

static const char *updating_box(const struct yk_control *control)
{
    return json_object_iter_key(json_object_iter(yk_records(control, YK_BOX_UPDATE_TABLE)));
}

static void end_update(struct yk_control *control, const char *box, const char *problem)
{
    const json_t *record = json_object_get(yk_records(control, YK_BOX_UPDATE_TABLE), box);
    json_t *row = yk_row_new(control, json_object_get(record, "who"), "box");
    const char *words = problem != NULL ? "could not update " : "updated ";

    json_object_update_new(row, json_pack("{s:s, s:s, s:s+}", "box", box, "action", "update",
                                          "summary", words, yk_box_name(control, box)));
    yk_box_log(control, row, problem);
    yk_record_drop(control, YK_BOX_UPDATE_TABLE, box);
    control->has_work_for_boxes = true; /* a replacement may have waited for it */
}

static void poll_update(struct yk_control *control, const char *box)
{
    if (yk_box_of(control, box) == NULL || yk_record(control, YK_BOX_UPDATE_TABLE, box) == NULL) {
        end_update(control, box, "the box has not reported the result; check its version");
    } else if (yk_control_is_due(control, control->ask_update_at)) {
        control->ask_update_at = control->now + UPDATE_POLL_INTERVAL;
        yk_box_queue_add(&(struct yk_call){.control = control, .verb = YK_BOX_IMAGE}, box,
                         json_object());
    }
}

/* ---- responses */

static void drop(struct yk_control *control, struct yk_box_order *order)
{
    struct yk_box_order **at = &control->box_orders;

    while (*at != order) {
        at = &(*at)->next;
    }
    *at = order->next;
    json_decref(order->job.request.arguments);
    yk_piece_drop(order->job.piece);
    json_decref(order->who);
    free(order);
}

static void refuse(struct yk_control *control, struct yk_box_order *order, const char *reason,
                   const char *field, const char *text)
{
    struct yk_call call = {.control = control, .ticket = order->ticket, .field = field};
    enum yk_box_verb verb = order->job.request.verb;
    const struct reason *known = reasons;

    while (known->name != NULL && !yk_text_is(known->name, reason)) {
        known++;
    }
    if (verbs[verb].action != NULL && !order->answers_early &&
        !(known->is_temporary && (verb == YK_BOX_UPLOAD || verb == YK_BOX_PUT))) {
        log_order(control, order, NULL, field, text);
    }
    yk_call_refuse_with(&call, known->error,
                        json_pack("{s:s, s:o, s:o*}", "reason", reason, "text", yk_text_value(text),
                                  "near", known->error == YK_ERROR_UNKNOWN ? json_array() : NULL));
    drop(control, order);
}

static void succeed(struct yk_control *control, struct yk_box_order *order,
                    const struct yk_box_reply *reply)
{
    /* The HTTP server acts on these members, so a box must not set them. */
    static const char *const reserved[] = {"v", "type", "token", "me"};
    const struct yk_box_request *request = &order->job.request;
    struct yk_call call = {.control = control, .ticket = order->ticket};
    const json_t *image = json_object_get(reply->result, "image");
    bool has_payload = request->verb == YK_BOX_THUMBNAIL || request->verb == YK_BOX_DOWNLOAD;
    json_t *result = json_object();

    json_object_update(result, reply->result);
    for (size_t i = 0; i < sizeof reserved / sizeof *reserved; i++) {
        json_object_del(result, reserved[i]);
    }
    if (verbs[request->verb].done != NULL &&
        (request->verb != YK_BOX_PUT || yk_flag_of(result, "done"))) {
        log_order(control, order, result, nullptr,
                  yk_flag_of(result, "works") ? NULL : yk_text_of(result, "cause"));
    }
    json_object_del(result, "was_upload");
    if (request->verb == YK_BOX_REMOVE) {
        yk_box_node_set_deleted(control, request->box, yk_text_of(request->arguments, "node"),
                                order->who);
    }
    if (request->verb == YK_BOX_UPDATE) {
        json_object_set_new(
            yk_records(control, YK_BOX_UPDATE_TABLE), request->box,
            yk_record_limit(control, json_pack("{s:O*}", "who", order->who), UPDATE_LIMIT_MS));
        yk_record_save(control, YK_BOX_UPDATE_TABLE, request->box);
        control->ask_update_at = control->now + UPDATE_POLL_INTERVAL;
    } else if (request->verb == YK_BOX_IMAGE && yk_text_is(updating_box(control), request->box) &&
               yk_text_is(yk_text_of(image, "state"), "idle")) {
        end_update(control, request->box, yk_text_of(image, "problem"));
    } else if (request->verb == YK_BOX_RESET) {
        for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
            yk_box_node_set_deleted(control, request->box, yk_device_id(*at), order->who);
        }
    }
    yk_box_export_note(control, &order->job, result);
    if (request->verb == YK_BOX_DOWNLOAD) {
        json_object_set(result, "offset", json_object_get(request->arguments, "offset"));
    }
    if (has_payload) {
        json_object_set_new(
            result, request->verb == YK_BOX_THUMBNAIL ? "jpeg" : "data",
            json_stringn_nocheck(reply->payload.size > 0 ? (const char *)reply->payload.bytes : "",
                                 reply->payload.size));
    }
    yk_call_answer(&call, has_payload ? yk_box_verb_name(request->verb) : "box", result);
    drop(control, order);
}

/* If nothing could be sent, the requests that wait for this box fail too. */
static void refuse_offline(struct yk_control *control, struct yk_box_order *order,
                           const struct yk_box_result *result)
{
    const char *box = order->job.request.box;
    bool was_sent = result->outcome == YK_BOX_INTERRUPTED;
    char text[YK_REFUSAL_MAX] = "the box";

    if (yk_device_find(control, box) != nullptr) { /* or it has only its generated ID */
        yk_append(text, sizeof text, " ", "%s", yk_box_name(control, box));
    }
    yk_append(text, sizeof text, " ", "at %s %s (%.300s); check its power and network%s",
              order->job.addresses[0], was_sent ? "stopped responding" : "is offline",
              result->outcome == YK_BOX_WRONG_SECRET
                  ? "another box has its address, or it was reset"
                  : result->reply.error,
              was_sent ? ", and whether the request took effect" : ", then try again");
    for (struct yk_box_order *at = control->box_orders, *next = NULL; at != NULL; at = next) {
        next = at->next;
        if (!was_sent && at->job.number == 0 && yk_text_is(at->job.request.box, box)) {
            refuse(control, at, "offline", NULL, text);
        }
    }
    refuse(control, order, was_sent ? "interrupted" : "offline", NULL, text);
}

/* ---- lanes */

static void answer_early(struct yk_control *control, struct yk_box_order *order)
{
    const struct yk_box_job *job = &order->job;
    json_int_t end = json_integer_value(json_object_get(job->request.arguments, "offset")) +
                     (json_int_t)job->piece->payload.size;

    yk_call_answer(&(struct yk_call){.control = control, .ticket = order->ticket}, "box",
                   json_pack("{s:I, s:b}", "offset", end, "done", false));
    order->ticket = 0;
}

static void start_waiting(struct yk_control *control, enum lane lane)
{
    json_t *busy = json_object(); /* its keys are boxes */

    for (const struct yk_box_order *at = control->box_orders; at != NULL; at = at->next) {
        if (at->job.number != 0 && verbs[at->job.request.verb].lane == lane) {
            json_object_set(busy, at->job.request.box, json_true());
        }
    }
    for (struct yk_box_order *at = control->box_orders;
         at != NULL && json_object_size(busy) < LANE_JOBS_MAX; at = at->next) {
        struct yk_box_job *job = &at->job;

        if (verbs[job->request.verb].lane == lane &&
            json_object_get(busy, job->request.box) == NULL) {
            assert(job->number == 0);
            json_object_set(busy, job->request.box, json_true());
            yk_box_job_aim(control, job);
            yk_control_emit(control, YK_CONTROL_BOX_JOB, NULL)->box_job = job;
            at->answers_early &= yk_record(control, LOST_PIECES, job->request.box) == NULL;
            if (at->answers_early) {
                answer_early(control, at);
            }
        }
    }
    json_decref(busy);
}

void yk_box_queue_add(struct yk_call *call, const char *box, json_t *arguments)
{
    struct yk_control *control = call->control;
    struct yk_box_order **end = &control->box_orders;
    const char *updating = updating_box(control);

    assert(call->verb != 0 && !control->is_stopping);
    while (*end != NULL) {
        updating = (*end)->job.request.verb == YK_BOX_UPDATE ? (*end)->job.request.box : updating;
        end = &(*end)->next;
    }
    *end = yk_allocate(sizeof **end);
    **end = (struct yk_box_order){.job = {.request = {.verb = call->verb, .arguments = arguments},
                                          .piece = yk_piece_hold(call->piece)},
                                  .ticket = call->ticket,
                                  .who = json_incref(call->who),
                                  .is_for_source = !yk_text_is(call->name, box),
                                  .answers_early = call->verb == YK_BOX_PUT &&
                                                   yk_text_is(yk_text_of(call->body, "wait"), "0"),
                                  .deadline = control->now + WAIT_LIMIT};
    yk_append((*end)->job.request.box, YK_BOX_ID_SIZE, "", "%s", box);
    yk_control_wake_at(control, (*end)->deadline);
    call->ticket = 0;
    if (call->verb == YK_BOX_UPDATE && updating != NULL && !yk_text_is(updating, box)) {
        char text[YK_REFUSAL_MAX] = "";

        yk_append(text, sizeof text, "",
                  "the box %s is being updated; wait until that has finished",
                  yk_box_name(control, updating));
        refuse(control, *end, "conflict", NULL, text);
    }
    start_waiting(control, verbs[call->verb].lane);
}

bool yk_box_queue_is_idle(const struct yk_control *control, const char *box)
{
    const struct yk_box_order *at = control->box_orders;

    while (at != NULL && !yk_text_is(at->job.request.box, box)) {
        at = at->next;
    }
    return at == NULL;
}

void yk_box_queue_job_ended(struct yk_control *control, const struct yk_box_results *results)
{
    const struct yk_box_result *result = &results->peers[0];
    const struct yk_box_reply *reply = &result->reply;
    struct yk_box_order *order = control->box_orders;

    while (order != NULL && order->job.number != results->number) {
        order = order->next;
    }
    if (order == NULL) {
        assert(control->is_stopping);
        return;
    }

    enum lane lane = verbs[order->job.request.verb].lane;

    if (order->job.request.verb == YK_BOX_PUT) {
        json_t *lost = yk_records(control, LOST_PIECES);

        json_object_del(lost, order->job.request.box);
        if (result->outcome != YK_BOX_DONE && result->outcome != YK_BOX_REFUSED) {
            json_object_set(lost, order->job.request.box, json_true());
        }
    }
    if (results->problem[0] != 0) {
        refuse(control, order, "failed", NULL, results->problem);
    } else if (result->outcome == YK_BOX_DONE) {
        succeed(control, order, reply);
    } else if (result->outcome == YK_BOX_REFUSED) {
        struct yk_box_reply refusal = *reply;

        yk_box_refusal_name_release(&refusal);
        if (reply->name[0] != 0) { /* for the log: a piece has only its file's ID */
            json_object_set_new(order->job.request.arguments, "name", yk_text_value(reply->name));
        }
        refuse(control, order, yk_box_reason_name(reply->reason),
               reply->field[0] != 0 ? reply->field : NULL, refusal.error);
    } else {
        refuse_offline(control, order, result);
    }
    start_waiting(control, lane);
}

void yk_box_queue_expire(struct yk_control *control)
{
    if (updating_box(control) != NULL && !control->is_stopping) {
        poll_update(control, updating_box(control));
    }
    for (struct yk_box_order *at = control->box_orders, *next = NULL; at != NULL; at = next) {
        next = at->next;
        if (control->is_stopping) {
            refuse(control, at, "interrupted", NULL,
                   "the control server is shutting down; when it is back, check whether the "
                   "request took effect");
        } else if (at->job.number == 0 && yk_control_is_due(control, at->deadline)) {
            refuse(control, at, "busy", NULL,
                   "the box is still busy with earlier requests; try again later");
        }
    }
}

void yk_box_queue_free(struct yk_control *control)
{
    while (control->box_orders != NULL) {
        drop(control, control->box_orders);
    }
}
