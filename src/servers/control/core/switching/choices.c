#include "control/core/switching/choices.h"

#include "control/core/switching/goal.h"

static bool is_persons(json_int_t panel)
{
    return panel != YK_PRESET_RUN_PANEL && panel != YK_AUTOMATIC_PANEL;
}

void yk_choice_note(struct yk_position *position, json_int_t panel)
{
    if (is_persons(panel) && position->talk.number == 0) {
        position->chosen = position->request;
    }
}

json_int_t yk_choice_last_switch(const struct yk_position *position)
{
    return position->panel == YK_PRESET_RUN_PANEL ? position->request : position->chosen;
}

struct yk_setting_origin yk_choice_carry(struct yk_setting_origin last)
{
    return (struct yk_setting_origin){.request =
                                          last.panel != YK_PRESET_RUN_PANEL ? last.request : 0,
                                      .panel = YK_AUTOMATIC_PANEL};
}

json_t *yk_choices_write(const struct yk_control *control, const struct yk_device *screen)
{
    json_t *written = json_pack("{s:I}", "source", yk_route_goal(control, screen)->chosen);

    YK_EACH_SETTING (key, YK_LINE_SETTINGS) {
        json_object_set_new(
            written, yk_setting_name(key),
            json_integer(yk_choice_carry(screen->setting_state.origins[key]).request));
    }
    return written;
}

void yk_choices_read(struct yk_device *screen, const json_t *written)
{
    screen->position.chosen = screen->asked.position.chosen = screen->foreign.position.chosen =
        yk_integer_of(written, "source");
    YK_EACH_SETTING (key, YK_LINE_SETTINGS) {
        screen->setting_state.origins[key] = (struct yk_setting_origin){
            .request = yk_integer_of(written, yk_setting_name(key)), .panel = YK_AUTOMATIC_PANEL};
    }
}

/* A change past control is dated by its stamp, one through control also by its request. One that is heard
 * may be the run's own, which a crash has erased, and whose stamp is just before `due_ms`. */
static bool is_set_since(const struct yk_setting_origin *origin, json_int_t stamp,
                         struct yk_choice_time time)
{
    json_int_t first_stamp = origin->panel == 0 ? time.run_stamp : time.due_ms;

    return (is_persons(origin->panel) && stamp >= first_stamp && stamp <= time.last_stamp) ||
           (origin->panel != 0 && origin->panel != YK_PRESET_RUN_PANEL &&
            origin->request > time.request);
}

json_int_t yk_choices_since(const struct yk_control *control, const struct yk_device *screen,
                            struct yk_choice_time time)
{
    const struct yk_setting_state *state = &screen->setting_state;
    const struct yk_position *goal = yk_route_goal(control, screen);
    json_int_t chosen = goal->talk.number != 0 ? goal->request : goal->chosen;
    json_int_t changes = chosen > time.request ? YK_SPARED_SOURCE : 0;

    YK_EACH_SETTING (key, YK_LINE_SETTINGS) {
        if (is_set_since(&state->origins[key], (json_int_t)state->newest.stamps[key], time)) {
            changes |= YK_SETTING_BIT(key);
        }
    }
    return changes;
}
