#include <stdlib.h>

#include "control/core/access/sessions.h"
#include "control/core/alerts/alert_text.h"
#include "control/core/alerts/survey.h"
#include "control/core/model/boxes.h"
#include "control/core/model/continued.h"
#include "control/core/model/notes.h"
#include "control/core/schedules/lost_screens.h"
#include "control/core/schedules/run_channels.h"
#include "control/core/schedules/schedule.h"
#include "control/core/schedules/scheduler_state.h"

#define KEY_SIZE 96
#define SCHEDULE_KEY "schedule "             /* and its serial */
#define LAST_RUN_MS (24 * 60 * YK_MINUTE_MS) /* how long a failure counts if no run follows it */
#define REPAIR_MS (24 * 60 * YK_MINUTE_MS)   /* how long a repair is reported */

/* ---- schedules */

static bool has_result(const json_t *last, enum yk_run_result result)
{
    return yk_text_is(yk_text_of(last, "result"), yk_run_result_name(result));
}

static const char *text_or_unknown(const char *text)
{
    return text != NULL ? text : "?";
}

/* A run has one alert, even if a delayed part fails in another way. Returns the key of the alert that
 * the last run has raised, or else `key`. */
static const char *key_of_run(const struct yk_control *control, json_int_t serial,
                              const json_t *last, const char *key)
{
    double due = json_number_value(json_object_get(last, "due"));
    const char *id = NULL;
    json_t *alert = NULL;

    json_object_foreach (yk_records(control, YK_ALERTS), id, alert) {
        const char *subject = text_or_unknown(yk_text_of(alert, "subject"));

        if (strncmp(subject, SCHEDULE_KEY, strlen(SCHEDULE_KEY)) == 0 &&
            strtoll(subject + strlen(SCHEDULE_KEY), NULL, 10) == serial &&
            json_number_value(json_object_get(alert, "since")) >= due) {
            return subject;
        }
    }
    return key;
}

static struct yk_finding *note_run(struct yk_tracker *tracker, const char *key, bool is_failing,
                                   json_t *summary, json_t *remedy)
{
    struct yk_finding *finding = yk_tracker_note(
        tracker, key, YK_SUBJECT_SCHEDULE, is_failing ? YK_PROBLEM_FAILING : YK_PROBLEM_EXCUSED);

    json_decref(finding->summary);
    json_decref(finding->remedy);
    finding->code = "schedule-failed";
    finding->summary = summary;
    finding->remedy = remedy;
    return finding;
}

static void add_missed_channels(const struct yk_control *control, struct yk_finding *finding,
                                const json_t *missed)
{
    char remedy[YK_REFUSAL_MAX] = "";
    const json_t *item = NULL;
    size_t i = 0;

    json_array_foreach (missed, i, item) {
        yk_append(remedy, sizeof remedy, ", ", "%s%s to channel %s",
                  i == 0 ? "if it is still needed, change " : "",
                  yk_device_name(yk_device_find(control, yk_text_of(item, "source"))),
                  yk_text_of(item, "channel"));
        json_array_extend(finding->screens, json_object_get(item, "screens"));
    }
    if (i > 0) {
        json_decref(finding->remedy);
        finding->remedy = yk_text_value(remedy);
    }
}

/* A partial run is a failure only if it was incomplete. Otherwise its screens were locked, changed
 * by hand, or have problems of their own. */
static void survey_schedule(struct yk_control *control, struct yk_tracker *tracker,
                            const char *name, json_int_t serial, const json_t *missed)
{
    const json_t *progress = yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(serial));
    const json_t *last = json_object_get(progress, "last");
    const json_t *incomplete = json_object_get(progress, "incomplete");
    bool is_incomplete = incomplete != NULL || json_array_size(missed) > 0;
    bool is_running = has_result(last, YK_RUN_RUNNING);
    bool is_partial = has_result(last, YK_RUN_PARTIAL);
    bool has_failed = has_result(last, YK_RUN_FAILED) || has_result(last, YK_RUN_MISSED);
    bool was_locked =
        json_equal(json_object_get(progress, "locked_run"), json_object_get(last, "request"));
    char key[KEY_SIZE] = "";

    if (!is_running && !has_failed && !is_incomplete) {
        return;
    }

    struct yk_schedule schedule = yk_schedule_read(control, name);
    double ran_ms = json_real_value(json_object_get(last, "time")) * 1000;
    const char *due = text_or_unknown(yk_text_of(last, "due_local"));
    const char *text = text_or_unknown(yk_text_of(last, "text"));
    const char *preset = text_or_unknown(schedule.salvo), *screen = NULL;
    json_t *value = NULL;

    if (!schedule.is_enabled || (yk_schedule_next(control, &schedule) == YK_LOCAL_NEVER &&
                                 (double)(yk_control_wall_ms(control) - LAST_RUN_MS) > ran_ms)) {
        return;
    }
    yk_append(key, sizeof key, "", SCHEDULE_KEY "%" JSON_INTEGER_FORMAT, serial);
    if (is_running || has_failed) {
        note_run(tracker, key_of_run(control, serial, last, key), has_failed && !was_locked,
                 json_sprintf("schedule %s failed at %s: %s", name, due, text),
                 json_sprintf("run the preset %s by hand if it is still needed", preset));
    }
    if (!is_incomplete) {
        return;
    }
    yk_append(key, sizeof key, " ", "%" JSON_INTEGER_FORMAT,
              incomplete != NULL ? yk_integer_of(incomplete, "since")
                                 : yk_integer_of(progress, "channels_run"));

    struct yk_finding *finding = note_run(
        tracker, is_partial ? key_of_run(control, serial, last, key) : key, is_partial,
        json_sprintf("schedule %s was incomplete at %s: %s", name, due, text),
        yk_lost_screens_find(control, &schedule, NULL) > 0
            ? json_string(YK_LOST_SCREENS_REMEDY)
            : json_sprintf("correct the preset %s, and run it by hand if it is still needed",
                           preset));

    add_missed_channels(control, finding, missed);
    json_object_foreach (json_object_get(incomplete, "screens"), screen, value) {
        if (yk_device_find(control, screen) != NULL) {
            json_array_append_new(finding->screens, json_string(screen));
        }
    }
}

/* ---- notes */

static void survey_note(struct yk_control *control, struct yk_tracker *tracker, const char *word,
                        const char *code)
{
    struct yk_server_note note = yk_note_get(control, word);
    char key[KEY_SIZE] = "";

    if (note.text == NULL) {
        return;
    }
    yk_append(key, sizeof key, "", "server %s", word);

    /* Database and backups share a disk. */
    bool is_excused =
        yk_text_is(word, "backup") && json_object_get(control->notes, "database") != NULL;
    struct yk_finding *finding = yk_tracker_note(
        tracker, key, YK_SUBJECT_SERVER, is_excused ? YK_PROBLEM_EXCUSED : YK_PROBLEM_FAILING);
    const char *general =
        control->is_on_box ? YK_SERVER_BOX_REMEDY : "see \"journalctl -u yoke-control\"";

    finding->code = code;
    finding->summary = json_sprintf("control server: %.*s", (int)note.cause_size, note.text);
    finding->remedy =
        json_string(note.text[note.cause_size] != 0 ? note.text + note.cause_size + 2 : general);
}

/* Not among these: "open" and "plain", which the site has chosen; "network", "log" and "schedules",
 * which other problems cover; "clock-jump", which is only a doubt; and "alerts". */
static const struct {
    const char *note, *code;
} notes[] = {
    {"database", "server-database"},       {"new-database", "server-database"},
    {"backup", "server-backup"},           {"certificate", "server-certificate"},
    {YK_NOTE_CLOCK, "server-clock"},       {"time-zone", "server-clock"},
    {"full", "server-node-limit"},         {"other-control", "server-duplicate"},
    {YK_NOTE_OLD_BOX, "server-duplicate"}, {"one-way", "server-not-heard"},
    {YK_NOTE_BOX_CLOCK, "server-clock"},
};

/* Each use has its own key, so that a second one is reported too. */
static void survey_rescue(struct yk_control *control, struct yk_tracker *tracker)
{
    const json_t *record = yk_record(control, YK_RESCUES, YK_RESCUE_RECORD);
    char key[KEY_SIZE] = "";

    if (record == NULL) {
        return;
    }
    yk_append(key, sizeof key, "", "rescue %" JSON_INTEGER_FORMAT,
              yk_integer_of(record, "request"));

    struct yk_finding *finding =
        yk_tracker_note(tracker, key, YK_SUBJECT_SERVER, YK_PROBLEM_FAILING);

    finding->code = "server-rescue";
    finding->is_urgent = true;
    finding->summary = json_sprintf("control server: %s", yk_text_of(record, "summary"));
    finding->remedy = json_string("if that was not you, change the admin passwords, make a new "
                                  "recovery code, and check who can reach the first box");
}

/* A box continues its own site only if its database was damaged or missing. */
static void survey_repair(struct yk_control *control, struct yk_tracker *tracker)
{
    const json_t *record = yk_record(control, YK_CONTINUED, YK_CONTINUED_RECORD);
    json_int_t time_ms = yk_integer_of(record, "time_ms");
    char key[KEY_SIZE] = "";

    if (record == NULL || !yk_text_is(yk_text_of(record, "old_box"), yk_text_of(record, "box")) ||
        llabs(yk_control_wall_ms(control) - time_ms) >= REPAIR_MS) {
        return;
    }
    yk_append(key, sizeof key, "", "repair %" JSON_INTEGER_FORMAT, time_ms);

    struct yk_finding *finding =
        yk_tracker_note(tracker, key, YK_SUBJECT_SERVER, YK_PROBLEM_FAILING);

    finding->code = "server-database";
    finding->is_urgent = true;
    finding->summary =
        json_sprintf("control server: the database was damaged, and has been restored to %s",
                     YK_LOCAL_TEXT(yk_zone_local(yk_scheduler_zone(control),
                                                 yk_integer_of(record, "backup_ms"))));
    finding->remedy = json_string("sign in again, give each tablet a new link, and repeat any "
                                  "later changes; if this happens again, replace the first box");
}

void yk_survey_server(struct yk_control *control, struct yk_tracker *tracker)
{
    struct yk_rights root = yk_rights_of(control, YK_CONTROL_ROOT);
    const char *name = NULL;
    json_t *record = NULL;

    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++) {
        survey_note(control, tracker, notes[i].note, notes[i].code);
    }
    survey_rescue(control, tracker);
    survey_repair(control, tracker);
    json_object_foreach (yk_records(control, "surfaces"), name, record) {
        survey_note(control, tracker, name, "server-port");
    }
    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        json_t *missed = yk_run_channels_missed(&root, yk_integer_of(record, "serial"));

        survey_schedule(control, tracker, name, yk_integer_of(record, "serial"), missed);
        json_decref(missed);
    }
}
