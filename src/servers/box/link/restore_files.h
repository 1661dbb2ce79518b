/* restore_files.h - the files that root and `yoke control --restore` share. */
#pragma once

#include <limits.h>
#include <stddef.h>

#define YK_RESTORE_UPLOAD "/var/lib/yoke-box/backup"
#define YK_RESTORE_FOLDER "/var/lib/yoke-control"
#define YK_RESTORE_DATABASE YK_RESTORE_FOLDER "/control.db"
#define YK_RESTORE_SUFFIX ".restored"
#define YK_RESTORE_STAGED YK_RESTORE_DATABASE YK_RESTORE_SUFFIX
#define YK_RESTORE_NEWER_SUFFIX ".newer" /* a sealed copy, while it is compared */
#define YK_RESTORE_NEWER YK_RESTORE_DATABASE YK_RESTORE_NEWER_SUFFIX
/* Exists from when the control server finds that database damaged until it restarts. */
#define YK_RESTORE_DAMAGE_MARK "/run/yoke-control/damaged"

#define YK_RESTORE_PIECE_MAX (1 << 20)
#define YK_RESTORE_MAX (512 << 20)

constexpr size_t YK_RESTORE_PATH_SIZE = PATH_MAX + 32;

/* Replaces `database` with its staged file, and follows no link. `kept` gets the new name of the
 * database that was there, or "". False and errno on an error. */
[[nodiscard]] bool yk_restore_install(const char *database, char kept[YK_RESTORE_PATH_SIZE]);
