#include "sim/check.h"
#include "sim/world.h"

#define PAUSE (2 * YK_SECOND) /* between two frames */

/* It started now, so its numbers are above those of the original, which others drop from now on. */
void copy_runs(struct world *world, struct agent *agent, const struct item *item)
{
    uint64_t first = ((uint64_t)CLOCK_EPOCH_NS + world->now) / YK_SECOND * YK_SECOND + 1;

    agent->copy_until = world->now + item->lasts;
    agent->copy_seq = agent->copy_seq < first ? first : agent->copy_seq;
    copy_sends(world, agent);
}

/* The copy of a producer announces media of its own from another host. That of a consumer sends
 * events, which tell nothing wrong of the node, and have numbers as all frames. */
static void describe_copy(struct yk_frame *frame, const struct agent *agent)
{
    if (agent->role == YK_ROLE_CONSUMER) {
        frame->type = YK_TYPE_EVT;
        frame->as.evt.event = YK_EVENT_STARTED;
        frame->as.evt.detail = yk_slice_of("{}");
        return;
    }
    frame->type = YK_TYPE_ANN;
    frame->as.ann = (struct yk_ann){.role = agent->role,
                                    .kind = agent->kind,
                                    .name = yk_slice_of("copy"),
                                    .state = YK_STATE_ACTIVE,
                                    .media = yk_slice_of("{\"copy\":true}"),
                                    .traits.address = {{10, 2, 0, (uint8_t)agent->number}, 8}};
}

void copy_sends(struct world *world, struct agent *agent)
{
    struct yk_frame frame = {.origin = agent->id};
    uint8_t bytes[YK_FRAME_MAX];
    struct sent *sent;

    if (world->now >= agent->copy_until) {
        return;
    }
    agent->knows_copy = false;
    frame.seq = ++agent->copy_seq;
    frame.ts_ms = (CLOCK_EPOCH_NS + (int64_t)world->now) / (int64_t)YK_MS;
    describe_copy(&frame, agent);
    sent = sent_make(&agent->keys, agent->number, ++world->sent_count,
                     (struct yk_slice){bytes, yk_frame_encode(&frame, &agent->keys.auth, bytes)});
    check_that(world, sent != NULL, "encodes", agent, "the frame of a copy is not well-formed");
    trace_say(world, agent, "has a copy, which sends #%llu", (unsigned long long)sent->number);
    network_send(world, sent);
    sent_release(sent);
    world_later(world, PAUSE, (struct happening){.kind = HAPPENS_COPY, .who = agent->number});
}

bool copy_buries(const struct agent *agent)
{
    return agent_next_seq(agent) <= agent->copy_seq && !agent->knows_copy;
}
