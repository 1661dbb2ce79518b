/* configuration.h - control's configuration, yoke-control(8). */
#pragma once

#include "control/panels/settings.h"
#include "shell/config.h"

#define YK_DATABASE_FOLDER "/var/lib/yoke-control"
#define YK_DATABASE_USUAL YK_DATABASE_FOLDER "/control.db"

struct yk_control_config {
    struct yk_config shared; /* only its network and the names of its keys */
    char database[YK_PATH_MAX];
    json_int_t log_days, log_rows;
    struct yk_panel_settings videohub, line;
    json_t *document; /* the caller releases it, also after a failure */
};

/* Reads the file at `path`; NULL: the usual one, which need not be there. What it leaves out comes
 * from the site's file. Credentials of systemd count more than both usual files, and than the keys
 * they name. */
bool yk_control_config_load(struct yk_control_config *config, const char *path,
                            struct yk_refusal *why);
