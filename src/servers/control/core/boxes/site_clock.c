#include "control/core/boxes/site_clock.h"

#include <stdlib.h>

#include "base/duration.h"
#include "control/core/boxes/box_queue.h"
#include "control/core/model/notes.h"
#include "diagnosis/remedy.h"

#define TROUBLE_INTERVAL (20 * YK_SECOND) /* between requests to a box whose time is in doubt */
#define QUIET_INTERVAL (600 * YK_SECOND)  /* a host that is not a box can change its address too */
#define AGREES_S 60
#define OUTAGE_MAX_S (7 * 24 * 3600) /* how far another box may advance a restored time */
#define NAMES_SIZE 200

/* What the next request to a box carries. Each order gets one attempt. */
enum order {
    NO_ORDER,
    SURVEY,  /* nothing, but a setting waits for the reply */
    SET,     /* the admin's time, and leave to recommission */
    BORROW,  /* another box's time */
    RESTART, /* of the agents */
};

struct box_clock {
    struct box_clock *next;
    char id[YK_BOX_ID_SIZE];
    char address[INET_ADDRSTRLEN]; /* of its last reply */
    enum order order, sent;
    bool needs_restart; /* its agents may have accepted numbers that were lowered since */
    bool was_recommissioned;
    yk_time asked_at;

    bool is_heard;                /* at the last attempt */
    char problem[YK_REFUSAL_MAX]; /* why that failed, or "" */
    bool is_first, is_restored;   /* from the last reply, as are the next two */
    int64_t zero_s;               /* see time_now */
    int64_t sequence_s;
};

struct yk_site_clock {
    struct box_clock *boxes;
    yk_time review_at;
    int64_t borrowed_zero_s;
    struct setting {
        enum { IDLE, FINDING_FIRST, SETTING_FIRST, SETTING_OTHERS, RESTARTING } phase;
        uint64_t ticket;
        json_t *who;
        int64_t zero_s, step_s;
        int64_t start_s; /* the time that the admin gave */
    } setting;
};

/* Other clocks are kept as their reading at monotonic time 0, which no step of ours changes. */
static int64_t time_now(const struct yk_control *control, int64_t zero_s)
{
    return zero_s + (int64_t)(control->now / YK_SECOND);
}

static int64_t ahead_of_us(const struct yk_control *control, int64_t zero_s)
{
    return time_now(control, zero_s) - yk_control_wall_ms(control) / 1000;
}

static bool is_ahead(const struct box_clock *box, int64_t time_s)
{
    return box->is_heard && box->sequence_s - time_s > (int64_t)(YK_SEQ_FUTURE / YK_SECOND);
}

/* ---- the boxes */

static struct box_clock *find_or_add(struct yk_control *control, const char *id)
{
    struct box_clock **at = &control->site_clock->boxes;

    while (*at != NULL && !yk_text_is((*at)->id, id)) {
        at = &(*at)->next;
    }
    if (*at == NULL) {
        *at = yk_allocate(sizeof **at);
        (*at)->asked_at = control->now;
        yk_append((*at)->id, sizeof(*at)->id, "", "%s", id);
    }
    return *at;
}

/* Makes the list hold exactly the adopted boxes. */
static void list_boxes(struct yk_control *control)
{
    json_t *record = NULL;
    const char *id = NULL;

    for (struct box_clock **at = &control->site_clock->boxes, *box; (box = *at) != NULL;) {
        if (yk_box_of(control, box->id) != NULL) {
            at = &box->next;
        } else {
            *at = box->next;
            free(box);
        }
    }
    json_object_foreach (yk_records(control, YK_BOXES), id, record) {
        if (yk_flag_of(record, "adopted") && yk_box_id_is_valid(id)) {
            find_or_add(control, id);
        }
    }
}

static struct box_clock *find_first(const struct yk_control *control)
{
    struct box_clock *box = control->site_clock->boxes;

    while (box != NULL && !box->is_first) {
        box = box->next;
    }
    return box;
}

static void give_order(struct yk_control *control, struct box_clock *box, enum order order)
{
    box->order = order;
    box->asked_at = control->now;
    yk_box_errand_want(control, &yk_time_errand, box->id);
}

/* The screen's last frame, if it was authentic, but dropped for its number. */
static const struct yk_refused *find_dropped(const struct yk_control *control, const char *box)
{
    struct yk_id id = yk_id_from(box);
    const struct yk_refused *refused = yk_site_refused(&control->observer.site, &id, control->now);

    return refused != NULL && refused->why != YK_REFUSED_KEY ? refused : NULL;
}

/* ---- the errand */

static bool prepare(struct yk_control *control, struct yk_box_job *job)
{
    const struct yk_site_clock *site = control->site_clock;
    struct box_clock *box = find_or_add(control, job->request.box);
    const struct yk_refused *dropped = find_dropped(control, box->id);
    const struct yk_device *device = yk_box_device(control, box->id, NULL);

    /* Dropped frames do not update the box's address. */
    if (dropped != NULL && dropped->from.network == YK_OWN_NETWORK &&
        (device == NULL || !yk_device_is_live(control, device))) {
        const uint8_t *ip = dropped->from.ip;

        snprintf(job->addresses[0], INET_ADDRSTRLEN, "%u.%u.%u.%u", ip[0], ip[1], ip[2], ip[3]);
    }
    job->request.verb = YK_BOX_TIME;
    job->request.arguments =
        box->order == SET
            ? json_pack("{s:I, s:b}", "time", (json_int_t)time_now(control, site->setting.zero_s),
                        "recommission", true)
        : box->order == BORROW
            ? json_pack("{s:I}", "time", (json_int_t)time_now(control, site->borrowed_zero_s))
        : box->order == RESTART ? json_pack("{s:b}", "restart", true)
                                : NULL;
    box->sent = box->order;
    box->order = NO_ORDER;
    return true;
}

static int64_t read_time(const json_t *result, const char *member)
{
    json_int_t time_s = yk_integer_of(result, member);

    return time_s < 0 ? 0 : time_s < YK_BOX_TIME_MAX_S ? time_s : YK_BOX_TIME_MAX_S;
}

static void read_result(struct yk_control *control, struct box_clock *box, const char *address,
                        const json_t *result)
{
    box->is_first = control->is_on_box && yk_flag_of(result, "is_first");
    box->is_restored = yk_flag_of(result, "is_restored");
    box->zero_s = read_time(result, "time") - time_now(control, 0);
    box->sequence_s = read_time(result, "sequence_time");
    box->was_recommissioned |= box->sent == SET && yk_flag_of(result, "recommissioned");
    box->needs_restart &= box->sent != RESTART;
    if (box->is_first && box->address[0] != 0 && !yk_text_is(box->address, address)) {
        yk_box_errand_want(control, &yk_time_errand, NULL);
    }
    snprintf(box->address, sizeof box->address, "%s", address);
}

static void log_action(struct yk_control *control, json_t *who, const char *summary,
                       const char *problem)
{
    json_t *row = yk_row_new(control, who, "box");

    json_object_update_new(
        row, json_pack("{s:s, s:o}", "action", "time", "summary", yk_text_value(summary)));
    yk_box_log(control, row, problem);
}

static void ended(struct yk_control *control, const struct yk_box_job *job,
                  enum yk_errand_outcome outcome, const struct yk_box_reply *reply)
{
    struct box_clock *box = find_or_add(control, job->request.box);

    box->is_heard = outcome == YK_ERRAND_DONE;
    snprintf(box->problem, sizeof box->problem, "%s", reply->error);
    if (box->is_heard) {
        read_result(control, box, job->addresses[0], reply->result);
    }
    if (box->is_heard && box->sent == BORROW) {
        log_action(control, NULL, "took the site's time from another box's clock", NULL);
    }
    box->sent = NO_ORDER;
    control->site_clock->review_at = control->now;
}

const struct yk_box_errand yk_time_errand = {prepare, ended};

/* ---- an admin sets the time */

/* For a dry run, `recommission` is what is expected. */
static void answer(struct yk_call *call, bool is_dry, int64_t time_s)
{
    const struct yk_control *control = call->control;
    json_t *boxes = json_array();

    for (const struct box_clock *box = control->site_clock->boxes; box != NULL; box = box->next) {
        json_array_append_new(
            boxes,
            json_pack("{s:s, s:s, s:b, s:o}", "id", box->id, "name", yk_box_name(control, box->id),
                      "recommission", is_dry ? is_ahead(box, time_s) : box->was_recommissioned,
                      "problem", box->problem[0] != 0 ? yk_text_value(box->problem) : json_null()));
    }
    yk_call_answer(call, "clock", json_pack("{s:o}", "boxes", boxes));
}

static void add_name(const struct yk_control *control, char names[NAMES_SIZE], const char *box)
{
    yk_append(names, NAMES_SIZE, ", ", "%s", yk_box_name(control, box));
}

/* `problem` is NULL unless the server's own clock could not be set. */
static void finish(struct yk_control *control, const char *problem)
{
    struct yk_site_clock *site = control->site_clock;
    struct setting *setting = &site->setting;
    struct yk_call call = {.control = control, .ticket = setting->ticket};
    char lowered[NAMES_SIZE] = "", missed[NAMES_SIZE] = "", summary[YK_REFUSAL_MAX] = "";
    char step[YK_DURATION_MAX];
    int64_t time_s = time_now(control, setting->zero_s);

    for (struct box_clock *box = site->boxes; box != NULL; box = box->next) {
        if (box->was_recommissioned || (problem == NULL && !box->is_heard)) {
            add_name(control, box->was_recommissioned ? lowered : missed, box->id);
        }
    }
    yk_append(summary, sizeof summary, "", "%sset the site's time",
              problem != NULL ? "could not " : "");
    if (llabs(setting->step_s) > AGREES_S) {
        yk_append(summary, sizeof summary, " ", "%s by %s",
                  setting->step_s > 0 ? "forward" : "back",
                  yk_duration(step, yk_clock_distance(setting->step_s * 1000)));
    }
    if (missed[0] != 0) {
        yk_append(summary, sizeof summary, ", ", "except on %s", missed);
    }
    if (lowered[0] != 0) {
        yk_append(summary, sizeof summary, ", ", "and recommissioned the nodes of %s", lowered);
    }
    log_action(control, setting->who, summary, problem);
    if (problem != NULL) {
        yk_call_refuse_with(
            &call, YK_ERROR_BOX_REFUSED,
            json_pack("{s:s, s:o}", "reason", "failed", "text", yk_text_value(problem)));
    } else {
        answer(&call, false, time_s);
    }
    json_decref(setting->who);
    *setting = (struct setting){.phase = IDLE};
}

static bool has_open_orders(const struct yk_site_clock *site)
{
    const struct box_clock *box = site->boxes;

    while (box != NULL && box->order == NO_ORDER && box->sent == NO_ORDER) {
        box = box->next;
    }
    return box != NULL;
}

/* Whoever has accepted the high numbers would drop the lowered ones. Those start at the box's own
 * time when it was set, which can be a little behind the admin's. */
static void forget_high_numbers(struct yk_control *control)
{
    struct yk_site_clock *site = control->site_clock;
    bool were_lowered = false;

    for (const struct box_clock *box = site->boxes; box != NULL; box = box->next) {
        were_lowered |= box->was_recommissioned;
    }
    if (!were_lowered) {
        return;
    }
    yk_replay_forget_above(&control->observer.site.receiver.replay,
                           (uint64_t)(site->setting.start_s - AGREES_S) * YK_SECOND);
    for (struct box_clock *box = site->boxes; box != NULL; box = box->next) {
        box->needs_restart = !box->was_recommissioned;
        if (box->needs_restart && box->is_heard) {
            give_order(control, box, RESTART);
        }
    }
}

/* The first box goes first, or chrony would bring its old time back to the others. */
static void advance_setting(struct yk_control *control)
{
    struct yk_site_clock *site = control->site_clock;
    struct setting *setting = &site->setting;
    struct box_clock *first = find_first(control);

    if (setting->phase == RESTARTING) {
        finish(control, NULL);
    } else if (setting->phase == SETTING_OTHERS) {
        setting->phase = RESTARTING;
        forget_high_numbers(control);
    } else if (first != NULL && setting->phase == FINDING_FIRST) {
        setting->phase = SETTING_FIRST;
        give_order(control, first, SET);
    } else if (first != NULL && !first->is_heard) {
        finish(control, first->problem);
    } else if (first == NULL && llabs(setting->step_s) > AGREES_S) {
        finish(control, control->is_on_box
                            ? "the control server's box is not adopted, or does not respond; "
                              "adopt it under Devices, or switch it off and on"
                            : "the control server's host is not a box; set its time first "
                              "(\"timedatectl\"), or correct this device's clock");
    } else {
        setting->phase = SETTING_OTHERS;
        for (struct box_clock *box = site->boxes; box != NULL; box = box->next) {
            if (box != first) {
                give_order(control, box, SET);
            }
        }
    }
}

void yk_post_clock(struct yk_call *call)
{
    struct yk_control *control = call->control;
    struct yk_site_clock *site = control->site_clock;
    json_int_t time_s = 0;

    if (!yk_call_integer(call, "time", 1, YK_BOX_TIME_MAX_S, &time_s)) {
        return;
    }
    list_boxes(control);
    if (time_s == 0) {
        yk_call_refuse_field(call, YK_ERROR_SYNTAX, "time",
                             "missing; give the current time in Unix seconds");
    } else if (yk_flag_of(call->body, "dry")) {
        answer(call, true, time_s);
    } else if (site->setting.phase != IDLE) {
        yk_call_refuse(call, YK_ERROR_WAIT, "the time is being set; wait until that has finished");
    } else {
        int64_t zero_s = time_s - time_now(control, 0);

        site->setting = (struct setting){FINDING_FIRST,
                                         call->ticket,
                                         json_incref(call->who),
                                         zero_s,
                                         ahead_of_us(control, zero_s),
                                         time_s};
        call->ticket = 0;
        for (struct box_clock *box = site->boxes; box != NULL; box = box->next) {
            box->was_recommissioned = false;
            if (control->is_on_box && find_first(control) == NULL) {
                give_order(control, box, SURVEY);
            }
        }
        site->review_at = control->due = control->now;
    }
}

/* ---- without an admin */

/* A restored time is behind by the length of the outage. */
static bool find_lender(struct yk_control *control, const struct box_clock *first)
{
    for (const struct box_clock *box = control->site_clock->boxes; box != NULL; box = box->next) {
        int64_t ahead_s = box->zero_s - first->zero_s;

        if (box->is_heard && !box->is_restored && ahead_s >= -AGREES_S && ahead_s <= OUTAGE_MAX_S) {
            control->site_clock->borrowed_zero_s = box->zero_s;
            return true;
        }
    }
    return false;
}

static void review_box(struct yk_control *control, struct box_clock *box)
{
    bool is_level = llabs(ahead_of_us(control, box->zero_s)) <= AGREES_S;
    bool is_in_doubt = !is_level || box->is_restored || find_dropped(control, box->id) != NULL ||
                       is_ahead(box, yk_control_wall_ms(control) / 1000);

    if (box->order != NO_ORDER || box->sent != NO_ORDER || !box->is_heard) {
        return; /* the errand is repeated after a failure */
    }
    if (box->is_first && box->is_restored && find_lender(control, box)) {
        give_order(control, box, BORROW);
    } else if (box->needs_restart && is_level) { /* else their new numbers would be wrong */
        give_order(control, box, RESTART);
    } else if (control->now >= box->asked_at + (is_in_doubt ? TROUBLE_INTERVAL : QUIET_INTERVAL)) {
        give_order(control, box, NO_ORDER);
    }
}

/* While the server's own time is in doubt, so is the verdict on the boxes. */
static void update_notes(struct yk_control *control)
{
    const struct box_clock *first = find_first(control);
    bool is_restored = first != NULL && first->is_restored;
    char names[NAMES_SIZE] = "", cause[YK_REFUSAL_MAX] = "";

    for (const struct box_clock *box = control->site_clock->boxes; box != NULL; box = box->next) {
        if (is_ahead(box, yk_control_wall_ms(control) / 1000)) {
            add_name(control, names, box->id);
        }
    }
    if (is_restored) {
        yk_append(cause, sizeof cause, "",
                  "the first box lost the time while it was off, so schedules may run late");
    } else if (names[0] != 0 && json_object_get(control->notes, YK_NOTE_CLOCK) == NULL) {
        yk_append(cause, sizeof cause, "",
                  "the clock of %s is or was over an hour ahead, so its devices appear offline",
                  names);
    }
    if (cause[0] != 0 || json_object_get(control->notes, YK_NOTE_BOX_CLOCK) != NULL) {
        yk_note_advise(control, YK_NOTE_BOX_CLOCK, cause, YK_CLOCK_BOX_REMEDY);
    }
}

void yk_site_clock_advance(struct yk_control *control)
{
    struct yk_site_clock *site = control->site_clock;

    if (control->is_stopping && site->setting.phase != IDLE) {
        finish(control, "the control server is shutting down; try again when it is back");
    }
    if (control->is_stopping || (site->boxes == NULL && site->setting.phase == IDLE) ||
        !yk_box_review_is_due(control, &site->review_at)) {
        return;
    }
    list_boxes(control);
    while (site->setting.phase != IDLE && !has_open_orders(site)) {
        advance_setting(control);
    }
    if (site->setting.phase != IDLE) {
        return;
    }
    for (struct box_clock *box = site->boxes; box != NULL; box = box->next) {
        review_box(control, box);
    }
    update_notes(control);
}

struct yk_site_clock *yk_site_clock_new(void)
{
    return yk_allocate(sizeof(struct yk_site_clock));
}

void yk_site_clock_free(struct yk_site_clock *site)
{
    for (struct box_clock *box; (box = site->boxes) != NULL; free(box)) {
        site->boxes = box->next;
    }
    json_decref(site->setting.who);
    free(site);
}
