/* Video walls (docs/control/video-walls.md): runs the shell's choice of the tile on every screen. */
#include <string.h>

#include "core/node/tile_in_force.h"
#include "sim/check.h"

struct record {
    struct yk_tile_in_force in_force;
    yk_time bound_at; /* when its saved tile last belonged to its pairing; 0: not to this one */
};

static void *make(const struct world *world)
{
    return check_records(world, sizeof(struct record));
}

static void boot(void *self, struct world *world, struct agent *agent)
{
    (void)world;
    memset((struct record *)self + agent->number, 0, sizeof(struct record));
}

static void step(void *self, struct world *world, struct agent *agent, const struct step *step)
{
    struct record *record = (struct record *)self + agent->number;
    const struct yk_node_view *view = &agent->view;
    const struct yk_version *version = &view->pairing->version;
    struct yk_tile shown;

    if (!yk_setting_in(view->traits->can, YK_SETTING_TILE)) {
        return;
    }
    if (version_order(version, &record->in_force.version) != 0 ||
        !yk_tile_is_set(view->received->tile) || view->pairing->producer.size == 0) {
        record->bound_at = 0;
    } else if (yk_tile_is_set(yk_settings_tile(view->settings, version))) {
        record->bound_at = step->input->now;
    }
    shown = yk_tile_in_force_update(&record->in_force, view->pairing, view->settings,
                                    view->received, step->input->now);
    check_that(world, !yk_tile_is_set(shown) || yk_tile_equal(shown, settings_tile_of(version)),
               "tile-of-this-pairing", agent, "shows a tile that was not sent with %s",
               version_text(version).text);
    check_that(world,
               yk_tile_is_set(shown) || record->bound_at == 0 ||
                   step->input->now >= record->bound_at + YK_TILE_HOLD,
               "tile-stays", agent, "has dropped the tile of %s", version_text(version).text);
}

static void settled(void *self, struct world *world)
{
    for (uint32_t i = 0; i < world->plan.consumers; i++) {
        const struct agent *agent = &world->agents[i];
        const struct yk_node_view *view = &agent->view;
        struct yk_tile_in_force in_force = ((const struct record *)self)[i].in_force;
        struct yk_tile shown;

        if (!agent_is_heard(world, agent) || world->agent_count > world->plan.tracked ||
            view->pairing->producer.size == 0) {
            continue;
        }
        shown = yk_tile_in_force_update(&in_force, view->pairing, view->settings, view->received,
                                        in_force.hold_until);
        for (uint32_t j = 0; j < world->agent_count; j++) {
            const struct yk_peer *peer = yk_peers_find(world->agents[j].view.peers, &agent->id);

            check_that(world, peer == NULL || yk_tile_equal(yk_peer_tile(peer), shown),
                       "tile-is-announced", agent, "%s sees another tile",
                       world->agents[j].id.text);
        }
    }
}

const struct checker check_walls = {
    .rule = "walls", .make = make, .boot = boot, .step = step, .settled = settled};
