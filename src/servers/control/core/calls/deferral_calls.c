#include "control/core/calls/deferral_calls.h"

#include "control/core/access/names.h"
#include "control/core/schedules/deferral_channels.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/schedules/upcoming.h"

#define DELAY_MINUTES_DEFAULT 30

enum action { DELAY, SKIP, RESTORE };

static const char *const outcomes[] = {
    [DELAY] = "delayed", [SKIP] = "skipped", [RESTORE] = "restored"};

struct request {
    struct yk_call *call;
    enum action action;
    json_int_t delay_ms;
    json_t *named; /* {SCREEN: true}; NULL: all of the account's */
    struct yk_occurrence occurrence;
    json_t *screens; /* {SCREEN: true} to change */
};

void yk_get_upcoming(struct yk_call *call)
{
    if (call->control->is_loaded) {
        yk_call_answer(call, YK_UPCOMING, yk_upcoming_view(&call->rights));
    } else {
        yk_call_refuse_database(call);
    }
}

/* ---- which run, and which screens */

/* Like yk_call_screens, but the ID of a source stands for its channel. */
static json_t *name_devices(struct yk_call *call, const json_t *words)
{
    json_t *named = json_object();
    json_t *others = json_array();
    json_t *word = NULL;
    size_t i = 0;

    json_array_foreach (words, i, word) {
        const struct yk_device *device = yk_device_find(call->control, json_string_value(word));

        if (device != NULL && yk_setting_in(device->traits.can, YK_SETTING_TV_CHANNEL) &&
            yk_sees_device(&call->rights, device)) {
            json_object_set(named, yk_device_id(device), json_true());
        } else {
            json_array_append(others, word);
        }
    }
    if ((json_array_size(others) > 0 || json_object_size(named) == 0) &&
        json_object_update_new(named, yk_call_screens(call, others, YK_KIND_NONE)) != 0) {
        json_decref(named);
        named = NULL;
    }
    json_decref(others);
    return named;
}

static json_t *choose_screens(const struct request *request, struct yk_occurrence occurrence)
{
    const struct yk_rights *rights = &request->call->rights;
    const json_t *deferred =
        yk_deferrals_at(rights->control, occurrence.entry->serial, occurrence.due);
    json_t *screens = yk_occurrence_screens(rights, occurrence);
    const char *id = NULL;
    json_t *value = NULL;
    void *next = NULL;

    json_object_foreach_safe (screens, next, id, value) {
        if (!yk_deferrals_is_meant(rights, request->named, id) ||
            (request->action == RESTORE && json_object_get(deferred, id) == NULL)) {
            json_object_del(screens, id);
        }
    }
    return screens;
}

/* A schedule without a run on the account's screens is refused like one that does not exist. */
static bool find_run(struct request *request)
{
    struct yk_call *call = request->call;
    struct yk_control *control = call->control;
    const char *due = yk_text_of(call->body, "due_local");
    struct yk_timetable_entry *entry = yk_timetable_find(
        yk_scheduler_timetable(control), yk_name_key(control, YK_SCHEDULES, call->name));
    struct yk_occurrence at =
        entry != NULL ? yk_occurrence_next(control, entry, 0) : (struct yk_occurrence){0};

    for (; at.entry != NULL; at = yk_occurrence_next(control, entry, at.due)) {
        if (due != NULL && !yk_text_is(due, YK_LOCAL_TEXT(at.due))) {
            continue;
        }
        json_decref(request->screens);
        request->screens = choose_screens(request, at);
        request->occurrence = at;
        if (json_object_size(request->screens) > 0) {
            return true;
        }
    }
    yk_call_refuse(call, YK_ERROR_UNKNOWN,
                   "%s has no %s run%s%s on these screens; check the list of next runs", call->name,
                   request->action == RESTORE ? "delayed or skipped" : "upcoming",
                   due != NULL ? " at " : "", due != NULL ? due : "");
    return false;
}

static struct yk_targets targets_of(const struct request *request)
{
    return yk_timetable_targets(request->call->control, request->occurrence.entry);
}

static bool check_walls(struct request *request)
{
    if (request->named != NULL) { /* a part of a wall does not hold its channel either */
        yk_targets_keep_whole_walls(targets_of(request), request->named);
        json_decref(request->screens);
        request->screens = choose_screens(request, request->occurrence);
    }
    yk_targets_keep_whole_walls(targets_of(request), request->screens);
    return json_object_size(request->screens) > 0 ||
           yk_call_refuse(request->call, YK_ERROR_WALL,
                          "%s shows a video wall on these and other screens; change the run for "
                          "the whole wall, from an account that has all of its screens",
                          request->occurrence.entry->name);
}

static bool check_time(const struct request *request)
{
    const struct yk_control *control = request->call->control;
    const struct yk_zone *zone = yk_scheduler_zone(control);
    json_int_t time_ms = yk_deferral_time(zone, request->occurrence.due, request->delay_ms);

    return request->action != DELAY || time_ms > yk_control_wall_ms(control) ||
           yk_call_refuse_field(request->call, YK_ERROR_SYNTAX, "minutes",
                                "%s has passed; a delay counts from the scheduled time, %s, so "
                                "choose a longer one",
                                YK_LOCAL_TEXT(yk_zone_local(zone, time_ms)),
                                YK_LOCAL_TEXT(request->occurrence.due));
}

/* ---- the change */

/* Restoring takes back a skip, or else the delay. If its time has passed, the run starts now,
 * unless it waits for a lock. */
static struct yk_deferral changed(const struct request *request, struct yk_deferral deferral)
{
    const struct yk_control *control = request->call->control;
    json_int_t late_ms = yk_control_wall_ms(control) -
                         yk_zone_instant(yk_scheduler_zone(control), request->occurrence.due);

    if (request->action == DELAY) {
        deferral = (struct yk_deferral){.delay_ms = request->delay_ms};
    } else if (request->action == RESTORE && !deferral.is_skipped && deferral.lock == NULL) {
        deferral.delay_ms = !request->occurrence.has_started ? 0 : late_ms > 0 ? late_ms : 1;
    }
    deferral.is_skipped = request->action == SKIP;
    deferral.is_over = false;
    deferral.by =
        deferral.is_skipped || deferral.lock == NULL ? request->call->rights.account : NULL;
    return deferral;
}

/* A request for the whole run names its sources too, unless the account has only some rooms. */
static enum yk_deferral_scope scope_of(const struct request *request, const char *id)
{
    const struct yk_device *device = yk_device_find(request->call->control, id);
    bool is_named = request->named != NULL ? yk_flag_of(request->named, id)
                                           : request->call->rights.rooms == NULL;

    if (request->action == RESTORE) {
        return YK_DEFER_AS_BEFORE;
    }
    return is_named || device == NULL || device->role != YK_ROLE_PRODUCER ? YK_DEFER_ITSELF
                                                                          : YK_DEFER_BY_SCREENS;
}

static bool is_in_wall(struct yk_targets targets, const char *id)
{
    for (size_t i = 0; i < targets.count; i++) {
        if (targets.list[i].wall != 0 && yk_text_is(yk_device_id(targets.list[i].screen), id)) {
            return true;
        }
    }
    return false;
}

static void change_record(const struct request *request)
{
    json_t *record =
        yk_call_edit(request->call, YK_DEFERRALS, YK_KEY_OF(request->occurrence.entry->serial));
    json_t *deferred = yk_object_in(record, YK_KEY_OF(request->occurrence.due));
    json_t *screens = yk_deferrals_bystanders(&request->call->rights, targets_of(request), deferred,
                                              request->screens, request->named);
    const char *id = NULL;
    json_t *value = NULL;

    if (request->action != SKIP) {
        yk_deferrals_add_channels(&request->call->rights, targets_of(request), deferred,
                                  request->screens, request->delay_ms,
                                  request->occurrence.has_started);
    }
    json_object_update(screens, request->screens);
    json_object_foreach (screens, id, value) {
        struct yk_deferral deferral =
            changed(request, yk_deferral_read(json_object_get(deferred, id)));

        deferral.is_for_wall = is_in_wall(targets_of(request), id);
        yk_deferrals_put(deferred, id, &deferral, scope_of(request, id));
    }
    json_decref(screens);
    yk_deferrals_hold_channels(request->call->control, targets_of(request), deferred,
                               request->occurrence.has_started);
    if (json_object_size(deferred) == 0) {
        json_object_del(record, YK_KEY_OF(request->occurrence.due));
    }
}

/* Only its lines name screens, because each reader gets only the lines of their own rooms. */
static json_t *make_row(const struct request *request)
{
    struct yk_control *control = request->call->control;
    const struct yk_zone *zone = yk_scheduler_zone(control);
    const char *name = request->occurrence.entry->name;
    yk_local_time due = request->occurrence.due;
    json_t *row = yk_row_new(control, request->call->who, "deferral");
    char summary[YK_REFUSAL_MAX] = "";
    const char *id = NULL;
    json_t *value = NULL;

    yk_append(summary, sizeof summary, "", "%s the run of schedule %s at %s",
              outcomes[request->action], name, YK_LOCAL_TEXT(due));
    if (request->action == DELAY) {
        yk_append(summary, sizeof summary, " ", "by %d min",
                  (int)(request->delay_ms / YK_MINUTE_MS));
    }
    json_object_update_new(row,
                           json_pack("{s:s, s:s?, s:f, s:o, s:o}", "schedule", name, "salvo",
                                     yk_text_of(yk_record(control, YK_SCHEDULES, name), "salvo"),
                                     "due", (double)yk_zone_instant(zone, due) / 1000, "text",
                                     yk_text_value(summary), "summary", yk_text_value(summary)));
    json_object_foreach (request->screens, id, value) {
        json_array_append_new(json_object_get(row, "lines"),
                              json_pack("{s:s, s:s, s:n}", "screen", id, "outcome",
                                        outcomes[request->action], "text"));
    }
    return row;
}

static void answer(struct yk_call *call, json_t *result)
{
    json_t *view = yk_upcoming_view(&call->rights);

    (void)result;
    json_object_set(view, "summary", json_object_get(call->row, "summary"));
    json_object_set(view, "results", json_object_get(call->row, "lines"));
    yk_call_answer(call, YK_UPCOMING, view);
}

static void handle(struct yk_call *call, enum action action)
{
    const json_t *words = json_object_get(call->body, "screens");
    struct request request = {.call = call, .action = action};
    json_int_t minutes = DELAY_MINUTES_DEFAULT;

    if (!yk_call_integer(call, "minutes", 1, YK_DELAY_MINUTES_MAX, &minutes) ||
        (words != NULL && (request.named = name_devices(call, words)) == NULL)) {
        return;
    }
    request.delay_ms = action == DELAY ? minutes * YK_MINUTE_MS : 0;
    if (find_run(&request) && check_walls(&request) && check_time(&request)) {
        change_record(&request);
        call->row = make_row(&request);
        call->then = answer;
    }
    json_decref(request.named);
    json_decref(request.screens);
}

void yk_post_delay(struct yk_call *call)
{
    handle(call, DELAY);
}

void yk_post_skip(struct yk_call *call)
{
    handle(call, SKIP);
}

void yk_post_restore(struct yk_call *call)
{
    handle(call, RESTORE);
}
