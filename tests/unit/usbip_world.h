/* usbip_world.h - simulates a host with vhci-hcd, its producer, other programs and one consumer.
 * It performs the reconciler's actions, with random faults from a seed. Only the simulation
 * knows who made which import. */
#pragma once

#include "drivers/usbip/port/reconcile.h"

#define WORLD_PORTS 6
#define WORLD_DEVICES 3

enum world_who { WORLD_NOBODY = 0, WORLD_US, WORLD_OTHERS, WORLD_OTHER_HOST };

struct world_port {
    enum yk_usbip_state state;
    enum world_who who;
    unsigned device;
    bool dead;        /* the producer has forgotten it */
    bool swapped;     /* see swap() */
    bool lost;        /* its local device was removed */
    yk_time up_at;    /* when state 5 becomes 6 */
    yk_time there_at; /* when the local device appears */
    uint32_t devnum;
    bool has_record, record_is_whole;
    struct yk_usbip_stamp stamp;
    unsigned record_device;
    uint8_t record_mark;
    bool record_is_ours;
};

/* A running `usbip attach`. */
struct world_tool {
    bool runs;
    enum world_who who;
    unsigned device, step, port;
    yk_time next_at; /* time of the next step; YK_TIME_NEVER: it hangs */
    yk_time alarm;   /* it is ended at that time */
    bool skips_record;
    uint8_t mark;
};

struct world {
    uint64_t seed;
    yk_time now;
    struct world_port ports[WORLD_PORTS];
    struct {
        uint32_t devnum;
        enum world_who holder; /* according to the producer */
        bool plugged;
    } devices[WORLD_DEVICES];
    uint32_t next_devnum;
    uint64_t next_inode;
    struct world_tool ours, others;
    bool locked; /* by the consumer or its tool */
    bool clumsy; /* faults happen */
    bool save_fails;
    /* The consumer's process. */
    struct yk_usbip_reconciler reconciler;
    bool was_in_use[WORLD_PORTS];        /* used by others since our attach began */
    bool has_lock, saving, tool_is_ours; /* the consumer waits for the end of that tool */
    bool lists;
    char *saved, *to_save; /* the journal's text: durable, and being saved */
    yk_time again;         /* when the consumer continues */
    enum yk_report verdict;
    char text[YK_USBIP_TEXT_MAX];
    /* Replaces the core. */
    struct yk_usbip_media desired, asked;
    bool released; /* idle was reported after the last release */
    yk_time retry_at;
    unsigned boots;
    bool trace;
    unsigned attaches, detaches, crashes, swaps; /* counts of events */
};

void world_init(struct world *world, uint64_t seed);
void world_fini(struct world *world);
uint64_t world_random(struct world *world, uint64_t below);

/* Advances the time: tools and devices make progress, and the consumer acts. Asserts that the
 * consumer never detaches an import of others, and never reports one that does not exist. */
void world_step(struct world *world);
/* Causes a random fault of the consumer. */
void world_trouble(struct world *world);
void world_desire(struct world *world, unsigned devices); /* one bit for each device */
void world_crash(struct world *world);
/* Ends all faults; other programs release their devices. */
void world_calm(struct world *world);

/* Returns the target of a device. */
struct yk_usbip_target world_target(unsigned device);
