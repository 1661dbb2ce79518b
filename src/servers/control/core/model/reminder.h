/* reminder.h - why a new recovery code, a new backup or a restore is due. The page only shows the result.
 *
 *   recovery_copy    archive: time_ms, changes and uploads (digests), of the last complete one;
 *                    download: time_ms, of the last backup that 0.10.0 or older was asked for;
 *                    reminder: changes (counts those that outdate all backups), outdated (for
 *                    each reason, the count after its last change), dismissed (reasons)
 *   unsaved_uploads  first: time_ms, of the first upload that is in no backup */
#pragma once

#include "control/core/model/state.h"

#define YK_REMINDER "reminder"
#define YK_REMINDER_ARCHIVE "archive"

/* In the order in which they are shown. */
enum yk_due {
    YK_DUE_FORMER_ADMIN,
    YK_DUE_OLD_KEYS,
    YK_DUE_LOST_FILES,
    YK_DUE_NO_CODE,
    YK_DUE_USED_CODE,
    YK_DUE_DISCARDED_CODE,
    YK_DUE_NEW_CODE,
    YK_DUE_NEW_PASSWORD,
    YK_DUE_UPLOADS,
    YK_DUE_NO_COPY,
    YK_DUE_NOTHING
};

/* Returns a new object with the reminder's members of `boxes.recovery` in the state. */
json_t *yk_reminder_view(const struct yk_control *control);
/* True once the notice about uploads has stood for a week. */
bool yk_reminder_is_overdue(const struct yk_control *control);
/* True if a backup is known to have been made. */
bool yk_reminder_has_backup(const struct yk_control *control);

/* These two change `reminder`, which is a copy of that record. */
void yk_reminder_outdate_backups(json_t *reminder, enum yk_due reason);
/* False if no reason of this name can be dismissed. */
[[nodiscard]] bool yk_reminder_dismiss(json_t *reminder, const char *name);

/* To be called when an upload is complete, before its source's export lists it. */
void yk_reminder_note_upload(struct yk_control *control);
/* Returns a new object that describes the site at the moment when an archive is prepared. */
json_t *yk_reminder_mark(const struct yk_control *control);
/* Records that a complete archive has been sent. Each of its `files` has a name and bytes. */
void yk_reminder_backup_sent(struct yk_control *control, const json_t *mark, const json_t *files);
