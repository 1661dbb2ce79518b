#include "diagnosis/problem_group.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "diagnosis/location.h"

#define OPAQUE_DIGITS 32

struct yk_problem_group yk_problem_group_of(const struct yk_node_verdict *verdict,
                                            struct yk_suspect suspect)
{
    if (verdict->fault == YK_FAULT_NONE) {
        return (struct yk_problem_group){.scope = YK_SCOPE_NONE};
    }
    if (suspect.fault == YK_FAULT_RELAY_DOWN) {
        return (struct yk_problem_group){.scope = YK_SCOPE_ALL_RELAYED};
    }
    if (suspect.fault == YK_FAULT_NETWORK_CUT_OFF) {
        return (struct yk_problem_group){.scope = YK_SCOPE_NETWORK, .network = suspect.network};
    }
    if (suspect.fault == YK_FAULT_HOST_DOWN && suspect.host[0] != 0) {
        struct yk_problem_group group = {.scope = YK_SCOPE_HOST, .network = suspect.network};

        memcpy(group.host, suspect.host, sizeof group.host);
        return group;
    }
    if (verdict->switcher.size > 0) {
        return (struct yk_problem_group){.scope = YK_SCOPE_SWITCHER, .node = verdict->switcher};
    }
    return (struct yk_problem_group){.scope = YK_SCOPE_NODE, .node = verdict->node};
}

enum yk_fault yk_outage_of(const struct yk_peers *peers, struct yk_suspect suspect)
{
    const struct yk_peer *peer = NULL;

    if (suspect.fault == YK_FAULT_HOST_DOWN || yk_fault_is(suspect.fault, YK_IS_CUT_OFF)) {
        return suspect.fault;
    }
    if (suspect.fault != YK_FAULT_OFFLINE || suspect.host[0] == 0) {
        return YK_FAULT_NONE;
    }
    while ((peer = yk_peers_next_at(peers, suspect.host, peer)) != NULL &&
           peer->presence == YK_PRESENCE_LIVE) {
        if (yk_peer_place(peer).network == suspect.network) {
            return YK_FAULT_NONE;
        }
    }
    return YK_FAULT_HOST_DOWN;
}

static bool shares_host(const struct yk_peers *peers, const struct yk_peer *peer)
{
    const struct yk_peer *other = NULL;

    while ((other = yk_peers_next_at(peers, yk_peer_host(peer), other)) != NULL) {
        if (other != peer && yk_same_host(peer, other)) {
            return true;
        }
    }
    return false;
}

struct yk_suspect yk_suspect_of(const struct yk_peers *peers, const struct yk_peer *peer)
{
    struct yk_suspect suspect = {.fault = YK_FAULT_NONE};

    if (peer != NULL && peer->presence != YK_PRESENCE_LIVE) {
        suspect.fault = yk_verdict_of(peers, peer).fault;
        suspect.network = yk_peer_place(peer).network;
        memcpy(suspect.host, yk_peer_host(peer), sizeof suspect.host);
        if (yk_outage_of(peers, suspect) == YK_FAULT_HOST_DOWN && shares_host(peers, peer)) {
            suspect.fault = YK_FAULT_HOST_DOWN;
        }
    }
    return suspect;
}

struct yk_problem_group yk_problem_group_in(const struct yk_peers *peers,
                                            const struct yk_node_verdict *verdict)
{
    return yk_problem_group_of(verdict, yk_suspect_of(peers, yk_peers_find(peers, &verdict->node)));
}

int yk_problem_group_compare(const struct yk_problem_group *a, const struct yk_problem_group *b)
{
    if (a->scope != b->scope) {
        return a->scope < b->scope ? -1 : 1;
    }
    if (a->network != b->network) {
        return a->network < b->network ? -1 : 1;
    }
    return a->node.size > 0 ? strcmp(a->node.text, b->node.text)
                            : memcmp(a->host, b->host, sizeof a->host);
}

struct yk_problem_label yk_problem_group_key(const struct yk_problem_group *group)
{
    const uint8_t *ip = group->host;
    struct yk_problem_label key = {""};

    if (group->scope != YK_SCOPE_NONE) {
        snprintf(key.text, sizeof key.text, "%c %u %u.%u.%u.%u %s", '0' + (int)group->scope,
                 group->network, ip[0], ip[1], ip[2], ip[3], group->node.text);
    }
    return key;
}

struct yk_problem_label yk_problem_group_opaque(const struct yk_problem_group *group,
                                                const struct yk_auth *secret)
{
    struct yk_problem_label label = {""};

    assert(secret->key.set);
    if (group->scope != YK_SCOPE_NONE) {
        const struct yk_problem_label key = yk_problem_group_key(group);
        char digits[YK_SIG_SIZE];

        yk_auth_sign(secret, (struct yk_slice[]){yk_slice_of(key.text), {NULL, 0}}, digits);
        memcpy(label.text, digits, OPAQUE_DIGITS);
    }
    return label;
}
