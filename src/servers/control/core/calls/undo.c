/* The call that takes a request back (docs/reference/switching.md#undo). */
#include <assert.h>
#include <stdlib.h>

#include "control/core/calls/handlers.h"
#include "control/core/calls/switch_back.h"
#include "control/core/calls/views.h"
#include "control/core/model/preset_part.h"
#include "control/core/switching/moves.h"
#include "control/core/switching/route.h"
#include "control/core/switching/setting_lines.h"
#include "control/core/switching/setting_undo.h"
#include "control/core/switching/switch_results.h"
#include "control/core/switching/switching.h"
#include "control/core/switching/walls.h"

#define USED_STEPS_MAX 100

/* Adds the line that takes a screen from `switched_to` back to `before`. NULL: it stays. */
static struct yk_switch_line *add_way_back(struct yk_call *call, struct yk_switch *undo,
                                           const char *id, const struct yk_position *switched_to,
                                           const struct yk_position *before)
{
    const struct yk_device *screen = yk_device_find(call->control, id);
    const struct yk_position *goal;
    struct yk_switch_line *line;
    struct yk_rights rights;

    if (screen == NULL || screen->role != YK_ROLE_CONSUMER) {
        line = yk_switch_add_unknown(undo, NULL, id, before->source.text,
                                     json_string("this screen no longer exists"));
        line->wanted.tile = before->tile; /* it holds back the rest of its wall */
        return NULL;
    }
    line = yk_switch_add(undo, screen, before->source);
    line->wanted.tile = before->tile;
    line->wanted.is_unset = before->is_unset;
    goal = yk_route_goal(call->control, screen);
    /* A move may have unpaired a port that the account reaches only through its screen. */
    line->is_follower = screen->kind == YK_KIND_USB && !yk_sees_device(&call->rights, screen) &&
                        yk_move_may_release(undo, screen);
    rights = line->is_follower ? yk_route_rights(line) : call->rights;
    if (yk_switch_admit(line, &rights) &&
        (yk_is_switched_since(undo, screen) ||
         (!yk_position_is_same(goal, switched_to) && !yk_position_is_same(goal, before)))) {
        yk_switch_decide(line, YK_RESULT_SUPERSEDED, NULL,
                         json_string("overridden by a later switch"));
    }
    return line->result == YK_RESULT_OPEN ? line : NULL;
}

static void admit(struct yk_call *call, struct yk_switch *undo)
{
    yk_admit_walls(undo, YK_WALL_RESTORED);
    yk_admit_moves(undo);
    yk_admit_settings(undo, &call->rights);
    yk_undo_spare_settings(undo);
}

static bool has_result(const struct yk_switch *undo, enum yk_result result)
{
    const struct yk_switch_line *line = undo->lines;

    while (line != NULL && line->result != result) {
        line = line->next;
    }
    return line != NULL;
}

/* The step stays at hand for a repeat. The log would not do, because it has what a screen showed
 * before, and not where the screen was going. */
static void use_up(struct yk_control *control, const char *key, json_t *step)
{
    json_t *used = yk_records(control, "used_undo");

    if (step == yk_record(control, "undo", key)) {
        yk_object_make_room(used, USED_STEPS_MAX);
        json_object_set(used, key, step);
        yk_record_drop(control, "undo", key);
    }
}

/* The caller's step for this request; NULL: it has none. */
static json_t *find_step(const struct yk_call *call, json_int_t request)
{
    json_t *step = yk_record(call->control, "undo", YK_KEY_OF(request));

    if (step == NULL) {
        step = yk_record(call->control, "used_undo", YK_KEY_OF(request));
    }
    return yk_integer_of(step, "panel") == call->panel ? step : NULL;
}

static void refuse_as_nothing(struct yk_call *call, const char *text)
{
    yk_call_refuse_with(call, YK_ERROR_NOTHING_TO_UNDO,
                        json_pack("{s:s, s:b}", "text", text, "may_undo",
                                  yk_switch_next_undo(call->control, call->panel) != NULL));
}

static void undo_step(struct yk_call *call, json_int_t request)
{
    struct yk_switch *undo = yk_switch_begin(call, "undo");
    json_t *step = find_step(call, request), *way;
    const char *id;

    assert(step != NULL);
    if (undo == NULL) {
        return;
    }
    undo->undoes = request;
    undo->is_undoable = false;
    undo->is_part = yk_flag_of(step, "is_part");
    undo->followers = json_incref(json_object_get(step, "followers"));
    json_object_foreach (json_object_get(step, "lines"), id, way) {
        struct yk_position before = yk_position_read(json_array_get(way, 1));
        const struct yk_position after = {.source =
                                              yk_id_from(json_string_value(json_array_get(way, 0))),
                                          .tile = yk_tile_from(json_array_get(way, 2))};

        yk_switch_back_shortcut(call->control, &before);

        struct yk_switch_line *line = add_way_back(call, undo, id, &after, &before);

        if (line != NULL) {
            line->wanted = before;
            line->restores = true;
        }
    }
    yk_undo_settings(undo, json_object_get(step, "settings"));
    if (undo->lines == NULL && yk_undo_lacks_channel(json_object_get(step, "settings"))) {
        use_up(call->control, YK_KEY_OF(request), step);
        refuse_as_nothing(call, "the channel cannot be restored, because the earlier one is not "
                                "known; choose a channel instead");
        yk_switch_free(undo);
        return;
    }
    admit(call, undo);
    if (has_result(undo, YK_RESULT_OPEN) || !has_result(undo, YK_RESULT_LOCKED)) {
        use_up(call->control, YK_KEY_OF(request), step);
    }
    yk_switch_release(call, undo);
}

static void undo_newest(struct yk_call *call)
{
    const char *newest = yk_switch_next_undo(call->control, call->panel);

    if (newest != NULL) {
        undo_step(call, strtoll(newest, NULL, 10));
    } else {
        refuse_as_nothing(
            call, "no switches from the last 12 h left to undo; revert older ones from the log");
    }
}

static struct yk_position logged_position(const json_t *line, const char *source, const char *tile)
{
    return (struct yk_position){.source = yk_id_from(yk_text_of(line, source)),
                                .tile = yk_tile_from(json_object_get(line, tile))};
}

static bool was_sent(const json_t *line)
{
    static const enum yk_result sent[] = {YK_RESULT_SAVED, YK_RESULT_ACTIVE,  YK_RESULT_PENDING,
                                          YK_RESULT_ERROR, YK_RESULT_WAITING, YK_RESULT_UNANSWERED};

    for (size_t i = 0; i < sizeof sent / sizeof *sent; i++) {
        if (yk_text_is(yk_text_of(line, "outcome"), yk_result_name(sent[i]))) {
            return !yk_flag_of(line, "follower");
        }
    }
    return false;
}

static void undo_logged(struct yk_call *call, json_t *result)
{
    json_t *row = yk_view_row(&call->rights, json_array_get(json_object_get(result, "rows"), 0)),
           *line;
    struct yk_switch *undo = NULL;
    size_t i;

    if (row == NULL) {
        yk_call_refuse(call, YK_ERROR_UNKNOWN,
                       "no such request in the log; check the request number");
    } else if ((undo = yk_switch_begin(call, "undo")) != NULL) {
        undo->undoes = yk_integer_of(row, "request");
        undo->is_part = yk_preset_is_in_part(
            &call->rights, yk_record(call->control, "salvos", yk_text_of(row, "salvo")));
        json_array_foreach (json_object_get(row, "lines"), i, line) {
            struct yk_position before = logged_position(line, "before", "before_tile");
            const struct yk_position after = logged_position(line, "source", "tile");

            before.is_unset = yk_flag_of(line, "before_unknown");
            if (json_object_get(line, "set") != NULL) {
                yk_undo_logged_settings(undo, line);
            } else if (was_sent(line) && !yk_position_is_same(&before, &after)) {
                add_way_back(call, undo, yk_text_of(line, "screen"), &after, &before);
            }
        }
        if (undo->lines != NULL) {
            admit(call, undo);
            yk_switch_release(call, undo);
        } else {
            refuse_as_nothing(call, "that request did not change any screen");
            yk_switch_free(undo);
        }
    }
    json_decref(row);
}

bool yk_undo_needs_log(const struct yk_call *call)
{
    const json_t *request = json_object_get(call->body, "request");

    return request != NULL && find_step(call, json_integer_value(request)) == NULL;
}

void yk_post_undo(struct yk_call *call)
{
    json_t *request = json_object_get(call->body, "request");

    if (yk_undo_needs_log(call)) {
        call->query = json_pack("{s:O, s:i}", "request", request, "limit", 1);
        call->then = undo_logged;
    } else if (request != NULL) {
        undo_step(call, json_integer_value(request));
    } else {
        undo_newest(call);
    }
}
