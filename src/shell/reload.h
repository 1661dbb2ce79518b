/* reload.h - reads the configuration again while the agent runs. Changes that can take effect at
 * once do so, others are logged as needing a restart, and an invalid file changes nothing. */
#pragma once

#include "config/config.h"
#include "core/wire/auth.h"
#include "service/log.h"

struct yk_reload {
    const char *path;   /* path of the configuration, borrowed; NULL: no file to read */
    bool level_is_held; /* the command line sets the log level; the configuration's is ignored */
    json_t *in_force;   /* the configuration that is in effect */
    char name[YK_NAME_BYTES_MAX + 1];
    bool is_renamed; /* the core has not been given `name` yet */
};

void yk_reload_init(struct yk_reload *reload, const char *path, const struct yk_config *config,
                    bool level_is_held);
void yk_reload_fini(struct yk_reload *reload);

/* Loads the file's keys into `auth` and sets its log level; logs the result. Returns false, with
 * nothing changed, when the file or a key that it names cannot be used. */
bool yk_reload(struct yk_reload *reload, struct yk_auth *auth);

/* True when a new process would get the same state file, signing key and driver settings, apart
 * from the selection of USB devices. */
bool yk_reload_finds_same_driver(const struct yk_reload *reload, const struct yk_auth *auth);

/* The hash of a browser screen's current link; NULL for other nodes. */
const char *yk_reload_link(const struct yk_reload *reload);

/* The steps of yk_reload, for nodes that share their keys. */
bool yk_reload_keys(const struct yk_config *config, struct yk_auth *auth, struct yk_refusal *why);
/* Logs the changes in `config` that need a restart, and adopts the others. */
void yk_reload_adopt(struct yk_reload *reload, const struct yk_config *config,
                     const struct yk_log_source *log);
void yk_reload_log_done(const struct yk_auth *auth);
