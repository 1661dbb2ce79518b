#include "control/core/alerts/silences.h"

#include <stdlib.h>
#include <string.h>

#include "base/duration.h"
#include "control/core/access/names.h"
#include "control/core/alerts/alert_text.h"

#define SILENCES "silences"
#define SILENCES_MAX 1000
#define MINUTES_DEFAULT 60
#define MINUTES_MAX (30 * 24 * 60)
#define REASON_MAX 200

void yk_silences_apply(const struct yk_control *control, struct yk_tracker *tracker)
{
    const char *id = NULL;
    json_t *silenced = json_object(), *record = NULL, *key = NULL;
    size_t n = 0;

    json_object_foreach (yk_records(control, SILENCES), id, record) {
        json_array_foreach (json_object_get(yk_record(control, SILENCES, id), "problems"), n, key) {
            json_object_set(silenced, json_string_value(key), json_true());
        }
    }
    for (size_t i = 0; i < tracker->count; i++) {
        struct yk_tracked *problem = tracker->list[i];

        /* Failures that have ended during a silence do not count towards the next alert. */
        if (problem->is_silenced && problem->state == YK_PROBLEM_RECOVERED) {
            problem->tallies[YK_OUTLET_ALERTS] = (struct yk_alert_tally){0};
        }
        /* A node's ID also covers its minor problem. */
        problem->is_silenced = yk_flag_of(silenced, json_string_value(problem->key)) ||
                               yk_flag_of(silenced, yk_problem_key(problem));
    }
    json_decref(silenced);
}

bool yk_is_device_silenced(const struct yk_control *control, const char *id)
{
    return yk_record(control, SILENCES, id) != NULL;
}

static json_t *view_silence(const char *id, const json_t *record)
{
    return json_pack("{s:s, s:s?, s:s?, s:s?, s:f}", "id", id, "summary",
                     yk_text_of(record, "summary"), "by", yk_text_of(record, "by"), "reason",
                     yk_text_of(record, "reason"), "until",
                     (double)yk_integer_of(record, "until_ms") / 1000);
}

json_t *yk_silences_view(const struct yk_control *control)
{
    json_t *list = json_array(), *record = NULL;
    const char *id = NULL;

    json_object_foreach (yk_records(control, SILENCES), id, record) {
        if (yk_record(control, SILENCES, id) != NULL) {
            json_array_append_new(list, view_silence(id, record));
        }
    }
    return list;
}

/* ---- calls */

static const json_t *find_alert(const struct yk_control *control, const char *word)
{
    bool is_number = word[0] != '0' && word[strspn(word, "0123456789")] == 0;

    return is_number ? yk_record(control, YK_ALERTS, YK_KEY_OF(strtoll(word, NULL, 10))) : NULL;
}

/* NULL: the word names no device, or several. */
static const struct yk_device *find_device(const struct yk_rights *rights, const char *word)
{
    const struct yk_device *exact = yk_device_find(rights->control, word);
    json_t *problems[2] = {NULL, NULL};
    const struct yk_device *screen = yk_name_device(rights, word, YK_ROLE_CONSUMER, &problems[0]);
    const struct yk_device *source = yk_name_device(rights, word, YK_ROLE_PRODUCER, &problems[1]);

    json_decref(problems[0]);
    json_decref(problems[1]);
    if (exact != NULL) {
        return exact;
    }
    return screen == NULL ? source : source == NULL ? screen : NULL;
}

/* Replaces the call's name with the ID of a silence. Returns a new object with `problems` and
 * `summary`, or NULL if the name means nothing. */
static json_t *resolve(struct yk_call *call)
{
    const json_t *alert = find_alert(call->control, call->name);
    json_t *existing = yk_record(call->control, SILENCES, call->name);
    const struct yk_device *device = NULL;

    if (existing != NULL) {
        return json_copy(existing);
    }
    if (alert != NULL) {
        return json_pack("{s:o, s:s?}", "problems", yk_alert_keys(alert), "summary",
                         yk_text_of(alert, "summary"));
    }
    if ((device = find_device(&call->rights, call->name)) == NULL) {
        return NULL;
    }
    call->name[0] = 0;
    yk_append(call->name, sizeof call->name, "", "%s", yk_device_id(device));
    return json_pack("{s:[s], s:o}", "problems", call->name, "summary",
                     json_sprintf("%s %s", yk_role_word(device->role), yk_device_name(device)));
}

static void answer(struct yk_call *call, json_t *result)
{
    const json_t *record = yk_record(call->control, SILENCES, call->name);

    (void)result;
    if (record != NULL) {
        yk_call_answer(call, "silence", view_silence(call->name, record));
    } else {
        yk_call_answer(call, "gone", json_pack("{s:s, s:b}", "id", call->name, "gone", true));
    }
}

/* Takes over `record`, which is NULL to end the silence, and `summary`. */
static void keep(struct yk_call *call, json_t *record, json_t *summary)
{
    yk_call_put(call, SILENCES, call->name, record);
    call->row = yk_row_new(call->control, call->who, "silence");
    json_object_set_new(call->row, "summary", summary);
    call->then = answer;
}

static bool check_room(struct yk_call *call)
{
    json_t *silences = yk_records(call->control, SILENCES);

    return json_object_size(silences) < SILENCES_MAX ||
           json_object_get(silences, call->name) != NULL ||
           yk_call_refuse(call, YK_ERROR_TOO_LARGE,
                          "there are %d silences already, which is the limit; end one first",
                          SILENCES_MAX);
}

void yk_put_silence(struct yk_call *call)
{
    const char *reason = yk_text_of(call->body, "reason");
    json_int_t minutes = MINUTES_DEFAULT;
    char duration[YK_DURATION_MAX];
    json_t *record = NULL;

    reason = yk_text_is(reason, "") ? NULL : reason;
    if (!yk_call_integer(call, "minutes", 1, MINUTES_MAX, &minutes) ||
        !yk_call_check_text(call, "reason", reason, REASON_MAX)) {
        return;
    }
    if ((record = resolve(call)) == NULL) {
        yk_call_refuse(call, YK_ERROR_UNKNOWN, "\"%s\" is neither an open alert nor one device; %s",
                       call->name,
                       yk_call_lacks_shell(call)
                           ? "choose one under Settings > Alerts"
                           : "use an ID from \"yoke alert\" or \"yoke list\"");
        return;
    }
    if (!check_room(call)) {
        json_decref(record);
        return;
    }
    json_object_update_new(record, json_pack("{s:s?, s:s?}", "by", yk_text_of(call->who, "account"),
                                             "reason", reason));
    yk_record_limit(call->control, record, minutes * YK_MINUTE_MS);
    keep(call, record,
         json_sprintf("silenced for %s: %s%s%s%s",
                      yk_duration(duration, (yk_time)(minutes * YK_MINUTE_MS) * YK_MS),
                      yk_text_of(record, "summary"), reason != NULL ? " (" : "",
                      reason != NULL ? reason : "", reason != NULL ? ")" : ""));
}

void yk_delete_silence(struct yk_call *call)
{
    json_decref(resolve(call));

    const json_t *record = yk_record(call->control, SILENCES, call->name);

    if (record == NULL) {
        yk_call_refuse(call, YK_ERROR_UNKNOWN, "\"%s\" is not silenced; %s lists the silences",
                       call->name,
                       yk_call_lacks_shell(call) ? "Settings > Alerts" : "\"yoke alert\"");
        return;
    }
    keep(call, NULL, json_sprintf("ended the silence: %s", yk_text_of(record, "summary")));
}
