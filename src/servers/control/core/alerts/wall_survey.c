/* Each incomplete wall of switching/wall_states.h is one problem. */
#include "control/core/alerts/survey.h"
#include "control/core/switching/wall_states.h"

/* Returns a new string for the subject of a sentence. */
static json_t *describe(const struct yk_control *control, const json_t *wall)
{
    const char *name = yk_text_of(wall, "name"), *shows = yk_text_of(wall, "shows");
    const struct yk_device *source = yk_device_find(control, shows);

    return name != NULL ? json_sprintf("the video wall %s", name)
                        : json_sprintf("the %s video wall of %s", yk_text_of(wall, "layout"),
                                       source != NULL ? yk_device_name(source) : shows);
}

/* Walls without a name share a problem if they have the same layout and source. */
static void survey_wall(struct yk_control *control, struct yk_tracker *tracker, const json_t *wall)
{
    const char *name = yk_text_of(wall, "name");
    json_t *affected = json_object_get(wall, "affected");
    size_t missing = json_array_size(json_object_get(wall, "missing"));
    json_t *key = name != NULL ? json_sprintf("wall %s", name)
                               : json_sprintf("wall %s %s", yk_text_of(wall, "layout"),
                                              yk_text_of(wall, "shows"));
    /* `yoke pair` switches the screens one after the other. */
    struct yk_alert_finding *finding =
        yk_tracker_note(tracker, json_string_value(key), YK_SUBJECT_WALL,
                        json_array_size(affected) > 0 ? YK_PROBLEM_SETTLING : YK_PROBLEM_EXCUSED);

    json_array_extend(finding->screens, affected);
    if (finding->summary == NULL) {
        json_t *subject = describe(control, wall);

        finding->code = "wall-incomplete";
        finding->summary = json_sprintf("%s lacks %zu tile%s", json_string_value(subject), missing,
                                        missing == 1 ? "" : "s");
        finding->remedy =
            json_string(name != NULL ? "switch the wall to a source, or split it"
                                     : "switch all its screens again, as a wall or to a source");
        json_decref(subject);
    }
    json_decref(key);
}

void yk_survey_walls(struct yk_control *control, struct yk_tracker *tracker)
{
    static const char *const tables[] = {YK_WALL_STATES, YK_UNNAMED_WALLS};
    const char *key = NULL;
    json_t *wall = NULL;

    yk_walls_review(control);
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        json_object_foreach (yk_records(control, tables[i]), key, wall) {
            if (json_array_size(json_object_get(wall, "missing")) > 0) {
                survey_wall(control, tracker, wall);
            }
        }
    }
}
