/* backup_call.h - permits and logs the download of a backup. The answer has the type "backup", and
 * the server sends the file in its place. */
#pragma once

#include "control/core/access/call.h"

void yk_post_backup(struct yk_call *call);
