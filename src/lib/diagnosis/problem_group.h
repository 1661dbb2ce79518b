/* problem_group.h - decides which verdicts have a common cause. `yoke list`, alerts, both APIs and
 * through them the web pages all count problems by this result. No I/O, no clock. */
#pragma once

#include "core/wire/auth.h"
#include "diagnosis/verdict.h"

enum yk_problem_scope {
    YK_SCOPE_NONE, /* the verdict has no fault */
    YK_SCOPE_NODE,
    YK_SCOPE_HOST,
    YK_SCOPE_NETWORK,
    YK_SCOPE_ALL_RELAYED,
    YK_SCOPE_SWITCHER
};

/* Members that the scope does not use are zero. */
struct yk_problem_group {
    enum yk_problem_scope scope;
    struct yk_id node; /* or the name of a switcher */
    uint16_t network;  /* of a host or a network */
    uint8_t host[4];
};

/* What is known about the node that a verdict names. Zeroed: nothing. */
struct yk_suspect {
    enum yk_fault fault; /* its own, or the outage that explains it */
    uint16_t network;
    uint8_t host[4]; /* zero: not known */
};

/* `suspect` describes `verdict->node`. */
struct yk_problem_group yk_problem_group_of(const struct yk_node_verdict *verdict,
                                            struct yk_suspect suspect);
/* The fault of the node's host or network, or YK_FAULT_NONE. Unlike the verdict `host-down`, this
 * counts every node that is not live: timed out, stopped, or not among `peers`. */
enum yk_fault yk_outage_of(const struct yk_peers *peers, struct yk_suspect suspect);
/* Describes an offline node from its announcements. The only node of a host keeps its own fault.
 * `peer` may be NULL or live, and is then part of no outage. */
struct yk_suspect yk_suspect_of(const struct yk_peers *peers, const struct yk_peer *peer);
/* The group of a verdict on one of `peers`. */
struct yk_problem_group yk_problem_group_in(const struct yk_peers *peers,
                                            const struct yk_node_verdict *verdict);
/* A total order, as strcmp gives. */
int yk_problem_group_compare(const struct yk_problem_group *a, const struct yk_problem_group *b);

/* The text that identifies a group; "" without a fault. */
struct yk_problem_label {
    char text[YK_ID_MAX + sizeof "4 65535 255.255.255.255 "];
};

/* For internal keys only: it contains the node's ID or the host's address. */
struct yk_problem_label yk_problem_group_key(const struct yk_problem_group *group);

#define YK_PROBLEM_SECRET_SIZE 32

/* For the APIs: 128 bits of the key's HMAC, in hex. `secret` is made of YK_PROBLEM_SECRET_SIZE
 * random bytes. It must not be the site key, or the labels would be parts of signatures. */
struct yk_problem_label yk_problem_group_opaque(const struct yk_problem_group *group,
                                                const struct yk_auth *secret);
