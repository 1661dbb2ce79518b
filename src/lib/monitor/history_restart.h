/* history_restart.h - tells from a node's frames that its agent has started again without a clean
 * stop, as after a crash or a power cut. No I/O, no clock. */
#pragma once

#include "core/site/observer.h"

enum yk_restart_state {
    YK_RESTART_NONE,
    YK_RESTART_STOPPING,  /* it has said so, in case its bye is lost */
    YK_RESTART_SUSPECTED, /* it has started without either; its announcement may reveal a clone */
    YK_RESTART_PROVEN     /* until the caller has reported it, and clears the structure */
};

/* All zeros at the start. */
struct yk_restart {
    enum yk_restart_state state;
    uint8_t host[4];          /* SUSPECTED: the address that it announced before */
    bool may_have_missed_bye; /* a gap came before the start, so it may have been a clean one */
};

static inline bool yk_restart_is_unclean(const struct yk_restart *restart)
{
    return restart->state == YK_RESTART_PROVEN && !restart->may_have_missed_bye;
}

/* Handles an event of `peer`. */
void yk_restart_event(struct yk_restart *restart, const struct yk_peer *peer,
                      const struct yk_received_frame *received, bool may_have_missed_bye);
/* Handles an announcement of `peer`. True if it has decided whether it has restarted. */
bool yk_restart_announcement(struct yk_restart *restart, const struct yk_peer *peer);
/* Call when the node is heard again after it was offline. */
void yk_restart_return(struct yk_restart *restart);
