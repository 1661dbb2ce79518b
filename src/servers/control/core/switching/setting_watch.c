#include "control/core/switching/setting_watch.h"

#include "control/core/switching/setting_lines.h"
#include "control/core/switching/switch_results.h"
#include "diagnosis/setting_fault.h"

#define WATCH_TIME (150 * YK_SECOND) /* an agent tries a display for 2 minutes */
#define WATCHED (YK_DEVICE_SETTINGS | YK_TV_CHANNEL)
#define AWAITED (YK_AWAITED_SETTINGS | YK_TV_CHANNEL)

static yk_setting_set watched_keys(const struct yk_device *screen,
                                   const struct yk_switch_line *line)
{
    yk_setting_set keys = 0;

    YK_EACH_SETTING (key, WATCHED) {
        keys |= screen->setting_state.watched[key] == line ? YK_SETTING_BIT(key) : 0;
    }
    return keys;
}

/* `line` may be NULL. */
static void update_applying(const struct yk_device *screen, struct yk_switch_line *line)
{
    if (line != NULL) {
        line->of->applying -= line->set->is_applying;
        line->set->is_applying =
            line->set->is_unconfirmed && (watched_keys(screen, line) & AWAITED) != 0;
        line->of->applying += line->set->is_applying;
    }
}

/* A line stays unconfirmed if its watch ends first, as when a newer request takes its keys. */
static void note_response(const struct yk_device *screen, struct yk_switch_line *line)
{
    if (line->set->is_applying && !screen->traits.is_applying) {
        line->set->is_unconfirmed = false;
        update_applying(screen, line);
        yk_switch_revised(line->of);
    }
}

void yk_settings_watch(struct yk_control *control, struct yk_device *screen, yk_setting_set keys,
                       struct yk_switch_line *line)
{
    struct yk_setting_state *state = &screen->setting_state;

    YK_EACH_SETTING (key, keys & WATCHED) {
        struct yk_switch_line *previous = state->watched[key];

        if (line != NULL && yk_setting_in(AWAITED, key)) {
            line->set->is_unconfirmed = screen->traits.is_applying || key == YK_SETTING_TV_CHANNEL;
        }
        yk_switch_hold(&state->watched[key], line);
        update_applying(screen, previous);
        update_applying(screen, line);
        state->watched_until = line != NULL ? control->now + WATCH_TIME : state->watched_until;
    }
}

/* Returns the fault that the line has now. */
static enum yk_fault review_fault(struct yk_switch_line *line, const struct yk_device *screen,
                                  const struct yk_peer *peer)
{
    enum yk_fault fault = yk_setting_fault(peer, watched_keys(screen, line));

    if (line->result == YK_RESULT_SAVED && fault != line->set->fault) {
        line->set->fault = fault;
        json_decref(line->more);
        line->more = json_object();
        json_object_clear(line->warnings); /* they may have the earlier fault */
        yk_result_add_screen_fault(line->of->control, line->more, screen, fault);
        yk_switch_revised(line->of);
    }
    return fault;
}

/* Unlike a screen's setting, a refused channel is not tried again, so there is nothing to undo. */
void yk_settings_review_channel(struct yk_control *control, struct yk_device *source,
                                const struct yk_peer *peer)
{
    struct yk_switch_line *line = source->setting_state.watched[YK_SETTING_TV_CHANNEL];

    if (line == NULL) {
        return;
    }

    enum yk_tune_result result =
        yk_tuned_result(&peer->traits.tuned, line->set->values.stamps[YK_SETTING_TV_CHANNEL]);

    if (result == YK_TUNE_TUNING && control->now < line->decided_at + YK_TUNE_WAIT) {
        return;
    }
    line->set->is_unconfirmed = result == YK_TUNE_TUNING || result == YK_TUNE_NONE;
    if (!line->set->is_unconfirmed && result != YK_TUNE_DONE) {
        yk_switch_decide(line, YK_RESULT_REFUSED, yk_tune_result_name(result),
                         json_string(yk_tune_result_text(result)));
        line->set->has_earlier = false;
        yk_switch_keep_undo(line, "settings", NULL);
    }
    yk_settings_watch(control, source, YK_TV_CHANNEL, NULL);
    yk_switch_revised(line->of);
}

void yk_settings_review_watched(struct yk_control *control, struct yk_device *screen,
                                const struct yk_peer *peer)
{
    struct yk_setting_state *state = &screen->setting_state;

    YK_EACH_SETTING (key, YK_DEVICE_SETTINGS) {
        struct yk_switch_line *line = state->watched[key];

        if (line == NULL) {
            continue;
        }
        note_response(screen, line);
        if (control->now >= state->watched_until) {
            yk_settings_watch(control, screen, YK_SETTING_BIT(key), NULL);
        } else if (!yk_setting_in(peer->traits.can, key)) {
            yk_settings_watch(control, screen, YK_SETTING_BIT(key), NULL);
            yk_settings_decide_unsupported(yk_switch_split(line, YK_SETTING_BIT(key)), screen);
            yk_switch_revised(line->of);
        } else if (!peer->traits.is_applying &&
                   review_fault(line, screen, peer) == YK_FAULT_DEVICE_OFFLINE) {
            state->watched_until = control->now + WATCH_TIME; /* the command waits for it */
        }
    }
}
