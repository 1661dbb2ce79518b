#include "control/core/model/reminder.h"

#include "control/core/model/recovery.h"

json_t *yk_reminder_mark(const struct yk_control *control)
{
    return json_pack("{s:I}", "time_ms", yk_control_wall_ms(control));
}

void yk_reminder_backup_sent(struct yk_control *control, const json_t *mark, const json_t *)
{
    json_object_set_new(yk_records(control, YK_RECOVERY_COPY), YK_RECOVERY_DOWNLOAD,
                        json_deep_copy(mark));
    yk_record_save(control, YK_RECOVERY_COPY, YK_RECOVERY_DOWNLOAD);
    control->revision++;
}
