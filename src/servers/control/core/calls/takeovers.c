#include "control/core/calls/takeovers.h"

#include <assert.h>

#include "control/core/calls/switch_back.h"
#include "control/core/model/holds.h"
#include "control/core/model/preset_part.h"
#include "control/core/schedules/scheduler.h"
#include "control/core/switching/choices.h"
#include "control/core/switching/goal.h"
#include "control/core/switching/moves.h"
#include "control/core/switching/setting_lines.h"
#include "control/core/switching/setting_undo.h"
#include "control/core/switching/switching.h"
#include "control/core/switching/takeover.h"

/* Sends the switch, and has the changed holds saved at once, since a power cut must not lose them. */
static void release(struct yk_call *call, struct yk_switch *request)
{
    struct yk_control *control = call->control;

    request->is_undoable = false;
    yk_switch_release(call, request);
    if (!request->is_dry) {
        yk_record_show(control, "salvos", yk_text_of(request->row, "salvo"));
        yk_scheduler_edited(control, "locks");
        control->save_at = control->now;
    }
}

/* ---- the start */

/* A video screen that follows is taken over too, and needs its own way back. */
static void add_followers(struct yk_switch *request, const struct yk_switch_line *leader)
{
    const json_t *linked = yk_devices_linked(request->control, leader->screen.text);

    if (yk_device_find(request->control, leader->screen.text)->kind != YK_KIND_HDMI) {
        return;
    }
    for (size_t i = 0; i < json_array_size(linked); i++) {
        const struct yk_device *screen =
            yk_device_find(request->control, json_string_value(json_array_get(linked, i)));

        if (yk_text_of(screen->settings, "follows") != nullptr && screen->kind == YK_KIND_HDMI &&
            yk_switch_find(request, screen) == nullptr) {
            yk_switch_add(request, screen, leader->wanted.source);
        }
    }
}

void yk_takeover_start(struct yk_call *call)
{
    struct yk_control *control = call->control;
    json_t *lines = yk_preset_run_lines(&call->rights, yk_record(control, "salvos", call->name));
    json_t *row = json_pack("{s:s}", "takeover", "start");
    const struct yk_run run = {.lines = lines,
                               .preset = call->name,
                               .row = row,
                               .is_partial = true,
                               .takeover = YK_TAKEOVER_START};

    assert(yk_hold_any(control) == nullptr && call->rights.rooms == nullptr);
    call->rights.rank = YK_RANK_ADMIN; /* who has saved its settings */

    struct yk_switch *request = yk_switch_make(call, &run);

    json_decref(lines);
    json_decref(row);
    if (request == nullptr) {
        return;
    }
    request->panel = YK_AUTOMATIC_PANEL;
    for (struct yk_switch_line *line = request->lines; line != nullptr; line = line->next) {
        if (line->set == nullptr && line->result == YK_RESULT_OPEN) {
            add_followers(request, line);
        }
        if (line->set != nullptr &&
            yk_setting_in(line->set->values.has_value, YK_SETTING_MESSAGE)) {
            line->set->values.message.end =
                (yk_control_wall_ms(control) + YK_TAKEOVER_MS) / 1000 + 1;
        }
        if (line->screen.size > 0 && !request->is_dry) {
            yk_takeover_hold(line);
        }
    }
    release(call, request);
}

/* ---- the end */

/* Each tile of a wall goes back on its own, so that one bypass leaves no others on the takeover. */
static void add_way_back(struct yk_switch *request, const struct yk_device *screen,
                         const json_t *hold)
{
    struct yk_position before = yk_hold_way_back(hold);

    yk_switch_back_shortcut(request->control, &before);

    struct yk_switch_line *line = yk_switch_add(request, screen, before.source);

    line->wanted = before;
    line->restores = true;
    if (yk_choice_last_switch(yk_route_goal(request->control, screen)) >
        yk_integer_of(hold, "takeover")) {
        yk_switch_decide(line, YK_RESULT_SUPERSEDED, nullptr,
                         json_string("switched during the takeover"));
    }
}

static void end(struct yk_call *call, struct yk_switch *request)
{
    struct yk_control *control = call->control;
    const struct yk_rights rights = yk_rights_of(control, YK_CONTROL_ROOT);
    json_t *holds = json_copy(yk_records(control, YK_HOLDS)), *settings = json_object();
    const char *id = nullptr;
    json_t *hold = nullptr;

    request->takeover = YK_TAKEOVER_END;
    request->passes_rooms = true;
    request->panel = YK_AUTOMATIC_PANEL;
    request->left_out = json_object(); /* a follower keeps its own way back */
    json_object_update_new(request->row,
                           json_pack("{s:s, s:s}", "salvo", yk_text_of(yk_hold_any(control), "by"),
                                     "takeover", "end"));
    json_object_foreach (holds, id, hold) {
        const struct yk_device *device = yk_device_find(control, id);

        json_object_set(request->left_out, id, json_true());
        json_object_set(settings, id, json_object_get(hold, "settings"));
        if (device != nullptr && json_object_get(hold, "lines") != nullptr) {
            add_way_back(request, device, hold);
        }
        if (!request->is_dry) {
            yk_hold_changed(control, id);
            json_object_del(yk_records(control, YK_HOLDS), id);
        }
    }
    yk_undo_settings(request, settings);
    for (struct yk_switch_line *line = request->lines; line != nullptr; line = line->next) {
        line->restores = line->set == nullptr; /* a restored origin would count as a new choice */
    }
    yk_admit_moves(request);
    yk_admit_settings(request, &rights);
    yk_undo_spare_settings(request);
    release(call, request);
    json_decref(settings);
    json_decref(holds);
}

void yk_takeover_end(struct yk_call *call)
{
    struct yk_switch *request = yk_switch_begin(call, "salvo");

    if (request != nullptr) {
        end(call, request);
    }
}

void yk_takeover_advance(struct yk_control *control)
{
    const json_t *hold = yk_hold_any(control);

    if (hold == nullptr || !yk_record_is_over(control, hold) || control->is_stopping ||
        !yk_control_is_due(control, control->heard_at) ||
        yk_text_of(control->notes, "network") != nullptr) {
        return;
    }

    json_t *who = json_pack("{s:s}", "surface", "takeover");

    end(&(struct yk_call){.control = control}, yk_switch_new(control, who, "salvo"));
    json_decref(who);
}
