/* reminder.h - records that a backup has been downloaded. */
#pragma once

#include "control/core/model/state.h"

/* Returns a new object that describes the site at the moment when an archive is prepared. */
json_t *yk_reminder_mark(const struct yk_control *control);
/* Records that a complete archive has been sent. Each of its `files` has a name and bytes. */
void yk_reminder_backup_sent(struct yk_control *control, const json_t *mark, const json_t *files);
