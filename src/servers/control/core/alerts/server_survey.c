#include <stdlib.h>

#include "control/core/access/sessions.h"
#include "control/core/alerts/survey.h"
#include "control/core/model/boxes.h"
#include "control/core/model/continued.h"
#include "control/core/model/notes.h"
#include "control/core/model/reminder.h"
#include "control/core/schedules/scheduler_state.h"

#define REPAIR_MS (24 * 60 * YK_MINUTE_MS) /* how long a repair is reported */

static void survey_note(struct yk_control *control, struct yk_tracker *tracker, const char *word,
                        const char *code)
{
    struct yk_server_note note = yk_note_get(control, word);
    char key[YK_SURVEY_KEY_SIZE] = "";

    if (note.text == NULL) {
        return;
    }
    yk_append(key, sizeof key, "", "server %s", word);

    /* Database and backups share a disk. */
    bool is_excused =
        yk_text_is(word, "backup") && json_object_get(control->notes, "database") != NULL;
    struct yk_alert_finding *finding = yk_tracker_note(
        tracker, key, YK_SUBJECT_SERVER, is_excused ? YK_PROBLEM_EXCUSED : YK_PROBLEM_FAILING);
    const char *general =
        control->is_on_box ? YK_SERVER_BOX_REMEDY : "see \"journalctl -u yoke-control\"";

    finding->code = code;
    finding->summary = json_sprintf("control server: %.*s", (int)note.cause_size, note.text);
    finding->remedy =
        json_string(note.text[note.cause_size] != 0 ? note.text + note.cause_size + 2 : general);
}

/* Not among these: "open" and "plain", which the site has chosen; "network", "log" and "schedules",
 * which other problems cover; "clock-jump", which is only a doubt; "alerts" and "heartbeat". */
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
    char key[YK_SURVEY_KEY_SIZE] = "";

    if (record == NULL) {
        return;
    }
    yk_append(key, sizeof key, "", "rescue %" JSON_INTEGER_FORMAT,
              yk_integer_of(record, "request"));

    struct yk_alert_finding *finding =
        yk_tracker_note(tracker, key, YK_SUBJECT_SERVER, YK_PROBLEM_FAILING);

    finding->code = "server-rescue";
    finding->is_urgent = true;
    finding->summary = json_sprintf("control server: %s", yk_text_of(record, "summary"));
    finding->remedy = json_string("if that was not you, change the admin passwords, make a new "
                                  "recovery code, and check who can reach the first box");
}

/* Returns NULL unless the repair in this record is recent. */
static struct yk_alert_finding *note_repair(struct yk_control *control, struct yk_tracker *tracker,
                                            const json_t *record)
{
    json_int_t time_ms = yk_integer_of(record, "time_ms");
    char key[YK_SURVEY_KEY_SIZE] = "";

    if (record == NULL || llabs(yk_control_wall_ms(control) - time_ms) >= REPAIR_MS) {
        return NULL;
    }
    yk_append(key, sizeof key, "", "repair %" JSON_INTEGER_FORMAT, time_ms);

    struct yk_alert_finding *finding =
        yk_tracker_note(tracker, key, YK_SUBJECT_SERVER, YK_PROBLEM_FAILING);

    finding->code = "server-database";
    finding->is_urgent = true;
    return finding;
}

/* A box continues its own site only if its records were damaged or missing. */
static void survey_restore(struct yk_control *control, struct yk_tracker *tracker)
{
    const json_t *record = yk_record(control, YK_CONTINUED, YK_CONTINUED_RECORD);
    bool is_repair = yk_text_is(yk_text_of(record, "old_box"), yk_text_of(record, "box"));
    struct yk_alert_finding *finding = note_repair(control, tracker, is_repair ? record : NULL);

    if (finding == NULL) {
        return;
    }
    finding->summary =
        json_sprintf("control server: the database was damaged, and has been restored to %s",
                     YK_LOCAL_TEXT(yk_zone_local(yk_scheduler_zone(control),
                                                 yk_integer_of(record, "backup_ms"))));
    finding->remedy = json_string("sign in again, give each tablet a new link, and repeat any "
                                  "later changes; if this happens again, replace the first box");
}

static void survey_salvage(struct yk_control *control, struct yk_tracker *tracker)
{
    const json_t *record = yk_record(control, YK_REPAIRS, YK_REPAIR_RECORD);
    struct yk_alert_finding *finding = note_repair(control, tracker, record);

    if (finding == NULL) {
        return;
    }
    finding->summary = json_sprintf(
        "control server: %s",
        yk_flag_of(record, "intact")
            ? "the disk failed to read the database; the file is intact, and the server has "
              "restarted"
            : "the database was damaged, and has been repaired; only log entries may be missing");
    finding->remedy = json_string("if this happens again, replace the first box");
}

static void survey_uploads(struct yk_control *control, struct yk_tracker *tracker)
{
    if (yk_reminder_is_overdue(control)) {
        struct yk_alert_finding *finding =
            yk_tracker_note(tracker, "server uploads", YK_SUBJECT_SERVER, YK_PROBLEM_FAILING);

        finding->code = "server-unsaved-uploads";
        finding->summary = json_string("control server: some uploaded files are in no backup");
        finding->remedy = json_string("press Download backup under Settings > Backup");
    }
}

void yk_survey_server(struct yk_control *control, struct yk_tracker *tracker)
{
    const char *name = NULL;
    json_t *record = NULL;

    for (size_t i = 0; i < sizeof notes / sizeof *notes; i++) {
        survey_note(control, tracker, notes[i].note, notes[i].code);
    }
    survey_rescue(control, tracker);
    survey_restore(control, tracker);
    survey_salvage(control, tracker);
    survey_uploads(control, tracker);
    json_object_foreach (yk_records(control, "surfaces"), name, record) {
        survey_note(control, tracker, name, "server-port");
    }
}
