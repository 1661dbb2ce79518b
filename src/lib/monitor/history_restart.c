#include "monitor/history_restart.h"

#include <string.h>

void yk_restart_event(struct yk_restart *restart, const struct yk_peer *peer,
                      const struct yk_received_frame *received, bool may_have_missed_bye)
{
    const uint8_t *from = received->from.ip;
    bool is_same_sender =
        !peer->source.is_two && memcmp(peer->source.address.ip, from, sizeof restart->host) == 0;
    bool has_stopped = peer->presence == YK_PRESENCE_GONE || restart->state == YK_RESTART_STOPPING;

    if (received->frame.as.evt.event == YK_EVENT_STOPPING) {
        restart->state = YK_RESTART_STOPPING;
    } else if (received->frame.as.evt.event == YK_EVENT_STARTED) {
        restart->state = is_same_sender && !has_stopped ? YK_RESTART_SUSPECTED : YK_RESTART_NONE;
        restart->may_have_missed_bye = may_have_missed_bye;
        memcpy(restart->host, peer->traits.address.ip, sizeof restart->host);
    }
}

bool yk_restart_announcement(struct yk_restart *restart, const struct yk_peer *peer)
{
    bool is_same_host = memcmp(restart->host, peer->traits.address.ip, sizeof restart->host) == 0;

    if (restart->state != YK_RESTART_SUSPECTED) {
        return false;
    }
    restart->state = is_same_host ? YK_RESTART_PROVEN : YK_RESTART_NONE;
    return true;
}

void yk_restart_return(struct yk_restart *restart)
{
    if (restart->state == YK_RESTART_STOPPING) {
        restart->state = YK_RESTART_NONE;
    }
}
