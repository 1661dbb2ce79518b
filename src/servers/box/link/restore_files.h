/* restore_files.h - the files that root and `yoke control --restore` share. */
#pragma once

#define YK_RESTORE_UPLOAD "/var/lib/yoke-box/backup"
#define YK_RESTORE_FOLDER "/var/lib/yoke-control"
#define YK_RESTORE_DATABASE YK_RESTORE_FOLDER "/control.db"
#define YK_RESTORE_STAGED YK_RESTORE_DATABASE ".restored"
/* Exists from when the control server finds that database damaged until it restarts. */
#define YK_RESTORE_DAMAGE_MARK "/run/yoke-control/damaged"

#define YK_RESTORE_PIECE_MAX (1 << 20)
#define YK_RESTORE_MAX (512 << 20)
