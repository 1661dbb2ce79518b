/* settings_file.h - finds yoke.txt on the boot partition, and applies it. */
#pragma once

#include "box/settings.h"

#define YK_BOX_RUN_FOLDER "/run/yoke-box" /* root's */

/* No file is an empty one. After an error, `settings` has what is valid. */
bool yk_box_settings_load(struct yk_box_settings *settings, struct yk_refusal *why);
/* Removes the code from the file, if it has one. */
bool yk_box_settings_drop_code(struct yk_refusal *why);
/* Writes the files that the image's scripts and sshd read. */
bool yk_box_settings_export(const struct yk_box_settings *settings, struct yk_refusal *why);
