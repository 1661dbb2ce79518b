/* control_rig.h - a site in virtual time: the control core, real node cores, a network and a database in
 * memory. For the unit tests of control, and for its simulator. JSON is written with ' for ".
 *
 * Its nodes: the screens tv-1, tv-2, tv-10 ("TV 1" ...) and patio, the USB port seat, the sources sat,
 * news and pc, and the USB source keys. */
#pragma once

#include "control/core/control.h"
#include "control/core/model/box_job.h"
#include "control/core/model/values.h"
#include "core/node/node.h"
#include "sim/dice.h"

#define BAR_NODES 9
#define BAR_SCREENS 5    /* the first nodes */
#define BAR_NODES_MAX 32 /* a test may fill the further places, and give each a `host` */

struct bar_node {
    const char *id, *name;
    enum yk_role role;
    enum yk_kind kind;
    struct yk_node *core; /* NULL: it is off */
    struct yk_durable disk;
    enum yk_report driver; /* what it reports of an attachment; 0: active */
    enum yk_fault fault;
    const char *evidence;    /* of its driver, or NULL */
    const char *media;       /* of a source, as canonical JSON; NULL: of no known format */
    struct yk_traits traits; /* at first every setting that its role has */
    yk_faults trait_faults;
    struct yk_settings settings; /* on its disk */
    bool is_disk_full;           /* for settings */
    unsigned tunes;              /* that its tuner was asked for; see bar_add_tuner */
    bool is_tuner_slow;          /* it does not finish them */
    bool is_attached;
    bool is_deaf;
    bool is_unheard;  /* by control only */
    uint8_t host;     /* the last byte of its address; 0: one of its own */
    uint16_t network; /* as control sees it */
};

struct bar {
    yk_time now;
    int64_t clock_ahead_ns;     /* of control's host */
    yk_time alert_after;        /* for the next start of control */
    bool waits_for_screen;      /* likewise */
    bool is_on_box;             /* likewise */
    const struct yk_zone *zone; /* likewise; NULL: UTC */
    json_t *site;               /* likewise, as in control.json; borrowed */
    size_t large_site;          /* likewise, as in the options; it needs `compute` */
    struct dice dice;
    unsigned loss; /* per mille, for each receiver */
    struct bar_node nodes[BAR_NODES_MAX];

    struct yk_control *control; /* NULL: it does not run */
    json_t *disk;               /* {records, log} */
    const char *disk_problem;   /* "": none */
    yk_time disk_time;          /* that a job takes */
    yk_time box_time;           /* that a job for boxes takes */
    yk_time compute_time;       /* until the result of `compute` arrives */
    json_t *answers;            /* by ticket - 1: null, or the body with `status` */
    json_t *events;             /* [account, event] */
    bool watches;               /* a state opens a stream; its `event` is an index in `events` */
    unsigned set_events;        /* that control has sent */
    unsigned logged;            /* lines of control's local log */
    json_t *intents;            /* "SCREEN>SOURCE" for each version that control wrote */

    /* Each may be NULL. */
    void (*on_intent)(const struct yk_intent *intent); /* control sends a new version */
    void (*on_sent)(const struct yk_frame *frame);     /* any frame of control, after on_intent */
    void (*on_heard)(const struct yk_frame *frame);    /* control receives a frame */
    void (*on_saved)(const struct bar_node *node);
    void (*on_turn)(void); /* before time goes on; it may only look */
    void (*on_answer)(uint64_t ticket, const json_t *answer);
    /* Changes the results, in which all boxes are unreachable. */
    void (*on_box_job)(const struct yk_box_job *job, struct yk_box_results *results);
    void (*on_box_request)(const struct yk_box_job *job); /* management; the test ends the job */
    void (*on_box_errand)(const struct yk_box_job *job);  /* the same; NULL: it never ends */
    void (*on_post)(json_t *message);                     /* to the webhook; borrowed */
    void (*on_mail)(json_t *message); /* NULL: the next start of control has no mail */
    void (*on_beat)(void);
    json_t *(*compute)(void); /* returns a new value for YK_CONTROL_COMPUTED */
    bool lacks_webhook;       /* for the next start of control */
};
extern struct bar bar;

/* Starts the nodes, and control with the database of bar_offer_sources; ends what ran before. */
void bar_open(uint64_t seed);
/* Replaces the stored settings with a choice of all rooms for each source. For the next start of
 * control. */
void bar_offer_sources(void);
void bar_pass(yk_time time);

struct bar_node *bar_node(const char *id);
void bar_power(const char *id, bool on);
/* Shuts the node down in order, so that it says bye. */
void bar_stop(const char *id);
/* Sends an intent as `yoke pair` does, from the origin cli-desk. */
void bar_pair(const char *screen, const char *source);
/* The same, with an author that starts with `prefix`. A `source` of NULL unpairs. */
void bar_pair_as(const char *prefix, const char *screen, const char *source);

/* Sends one setting as `yoke set` does. */
void bar_set(const char *id, enum yk_setting key, const char *value);
/* Has a node announce its `traits` and `trait_faults`. */
void bar_describe(const char *id);

/* Gives a source a tuner that is on channel 1, and has every channel but 999. */
void bar_add_tuner(const char *id);
/* Changes its channel with the remote control. */
void bar_zap(const char *id, const char *channel);

/* Kills control; starts it again with `on`. */
void bar_control(bool on);
void bar_step(struct yk_control_input input);
void bar_step_clock(int64_t seconds);

/* Makes a call like "anna POST /undo {}", and returns its ticket. "anna@2" is a second panel, and
 * "anna@line" one with the line protocol.
 * "token=X" and "session=X" call over the network, and "user=anna" as a local user. A token or session
 * that the call makes is "a" and its ticket, like "a12". */
__attribute__((format(printf, 1, 2))) uint64_t bar_call(const char *format, ...);
/* Lets time pass until the call is answered, two minutes at most. Returns the answer, or null. */
json_t *bar_wait(uint64_t ticket);
