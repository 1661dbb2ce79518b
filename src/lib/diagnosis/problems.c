#include "diagnosis/problems.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/natural.h"
#include "base/refusal.h"
#include "diagnosis/location.h"
#include "diagnosis/successor.h"
#include "diagnosis/usb.h"
#include "diagnosis/wall.h"

#define SCREENS_NAMED_MAX 12

/* A node with a problem, and its cause. */
struct member {
    const struct yk_peer *peer;
    struct yk_problem cause;
};

static struct member member_of(const struct yk_peers *peers, const struct yk_peer *peer,
                               const struct yk_node_verdict *verdict)
{
    const struct yk_peer *cause = yk_peers_find(peers, &verdict->node);
    struct yk_suspect suspect = yk_suspect_of(peers, cause);
    enum yk_fault own = cause != NULL ? suspect.fault : YK_FAULT_OFFLINE;

    return (struct member){.peer = peer,
                           .cause = {.group = yk_problem_group_of(verdict, suspect),
                                     .id = verdict->node,
                                     .peer = cause,
                                     .fault = own != YK_FAULT_NONE ? own : verdict->fault}};
}

static int compare_causes(const struct member *a, const struct member *b)
{
    return yk_problem_group_compare(&a->cause.group, &b->cause.group);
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

/* A live node's own verdict is more exact than what its screens conclude. It can take all of them
 * into account, so it is asked for once for each problem. */
static struct yk_problem with_own_fault(const struct yk_peers *peers, struct yk_problem problem)
{
    struct yk_node_verdict own = {0};

    if (problem.peer != NULL && problem.peer->presence == YK_PRESENCE_LIVE) {
        own = yk_verdict_of(peers, problem.peer);
    }
    if (own.fault == YK_FAULT_NONE) {
        own.fault = problem.fault;
    }
    problem.fault = own.fault;
    problem.label = yk_verdict_own_label(&own);
    return problem;
}

static void group(struct yk_problems *problems, struct member *members, size_t count)
{
    qsort(members, count, sizeof *members, by_cause_and_id);
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || compare_causes(&members[i - 1], &members[i]) != 0) {
            problems->list[problems->count] = with_own_fault(problems->peers, members[i].cause);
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

size_t yk_problems_total(const struct yk_problems *problems, size_t *screens)
{
    const struct yk_peer *peer = NULL;
    struct yk_wall_problem wall;
    size_t count = problems->count;

    *screens = problems->screen_count;
    while ((peer = yk_peers_next(problems->peers, peer)) != NULL) {
        if (yk_wall_problem(&wall, problems->peers, peer)) {
            count++;
            *screens += wall.screen_count;
        }
    }
    return count;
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

    if (peer == NULL) {
        return NULL;
    }

    struct yk_node_verdict verdict = yk_verdict_of(problems->peers, peer);
    struct yk_problem_group own = yk_problem_group_in(problems->peers, &verdict);
    bool is_cause = yk_id_equal(&verdict.node, id);

    for (size_t i = 0; i < problems->count; i++) {
        const struct yk_problem *problem = &problems->list[i];
        bool is_found = problem->peer == peer ||
                        (is_cause && yk_problem_group_compare(&own, &problem->group) == 0);

        for (size_t j = 0; j < problem->screen_count && !is_found; j++) {
            is_found = problem->screens[j] == peer;
        }
        if (is_found) {
            return problem;
        }
    }
    return NULL;
}

/* A node need not announce an address, so any node of the network may have to name it. */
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

/* The host itself may still be running if all its agents were stopped. */
static void write_host(char *out, const struct yk_peers *peers, const struct yk_peer *member)
{
    const struct yk_peer *peer = NULL;
    bool is_stopped = true;

    while ((peer = yk_peers_next_at(peers, yk_peer_host(member), peer)) != NULL) {
        is_stopped &= peer->presence != YK_PRESENCE_LOST || !yk_same_host(member, peer);
    }
    snprintf(out, YK_PROBLEM_TEXT_MAX, "%sthe host %s", is_stopped ? "the agents on " : "",
             YK_HOST_TEXT(member));
}

static void write_box(char *out, const struct yk_peers *peers, const struct yk_problem *problem)
{
    const struct yk_peer *peer = problem->peer;
    char label[YK_LABEL_MAX];

    if (peer != NULL && problem->fault == YK_FAULT_HOST_DOWN) {
        write_host(out, peers, peer);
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
    if (problem->group.scope == YK_SCOPE_SWITCHER) {
        snprintf(out, YK_PROBLEM_TEXT_MAX, "the switcher %s", problem->group.node.text);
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
    char affected[YK_CONSUMERS_TEXT_MAX];

    write_box(out, problems->peers, problem);
    if (count == 0 && problem->peer != NULL && problem->peer->kind == YK_KIND_USB) {
        snprintf(affected, sizeof affected, "0 USB ports");
    } else {
        yk_consumers_text(affected, count, yk_usb_count(problem->screens, count));
    }
    yk_append(out, YK_PROBLEM_TEXT_MAX, ": ", "%s; affects %s", problem->label, affected);
    for (size_t i = 0; i < count && i < SCREENS_NAMED_MAX; i++) {
        yk_append(out, YK_PROBLEM_TEXT_MAX, i == 0 ? ": " : ", ", "%s",
                  problem->screens[i]->entry.id.text);
    }
    if (count > SCREENS_NAMED_MAX) {
        yk_append(out, YK_PROBLEM_TEXT_MAX, " ", "and %zu more", count - SCREENS_NAMED_MAX);
    }
    if (yk_fault_is(problem->fault, YK_IS_CUT_OFF)) {
        yk_append(out, YK_PROBLEM_TEXT_MAX, "; ", "%s", yk_fault_info(problem->fault)->remedy);
    }
    if (successor != NULL) {
        yk_append(out, YK_PROBLEM_TEXT_MAX, "; ",
                  "%s has the same name: if it is the replacement, run \"yoke remove %s\"",
                  successor->entry.id.text, problem->id.text);
    }
    return out;
}
