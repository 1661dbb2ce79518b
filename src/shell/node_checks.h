/* node_checks.h - what must hold before a node starts, by itself and beside other nodes. */
#pragma once

#include "config/store.h"

/* True when every announcement of the node fits a frame. `path` is for the message. */
bool yk_node_check_fit(const struct yk_config *config, const struct yk_auth *auth, const char *path,
                       struct yk_refusal *why);
/* Loads the state without changing anything. `path` is the configuration's, for the message. */
bool yk_node_check_state(const struct yk_config *config, const char *path, struct yk_durable *state,
                         struct yk_refusal *why);
/* Takes the lease and loads the state. `lease` is -1 after a failure. */
bool yk_node_acquire_state(const struct yk_config *config, const char *path,
                           struct yk_durable *state, yk_time *age, int *lease,
                           struct yk_refusal *why);

/* Refuses drivers that start stream processes or need privileges. */
bool yk_node_check_can_share(const struct yk_config *config, struct yk_refusal *why);
/* Refuses a node with the same ID, state file or device as `other`. */
bool yk_node_check_distinct(const struct yk_config *config, const struct yk_config *other,
                            const char *other_path, struct yk_refusal *why);

/* What all nodes of a process have in common. */
struct yk_shared_config {
    struct yk_network network;
    char psk_file[YK_PATH_MAX], psk_file_next[YK_PATH_MAX];
};

void yk_shared_config_set_keys(struct yk_shared_config *shared, const struct yk_config *config);
/* Refuse a configuration that names other key files, or also another network. */
bool yk_shared_config_check_keys(const struct yk_shared_config *shared,
                                 const struct yk_config *config, struct yk_refusal *why);
bool yk_shared_config_check(const struct yk_shared_config *shared, const struct yk_config *config,
                            struct yk_refusal *why);
/* The configuration whose network and key files most of `configs` name. In a tie, one with a key
 * wins, then one that follows the site file, then the first. `count` is at least 1. */
const struct yk_config *yk_config_majority(const struct yk_config *const *configs, size_t count);
