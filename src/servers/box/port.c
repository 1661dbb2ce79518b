#include "box/port.h"

#include <glob.h>
#include <string.h>

#include "box/host.h"
#include "box/site.h"
#include "service/log.h"

#define ENABLED_UNITS \
    "/etc/systemd/system/multi-user.target.wants/yoke-{agent@*,appliances,control,snoop}.service"

/* They read the interface only at their start. */
static bool restart_units(struct yk_refusal *why)
{
    glob_t found = {0};
    bool good = true;

    glob(ENABLED_UNITS, GLOB_BRACE, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        good &= YK_BOX_RUN(why, "systemctl", "restart", "--no-block",
                           strrchr(found.gl_pathv[i], '/') + 1);
    }
    globfree(&found);
    return good;
}

bool yk_box_follow_port(struct yk_box_state *state, struct yk_refusal *why)
{
    struct yk_wired home, next;
    char used[IF_NAMESIZE], port[IF_NAMESIZE] = "";

    yk_box_site_interface(used, "");
    if (state->site == YK_BOX_SITE_FOREIGN || used[0] == '\0' ||
        !yk_wired_find(&home, state->mac) ||
        (strcmp(used, home.name) != 0 && strcmp(used, state->port) != 0)) {
        return true;
    }
    if (home.state > YK_WIRED_NO_CARRIER) {
        next = home;
    } else if (yk_wired_count_cables(&next) == 1) {
        memcpy(port, next.name, sizeof port);
    } else {
        return true;
    }
    if (strcmp(used, next.name) == 0 && strcmp(state->port, port) == 0) {
        return true;
    }
    yk_log(YK_LOG_INFO, "the site's interface is now %s", next.name);
    memcpy(state->port, port, sizeof port);
    /* After a power cut between any two steps, site.json still has a name that counts as ours. */
    return yk_box_site_set_interface(home.name, why) && yk_box_state_save(state, why) &&
           yk_box_site_set_interface(next.name, why) && restart_units(why);
}
