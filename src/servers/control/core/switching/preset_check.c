#include "control/core/switching/preset_check.h"

#include "base/box_id.h"
#include "control/core/model/hosts.h"
#include "control/core/model/preset_part.h"
#include "control/core/model/preset_walk.h"
#include "control/core/switching/switching.h"
#include "control/core/switching/tuning.h"

static bool is_gone(const struct yk_control *control, const char *id)
{
    return id != NULL && id[0] != 0 &&
           (yk_device_find(control, id) == NULL || yk_is_removed(control, id));
}

/* True if the cause can end by itself, or if it is another line's. */
static bool is_passing(const struct yk_switch_line *line)
{
    return line->goes_back || json_object_get(line->more, "blocked_by") != NULL ||
           yk_text_is(line->reason, yk_error_name(YK_ERROR_IN_USE)) ||
           yk_text_is(line->reason, yk_error_name(YK_ERROR_OTHER_NETWORK));
}

/* The line's screen, room or pattern. */
static const char *word_of(const struct yk_switch_line *line)
{
    const char *unknown = yk_text_of(line->more, "screen");

    return unknown != NULL ? unknown : line->screen.text;
}

/* Its name may be gone with it, and people do not know its ID. */
static json_t *describe_removed(const struct yk_control *control, const char *role, const char *id)
{
    const struct yk_device *device = yk_device_find(control, id);

    return device == NULL || yk_is_generated_id(yk_device_name(device))
               ? json_sprintf("one of its %ss was removed", role)
               : json_sprintf("%s %s was removed", role, yk_device_name(device));
}

/* Returns a new string, or NULL. */
static json_t *find_flaw(const struct yk_switch_line *line)
{
    const char *word = word_of(line);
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
        return describe_removed(control, "source", source);
    }
    if (yk_room_in(word) != NULL) {
        return json_sprintf("room %s is empty, deleted or not accessible", yk_room_in(word));
    }
    if (is_gone(control, word)) {
        return yk_is_pattern(word) ? json_sprintf("%s matches no screen", word)
                                   : describe_removed(control, "screen", word);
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

struct yk_preset_check yk_lines_check(struct yk_rights rights, const json_t *lines)
{
    json_t *who = json_pack("{s:s?, s:s}", "account", rights.account, "surface", "schedule");
    struct yk_preset_check check = {.plan = yk_plan_own(rights, who, lines, YK_PLAN_ANY_TIME)};

    json_decref(who);
    if (check.plan == NULL) {
        check.flaw = json_string("it gives a screen two different sources or settings");
        return check;
    }
    if (check.plan->lines == nullptr) { /* also if it names only boxes without a TV */
        check.flaw = json_string("it has no screens");
    }
    for (const struct yk_switch_line *line = check.plan->lines; line != NULL && check.flaw == NULL;
         line = line->next) {
        check.flaw = find_flaw(line);
    }
    return check;
}

struct yk_preset_check yk_preset_check(struct yk_rights rights, const json_t *preset)
{
    json_t *lines = yk_preset_run_lines(&rights, preset);
    struct yk_preset_check check = yk_lines_check(rights, lines);

    json_decref(lines);
    if (check.flaw == NULL) {
        check.flaw = check_part(&rights, preset);
    }
    return check;
}

void yk_preset_check_free(struct yk_preset_check check)
{
    if (check.plan != NULL) {
        yk_switch_free(check.plan);
    }
    json_decref(check.flaw);
}

json_t *yk_preset_check_screens(struct yk_preset_check check)
{
    if (check.plan == NULL) {
        return NULL;
    }

    json_t *work = json_object();

    for (const struct yk_switch_line *line = check.plan->lines; line != NULL; line = line->next) {
        json_t *flaw = check.flaw != NULL ? find_flaw(line) : NULL;
        bool works = flaw == NULL && line->result != YK_RESULT_SKIPPED &&
                     (line->goes_back || json_object_get(line->more, "blocked_by") == NULL);
        json_int_t bits = line->set != NULL ? line->set->keys : YK_CHECK_SOURCE;

        json_object_set_new(work, word_of(line),
                            json_integer(yk_integer_of(work, word_of(line)) | (works ? bits : 0)));
        json_decref(flaw);
    }
    return work;
}
