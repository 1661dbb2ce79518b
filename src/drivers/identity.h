/* identity.h - decides whether the appliance that answers at a node's address is that node's
 * device (ADR 64). It has no I/O and no clock. */
#pragma once

#include "core/wire/mac.h"
#include "core/wire/protocol.h"

/* An unknown device must answer for this long before it takes over, so that a node on another host
 * has time to announce it as its own. */
#define YK_SPARE_WAIT YK_PEER_TIMEOUT

/* What a device says about itself. Either member may be missing. */
struct yk_identity {
    enum yk_role role;
    struct yk_mac mac;
};

/* What is stored about a node's device. Zeroed: nothing yet. */
struct yk_identity_record {
    struct yk_identity device;
    /* The previous device, if this one took over without a setup command. The node returns to it
     * when another node proves to own this one. */
    struct yk_mac replaced;
    /* A setup command has followed its device to another address, so old spreadsheets are wrong. */
    bool has_moved;
    /* In Flexible mode it has refused its audio channel, which no reading shows. */
    bool refuses_audio;
};

enum yk_identity_verdict {
    YK_IDENTITY_OWN = 1,
    YK_IDENTITY_SPARE,        /* it has just become the node's device, in place of `expected` */
    YK_IDENTITY_UNDECIDED,    /* an unknown device, during YK_SPARE_WAIT */
    YK_IDENTITY_FOREIGN,      /* it belongs to `owner` */
    YK_IDENTITY_WRONG_KIND,   /* it has the other role */
    YK_IDENTITY_UNKNOWN_KIND, /* it states no role, and no setup command has assigned one */
    YK_IDENTITY_NO_MAC,       /* it states no MAC address, unlike the node's device */
    YK_IDENTITY_OWN_IS_TAKEN  /* it is unknown, but the node's device is in use by `owner` */
};

struct yk_identity_result {
    enum yk_identity_verdict verdict;
    struct yk_id owner;
    struct yk_mac expected; /* the node's device before this check */
    bool refuses_audio;     /* as in the record */
};

enum yk_owner_scope { YK_OWNERS_RUNNING = 1, YK_OWNERS_ALL };

/* The caller sets the members up to `context`, and zeroes the rest. */
struct yk_identity_checker {
    enum yk_role role; /* of the node */
    struct yk_identity_record record;
    /* Finds another node whose device has this address, which is set. */
    bool (*find_owner)(void *context, struct yk_mac mac, enum yk_owner_scope scope,
                       struct yk_id *owner);
    void *context;

    bool is_unsaved;         /* `record` has changed; the caller clears this */
    struct yk_mac found;     /* of the last device, unless that was the node's own */
    yk_time unclaimed_since; /* since when `found` is a possible spare; 0: it is not */
};

/* Checks a device that has answered, and updates the record. `now` must not be 0. */
struct yk_identity_result yk_identity_check(struct yk_identity_checker *checker,
                                            struct yk_identity seen, yk_time now);

static inline bool yk_identity_allows_commands(enum yk_identity_verdict verdict)
{
    return verdict == YK_IDENTITY_OWN || verdict == YK_IDENTITY_SPARE;
}
