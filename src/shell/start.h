/* start.h - runs `yoke agent` with its options: check, commission, or run. */
#pragma once

#include <stdbool.h>

#include "config/config.h"

struct yk_start_options {
    const char *config;
    bool check, commission;
    bool device;                 /* the check also queries the device */
    enum yk_log_level log_level; /* 0: as configured */
    /* Asked about each node to commission. One that is not new has a state file, but may be on a
     * copied disk. False and `why` refuse the node. */
    bool (*admit)(const struct yk_config *config, const char *path, bool is_new,
                  struct yk_refusal *why);
};

/* Does what the options ask and returns the exit status. Refusals and warnings go to standard
 * error, the result of a check to standard output. */
int yk_start(const struct yk_start_options *options);

/* Prints one line to standard error, escaped for terminals. */
void yk_start_print_error(const char *text);

/* The same as yk_start, when options->config is a folder of node files. */
int yk_start_folder(const struct yk_start_options *options);

/* Warnings and facts begin with this id from now on; NULL ends that. */
void yk_start_name_subject(const struct yk_id *node);

/* Steps that both share. They print their own warnings. */
void yk_start_warn_if_open(const struct yk_config *config);
void yk_start_check_network(const struct yk_config *config);
/* Warns of a missing interface or program, or a state file that cannot be replaced. */
void yk_start_check_host(const struct yk_config *config);
bool yk_start_has_device(const struct yk_config *config);
bool yk_start_check_device(const struct yk_config *config, struct yk_refusal *why);
/* Returns the exit status. */
int yk_start_commission(const struct yk_start_options *options, const struct yk_config *config,
                        const char *path);
