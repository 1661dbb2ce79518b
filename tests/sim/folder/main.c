/* sim-folder SEED RUNS [--no-directory]: random histories in which each screen of a folder must
 * acknowledge intents as its twin does (docs/simulator.md#folders). */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/dice.h"
#include "sim/folder/site.h"

#define ROUNDS 150
#define SOURCES 24     /* more than a screen behind the filter tracks */
#define BUSY_SOURCES 4 /* most events concern these */
#define REPLAYS 16
#define LATE_MEMBERS 2                /* the last ones, which reloads add */
#define DEFERRAL_MAX (10 * YK_SECOND) /* comparing clocks, listening, and a re-issue */

/* A node on another host. */
struct source {
    struct yk_id id;
    struct yk_node_type type;
    yk_time due; /* of its next announcement; YK_TIME_NEVER: it is offline */
};

struct run {
    uint64_t seed, seq, version;
    struct dice dice;
    struct site site;
    size_t started; /* members */
    struct source sources[SOURCES];
    struct yk_intent last;
    struct datagram intents[REPLAYS]; /* for replays */
    unsigned intent_count, mismatches;
};

static struct yk_id make_id(const char *prefix, uint64_t number)
{
    struct yk_id id = {0};

    id.size = (uint8_t)snprintf(id.text, sizeof id.text, "%s-%" PRIu64, prefix, number);
    return id;
}

static struct yk_node_type draw_type(struct run *run, unsigned producers_per_mille)
{
    struct yk_node_type type;

    type.role = dice_chance(&run->dice, producers_per_mille) ? YK_ROLE_PRODUCER : YK_ROLE_CONSUMER;
    type.kind = dice_chance(&run->dice, 500) ? YK_KIND_HDMI : YK_KIND_USB;
    return type;
}

static struct source *draw_source(struct run *run)
{
    uint64_t count = dice_chance(&run->dice, 700) ? BUSY_SOURCES : SOURCES;

    return &run->sources[dice_below(&run->dice, count)];
}

static struct datagram send_frame(struct run *run, struct yk_id origin, struct yk_frame frame)
{
    struct datagram datagram;

    frame.origin = origin;
    frame.seq = WALL_NS + run->site.now + ++run->seq;
    frame.ts_ms = (int64_t)(frame.seq / YK_MS);
    datagram.size = yk_frame_encode(&frame, &run->site.auth, datagram.bytes);
    site_send(&run->site, &datagram);
    return datagram;
}

/* ---- events */

static void announce(struct run *run, struct source *source)
{
    struct yk_frame frame = {.type = YK_TYPE_ANN};

    frame.as.ann = (struct yk_ann){
        .role = source->type.role, .kind = source->type.kind, .state = YK_STATE_PENDING};
    send_frame(run, source->id, frame);
    source->due = run->site.now + dice_between(&run->dice, 1500, 2500) * YK_MS;
}

static void pass(struct run *run, yk_time duration)
{
    yk_time end = run->site.now + duration;

    for (;;) {
        struct source *next = run->sources;

        for (struct source *source = run->sources; source < run->sources + SOURCES; source++) {
            next = source->due < next->due ? source : next;
        }
        if (next->due > end) {
            break;
        }
        site_run_until(&run->site, next->due > run->site.now ? next->due : run->site.now);
        announce(run, next);
    }
    site_run_until(&run->site, end);
}

/* Starts or restarts it, perhaps as another type of node. */
static void start_source(struct run *run, struct source *source)
{
    if (dice_chance(&run->dice, 400)) {
        source->type = draw_type(run, 850);
    }
    announce(run, source);
}

static void stop_source(struct run *run, struct source *source)
{
    if (source->due != YK_TIME_NEVER && dice_chance(&run->dice, 500)) {
        send_frame(run, source->id, (struct yk_frame){.type = YK_TYPE_BYE});
    }
    source->due = YK_TIME_NEVER;
}

static void start_folder(struct run *run)
{
    /* After a long time off, nodes are silent while they compare clocks. All do so or none, or else
     * the random time at which an intent is evaluated again would decide its result. */
    yk_time downtime = dice_chance(&run->dice, 250) ? 48 * YK_HOUR : 0;

    site_start(&run->site, dice_roll(&run->dice));
    for (size_t i = 0; i < MEMBERS; i++) {
        struct member *member = &run->site.members[i];
        uint64_t seed = dice_roll(&run->dice);
        yk_time age = i < run->started ? downtime : 0;

        if (i < run->started) {
            site_start_core(&run->site, member, &member->core, seed, age);
        }
        if (i > 0 && member->type.role == YK_ROLE_CONSUMER) {
            site_start_core(&run->site, member, &member->twin, seed, age);
        }
    }
}

static void reload_folder(struct run *run)
{
    yk_filter_forget_frames(&run->site.filter);
    if (run->started < MEMBERS) {
        struct member *member = &run->site.members[run->started++];

        site_start_core(&run->site, member, &member->core, dice_roll(&run->dice), 0);
    }
}

static void do_event(struct run *run)
{
    uint64_t choice = dice_below(&run->dice, 100);

    if (choice < 30) {
        start_source(run, draw_source(run));
    } else if (choice < 65) {
        stop_source(run, draw_source(run));
    } else if (choice < 90) {
        pass(run, dice_below(&run->dice, 8 * YK_SECOND));
    } else if (choice < 94) {
        run->site.now += 13 * YK_HOUR; /* after two of these, offline nodes are forgotten */
    } else if (choice < 97) {
        reload_folder(run);
    } else {
        site_stop(&run->site);
        start_folder(run);
    }
    pass(run, 0);
}

/* ---- intents */

static struct yk_intent draw_intent(struct run *run)
{
    struct yk_intent intent = {.op = YK_OP_PAIR, .version = {++run->version, make_id("op", 1)}};
    uint64_t choice = dice_below(&run->dice, 100);

    intent.consumer = run->site.members[dice_between(&run->dice, 1, run->started - 1)].id;
    if (choice < 5) {
        intent.op = YK_OP_UNPAIR;
    } else if (choice < 20) {
        intent.producer = run->site.members[dice_below(&run->dice, MEMBERS)].id;
    } else {
        intent.producer = draw_source(run)->id;
    }
    if (dice_chance(&run->dice, 50)) {
        intent.version.n = dice_between(&run->dice, 1, run->version);
    }
    return intent;
}

static void send_intent(struct run *run)
{
    unsigned kept = run->intent_count < REPLAYS ? run->intent_count : REPLAYS;

    if (kept > 0 && dice_chance(&run->dice, 100)) {
        site_send(&run->site, &run->intents[dice_below(&run->dice, kept)]);
        return;
    }
    if (kept == 0 || dice_chance(&run->dice, 900)) {
        run->last = draw_intent(run);
    }
    /* Many senders, so that they overflow the replay table of a screen behind the filter. */
    run->intents[run->intent_count++ % REPLAYS] =
        send_frame(run, make_id("cli", dice_below(&run->dice, 20)),
                   (struct yk_frame){.type = YK_TYPE_INTENT, .as.intent = run->last});
}

/* ---- the rules */

static void fail(const struct run *run, const char *rule, const struct member *member)
{
    const struct core *cores[] = {&member->core, &member->twin};

    printf("FAILED %s: %s at %" PRIu64 " ms; again: make sim-folder SEED=%" PRIu64 "\n", rule,
           member->id.text, run->site.now / YK_MS, run->seed);
    for (size_t i = 0; i < 2; i++) {
        printf("  %s has \"%s\" after:", i == 0 ? "the folder's node" : "its twin",
               cores[i]->disk.pairing.producer.text);
        for (size_t j = 0; j < cores[i]->ack_count; j++) {
            printf(" %" PRIu64 " %s", cores[i]->acks[j].version.n,
                   yk_reason_name(cores[i]->acks[j].reason));
        }
        printf("\n");
    }
    exit(1);
}

static void check_member(struct run *run, const struct member *member)
{
    const struct yk_pairing *own = &member->core.disk.pairing, *twin = &member->twin.disk.pairing;
    bool is_same = member->core.ack_count == member->twin.ack_count;

    for (size_t i = 0; i < member->core.ack_count; i++) {
        is_same = is_same && core_has_ack(&member->twin, &member->core.acks[i]);
        run->mismatches += member->core.acks[i].reason == YK_REASON_KIND_MISMATCH;
    }
    if (!is_same) {
        fail(run, "same-acknowledgments", member);
    }
    if (!yk_id_equal(&own->producer, &twin->producer) ||
        yk_version_compare(&own->version, &twin->version) != 0) {
        fail(run, "same-pairing", member);
    }
}

/* Checks what happened since the last call. True if any screen has acknowledged an intent. */
static bool check_members(struct run *run)
{
    bool has_acks = false;

    for (size_t i = 1; i < MEMBERS; i++) {
        struct member *member = &run->site.members[i];

        check_member(run, member);
        has_acks = has_acks || member->core.ack_count > 0;
        member->core.ack_count = member->twin.ack_count = 0;
    }
    return has_acks;
}

/* ---- a run */

static void init(struct run *run, uint64_t seed, bool has_directory)
{
    memset(run, 0, sizeof *run);
    run->seed = seed;
    run->dice = dice_of(seed, 0);
    run->site.now = YK_SECOND;
    run->site.has_directory = has_directory;
    run->started = MEMBERS - LATE_MEMBERS;
    for (size_t i = 0; i < MEMBERS; i++) {
        run->site.members[i].id = make_id("member", i);
        run->site.members[i].type = draw_type(run, i < 2 ? 500 : 0);
    }
    for (size_t i = 0; i < SOURCES; i++) {
        run->sources[i] = (struct source){make_id("source", i), draw_type(run, 850), YK_TIME_NEVER};
    }
}

static void simulate(struct run *run)
{
    start_folder(run);
    for (int round = 0; round < ROUNDS; round++) {
        for (uint64_t events = dice_below(&run->dice, 4); events > 0; events--) {
            do_event(run);
        }
        check_members(run);
        send_intent(run);
        /* Each node evaluates a deferred intent at a random time, so nothing changes meanwhile. */
        if (!check_members(run)) {
            pass(run, DEFERRAL_MAX);
            check_members(run);
        }
    }
    site_stop(&run->site);
    printf("sim-folder: ok seed=%" PRIu64 " intents=%u mismatches=%u\n", run->seed,
           run->intent_count, run->mismatches);
}

int main(int argc, char **argv)
{
    static struct run run;
    uint64_t seed, runs;

    if (argc != 3 && (argc != 4 || strcmp(argv[3], "--no-directory") != 0)) {
        fprintf(stderr, "usage: sim-folder SEED RUNS [--no-directory]\n");
        return 64;
    }
    seed = strtoull(argv[1], NULL, 10);
    runs = strtoull(argv[2], NULL, 10);
    for (uint64_t i = 0; i < runs; i++) {
        init(&run, seed + i, argc == 3);
        simulate(&run);
    }
    return 0;
}
