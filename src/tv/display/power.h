/* power.h - decides when a display is switched and when it is read. No I/O, no clock (ADR 50).
 *
 * Each new order starts one attempt: SWITCHING until the state is read back, then SELECTING the
 * input. Outside an attempt the display is only read, so a remote control has the last word. After
 * a boot, one attempt may restore the state in which the display was last seen. An "on" that does not
 * reach its display waits for it, and the attempt's time begins when the display responds. */
#pragma once

#include "core/node/rng.h"
#include "core/wire/settings.h"
#include "core/wire/traits.h"
#include "display/request.h"

#define YK_POWER_SPREAD (3 * YK_SECOND)      /* longest random delay before switching on */
#define YK_POWER_CHECK (2 * YK_SECOND)       /* between reads during an attempt */
#define YK_POWER_RETRY (10 * YK_SECOND)      /* between commands that had no effect */
#define YK_POWER_GRACE (30 * YK_SECOND)      /* until no reaction is a fault */
#define YK_POWER_LIMIT (120 * YK_SECOND)     /* of an attempt */
#define YK_POWER_POLL (30 * YK_SECOND)       /* between reads at other times */
#define YK_POWER_AUTO_DELAY (60 * YK_SECOND) /* auto: from unpairing to off */
#define YK_POWER_START_UP (30 * YK_SECOND)   /* a TV that was just woken may lose its input */
/* From a boot, or the return of the network, until a display is restored. The control server waits
 * up to 90 s before it runs a missed schedule, and may boot more slowly than this host. */
#define YK_POWER_BOOT_WAIT (150 * YK_SECOND)
#define YK_POWER_BOOT_WAIT_MAX (600 * YK_SECOND) /* on a host without a network */
/* A receiver that has run for this much longer than the agent did not restart with the host. */
#define YK_POWER_UPTIME_MAX_S 600

/* The power setting, and the pairing that "auto" follows. */
struct yk_power_order {
    enum yk_power power;
    uint64_t stamp;
    uint64_t pairing; /* the counter of its version */
    bool is_paired;
};

enum yk_power_failure {
    YK_POWER_NO_FAILURE,
    YK_POWER_NOT_SWITCHED,
    YK_POWER_NO_INPUT,   /* it is on, but has not selected our input */
    YK_POWER_UNSUPPORTED /* the receiver's model has no CEC */
};

/* The last order that was carried out or queued, and what came of it. It outlives the agent and
 * the boot; see mark_store.h. */
struct yk_power_mark {
    struct yk_power_order order;
    bool is_confirmed;  /* the display was seen to follow it */
    yk_time expires_at; /* while the command is queued or waits; otherwise 0 */
    enum yk_power_failure failure;
    enum yk_power seen; /* ON or OFF, as last read after the order; UNSET: not known */
    uint32_t uptime_s;  /* of the receiver, as last read; at most YK_POWER_UPTIME_MAX_S */
    yk_time booted_at;  /* while the display may have to be restored after a boot; otherwise 0 */
};

/* What is to be done after a boot. */
struct yk_power_restore {
    enum yk_power target; /* UNSET: nothing */
    yk_time at;
    bool awaits_receiver; /* it is done only if the receiver has restarted too */
};

enum yk_power_phase { YK_POWER_WATCHING, YK_POWER_SWITCHING, YK_POWER_SELECTING };

struct yk_power_attempt {
    struct yk_power_order order;
    enum yk_power target; /* ON or OFF; UNSET before the first attempt */
    enum yk_power_phase phase;
    yk_time started_at, commanded_at;
    yk_time timed_from;     /* its start, or the end of its wait */
    yk_time switched_on_at; /* its first command, if that was "on"; otherwise 0 */
    yk_time trusted_at;     /* until then, readings may still reflect the previous attempt */
    yk_time starting_until; /* until then, the input may be selected again */
    yk_time excused_until;  /* until then, it may fail all requests but "on" */
    unsigned commands, accepted, selections;
    bool is_restore;
    bool is_waiting; /* for the display, until the mark expires */
    bool wakes;      /* the display was not known to be on */
    bool is_last_accepted;
    bool has_reacted; /* the display was read at the target, or on its way there */
    bool lacks_input; /* it is on, and our input is not selected yet */
    bool is_overdue;
};

struct yk_power_machine {
    struct yk_rng rng;
    bool can_read;
    struct yk_power_order order;
    struct yk_power_mark mark;
    struct yk_power_attempt attempt;
    struct yk_power_restore restore;
    yk_time off_at, next_at, finished_at;
    enum yk_display_request in_flight;
    bool is_stale; /* the request in flight belongs to an earlier order */
    enum yk_display_reading reading;
    bool is_on_other_input;
    enum yk_fault error; /* of the last request */
    bool is_excused;     /* that request came too soon after "on" to count as a fault */
    unsigned errors;     /* consecutive */
    unsigned silences;   /* consecutive results without a state or a definite failure */
};

/* Adapts a mark from an earlier boot, which is zeroed if there is none. `stored` is the order that
 * the node had at its start, and `now` the time of that start. */
void yk_power_mark_boot(struct yk_power_mark *mark, const struct yk_power_order *stored,
                        yk_time now);
void yk_power_init(struct yk_power_machine *machine, const struct yk_power_mark *mark,
                   uint64_t seed);
/* The type of control was chosen or replaced. A request in flight will not be answered. */
void yk_power_connect(struct yk_power_machine *machine, bool can_read, yk_time now);
/* Passes the current order. Returns true if it is a new one. */
bool yk_power_set(struct yk_power_machine *machine, const struct yk_power_order *order,
                  yk_time now);
/* Returns the request to start now, or NONE. Each is answered by one yk_power_done. */
enum yk_display_request yk_power_next(struct yk_power_machine *machine, yk_time now);
void yk_power_done(struct yk_power_machine *machine, const struct yk_display_result *result,
                   yk_time now);
/* The time at which the attempt's command is dropped if it has not been delivered. A restart of the
 * agent does not extend it. */
yk_time yk_power_expiry(const struct yk_power_machine *machine);
/* The driver has sent the queued command, or has given up. */
void yk_power_dequeued(struct yk_power_machine *machine);
/* The driver reports that its last command has failed. */
void yk_power_driver_failed(struct yk_power_machine *machine, enum yk_power_failure failure);
/* Passes the receiver's present uptime; UINT32_MAX if it does not tell. */
void yk_power_receiver_seen(struct yk_power_machine *machine, uint32_t uptime_s, yk_time now);
/* The host has no network, so a missed schedule cannot arrive yet. */
void yk_power_postpone_restore(struct yk_power_machine *machine, yk_time now);
/* The display hinted at a change: reads it soon. */
void yk_power_notice(struct yk_power_machine *machine, yk_time now);
/* When yk_power_next has to be called; YK_TIME_NEVER if only another input can change anything. */
yk_time yk_power_deadline(const struct yk_power_machine *machine);

enum yk_display yk_power_state(const struct yk_power_machine *machine);
enum yk_fault yk_power_fault(const struct yk_power_machine *machine);
/* True from a new order until the display or appliance has accepted its command, or has failed. */
bool yk_power_is_undelivered(const struct yk_power_machine *machine);
/* True while the screen is meant to be off and nobody has switched the display on again. */
bool yk_power_is_off(const struct yk_power_machine *machine);
bool yk_power_mark_equal(const struct yk_power_mark *a, const struct yk_power_mark *b);
