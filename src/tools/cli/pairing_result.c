#include "cli/pairing_result.h"

#include "diagnosis/decoding.h"

bool yk_is_paired(const struct yk_request *operation)
{
    return operation->options.op == YK_OP_PAIR &&
           (operation->outcome == YK_OUTCOME_APPLIED || operation->outcome == YK_OUTCOME_ACTIVE);
}

struct yk_node_verdict yk_pairing_verdict(const struct yk_request *operation)
{
    const struct yk_peers *peers = &operation->observer->site.peers;
    const struct yk_peer *screen = yk_peers_find(peers, &operation->consumer.id);

    if (operation->saved == 0 || screen == NULL || screen->presence != YK_PRESENCE_LIVE) {
        return (struct yk_node_verdict){0};
    }

    struct yk_node_verdict verdict = yk_verdict_of(peers, screen);
    yk_faults lasting = yk_faults_in(yk_faults_of(screen), YK_IS_OF_DEVICE | YK_IS_OF_DISPLAY);
    /* Without a wait, the last announcement may still be about the previous source. */
    bool is_current =
        operation->options.wait != YK_STATE_NONE
            ? yk_version_compare(&screen->pairing.version, &operation->intent.version) == 0
            : operation->keeps_source && !yk_fault_is(verdict.fault, YK_IS_STARTING);

    if (!verdict.is_inherited &&
        ((is_current && operation->superseded_by.n == 0) ||
         verdict.fault == YK_FAULT_DUPLICATE_ID || yk_faults_has(lasting, verdict.fault))) {
        return verdict;
    }
    return yk_verdict_make(yk_faults_next(&lasting), &screen->entry.id, screen->role);
}

enum yk_fault yk_pairing_caution(const struct yk_request *operation)
{
    const struct yk_peers *peers = &operation->observer->site.peers;

    return yk_is_paired(operation) ? yk_caution_with(yk_peers_find(peers, &operation->consumer.id),
                                                     yk_peers_find(peers, &operation->producer.id))
                                   : YK_FAULT_NONE;
}

bool yk_is_left_off(const struct yk_request *operation)
{
    const struct yk_peer *screen =
        yk_peers_find(&operation->observer->site.peers, &operation->consumer.id);

    /* With power=auto, the pairing switches it on. */
    return screen != NULL && screen->settings.power != YK_POWER_AUTO &&
           yk_off_of(screen) != YK_OFF_NO;
}
