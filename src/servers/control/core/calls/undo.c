/* The call that takes a request back. */
#include <stdlib.h>

#include "control/core/calls/handlers.h"
#include "control/core/calls/views.h"
#include "control/core/model/preset_part.h"
#include "control/core/switching/moves.h"
#include "control/core/switching/route.h"
#include "control/core/switching/setting_lines.h"
#include "control/core/switching/setting_undo.h"
#include "control/core/switching/switch_results.h"
#include "control/core/switching/switching.h"
#include "control/core/switching/walls.h"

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
    /* Somebody else's undo leaves an older request there. */
    if (yk_switch_admit(line, &rights) && goal->request <= undo->undoes &&
        !yk_position_is_same(goal, switched_to) && !yk_position_is_same(goal, before)) {
        yk_switch_decide(line, YK_RESULT_SUPERSEDED, NULL,
                         json_string("overridden by a later switch"));
    }
    return line->result == YK_RESULT_OPEN ? line : NULL;
}

static void release(struct yk_call *call, struct yk_switch *undo)
{
    yk_admit_walls(undo, YK_WALL_RESTORED);
    yk_admit_moves(undo);
    yk_admit_settings(undo, &call->rights);
    yk_undo_spare_settings(undo);
    yk_switch_release(call, undo);
}

static void undo_last(struct yk_call *call)
{
    const char *last = yk_switch_next_undo(call->control, call->panel), *id;
    struct yk_switch *undo;
    json_t *record, *way;

    if (last == NULL) {
        yk_call_refuse(
            call, YK_ERROR_NOTHING_TO_UNDO,
            "no switches from the last 12 h left to undo; revert older ones from the log");
    } else if ((undo = yk_switch_begin(call, "undo")) != NULL) {
        undo->undoes = strtoll(last, NULL, 10);
        undo->is_undoable = false;
        record = yk_record(call->control, "undo", last);
        undo->is_part = yk_flag_of(record, "is_part");
        undo->followers = json_incref(json_object_get(record, "followers"));
        json_object_foreach (json_object_get(record, "lines"), id, way) {
            struct yk_position before = yk_position_read(json_array_get(way, 1));
            const struct yk_position after = {
                .source = yk_id_from(json_string_value(json_array_get(way, 0))),
                .tile = yk_tile_from(json_array_get(way, 2))};
            struct yk_switch_line *line = add_way_back(call, undo, id, &after, &before);

            if (line != NULL) {
                line->wanted = before;
                line->restores = true;
            }
        }
        yk_undo_settings(undo, json_object_get(record, "settings"));
        yk_record_drop(call->control, "undo", last);
        release(call, undo);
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
            release(call, undo);
        } else {
            yk_call_refuse(call, YK_ERROR_NOTHING_TO_UNDO,
                           "that request did not change any screen");
            yk_switch_free(undo);
        }
    }
    json_decref(row);
}

void yk_post_undo(struct yk_call *call)
{
    if (json_object_get(call->body, "request") == NULL) {
        undo_last(call);
    } else {
        call->query =
            json_pack("{s:O, s:i}", "request", json_object_get(call->body, "request"), "limit", 1);
        call->then = undo_logged;
    }
}
