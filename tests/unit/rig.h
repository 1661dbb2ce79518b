/* rig.h - one node under test: feeds inputs, keeps time, and writes what comes out as a trace, a
 * line an effect, so that a test's expectation is the trace.
 *
 *   persist bound+4096 enc-1 7/op-a     detach 3 replace      attach 4 {"group":...}
 *   ack 7/op-a applied                  ack 7/op-a refused kind-mismatch
 *   ann pending enc-1 7/op-a err="..." evidence="..."         int pair dec-1 enc-1 7/op-a
 *   evt media-up                        note reissued         bye            stopped
 * Polls are not in it, nor the local copies of events that went out. */
#pragma once

#include <check.h>

#include "core/node/node.h"

#define RIG_WALL_NS INT64_C(1796018523000000000)

struct rig {
    struct yk_node *node;
    void *memory;
    struct yk_auth auth;
    struct yk_node_options options;
    yk_time now;
    int64_t wall_ns; /* at now 0 */
    struct yk_durable disk;
    struct yk_settings settings; /* at the next start */
    yk_time state_age;           /* at the next start */
    bool is_offline;             /* at the next start */
    struct yk_durable asked;     /* of the save that is open */
    uint64_t request;            /* of the save that is open; 0: none */
    bool hold_saves;             /* else each save succeeds at once */
    uint64_t generation;         /* last one the driver was given */
    bool answer_detach;          /* the driver confirms each release at once (the default) */
    uint64_t peer_seq;
    uint8_t peer_ip;       /* last byte of the address that others' frames come from */
    uint16_t peer_network; /* and their network */
    bool stopped;
    yk_faults faults;           /* of the driver's next reports */
    yk_faults announced;        /* in the last announcement */
    struct yk_ann last;         /* the last announcement; its slices are not valid */
    char answers[YK_FRAME_MAX]; /* of that announcement */
    char logged[160];           /* the start of the local log's last pairing-applied */
    char note[160];             /* the start of the last local note's detail */
    unsigned polls, reselects;
    unsigned key_frame_requests; /* in its announcements */
    char trace[16384];
};

/* A consumer "dec-1" or a producer "enc-1" (with media) of kind hdmi, not started. */
void rig_init(struct rig *rig, enum yk_role role);
void rig_fini(struct rig *rig);
/* Starts the node from `rig->disk` at `rig->now`. */
void rig_start(struct rig *rig);
/* The same node again after a power cut: only `rig->disk` is left. */
void rig_restart(struct rig *rig);

/* A consumer that was never paired, started. */
void rig_start_consumer(struct rig *rig);
/* A consumer whose pairing 7/op-a to enc-1 is active. */
void rig_start_paired(struct rig *rig);

/* Lets time pass, tick by tick. */
void rig_pass(struct rig *rig, yk_time duration);
void rig_saved(struct rig *rig, bool ok);
void rig_report(struct rig *rig, enum yk_report status, const char *detail);
void rig_report_for(struct rig *rig, uint64_t generation, enum yk_report status,
                    const char *detail);
/* A producer's driver has other media. */
void rig_media(struct rig *rig, const char *media);
void rig_name(struct rig *rig, const char *name); /* in its configuration */
void rig_identified(struct rig *rig);             /* its screen shows its name */
void rig_damage(struct rig *rig);                 /* loss has damaged its picture */
void rig_traits(struct rig *rig, const struct yk_traits *traits, yk_faults faults);
void rig_settings_saved(struct rig *rig, bool ok);
void rig_stop(struct rig *rig);
void rig_return(struct rig *rig); /* of the network */
/* The clock is set, so many nanoseconds later (or earlier); the node notices it. */
void rig_set_clock(struct rig *rig, int64_t later_ns);
void rig_trust_clock(struct rig *rig); /* other hosts have confirmed the new time */

/* Frames from others. */
void rig_hear(struct rig *rig, const char *origin, struct yk_frame *frame);
void rig_hear_producer(struct rig *rig, const char *id, enum yk_kind kind, const char *media);
void rig_hear_consumer(struct rig *rig, const char *id, const char *producer, uint64_t n,
                       const char *author);
/* `producer` NULL: unpair; "!": a producer that is not a node id. */
void rig_intent(struct rig *rig, const char *consumer, const char *producer, uint64_t n,
                const char *author);
void rig_ack(struct rig *rig, const char *consumer, uint64_t n, const char *author, bool applied,
             enum yk_reason reason);
void rig_bye(struct rig *rig, const char *id);
void rig_bytes(struct rig *rig, const char *bytes, size_t size);

/* Asserts the trace since the last call, and empties it. */
#define rig_expect(rig, text)                 \
    do {                                      \
        ck_assert_str_eq((rig)->trace, text); \
        (rig)->trace[0] = '\0';               \
    } while (0)
/* Asserts that the trace has (or has not) a piece of text. */
#define rig_expect_has(rig, text) \
    ck_assert_msg(strstr((rig)->trace, text) != NULL, "no \"%s\" in:\n%s", text, (rig)->trace)
#define rig_expect_not(rig, text) \
    ck_assert_msg(strstr((rig)->trace, text) == NULL, "\"%s\" in:\n%s", text, (rig)->trace)
void rig_forget(struct rig *rig); /* empties the trace */
unsigned rig_count(const struct rig *rig, const char *text);

#define MEDIA_5 "{\"group\":\"239.10.0.5\",\"port\":5004}"
#define MEDIA_6 "{\"group\":\"239.10.0.6\",\"port\":5004}"
