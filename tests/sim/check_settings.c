/* Settings (docs/spec/extensions.md#settings): only saved values are in effect or announced, they
 * never go back while the process runs, resends have a cause, and the site converges. */
#include <string.h>

#include "sim/check.h"

struct record {
    uint64_t stamps[YK_SETTING_END];  /* in effect after the last step */
    uint64_t at_calm[YK_SETTING_END]; /* the highest in any cache when the faults ended */
    unsigned announcements;           /* with `can`, received and not answered by a resend */
};

static void *make(const struct world *world)
{
    return check_records(world, sizeof(struct record));
}

static void boot(void *self, struct world *world, struct agent *agent)
{
    struct record *record = (struct record *)self + agent->number;

    (void)world;
    memset(record->stamps, 0, sizeof record->stamps);
    record->announcements = 0;
}

static void see_sent(struct record *record, struct world *world, const struct agent *agent,
                     const struct yk_frame *frame)
{
    if (frame->type == YK_TYPE_ANN) {
        const struct yk_ann *ann = &frame->as.ann;

        check_that(world, ann->traits.can == agent->view.traits->can, "can-is-always-announced",
                   agent, "announces %x for %x", ann->traits.can, agent->view.traits->can);
        check_that(world,
                   ((yk_settings_newer(&ann->settings, agent->view.settings) |
                     yk_settings_newer(agent->view.settings, &ann->settings)) &
                    yk_ann_stated_settings(ann)) == 0,
                   "announced-settings-are-saved", agent, "announces other settings than it has");
    } else if (frame->type == YK_TYPE_EVT && frame->as.evt.event == YK_EVENT_SET) {
        check_that(world, record->announcements-- > 0, "settings-resend-for-cause", agent,
                   "resends settings more often than nodes announce");
    }
}

static void step(void *self, struct world *world, struct agent *agent, const struct step *step)
{
    struct record *record = (struct record *)self + agent->number;
    const struct sent *heard = step->datagram != NULL ? step->datagram->sent : NULL;

    record->announcements += heard != NULL && step->verdict == YK_DROP_NONE &&
                             heard->frame.type == YK_TYPE_ANN &&
                             heard->frame.as.ann.traits.can != 0;
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        uint64_t stamp = agent->view.settings->stamps[key];

        check_that(world, stamp <= agent->settings.seen.stamps[key], "announced-settings-are-saved",
                   agent, "%s is in effect and not on the disk", yk_setting_name(key));
        check_that(world, stamp >= record->stamps[key], "settings-never-back", agent,
                   "%s has gone back", yk_setting_name(key));
        record->stamps[key] = stamp;
    }
    for (size_t i = 0; i < step->effects->count; i++) {
        if (step->sent[i] != NULL) {
            see_sent(record, world, agent, &step->sent[i]->frame);
        }
    }
}

/* The newest settings for `target` in the caches of the nodes that it can hear, and that are not
 * about to crash. */
static void newest_cached(const struct world *world, const struct agent *target,
                          struct yk_settings *newest)
{
    memset(newest, 0, sizeof *newest);
    for (uint32_t i = 0; i < world->agent_count; i++) {
        const struct agent *agent = &world->agents[i];
        const struct yk_settings *cached =
            agent_is_heard(world, agent) && agent->crash_at_save == NULL
                ? yk_settings_cache_find(agent->view.settings_cache, &target->id)
                : NULL;

        if (cached != NULL) {
            yk_settings_merge(newest, cached);
        }
    }
}

static void calm(void *self, struct world *world)
{
    struct record *records = self;
    struct yk_settings newest;

    for (uint32_t i = 0; i < world->plan.consumers; i++) {
        newest_cached(world, &world->agents[i], &newest);
        memcpy(records[i].at_calm, newest.stamps, sizeof newest.stamps);
    }
}

static void others_agree(struct world *world, const struct agent *agent)
{
    for (uint32_t i = 0; i < world->agent_count; i++) {
        const struct yk_peer *peer = yk_peers_find(world->agents[i].view.peers, &agent->id);
        struct yk_settings seen = peer != NULL ? yk_peer_settings(peer) : *agent->view.settings;

        check_that(world,
                   (yk_settings_newer(&seen, agent->view.settings) |
                    yk_settings_newer(agent->view.settings, &seen)) == 0,
                   "settings-converge", agent, "%s sees other settings", world->agents[i].id.text);
    }
}

static void settled(void *self, struct world *world)
{
    const struct record *records = self;
    struct yk_settings newest;

    for (uint32_t i = 0; i < world->plan.consumers; i++) {
        const struct agent *agent = &world->agents[i];

        if (!agent_is_heard(world, agent) || world->agent_count > world->plan.tracked) {
            continue;
        }
        newest_cached(world, agent, &newest);
        for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
            check_that(world,
                       !yk_setting_in(agent->view.traits->can, key) ||
                           (yk_setting_compare(agent->view.settings, &newest, key) >= 0 &&
                            agent->view.settings->stamps[key] >= records[i].at_calm[key]),
                       "settings-converge", agent, "%s is older than a cached value",
                       yk_setting_name(key));
        }
        others_agree(world, agent);
    }
}

const struct checker check_settings = {
    .rule = "settings", .make = make, .boot = boot, .step = step, .calm = calm, .settled = settled};
