/* power_rig.h - runs display/power.h against a model of a display, in simulated time. */
#pragma once

#include "display/power.h"

/* How the display behaves. Zeroed, it obeys at once and reports its state. */
struct power_model {
    yk_time transition;   /* spent warming up or cooling down; commands are refused meanwhile */
    yk_time latency;      /* of each request */
    bool ignores;         /* acknowledges commands without obeying */
    bool is_mute;         /* never reports its state */
    bool sleeps;          /* does not respond in standby, except to ON */
    bool refuses_input;   /* SELECT is a fault */
    bool queues;          /* a driver accepts each command for later */
    bool is_cec;          /* the input cannot be read back */
    enum yk_fault broken; /* every request fails with this */
    enum yk_fault deaf;   /* every status and input request does */
};

struct power_rig {
    struct yk_power_machine machine;
    struct power_model model;
    struct yk_power_order order;
    yk_time now;
    bool can_read;
    bool is_on, has_input; /* the display's own state */
    enum {
        POWER_OUR_INPUT,
        POWER_OWN_SOURCE,
        POWER_OTHER_INPUT
    } route; /* that it announced last */
    yk_time settled_at;
    enum yk_display_request pending;
    yk_time answer_at;
    yk_time accepted_at, unreached_at; /* the last request that ended so */
    unsigned counts[YK_REQUEST_INSPECT + 1];
    yk_time last_at[YK_REQUEST_INSPECT + 1];
    /* If set, called before each request is passed to the display. */
    void (*watch)(struct power_rig *rig, enum yk_display_request request);
};

void power_rig_open(struct power_rig *rig, struct power_model model, bool can_read, uint64_t seed);
/* Restarts the agent. After a boot, the mark is the one beside the state file. */
void power_rig_restart(struct power_rig *rig, bool is_boot);
/* Writes the setting with a new stamp. */
void power_rig_set(struct power_rig *rig, enum yk_power power);
void power_rig_pair(struct power_rig *rig, bool is_paired);
/* Somebody presses the power button. */
void power_rig_press(struct power_rig *rig, bool is_on);
void power_rig_run(struct power_rig *rig, yk_time duration);
/* The number of ON, OFF and SELECT requests so far. */
unsigned power_rig_commands(const struct power_rig *rig);
