/* world.h - the state of one run: agents on their hosts, tools, the network, and time. No
 * threads, no real clock, and no randomness except from the seed. */
#pragma once

#include "core/node/node.h"
#include "sim/backend.h"
#include "sim/clock.h"
#include "sim/datagram.h"
#include "sim/dice.h"
#include "sim/disk.h"
#include "sim/heap.h"
#include "sim/host.h"
#include "sim/keys.h"
#include "sim/plan.h"
#include "sim/settings.h"

#define SIM_OTHER_KEY "somebody else's key"
#define WORLD_BUCKETS 256
#define INBOX_MAX 168 /* datagrams that fit into a default receive buffer */
#define MEDIA_MAX 900 /* bytes; the rest of a frame is for the mandatory members */

enum happening_kind {
    HAPPENS_ARRIVAL = 1, /* `who` is the endpoint */
    HAPPENS_TICK,
    HAPPENS_SAVED,
    HAPPENS_SETTINGS_SAVED,
    HAPPENS_DRIVER,
    HAPPENS_TOOL,
    HAPPENS_BOOT,
    HAPPENS_WAKE, /* a stalled process runs again */
    HAPPENS_KEYS, /* a host's key files change */
    HAPPENS_COPY, /* the copy of a node sends again */
    HAPPENS_ITEM_BEGINS,
    HAPPENS_ITEM_ENDS,
    HAPPENS_CALM,   /* all faults have ended */
    HAPPENS_SETTLED /* everything must have converged by now */
};

/* One host with one agent. */
struct agent {
    uint32_t number;
    uint32_t next_in_bucket; /* number of the next agent in the hash bucket, plus 1; 0: none */
    struct yk_id id;
    enum yk_role role;
    enum yk_kind kind;
    uint8_t name[YK_NAME_BYTES_MAX];
    size_t name_size;
    uint8_t media[MEDIA_MAX];
    size_t media_size;
    unsigned new_media; /* number of the new media, plus 1; used at the next start or earlier */
    bool new_kind;
    struct sim_clock clock;
    struct disk disk;
    struct host host;
    struct backend backend;
    struct keys keys;
    struct sim_settings settings;
    struct dice dice;

    bool up;       /* the process runs */
    uint64_t life; /* number of starts; events for an earlier one are ignored */
    uint64_t down_until;
    bool power_cut; /* the host lost power: its clocks start again */
    uint64_t stalled_until;
    struct yk_node *node;
    void *memory;
    size_t memory_size;
    struct yk_node_view view; /* after the last step */
    yk_time deadline;         /* after the last step */
    /* The deadline for which a tick is scheduled; YK_TIME_NEVER: none. */
    yk_time tick_for;
    uint64_t tick_token;
    uint64_t ticked_at; /* true time of the last tick, and the number of ticks at that time */
    unsigned ticks_now;
    int64_t wall_noticed_off; /* the error of the wall clock when the node last read it */
    int64_t stamped_ms;       /* the latest timestamp of its frames */
    /* The clock was ahead before this start. The node cannot know that, and may take a replayed
     * frame of its own from that time for a second sender. */
    bool past_ahead;
    /* The clock was set back. A receiver that did not know the node before may take a replayed
     * frame from that time for a second sender. */
    bool was_set_back;

    /* inputs that wait for the core */
    struct datagram *inbox[INBOX_MAX];
    size_t inbox_first, inbox_count;
    bool stop_waits, wall_waits, media_waits, return_waits;
    bool save_ended, save_ok;
    uint64_t save_request;
    bool stray_feedback; /* the present step reports the end of a save that is not open */

    /* A copy of it ran: until when, and the highest number that it used. */
    uint64_t copy_until, copy_seq;
    bool knows_copy; /* it has received the frame with that number since its start */

    const struct item *crash_at_save; /* the crash that its next save triggers */
};

enum tool_phase { TOOL_IDLE, TOOL_LISTENS, TOOL_THINKS, TOOL_SENDS, TOOL_DONE };

/* One run of `yoke pair` or `yoke unpair`. */
struct tool {
    uint32_t number; /* number of its endpoint */
    struct yk_id id;
    uint32_t host; /* the agent whose host it runs on */
    uint32_t consumer;
    enum tool_phase phase;
    unsigned care; /* bits of PLAN_BLIND and the others */
    struct yk_intent intent;
    bool has_settings; /* it sends these with each intent */
    struct yk_settings settings;
    uint64_t known_n, seq;
    uint64_t act_at, give_up_at, wait;
    unsigned tries;
    unsigned floods;      /* number of intents to send without regard to answers */
    bool floods_requests; /* it sends as many requests to announce instead */
    unsigned asks;        /* how often it still sends such requests while it listens */
    bool answered, applied;
    bool must_be_answered; /* no fault can prevent an answer */
    struct dice dice;
};

struct network {
    unsigned loss_all, duplicate, delay_ms, corrupt; /* percent, percent, ms, per mille */
    uint8_t *loss;                                   /* percent lost at each receiver */
    bool *deaf, *mute;
    uint64_t split_seed; /* 0: no partition */
    bool split_one_way;
    /* Last arrival on each path between hosts: a path keeps the order of datagrams. */
    uint64_t *last;
    struct dice *dice; /* one generator for each sender */
};

struct world {
    struct plan plan;
    uint64_t now; /* true time, nanoseconds */
    uint64_t end;
    /* The active items of the plan have indexes from first_open to begun - 1. */
    size_t first_open, begun;
    struct heap queue;
    struct yk_auth other_auth;
    /* The site's newest key; the newest one that no host has any more, 0: none. */
    unsigned key, retired;
    uint64_t rotates_until;
    struct agent *agents;
    uint32_t agent_count;
    /* Number of the first agent in each hash bucket, plus 1; 0: none. */
    uint32_t by_id[WORLD_BUCKETS];
    struct tool *tools;
    uint32_t tool_count, tool_capacity;
    uint32_t first_active_tool;
    struct network net;
    struct archive archive;
    struct dice attacker;
    uint64_t sent_count, arrival_count, step_count;
    uint64_t save_count; /* saves begun while there were faults */
    bool calm;           /* no fault is active, and all agents run */
    uint64_t calm_since; /* true time */
    struct trace *trace;
    struct checks *checks;
};

/* Returns an agent by its endpoint number. Agents have the first numbers, then tools. */
static inline struct agent *world_agent(struct world *world, uint32_t number)
{
    return &world->agents[number];
}

struct world *world_new(const struct plan *plan, struct trace *trace);
void world_run(struct world *world);
void world_free(struct world *world);
/* Schedules an event `delay` nanoseconds from now. */
void world_later(struct world *world, uint64_t delay, struct happening happening);
/* Returns the number of the agent with this id, or UINT32_MAX. */
uint32_t world_find(const struct world *world, const struct yk_id *id);
struct yk_id world_id(const char *text);

/* ---- agent.c: a core and what the shell does for it */
void agent_boot(struct world *world, struct agent *agent);
/* Ends the process; with `power_cut` also what was not yet durable on the disk is lost. */
void agent_kill(struct world *world, struct agent *agent, bool power_cut);
/* Gives the core the inputs that wait. */
void agent_pump(struct world *world, struct agent *agent);
/* Adds a datagram to its receive buffer, or drops it when the buffer is full. */
void agent_arrival(struct world *world, struct agent *agent, struct datagram *datagram);
void agent_tick(struct world *world, struct agent *agent, uint64_t token);
/* The network of its host has returned. */
void agent_returns(struct world *world, struct agent *agent);
/* Sometimes reports the end of a save that is not open. */
void agent_stray_feedback(struct world *world, struct agent *agent);
/* Gives the core a report past the driver host. */
void agent_stray_report(struct world *world, struct agent *agent, const struct host_report *report);
/* Returns its next sequence number; 0 while it is down. */
uint64_t agent_next_seq(const struct agent *agent);
/* True when it has sequence numbers left and a host with a correct clock accepts its frames. */
bool agent_is_heard(const struct world *world, const struct agent *agent);

/* ---- network.c */
void network_init(struct world *world);
void network_free(struct world *world);
void network_send(struct world *world, struct sent *sent);
/* Sets the network's faults from the active items. */
void network_adjust(struct world *world);

/* ---- tool.c */
#define TOOL_EXTENSION "Zpad" /* an unknown member of a body, which no node may repeat */
/* Returns NULL when there are too many tools. */
struct tool *tool_start(struct world *world, const struct item *item);
void tool_flood(struct world *world, const struct item *item);
void tool_go_on(struct world *world, struct tool *tool);
void tool_arrival(struct world *world, struct tool *tool, const struct datagram *datagram);

/* ---- attacker.c */
void attacker_forge(struct world *world, const struct item *item);
void attacker_replay(struct world *world, const struct item *item);

/* ---- copy.c: a copy of a node, with the same id and keys, as from a cloned disk */
void copy_runs(struct world *world, struct agent *agent, const struct item *item);
void copy_sends(struct world *world, struct agent *agent);
/* True when others drop the node's frames because of a copy, and the node cannot know that. */
bool copy_buries(const struct agent *agent);

/* ---- history.c */
void history_begins(struct world *world, struct item *item);
void history_ends(struct world *world, struct item *item);
/* Executes the crash that was planned for a save. */
void history_crash(struct world *world, struct agent *agent, const struct item *item);
/* Ends all faults. */
void history_calm(struct world *world);
