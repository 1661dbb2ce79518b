#include "control/core/boxes/adoption.h"

#include <assert.h>
#include <stdlib.h>

#include "control/core/boxes/adoption_search.h"
#include "control/core/calls/handlers.h"
#include "control/core/calls/views.h"
#include "control/core/model/box_nodes.h"

#define TIME_LIMIT (200 * YK_SECOND)  /* for all stages; clients wait 4 minutes */
#define SCREEN_LIMIT (15 * YK_SECOND) /* from the confirmation until the screen is heard */
#define ABANDONED_MAX 64              /* records of boxes that have never become a screen */
#define BOX_TEXT_SIZE (YK_BOX_ID_SIZE + sizeof " at " + INET_ADDRSTRLEN)

/* In this order. From MARKING on, the box is adopted. */
enum stage {
    IDLE,
    SEARCHING,  /* hello, with the code */
    RECORDING,  /* saves the record, and the first secret */
    SENDING,    /* adopt, with the code */
    CONFIRMING, /* confirm, with the box key */
    MARKING,    /* saves that it is adopted */
    AWAITING,   /* its screen */
    PLACING,    /* saves its room */
    FINISHING   /* saves name or takeover, and drops the code's digest */
};

struct yk_adoption {
    enum stage stage;
    uint64_t ticket;
    json_t *who;
    json_int_t panel;
    struct yk_adoption_order order;
    struct yk_found_box box;
    struct yk_box_key secret;
    yk_time deadline;
    yk_time screen_deadline;

    /* A job and a save can outlast an adoption that has timed out. */
    struct yk_box_job job;
    bool has_job;
    json_t *refusal;                                    /* why the stage's save has failed */
    void (*then)(struct yk_call *call, json_t *result); /* of the handler that made that save */
};

struct yk_adoption *yk_adoption_new(void)
{
    return yk_allocate(sizeof(struct yk_adoption));
}

void yk_adoption_free(struct yk_adoption *adoption)
{
    json_decref(adoption->who);
    json_decref(adoption->refusal);
    free(adoption);
}

static const char *describe(char out[BOX_TEXT_SIZE], const struct yk_found_box *box)
{
    snprintf(out, BOX_TEXT_SIZE, "%s at %s", box->id, box->address);
    return out;
}

/* ---- the end */

/* Takes over `summary`. */
static json_t *new_row(struct yk_control *control, json_t *summary)
{
    json_t *row = yk_row_new(control, control->adoption->who, "adoption");

    json_object_set_new(row, "summary", summary);
    return row;
}

static void log_failure(struct yk_control *control, json_t *summary)
{
    json_t *row = new_row(control, summary);

    json_object_set(row, "failed", json_true());
    yk_row_publish(control, row);
}

/* Returns a call with which to respond. */
static struct yk_call end(struct yk_control *control)
{
    struct yk_adoption *adoption = control->adoption;

    assert(adoption->stage != IDLE);
    adoption->stage = IDLE;
    explicit_bzero(&adoption->order.code, sizeof adoption->order.code);
    return (struct yk_call){.control = control,
                            .ticket = adoption->ticket,
                            .rights = yk_rights_of(control, yk_text_of(adoption->who, "account"))};
}

static void fail(struct yk_control *control, const char *reason, const char *text)
{
    struct yk_call call = end(control);
    json_t *valid = yk_text_value(text);

    call.field = yk_text_is(reason, "wrong-code") ? "code" : NULL;
    log_failure(control, json_sprintf("could not adopt a box as %s: %s",
                                      control->adoption->order.name, json_string_value(valid)));
    yk_call_refuse_with(&call, reason != NULL ? YK_ERROR_NOT_ADOPTED : YK_ERROR_DATABASE,
                        json_pack("{s:s*, s:o}", "reason", reason, "text", valid));
}

/* `cause` says why the stages after the confirmation are not complete; NULL: they are. */
static void succeed(struct yk_control *control, const char *cause)
{
    const struct yk_adoption *adoption = control->adoption;
    const struct yk_found_box *box = &adoption->box;
    struct yk_call call = end(control);
    json_t *problem = NULL;

    if (cause != NULL) {
        problem = json_sprintf("%s is adopted, but its screen is not set up: %s. To finish, repeat "
                               "the adoption with the same code",
                               box->id, cause);
        log_failure(control, json_incref(problem));
    }
    yk_call_answer(&call, "adoption",
                   json_pack("{s:s, s:s, s:o?, s:o?}", "id", box->id, "address", box->address,
                             "screen",
                             yk_text_is(yk_view_type(&call.rights, "devices", box->id), "screen")
                                 ? yk_view(&call.rights, "devices", box->id)
                                 : NULL,
                             "problem", problem));
}

/* Ends the adoption in any stage. `reason` is NULL for an error of the database. */
static void interrupt(struct yk_control *control, const char *reason, const char *cause)
{
    char text[YK_REFUSAL_MAX] = "";

    if (control->adoption->stage >= MARKING) {
        succeed(control, cause);
        return;
    }
    yk_append(text, sizeof text, "", "%s; repeat the adoption with the same code", cause);
    fail(control, reason, text);
}

/* ---- requests to the box */

static void begin_job(struct yk_control *control, enum stage stage)
{
    struct yk_adoption *adoption = control->adoption;

    assert(!adoption->has_job);
    adoption->stage = stage;
    adoption->has_job = true;
    yk_control_emit(control, YK_CONTROL_BOX_JOB, NULL)->box_job = &adoption->job;
}

static void send_request(struct yk_control *control, enum stage stage)
{
    struct yk_adoption *adoption = control->adoption;
    struct yk_box_job *job = &adoption->job;

    *job = (struct yk_box_job){.request.verb = stage == SENDING ? YK_BOX_ADOPT : YK_BOX_CONFIRM,
                               .secret = adoption->secret,
                               .count = 1};
    memcpy(job->addresses[0], adoption->box.address, sizeof adoption->box.address);
    memcpy(job->request.box, adoption->box.id, sizeof adoption->box.id);
    if (stage == SENDING) {
        job->code = adoption->order.code;
        yk_append(job->request.name, sizeof job->request.name, "", "%s",
                  yk_box_first_name(control, adoption->order.name, adoption->box.id));
    }
    begin_job(control, stage);
}

static void end_search(struct yk_control *control, const struct yk_box_results *results)
{
    struct yk_adoption *adoption = control->adoption;
    struct yk_adoption_failure failure;

    adoption->secret = yk_boxes_secret(control);
    if (adoption->secret.hex[0] == 0) {
        adoption->secret = results->fresh_secret;
    }
    if (!yk_adoption_search_end(&adoption->box, control, &adoption->order, &adoption->job, results,
                                &failure)) {
        fail(control, failure.reason, failure.text);
    } else if (adoption->box.has_code) {
        adoption->stage = RECORDING;
    } else {
        send_request(control, CONFIRMING);
    }
}

/* The box may still have been executing the confirmation of an earlier attempt. */
static bool has_confirmed_meanwhile(const struct yk_adoption *adoption, enum yk_box_outcome outcome)
{
    return adoption->stage == SENDING && outcome == YK_BOX_WRONG_SECRET &&
           yk_text_is(adoption->box.id, adoption->order.unfinished);
}

void yk_adoption_job_ended(struct yk_control *control, const struct yk_box_results *results)
{
    struct yk_adoption *adoption = control->adoption;
    struct yk_adoption_failure failure;
    char box[BOX_TEXT_SIZE];

    assert(adoption->has_job);
    adoption->has_job = false;
    if (adoption->stage == IDLE) {
        return;
    }
    if (results->problem[0] != 0) {
        fail(control, "no-key", results->problem);
    } else if (adoption->stage == SEARCHING) {
        end_search(control, results);
    } else if (results->peers[0].outcome != YK_BOX_DONE &&
               !has_confirmed_meanwhile(adoption, results->peers[0].outcome)) {
        yk_adoption_explain(&failure, describe(box, &adoption->box), &results->peers[0]);
        fail(control, failure.reason, failure.text);
    } else if (adoption->stage == SENDING) {
        send_request(control, CONFIRMING);
    } else {
        assert(adoption->stage == CONFIRMING);
        adoption->stage = MARKING;
        adoption->screen_deadline = control->now + SCREEN_LIMIT;
    }
}

/* ---- saves */

/* Drops the records that earlier attempts have left, if they have this code or are too many. */
static void drop_abandoned(struct yk_call *call, const json_t *digest)
{
    size_t kept = 0;
    const char *id = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(call->control, YK_BOXES), id, record) {
        bool has_code = json_equal(json_object_get(record, "code_digest"), digest);

        if (!yk_flag_of(record, "adopted") && yk_device_find(call->control, id) == NULL &&
            ++kept >= ABANDONED_MAX) {
            yk_call_put(call, YK_BOXES, id, NULL);
        } else if (has_code) {
            json_object_del(yk_call_edit(call, YK_BOXES, id), "code_digest");
        }
    }
}

static void put_record(struct yk_call *call, const struct yk_adoption *adoption)
{
    json_t *digest = yk_boxes_code_digest(&adoption->secret, &adoption->order.code);

    drop_abandoned(call, digest);
    yk_call_put(call, YK_BOX_SECRETS, YK_BOX_SECRET_RECORD,
                json_pack("{s:s}", "secret", adoption->secret.hex));
    yk_call_put(call, YK_BOXES, adoption->box.id,
                json_pack("{s:s, s:s, s:b, s:o}", "name", adoption->order.name, "address",
                          adoption->box.address, "adopted", false, "code_digest", digest));
}

static void put_mark(struct yk_call *call, const struct yk_adoption *adoption)
{
    json_t *record = yk_call_edit(call, YK_BOXES, adoption->box.id);
    char box[BOX_TEXT_SIZE];

    if (!yk_flag_of(record, "adopted")) {
        call->row =
            new_row(call->control, json_sprintf("adopted %s as %s", describe(box, &adoption->box),
                                                adoption->order.name));
    }
    json_object_update_new(record, json_pack("{s:s, s:s, s:b}", "name", adoption->order.name,
                                             "address", adoption->box.address, "adopted", true));
}

static void put_room(struct yk_call *call, const struct yk_adoption *adoption)
{
    call->body = json_pack("{s:[{s:s, s:s, s:s}]}", "devices", "id", adoption->box.id, "role",
                           "screen", "room", adoption->order.room);
    yk_put_devices(call);
}

static void put_screen(struct yk_call *call, const struct yk_adoption *adoption)
{
    const struct yk_adoption_order *order = &adoption->order;
    const char *replaces = order->replaces.size > 0 ? order->replaces.text : NULL;
    const struct yk_device *named =
        yk_device_find(call->control, replaces != NULL ? replaces : adoption->box.id);
    bool has_name = named != NULL && yk_text_is(order->name, yk_device_name(named));

    call->body =
        json_pack("{s:s*, s:s*}", "replaces", replaces, "name", has_name ? NULL : order->name);
    call->table = "devices";
    memcpy(call->name, adoption->box.id, sizeof adoption->box.id);
    if (json_object_size(call->body) > 0) {
        yk_put_screen(call);
    }
    json_object_del(yk_call_edit(call, YK_BOXES, adoption->box.id), "code_digest");
}

static void on_saved(struct yk_call *call, json_t *result)
{
    struct yk_control *control = call->control;
    struct yk_adoption *adoption = control->adoption;

    if (adoption->then != NULL) {
        adoption->then(call, result);
    }
    if (adoption->stage == RECORDING) {
        send_request(control, SENDING);
    } else if (adoption->stage == FINISHING) {
        succeed(control, NULL);
    } else if (adoption->stage != IDLE) {
        assert(adoption->stage == MARKING || adoption->stage == PLACING);
        adoption->stage = adoption->stage == MARKING ? AWAITING : FINISHING;
    }
}

struct yk_call *yk_adoption_next_save(struct yk_control *control)
{
    struct yk_adoption *adoption = control->adoption;
    enum stage stage = adoption->stage;

    if (stage != RECORDING && stage != MARKING && stage != PLACING && stage != FINISHING) {
        return NULL;
    }

    struct yk_call *call = yk_allocate(sizeof *call);

    *call = (struct yk_call){.control = control,
                             .refusal = &adoption->refusal,
                             .who = json_incref(adoption->who),
                             .panel = adoption->panel,
                             .rights = yk_rights_of(control, yk_text_of(adoption->who, "account"))};
    if (stage == RECORDING) {
        put_record(call, adoption);
    } else if (stage == MARKING) {
        put_mark(call, adoption);
    } else if (stage == PLACING) {
        put_room(call, adoption);
    } else {
        put_screen(call, adoption);
    }
    if (adoption->refusal != NULL) {
        yk_call_free(call);
        yk_adoption_advance(control);
        return NULL;
    }
    adoption->then = call->then;
    call->then = on_saved;
    return call;
}

/* ---- start and progress */

static void await_screen(struct yk_control *control)
{
    struct yk_adoption *adoption = control->adoption;
    const struct yk_device *screen = yk_device_find(control, adoption->box.id);

    if (screen != NULL && yk_device_is_live(control, screen)) {
        adoption->stage = adoption->order.room[0] != 0 ? PLACING : FINISHING;
    } else if (yk_control_is_due(control, adoption->screen_deadline)) {
        succeed(control, "it has not announced itself; check that multicast passes between the box "
                         "and this host, or that a relay connects their networks");
    }
}

void yk_adoption_advance(struct yk_control *control)
{
    struct yk_adoption *adoption = control->adoption;

    if (adoption->stage == IDLE) {
        return;
    }
    if (adoption->refusal != NULL) {
        interrupt(control, NULL, json_string_value(adoption->refusal));
    } else if (control->is_stopping) {
        interrupt(control, "interrupted", "the control server is shutting down");
    } else if (yk_control_is_due(control, adoption->deadline)) {
        interrupt(control, "interrupted", "the box or the database did not respond in time");
    } else if (adoption->stage == AWAITING) {
        await_screen(control);
    }
}

bool yk_adoption_is_running(const struct yk_control *control)
{
    return control->adoption->stage != IDLE || control->adoption->has_job;
}

void yk_post_box(struct yk_call *call)
{
    struct yk_control *control = call->control;
    struct yk_adoption *adoption = control->adoption;

    if (control->key_rotation != NULL) {
        yk_call_refuse(call, YK_ERROR_WAIT,
                       "the site key is being replaced; try again when that has finished");
        return;
    }
    if (yk_adoption_is_running(control)) {
        yk_call_refuse(call, YK_ERROR_WAIT,
                       "another box is being adopted; try again when that has finished");
        return;
    }
    if (!yk_adoption_order_read(&adoption->order, call)) {
        return;
    }
    json_decref(adoption->who);
    json_decref(adoption->refusal);
    adoption->who = json_incref(call->who);
    adoption->refusal = NULL;
    adoption->panel = call->panel;
    adoption->ticket = call->ticket;
    call->ticket = 0;
    adoption->deadline = control->now + TIME_LIMIT;
    yk_control_wake_at(control, adoption->deadline);
    yk_adoption_search_begin(&adoption->job, control, &adoption->order);
    begin_job(control, SEARCHING);
}

void yk_post_box_file(struct yk_call *call)
{
    yk_call_answer(call, "box-file", NULL);
}
