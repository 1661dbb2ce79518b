/* preview_config.h - the member `previews` of control's configuration. */
#pragma once

#include <jansson.h>
#include <net/if.h>
#include <stdbool.h>

#include "base/refusal.h"

struct yk_preview_config {
    bool is_off;
    bool is_expected; /* the member is there, so a missing service is a problem */
    unsigned seconds;
    char interface[IF_NAMESIZE]; /* "": that of the control group */
};

/* `previews` may be NULL. */
bool yk_preview_config_read(struct yk_preview_config *config, const json_t *previews,
                            struct yk_refusal *why);
