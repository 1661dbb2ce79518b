#include "diagnosis/problems.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/natural.h"
#include "base/refusal.h"
#include "diagnosis/location.h"
#include "diagnosis/successor.h"

#define SCREENS_NAMED_MAX 12

/* The host or network that is down with all its nodes. Zeroed: there is none. */
struct outage {
    enum yk_fault fault;
    uint16_t network;
    uint8_t host[4];
};

/* A node with a problem, and its cause. */
struct member {
    const struct yk_peer *peer;
    struct yk_problem cause;
    struct outage outage;
};

static struct outage outage_of(const struct yk_peer *peer, enum yk_fault fault)
{
    struct outage outage = {.fault = fault};

    if (peer == NULL || (fault != YK_FAULT_HOST_DOWN && !yk_is_cut_off(fault))) {
        return (struct outage){0};
    }
    if (fault != YK_FAULT_RELAY_DOWN) {
        outage.network = yk_peer_place(peer).network;
    }
    if (fault == YK_FAULT_HOST_DOWN) {
        memcpy(outage.host, yk_peer_host(peer), sizeof outage.host);
    }
    return outage;
}

static int compare_outages(struct outage a, struct outage b)
{
    if (a.fault != b.fault) {
        return a.fault < b.fault ? -1 : 1;
    }
    return a.network != b.network ? (int)a.network - (int)b.network
                                  : memcmp(a.host, b.host, sizeof a.host);
}

static struct member member_of(const struct yk_peers *peers, const struct yk_peer *peer,
                               const struct yk_node_verdict *verdict)
{
    const struct yk_peer *cause = yk_peers_find(peers, &verdict->node);
    enum yk_fault own = cause != NULL ? yk_verdict_of(peers, cause).fault : YK_FAULT_OFFLINE;
    struct member member = {.peer = peer,
                            .cause = {.id = verdict->node,
                                      .peer = cause,
                                      .fault = own != YK_FAULT_NONE ? own : verdict->fault}};

    member.outage = outage_of(cause, own);
    return member;
}

static int compare_causes(const struct member *a, const struct member *b)
{
    int order = compare_outages(a->outage, b->outage);

    return order != 0 || a->outage.fault != YK_FAULT_NONE
               ? order
               : strcmp(a->cause.id.text, b->cause.id.text);
}

static int by_cause_and_id(const void *a, const void *b)
{
    const struct member *left = a, *right = b;
    int order = compare_causes(left, right);

    return order != 0 ? order
                      : yk_natural_compare(left->peer->entry.id.text, right->peer->entry.id.text);
}

static int by_size_and_id(const void *a, const void *b)
{
    const struct yk_problem *left = a, *right = b;

    if (left->screen_count != right->screen_count) {
        return left->screen_count > right->screen_count ? -1 : 1;
    }
    return yk_natural_compare(left->id.text, right->id.text);
}

static void group(struct yk_problems *problems, struct member *members, size_t count)
{
    qsort(members, count, sizeof *members, by_cause_and_id);
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || compare_causes(&members[i - 1], &members[i]) != 0) {
            problems->list[problems->count] = members[i].cause;
            problems->list[problems->count++].screens = problems->screens + problems->screen_count;
        }
        if (members[i].peer->role == YK_ROLE_CONSUMER) {
            problems->screens[problems->screen_count++] = members[i].peer;
            problems->list[problems->count - 1].screen_count++;
        }
    }
    qsort(problems->list, problems->count, sizeof *problems->list, by_size_and_id);
}

bool yk_problems_find(struct yk_problems *problems, const struct yk_peers *peers)
{
    size_t most = peers->table.count + 1, count = 0;
    struct member *members = calloc(most, sizeof *members);
    const struct yk_peer *peer = NULL;

    *problems = (struct yk_problems){.peers = peers,
                                     .list = calloc(most, sizeof *problems->list),
                                     .screens = calloc(most, sizeof(const struct yk_peer *))};
    if (members == NULL || problems->list == NULL || problems->screens == NULL) {
        free(members);
        yk_problems_free(problems);
        return false;
    }
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        struct yk_node_verdict verdict = yk_verdict_of(peers, peer);

        if (yk_verdict_is_problem(&verdict)) {
            members[count++] = member_of(peers, peer, &verdict);
        }
    }
    group(problems, members, count);
    free(members);
    return true;
}

void yk_problems_free(struct yk_problems *problems)
{
    free(problems->list);
    free(problems->screens);
    *problems = (struct yk_problems){0};
}

const struct yk_problem *yk_problem_of(const struct yk_problems *problems, const struct yk_id *id)
{
    const struct yk_peer *peer = problems->count > 0 ? yk_peers_find(problems->peers, id) : NULL;
    struct outage outage =
        outage_of(peer, peer != NULL ? yk_verdict_of(problems->peers, peer).fault : YK_FAULT_NONE);

    for (size_t i = 0; peer != NULL && i < problems->count; i++) {
        const struct yk_problem *problem = &problems->list[i];
        bool is_found = problem->peer == peer ||
                        (outage.fault != YK_FAULT_NONE &&
                         compare_outages(outage, outage_of(problem->peer, problem->fault)) == 0);

        for (size_t j = 0; j < problem->screen_count && !is_found; j++) {
            is_found = problem->screens[j] == peer;
        }
        if (is_found) {
            return problem;
        }
    }
    return NULL;
}

/* Old agents announce no address, so any node of the network may have to name it. */
static void write_network(char *out, const struct yk_peers *peers, const struct yk_peer *member)
{
    const struct yk_peer *peer = NULL;

    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if (yk_peer_place(peer).network == yk_peer_place(member).network &&
            peer->traits.address.ip[0] != 0) {
            snprintf(out, YK_PROBLEM_TEXT_MAX, "the network %s",
                     YK_SUBNET_TEXT(peer->traits.address));
            return;
        }
    }
    snprintf(out, YK_PROBLEM_TEXT_MAX, "the network of %s", member->entry.id.text);
}

static void write_box(char *out, const struct yk_peers *peers, const struct yk_problem *problem)
{
    const struct yk_peer *peer = problem->peer;
    char label[YK_LABEL_MAX];

    if (peer != NULL && problem->fault == YK_FAULT_HOST_DOWN) {
        snprintf(out, YK_PROBLEM_TEXT_MAX, "the host %s", YK_HOST_TEXT(peer));
        return;
    }
    if (peer != NULL && problem->fault == YK_FAULT_NETWORK_CUT_OFF) {
        write_network(out, peers, peer);
        return;
    }
    if (peer != NULL && problem->fault == YK_FAULT_RELAY_DOWN) {
        snprintf(out, YK_PROBLEM_TEXT_MAX, "the relay %s and the broker", YK_RELAY_TEXT(peer));
        return;
    }
    snprintf(out, YK_PROBLEM_TEXT_MAX, "%s", yk_label(label, peers, &problem->id));
    if (peer != NULL && peer->traits.device[0] != '\0') {
        /* The device of a stopped agent may be fine. */
        yk_append(out, YK_PROBLEM_TEXT_MAX, " ",
                  peer->presence == YK_PRESENCE_LIVE ? "at %s" : "(the agent for %s)",
                  peer->traits.device);
    }
}

const char *yk_problem_text(char out[YK_PROBLEM_TEXT_MAX], const struct yk_problems *problems,
                            const struct yk_problem *problem)
{
    const struct yk_peer *successor = yk_successor_of(problems->peers, problem->peer);
    size_t count = problem->screen_count;

    write_box(out, problems->peers, problem);
    yk_append(out, YK_PROBLEM_TEXT_MAX, ": ", "%s; affects %zu screen%s",
              yk_fault_info(problem->fault)->label, count, count == 1 ? "" : "s");
    for (size_t i = 0; i < count && i < SCREENS_NAMED_MAX; i++) {
        yk_append(out, YK_PROBLEM_TEXT_MAX, i == 0 ? ": " : ", ", "%s",
                  problem->screens[i]->entry.id.text);
    }
    if (count > SCREENS_NAMED_MAX) {
        yk_append(out, YK_PROBLEM_TEXT_MAX, " ", "and %zu more", count - SCREENS_NAMED_MAX);
    }
    if (yk_is_cut_off(problem->fault)) {
        yk_append(out, YK_PROBLEM_TEXT_MAX, "; ", "%s", yk_fault_info(problem->fault)->remedy);
    }
    if (successor != NULL) {
        yk_append(out, YK_PROBLEM_TEXT_MAX, "; ",
                  "%s has the same name: if it is the replacement, run \"yoke remove %s\"",
                  successor->entry.id.text, problem->id.text);
    }
    return out;
}
