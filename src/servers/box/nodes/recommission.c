#include "box/nodes/recommission.h"

#include <string.h>

#include "base/atomic.h"
#include "base/clock.h"
#include "box/host.h"
#include "config/folder.h"
#include "config/site_file.h"
#include "config/store.h"
#include "core/wire/protocol.h"
#include "service/log.h"

#define AGENT_FILES YK_SITE_FOLDER "/*.json"
#define APPLIANCE_FILES YK_APPLIANCE_FOLDER "/*.json"

struct node_state {
    char path[YK_PATH_MAX];
    struct yk_durable saved;
};

/* False if `config` is not a node's file, or the node has no valid state in the default place. */
static bool read_state(struct node_state *state, const char *config)
{
    uint8_t text[YK_STATE_MAX];
    char cause[YK_CAUSE_MAX];
    size_t size = 0;

    snprintf(state->path, sizeof state->path, YK_STATE_DIRECTORY "/%s", yk_file_base(config));
    return yk_file_read_guarded(state->path, text, sizeof text, &size, &(struct stat){0}, cause) &&
           yk_statefile_decode((struct yk_slice){text, size}, &state->saved, cause);
}

static bool is_ahead(uint64_t seq)
{
    return seq > (uint64_t)yk_wall_now() + YK_SEQ_FUTURE;
}

uint64_t yk_box_highest_sequence(void)
{
    struct node_state state;
    glob_t found = {0};
    uint64_t highest = 0;

    yk_file_glob_guarded("{" AGENT_FILES "," APPLIANCE_FILES "}", &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        if (read_state(&state, found.gl_pathv[i]) && state.saved.seq > highest) {
            highest = state.saved.seq;
        }
    }
    globfree(&found);
    return highest;
}

bool yk_box_has_nodes_ahead(void)
{
    return is_ahead(yk_box_highest_sequence());
}

static bool recommission(const char *config, struct yk_refusal *why)
{
    struct node_state state;
    char text[YK_STATE_MAX];

    if (!read_state(&state, config) || !is_ahead(state.saved.seq)) {
        return true;
    }
    yk_log(YK_LOG_WARNING, "%s: lowering the sequence number at an admin's request", state.path);
    state.saved.seq = (uint64_t)yk_wall_now();

    int error = yk_atomic_write(state.path, text, yk_statefile_encode(&state.saved, text),
                                YK_ATOMIC_EDIT, &(const char *){0});

    return error == 0 ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE, "cannot save a node's state: %s", strerror(error)) ||
           yk_blame_errno(why, error);
}

/* Only a stopped agent's state may be written. The unit is started again in any case. */
static bool restart(const char *unit, char *const *configs, size_t count, struct yk_refusal *why)
{
    bool good = YK_BOX_RUN(why, "systemctl", "stop", unit);

    for (size_t i = 0; i < count && good; i++) {
        good = recommission(configs[i], why);
    }
    return YK_BOX_RUN(why, "systemctl", "start", "--no-block", unit) && good;
}

bool yk_box_restart_agents(bool recommissions, struct yk_refusal *why)
{
    glob_t agents = {0}, appliances = {0};
    char unit[YK_PATH_MAX];
    bool good = true;

    yk_file_glob_guarded(AGENT_FILES, &agents);
    yk_file_glob_guarded(APPLIANCE_FILES, &appliances);
    for (size_t i = 0; i < agents.gl_pathc; i++) {
        const char *name = yk_file_base(agents.gl_pathv[i]);

        snprintf(unit, sizeof unit, "yoke-agent@%.*s.service",
                 (int)(strlen(name) - strlen(".json")), name);
        if (read_state(&(struct node_state){0}, name)) {
            good &= restart(unit, &agents.gl_pathv[i], recommissions ? 1 : 0, why);
        }
    }
    if (appliances.gl_pathc > 0) {
        good &= restart(YK_APPLIANCE_UNIT, appliances.gl_pathv,
                        recommissions ? appliances.gl_pathc : 0, why);
    }
    globfree(&agents);
    globfree(&appliances);
    return good &&
           YK_BOX_RUN(why, "systemctl", "try-restart", "--no-block", "yoke-preview.service");
}
