#include "sim/folder/site.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define TRACKED 64 /* more than the site has nodes */

static const struct yk_address sender = {.ip = {10, 0, 0, 1}, .port = 9753};

static void *allocate(size_t size)
{
    void *memory = calloc(1, size);

    assert(memory != NULL);
    return memory;
}

static struct yk_slice bytes_of(const struct datagram *datagram)
{
    return (struct yk_slice){datagram->bytes, datagram->size};
}

static void decode(struct yk_slice bytes, struct yk_frame *frame)
{
    static struct yk_decoder decoder;

    if (yk_frame_read_envelope(&decoder, bytes, YK_PATH_AUTO, frame) != YK_DROP_NONE ||
        !yk_frame_read_body(&decoder, frame)) {
        abort();
    }
}

/* ---- one core */

bool core_has_ack(const struct core *core, const struct yk_ack *ack)
{
    for (const struct yk_ack *own = core->acks; own < core->acks + core->ack_count; own++) {
        if (yk_version_compare(&own->version, &ack->version) == 0 && own->applied == ack->applied &&
            own->reason == ack->reason) {
            return true;
        }
    }
    return false;
}

static void enqueue(struct site *site, struct yk_slice bytes)
{
    assert(site->queued < QUEUE_MAX);
    site->queue[site->queued].size = bytes.size;
    memcpy(site->queue[site->queued++].bytes, bytes.data, bytes.size);
}

static void transmit(struct site *site, struct core *core, struct yk_slice bytes)
{
    struct yk_frame frame;

    decode(bytes, &frame);
    if (frame.type == YK_TYPE_ACK && !core_has_ack(core, &frame.as.ack)) {
        assert(core->ack_count < ACKS_MAX);
        core->acks[core->ack_count++] = frame.as.ack;
    }
    if (!core->is_twin) {
        enqueue(site, bytes);
    }
}

/* Gives the core an input, and then the end of each save that follows. */
static void step(struct site *site, struct core *core, struct yk_input input)
{
    static struct yk_effects effects;

    while (input.kind != 0) {
        input.now = site->now;
        yk_node_step(core->node, &input, &effects);
        input = (struct yk_input){0};
        for (const struct yk_effect *effect = effects.list; effect < effects.list + effects.count;
             effect++) {
            if (effect->kind == YK_EFFECT_SEND) {
                transmit(site, core, effect->as.send.bytes);
            } else if (effect->kind == YK_EFFECT_PERSIST) {
                core->disk = effect->as.persist.state;
                input = (struct yk_input){.kind = YK_INPUT_PERSISTED,
                                          .as.persisted = {effect->as.persist.request, true}};
            }
        }
    }
}

static void give(struct site *site, struct core *core, struct yk_slice bytes)
{
    step(site, core, (struct yk_input){.kind = YK_INPUT_DATAGRAM, .as.datagram = {bytes, sender}});
}

static struct yk_node_view view_of(const struct core *core)
{
    struct yk_node_view view;

    yk_node_view(core->node, &view);
    return view;
}

/* ---- the network */

/* Returns the first node's verdict. */
static enum yk_drop give_first(struct site *site, struct yk_slice bytes)
{
    struct core *first = &site->members[0].core;
    const uint64_t *drops = view_of(first).drops;
    uint64_t before[YK_DROP_END];
    enum yk_drop drop = YK_DROP_NONE;

    memcpy(before, drops, sizeof before);
    give(site, first, bytes);
    while (drop < YK_DROP_END && drops[drop] == before[drop]) {
        drop++;
    }
    return drop;
}

static void give_filtered(struct site *site, struct member *member, struct yk_slice bytes)
{
    struct yk_node_view view = view_of(&member->core);
    const struct yk_announced *producer;

    yk_filter_follow(&member->filtered, &view);
    if (!yk_filter_passes(&site->filter, &member->filtered)) {
        return;
    }
    producer = yk_filter_introduce(&site->filter, &member->filtered);
    if (producer != NULL) {
        give(site, &member->core, (struct yk_slice){producer->bytes, producer->size});
    }
    give(site, &member->core, bytes);
}

static void deliver(struct site *site, struct yk_slice bytes)
{
    bool is_read = yk_filter_read(&site->filter, bytes, sender, give_first(site, bytes), site->now);
    struct yk_frame frame;

    decode(bytes, &frame);
    for (struct member *member = site->members + 1; member < site->members + MEMBERS; member++) {
        if (is_read && member->core.node != NULL) {
            give_filtered(site, member, bytes);
        }
        if (member->twin.node != NULL && !yk_id_equal(&frame.origin, &member->id)) {
            give(site, &member->twin, bytes);
        }
    }
}

static void deliver_queue(struct site *site)
{
    for (size_t i = 0; i < site->queued; i++) {
        deliver(site, bytes_of(&site->queue[i]));
    }
    site->queued = 0;
}

void site_send(struct site *site, const struct datagram *datagram)
{
    enqueue(site, bytes_of(datagram));
    deliver_queue(site);
}

/* ---- time */

static yk_time deadline_of(const struct core *core)
{
    return core->node != NULL ? yk_node_deadline(core->node) : YK_TIME_NEVER;
}

static struct core *next_due(struct site *site)
{
    struct core *next = &site->members[0].core;

    for (struct member *member = site->members; member < site->members + MEMBERS; member++) {
        next = deadline_of(&member->core) < deadline_of(next) ? &member->core : next;
        next = deadline_of(&member->twin) < deadline_of(next) ? &member->twin : next;
    }
    return next;
}

void site_run_until(struct site *site, yk_time time)
{
    deliver_queue(site);
    for (struct core *core = next_due(site); deadline_of(core) <= time; core = next_due(site)) {
        site->now = deadline_of(core) > site->now ? deadline_of(core) : site->now;
        step(site, core, (struct yk_input){.kind = YK_INPUT_TICK});
        deliver_queue(site);
    }
    site->now = time;
}

/* ---- start and stop */

void site_start(struct site *site, uint64_t seed)
{
    site->filter_memory = allocate(yk_filter_memory(TRACKED));
    yk_filter_init(&site->filter, site->filter_memory, TRACKED, seed);
}

void site_start_core(struct site *site, struct member *member, struct core *core, uint64_t seed,
                     yk_time state_age)
{
    bool is_filtered = core == &member->core && member != site->members;
    struct yk_node_options options = {.id = member->id,
                                      .name = yk_slice_of(member->id.text),
                                      .role = member->type.role,
                                      .kind = member->type.kind,
                                      .auth = &site->auth,
                                      .tracked = is_filtered ? YK_TRACKED_MIN : TRACKED,
                                      .seed = seed,
                                      .start_spread = YK_START_SPREAD};

    if (is_filtered && site->has_directory) {
        options.directory = yk_filter_directory(&site->filter);
    }
    core->is_twin = core == &member->twin;
    core->node = yk_node_init(allocate(yk_node_memory(options.tracked)), &options);
    if (is_filtered) {
        member->filtered = (struct yk_filter_node){
            .id = member->id, .role = member->type.role, .peers = view_of(core).peers};
    }
    step(site, core,
         (struct yk_input){.kind = YK_INPUT_START,
                           .as.start = {.wall_ns = (int64_t)(WALL_NS + site->now),
                                        .state = core->disk,
                                        .state_age = state_age}});
}

void site_stop(struct site *site)
{
    for (struct member *member = site->members; member < site->members + MEMBERS; member++) {
        free(member->core.node);
        free(member->twin.node);
        member->core.node = member->twin.node = NULL;
    }
    free(site->filter_memory);
    site->queued = 0;
}
