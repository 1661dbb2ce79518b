/* check.h - rules that must hold in every run. A checker sees each step of each core with its
 * effects, and the state of the world. It changes nothing. */
#pragma once

#include "sim/trace.h"
#include "sim/world.h"

/* One step of one core. */
struct step {
    const struct yk_input *input;
    const struct yk_effects *effects;
    /* By index of the effect; NULL when the effect is not a send. */
    struct sent *sent[YK_EFFECTS_MAX];
    const struct datagram *datagram;   /* the datagram that the step handled, or NULL */
    enum yk_drop verdict;              /* the core's verdict on the datagram */
    const struct yk_node_view *before; /* NULL at the first step after a start */
    struct yk_pairing pairing_before;
    const struct yk_node_view *after;
    /* Digests of all that a peer can change, to check hostile datagrams. */
    uint64_t digest_before, digest_after;
    bool digested;
};

struct checker {
    const char *rule; /* names the rule in failures; a file may check several */
    void *(*make)(const struct world *world);
    /* An agent has started; its first step follows. */
    void (*boot)(void *self, struct world *world, struct agent *agent);
    void (*step)(void *self, struct world *world, struct agent *agent, const struct step *step);
    /* Called when all faults end. */
    void (*calm)(void *self, struct world *world);
    /* Called PLAN_SETTLE after all faults have ended. */
    void (*settled)(void *self, struct world *world);
    void (*end)(void *self, struct world *world);
};

extern const struct checker check_sequence;
extern const struct checker check_durable;
extern const struct checker check_barrier;
extern const struct checker check_hostile;
extern const struct checker check_route;
extern const struct checker check_retry;
extern const struct checker check_reissue;
extern const struct checker check_traffic;
extern const struct checker check_key_frames;
extern const struct checker check_bounds;
extern const struct checker check_converge;
extern const struct checker check_observer;
extern const struct checker check_settings;
extern const struct checker check_walls;
extern const struct checker check_announce;

struct checks *checks_make(const struct world *world);
void checks_free(struct checks *checks);
void checks_boot(struct world *world, struct agent *agent);
void checks_step(struct world *world, struct agent *agent, const struct step *step);
void checks_calm(struct world *world);
void checks_settled(struct world *world);
void checks_end(struct world *world);

/* Ends the run and reports that `rule` was broken. */
__attribute__((noreturn, format(printf, 4, 5))) void check_fail(struct world *world,
                                                                const char *rule,
                                                                const struct agent *agent,
                                                                const char *format, ...);
#define check_that(world, condition, rule, agent, ...)         \
    do {                                                       \
        if (!(condition)) {                                    \
            check_fail((world), (rule), (agent), __VA_ARGS__); \
        }                                                      \
    } while (0)

/* Compares versions without the core's code: negative, 0 or positive. */
int version_order(const struct yk_version *a, const struct yk_version *b);
/* Returns a text such as "7/op-a" for messages. */
struct version_text {
    char text[YK_ID_MAX + 24];
};
struct version_text version_text(const struct yk_version *version);

struct heard_all *checks_heard(const struct world *world);

/* Allocates a zeroed record for each agent of the world. */
void *check_records(const struct world *world, size_t size);
