/* settings_file.h - the file beside the state file that keeps a node's settings. */
#pragma once

#include "base/file.h"
#include "core/wire/settings.h"

#define YK_SETTINGS_SUFFIX ".settings" /* appended to the path of the state file */

/* Reads the file; a missing one has no settings. On failure `cause` says why, and `settings` has
 * the entries that were valid. */
bool yk_settings_file_load(const char *path, struct yk_settings *settings,
                           char cause[YK_CAUSE_MAX]);
