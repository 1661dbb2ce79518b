#include "sim/heard.h"

#include <stdlib.h>
#include <string.h>

struct heard_all {
    uint32_t count;
    struct received list[]; /* for each agent a row with an entry for each agent */
};

struct heard_all *heard_make(const struct world *world)
{
    size_t count = world->agent_count;
    struct heard_all *all = calloc(1, sizeof *all + count * count * sizeof all->list[0]);

    if (all == NULL) {
        abort();
    }
    all->count = world->agent_count;
    return all;
}

static void keep(struct sent **place, struct sent *sent)
{
    if (sent != NULL) {
        sent->references++;
    }
    if (*place != NULL) {
        sent_release(*place);
    }
    *place = sent;
}

static void forget(struct received *received)
{
    keep(&received->ann, NULL);
    keep(&received->media_ann, NULL);
    keep(&received->twin, NULL);
    *received = (struct received){0};
}

void heard_free(struct heard_all *all)
{
    for (size_t i = 0; i < (size_t)all->count * all->count; i++) {
        forget(&all->list[i]);
    }
    free(all);
}

static struct received *row_of(struct heard_all *all, const struct agent *agent)
{
    return &all->list[(size_t)agent->number * all->count];
}

void heard_boot(struct heard_all *all, const struct world *world, const struct agent *agent)
{
    for (uint32_t i = 0; i < world->agent_count; i++) {
        forget(&row_of(all, agent)[i]);
    }
}

static bool is_from_other_host(const struct received *received, const struct sent *sent)
{
    if (sent->frame.type != YK_TYPE_ANN || received->ann == NULL) {
        return false;
    }

    const uint8_t *known = received->ann->frame.as.ann.traits.address.ip;
    const uint8_t *stated = sent->frame.as.ann.traits.address.ip;

    return known[0] != 0 && stated[0] != 0 && known[1] != stated[1];
}

void heard_step(struct heard_all *all, const struct agent *agent, const struct step *step)
{
    struct sent *sent = step->datagram != NULL ? step->datagram->sent : NULL;
    struct received *received;

    if (sent == NULL || sent->origin >= all->count || sent->origin == agent->number) {
        return;
    }
    received = &row_of(all, agent)[sent->origin];
    if (step->verdict == YK_DROP_STALE && is_from_other_host(received, sent)) {
        keep(&received->twin, sent);
        received->twin_at = step->input->now;
    }
    if (step->verdict != YK_DROP_NONE) {
        return;
    }
    if (!received->gone && is_from_other_host(received, sent)) {
        keep(&received->twin, received->ann);
        received->twin_at = received->at;
    }
    if (sent->frame.type == YK_TYPE_ANN) {
        keep(&received->ann, sent);
        if (sent->frame.as.ann.media.size > 0) {
            keep(&received->media_ann, sent);
        }
        received->at = step->input->now;
        received->gone = false;
    } else if (sent->frame.type == YK_TYPE_BYE) {
        received->gone = true;
    }
}

const struct received *heard_of(const struct world *world, const struct agent *agent,
                                uint32_t number)
{
    return &row_of(checks_heard(world), agent)[number];
}
