#include "control/core/switching/preset_check.h"

#include "control/core/model/hosts.h"
#include "control/core/model/preset_part.h"
#include "control/core/model/preset_walk.h"
#include "control/core/switching/switching.h"
#include "control/core/switching/tuning.h"

#define SOURCE_BIT ((json_int_t)1 << YK_SETTING_END)

static bool is_gone(const struct yk_control *control, const char *id)
{
    return id != NULL && id[0] != 0 &&
           (yk_device_find(control, id) == NULL || yk_is_removed(control, id));
}

/* True if the cause can end by itself, or if it is another line's. */
static bool is_passing(const struct yk_switch_line *line)
{
    return json_object_get(line->more, "blocked_by") != NULL ||
           yk_text_is(line->reason, yk_error_name(YK_ERROR_IN_USE)) ||
           yk_text_is(line->reason, yk_error_name(YK_ERROR_NO_PREVIOUS)) ||
           yk_text_is(line->reason, yk_error_name(YK_ERROR_OTHER_NETWORK));
}

/* `word` is the line's screen, room or pattern. Returns a new string, or NULL. */
static json_t *find_flaw(const struct yk_switch_line *line, const char *word)
{
    const struct yk_control *control = line->of->control;
    const struct yk_device *screen = yk_device_find(control, word);
    const char *source = line->set == NULL ? (line->goes_back ? NULL : line->wanted.source.text)
                         : yk_setting_in(line->set->keys, YK_SETTING_FALLBACK)
                             ? line->set->values.fallback.text
                             : NULL;

    if (yk_is_tuning(line) || yk_sets_channel(json_object_get(line->more, "set"))) {
        source = word;
    }
    if (is_gone(control, source)) {
        return json_sprintf("source %s was removed", source);
    }
    if (yk_room_in(word) != NULL) {
        return json_sprintf("room %s is empty, deleted or not accessible", yk_room_in(word));
    }
    if (is_gone(control, word)) {
        return json_sprintf(yk_is_pattern(word) ? "%s matches no screen" : "screen %s was removed",
                            word);
    }
    return (line->result == YK_RESULT_REFUSED || yk_stays_forbidden(line)) && !is_passing(line)
               ? json_sprintf("%s: %s", yk_device_name(screen), yk_text_of(line->more, "text"))
               : NULL;
}

static bool has_its_source(const struct yk_preset_target *target, void *control)
{
    return !is_gone(control, yk_text_of(target->route, "source"));
}

/* A room's part has no line for a removed source, which may have been another room's. */
static json_t *check_part(const struct yk_rights *rights, const json_t *preset)
{
    return yk_preset_is_in_part(rights, preset) &&
                   !yk_preset_walk(rights, json_object_get(preset, "lines"), has_its_source,
                                   rights->control)
               ? json_string("one of its sources was removed")
               : NULL;
}

json_t *yk_lines_check(struct yk_rights rights, const json_t *lines, json_t *work)
{
    json_t *who = json_pack("{s:s?, s:s}", "account", rights.account, "surface", "schedule");
    struct yk_switch *plan = yk_plan_own(rights, who, lines, true);
    json_t *first = NULL;

    json_decref(who);
    if (plan == NULL) {
        return json_string("it gives a screen two different sources or settings");
    }
    for (const struct yk_switch_line *line = plan->lines; line != NULL; line = line->next) {
        const char *unknown = yk_text_of(line->more, "screen");
        const char *word = unknown != NULL ? unknown : line->screen.text;
        json_t *flaw = find_flaw(line, word);
        bool works = flaw == NULL && line->result != YK_RESULT_SKIPPED &&
                     json_object_get(line->more, "blocked_by") == NULL;
        json_int_t bits = line->set != NULL ? line->set->keys : SOURCE_BIT;

        if (work != NULL) {
            json_object_set_new(work, word,
                                json_integer(yk_integer_of(work, word) | (works ? bits : 0)));
        }
        first = first != NULL ? first : json_incref(flaw);
        json_decref(flaw);
    }
    yk_switch_free(plan);
    return first;
}

json_t *yk_preset_check(struct yk_control *control, const char *name, const char *account,
                        json_t *work)
{
    struct yk_rights rights = yk_rights_of(control, account);
    const json_t *preset = yk_record(control, "salvos", name);
    json_t *lines = yk_preset_run_lines(&rights, preset);
    json_t *flaw = yk_lines_check(rights, lines, work);

    json_decref(lines);
    return flaw != NULL ? flaw : check_part(&rights, preset);
}
