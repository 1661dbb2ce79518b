#include "control/core/model/reminder.h"

#include <assert.h>

#include "control/core/model/box_nodes.h"
#include "control/core/model/recovery.h"

#define UNSAVED "unsaved_uploads"
#define UNSAVED_RECORD "first"

static constexpr json_int_t WEEK_MS = 7 * 24 * 60 * YK_MINUTE_MS;
static constexpr json_int_t MONTH_MS = 30 * 24 * 60 * YK_MINUTE_MS;

enum remedy { BACKUP, CODE, RESTORE };

static const char *const remedy_names[] = {
    [BACKUP] = "backup", [CODE] = "code", [RESTORE] = "restore"};

static const struct reason {
    const char *name, *notice;
    enum remedy remedy;
    bool is_urgent;
    bool stays; /* it cannot be dismissed */
} reasons[] = {
    [YK_DUE_FORMER_ADMIN] = {"former-admin",
                             "a former admin may have the recovery code or a backup, which can "
                             "still take over the site; make a new code",
                             .remedy = CODE, .is_urgent = true, .stays = true},
    [YK_DUE_OLD_KEYS] = {"old-keys",
                         "an admin has left, and all backups have the old recovery code and keys; "
                         "download a new backup",
                         .remedy = BACKUP, .is_urgent = true, .stays = true},
    [YK_DUE_LOST_FILES] = {"lost-files",
                           "some uploaded files were lost with a box; restore them from a backup, "
                           "or forget them under Content",
                           .remedy = RESTORE, .stays = true},
    [YK_DUE_NO_CODE] = {"no-code",
                        "this site has no recovery code; make one, in case the password or the "
                        "first box is lost",
                        .remedy = CODE},
    [YK_DUE_USED_CODE] = {"used-code", "the recovery code has been used; make a new one",
                          .remedy = CODE},
    [YK_DUE_DISCARDED_CODE] = {"discarded-code",
                               "the recovery code has ended with the keys of the lost box; make a "
                               "new one",
                               .remedy = CODE},
    [YK_DUE_NEW_CODE] = {"new-code",
                         "the new recovery code does not open older backups; download a new backup",
                         .remedy = BACKUP, .is_urgent = true},
    [YK_DUE_NEW_PASSWORD] = {"new-password",
                             "an admin's password has been reset, and the new one does not open "
                             "older backups; download a new backup",
                             .remedy = BACKUP, .is_urgent = true},
    [YK_DUE_UPLOADS] = {"uploads", "some uploaded files are in no backup; download a backup",
                        .remedy = BACKUP, .stays = true},
    [YK_DUE_NO_COPY] = {"no-copy",
                        "no other box keeps a copy of this site, so it would be lost with the "
                        "server's disk; download a backup",
                        .remedy = BACKUP},
    [YK_DUE_NOTHING] = {},
};

static json_t *record_of(const struct yk_control *control, const char *key)
{
    return yk_record(control, YK_RECOVERY_COPY, key);
}

static bool is_older(const struct yk_control *control, const json_t *record, json_int_t limit_ms)
{
    return record == nullptr ||
           yk_control_wall_ms(control) - yk_integer_of(record, "time_ms") > limit_ms;
}

/* ---- uploads */

/* Name and size identify a file, as in a restore. A source's ID changes with its box. */
static void add_digests(json_t *digests, const json_t *files)
{
    for (size_t i = 0; i < json_array_size(files); i++) {
        const json_t *file = json_array_get(files, i);
        const char *name = yk_text_of(file, "name");
        json_int_t sum = yk_checksum(0, yk_slice_of(name));
        char digest[64] = "";

        yk_append(digest, sizeof digest, "", "%" JSON_INTEGER_FORMAT " %" JSON_INTEGER_FORMAT, sum,
                  yk_integer_of(file, "bytes"));
        json_object_set(digests, digest, json_true());
    }
}

/* Returns a new object with the digests of all uploads as its keys. */
static json_t *list_uploads(const struct yk_control *control)
{
    json_t *digests = json_object(), *node = nullptr;
    const char *id = nullptr;

    json_object_foreach (yk_records(control, YK_BOX_NODES), id, node) {
        const json_t *playlist = json_object_get(json_object_get(node, "export"), "playlist");

        if (playlist != nullptr && yk_has_content(control, id) &&
            yk_device_find(control, id) != nullptr) {
            add_digests(digests, json_object_get(playlist, "files"));
        }
    }
    return digests;
}

static bool has_lost_files(const struct yk_control *control)
{
    const char *id = nullptr;
    json_t *node = nullptr;

    json_object_foreach (yk_records(control, YK_BOX_NODES), id, node) {
        if (yk_flag_of(json_object_get(node, "export"), "has_lost_files") &&
            yk_device_find(control, id) != nullptr) {
            return true;
        }
    }
    return false;
}

static bool has_unsaved_uploads(const struct yk_control *control)
{
    json_t *saved = json_object_get(record_of(control, YK_REMINDER_ARCHIVE), "uploads");
    json_t *uploads = list_uploads(control);

    json_object_update(uploads, saved);

    bool has_more = json_object_size(uploads) > json_object_size(saved);

    json_decref(uploads);
    return has_more;
}

void yk_reminder_note_upload(struct yk_control *control)
{
    if (yk_record(control, UNSAVED, UNSAVED_RECORD) == nullptr || !has_unsaved_uploads(control)) {
        json_object_set_new(yk_records(control, UNSAVED), UNSAVED_RECORD,
                            json_pack("{s:I}", "time_ms", yk_control_wall_ms(control)));
        yk_record_save(control, UNSAVED, UNSAVED_RECORD);
    }
}

/* Only an upload starts the week, so neither an upgrade nor a restore raises the alert. */
bool yk_reminder_is_overdue(const struct yk_control *control)
{
    const json_t *first = yk_record(control, UNSAVED, UNSAVED_RECORD);

    return first != nullptr && is_older(control, first, WEEK_MS) &&
           is_older(control, record_of(control, YK_REMINDER_ARCHIVE), 2 * WEEK_MS) &&
           has_unsaved_uploads(control);
}

/* ---- the rule */

/* A download needs one, and a site that is still being set up has none. */
static bool has_admin_password(const struct yk_control *control)
{
    const char *name = nullptr;
    json_t *account = nullptr;

    json_object_foreach (yk_records(control, "accounts"), name, account) {
        if (yk_has_site(account) && yk_text_of(account, "password") != nullptr) {
            return true;
        }
    }
    return false;
}

static json_t *entry_of(const struct yk_control *control, const char *list, enum yk_due reason)
{
    return json_object_get(json_object_get(record_of(control, YK_REMINDER), list),
                           reasons[reason].name);
}

static bool applies(const struct yk_control *control, enum yk_due reason)
{
    enum yk_recovery_state state = yk_recovery_state(control);
    const json_t *archive = record_of(control, YK_REMINDER_ARCHIVE);

    switch (reason) {
    case YK_DUE_FORMER_ADMIN:
        return yk_recovery_is_exposed(control);
    case YK_DUE_LOST_FILES:
        return has_lost_files(control);
    case YK_DUE_NO_CODE:
        return state == YK_RECOVERY_NONE && json_object_size(yk_records(control, YK_BOXES)) > 0;
    case YK_DUE_USED_CODE:
        return state == YK_RECOVERY_USED;
    case YK_DUE_DISCARDED_CODE:
        return state == YK_RECOVERY_DISCARDED;
    case YK_DUE_OLD_KEYS:
    case YK_DUE_NEW_CODE:
    case YK_DUE_NEW_PASSWORD:
        return json_integer_value(entry_of(control, "outdated", reason)) >
               yk_integer_of(archive, "changes");
    case YK_DUE_UPLOADS:
        return is_older(control, archive, WEEK_MS) && has_unsaved_uploads(control);
    case YK_DUE_NO_COPY:
        return is_older(control, archive, MONTH_MS) &&
               is_older(control, record_of(control, "download"), MONTH_MS) &&
               !yk_recovery_has_other_disk(control) && has_admin_password(control);
    case YK_DUE_NOTHING:
        break;
    }
    return true;
}

json_t *yk_reminder_view(const struct yk_control *control)
{
    enum yk_due due = 0;

    while (due != YK_DUE_NOTHING &&
           (entry_of(control, "dismissed", due) != nullptr || !applies(control, due))) {
        due++;
    }

    const struct reason *reason = &reasons[due];
    json_t *view = due == YK_DUE_NOTHING
                       ? json_null()
                       : json_pack("{s:s, s:s, s:b, s:b}", "reason", reason->name, "remedy",
                                   remedy_names[reason->remedy], "is_urgent", reason->is_urgent,
                                   "may_dismiss", !reason->stays);

    return json_pack("{s:s?, s:o}", "notice", reason->notice, "due", view);
}

bool yk_reminder_has_backup(const struct yk_control *control)
{
    return record_of(control, YK_REMINDER_ARCHIVE) != nullptr ||
           record_of(control, "download") != nullptr;
}

/* ---- changes */

void yk_reminder_outdate_backups(json_t *reminder, enum yk_due reason)
{
    assert(reasons[reason].is_urgent && reasons[reason].remedy == BACKUP);
    json_object_set_new(reminder, "changes", json_integer(yk_integer_of(reminder, "changes") + 1));
    json_object_del(reminder, "dismissed");
    json_object_set(yk_object_in(reminder, "outdated"), reasons[reason].name,
                    json_object_get(reminder, "changes"));
}

bool yk_reminder_dismiss(json_t *reminder, const char *name)
{
    for (enum yk_due reason = 0; reason != YK_DUE_NOTHING; reason++) {
        if (!reasons[reason].stays && yk_text_is(reasons[reason].name, name)) {
            json_object_set(yk_object_in(reminder, "dismissed"), name, json_true());
            return true;
        }
    }
    return false;
}

json_t *yk_reminder_mark(const struct yk_control *control)
{
    return json_pack("{s:I, s:I, s:o}", "time_ms", yk_control_wall_ms(control), "changes",
                     yk_integer_of(record_of(control, YK_REMINDER), "changes"), "uploads",
                     list_uploads(control));
}

/* An export may lack a file that has just arrived. */
void yk_reminder_backup_sent(struct yk_control *control, const json_t *mark, const json_t *files)
{
    json_t *archive = json_deep_copy(mark), *reminder = record_of(control, YK_REMINDER);

    add_digests(json_object_get(archive, "uploads"), files);
    json_object_set_new(yk_records(control, YK_RECOVERY_COPY), YK_REMINDER_ARCHIVE, archive);
    yk_record_save(control, YK_RECOVERY_COPY, YK_REMINDER_ARCHIVE);
    json_object_del(json_object_get(reminder, "dismissed"), reasons[YK_DUE_NO_COPY].name);
    yk_record_save(control, YK_RECOVERY_COPY, YK_REMINDER);
    yk_record_show(control, YK_BOX_DISCOVERY, YK_BOX_DISCOVERY_RECORD);
}
