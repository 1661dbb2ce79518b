/* settings.h - the members "videohub" and "line" of control's configuration, yoke-control(8). */
#pragma once

#include <jansson.h>

#include "base/endpoint.h"
#include "base/subnet.h"
#include "control/core/model/panel_account.h"

/* Its texts are borrowed from the configuration. */
struct yk_panel_settings {
    const char *name;   /* of the member */
    bool is_configured; /* false: it is left out, and `allow` follows the account's addresses */
    struct yk_endpoint listen;
    const char *account, *model;
    const char *site; /* its name; may be NULL */
    bool is_read_only;
    struct yk_subnet allow[YK_ALLOW_MAX];
    size_t allow_count; /* 0: this host only, or nobody if it is left out */
};

/* Reads the member `name` of `root` into `settings`, which is zeroed. False and `why` when it is
 * wrong. */
bool yk_panel_settings_read(struct yk_panel_settings *settings, const json_t *root,
                            const char *name, struct yk_refusal *why);
/* Makes `allow` these addresses of the account, which may be NULL. */
void yk_panel_settings_follow(struct yk_panel_settings *settings, const json_t *addresses);
