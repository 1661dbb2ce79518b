/* config_site.h - the part of a configuration that agents and tools both read: network and keys.
 * It does not depend on drivers, so that tools need not load one. */
#pragma once

#include "config/config.h"

/* Returns the parsed configuration file; the caller releases it with json_decref. NULL and `why`
 * on failure. */
json_t *yk_config_read(const char *path, struct yk_refusal *why);
/* The same, but also looks for files at their 0.1.0 locations; see yk_config_resolve_paths. */
json_t *yk_config_read_node(const char *path, struct yk_legacy_paths *legacy,
                            struct yk_refusal *why);
/* Puts the file's name in front of a refusal that names only the member. Always returns false. */
bool yk_config_refuse_in(const char *path, struct yk_refusal *why);
/* The same where `from` is not NULL. */
bool yk_config_refuse_from(const char *from, struct yk_refusal *why);

/* Adds what the site's file says of network and keys, and `root` does not. Adds nothing when there
 * is no such file, when this user may not see it or has no reason to trust it, and for NULL. Notes
 * in `config` what comes from there. False and `why` when the file cannot be used. */
bool yk_config_add_site(struct yk_config *config, json_t *root, const char *site,
                        struct yk_refusal *why);

/* Each reads its members from the top level of the document. */
bool yk_config_set_network(struct yk_config *config, const json_t *root, struct yk_refusal *why);
bool yk_config_set_keys(struct yk_config *config, const json_t *root, struct yk_refusal *why);
/* Reads a path of at most `most` bytes; "" when the member is absent. */
bool yk_config_set_path(const json_t *root, const char *name, size_t most, char out[YK_PATH_MAX],
                        struct yk_refusal *why);
/* Reads a list of host names, NULL for none, that stands at the place `member`. */
bool yk_config_set_names(struct yk_hostnames *out, const json_t *names, const char *member,
                         struct yk_refusal *why);
