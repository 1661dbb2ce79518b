#include "control/core/calls/backup_call.h"

#include "control/core/access/passwords.h"
#include "control/core/model/recovery.h"
#include "core/wire/times.h"

static void permit(struct yk_call *call, json_t *result)
{
    (void)result;
    yk_call_answer(call, "backup", NULL);
}

/* If it followed the download, a restore would warn of a newer copy that has nothing new. */
static void begin_pending_copy(struct yk_control *control)
{
    if (yk_recovery_state(control) != YK_RECOVERY_NONE &&
        yk_earlier(control->sealing.due_at, control->sealing.refresh_at) != YK_TIME_NEVER) {
        yk_recovery_begin_copy(control);
    }
}

/* The entry is saved first, and with it all that was waiting, so the backup is up to date. */
void yk_post_backup(struct yk_call *call)
{
    if (yk_password_confirm(call)) {
        begin_pending_copy(call->control);
        call->row = yk_row_new(call->control, call->who, "backup");
        json_object_set_new(call->row, "summary", json_string("requested a backup download"));
        yk_call_put(call, YK_RECOVERY_COPY, YK_RECOVERY_DOWNLOAD,
                    json_pack("{s:I}", "time_ms", yk_control_wall_ms(call->control)));
        call->then = permit;
    }
}
