/* agent.h - one running agent: a loop that passes inputs to the core and performs the core's
 * effects. It makes no decisions of its own. */
#pragma once

#include "config/config.h"
#include "core/node/node.h"

/* Added to the driver's own limit. The core waits that long for the driver at a stop; after that
 * the process ends even when the stop is not complete. */
#define YK_STOP_MARGIN (500 * YK_MS)
#define YK_STOP_LIMIT (2 * YK_SECOND)

struct yk_node_set;

/* What the start has read and checked; everything is borrowed while the agent runs. */
struct yk_agent_args {
    const struct yk_config *config;
    struct yk_auth *auth;    /* changed by a reload */
    const char *config_path; /* read again by a reload; NULL: no file */
    /* The command line sets the log level; the configuration's is ignored. */
    bool level_is_held;
    struct yk_durable state; /* as loaded while the lease is held */
    yk_time state_age;       /* yk_statefile_age */
    /* NULL: a single node. Otherwise the members above describe the folder's first accepted file. */
    struct yk_node_set *folder;
};

/* Fills the core's options from the configuration. */
void yk_agent_node_options(struct yk_node_options *options, const struct yk_config *config,
                           const struct yk_auth *auth);
/* Worst-case memory, in bytes, of an agent that tracks `tracked` nodes. */
size_t yk_agent_memory(uint32_t tracked);

/* Runs until an orderly stop and returns the exit status. If it is not 0 and the agent never
 * ran, `why` has the reason; otherwise `why->text` is "". */
int yk_agent_run(const struct yk_agent_args *args, struct yk_refusal *why);
