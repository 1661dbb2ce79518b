#include "cli/local.h"

#include <dirent.h>
#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cli/arrival.h"
#include "cli/local_status.h"
#include "cli/node_parse.h"
#include "monitor/status.h"

#define SOCKET_ENDING ".sock"

/* One node as one agent knows it. */
struct report {
    struct yk_node_parsed node;
    size_t order; /* nodes of equal age are learned in this order */
};

/* All nodes that agents report; the observer learns the oldest information first. */
struct reports {
    struct report *list;
    size_t count;
    size_t capacity;
};

static bool is_socket_name(const char *name)
{
    size_t size = strlen(name), ending = strlen(SOCKET_ENDING);

    return size > ending && strcmp(name + size - ending, SOCKET_ENDING) == 0;
}

static bool is_ours(const struct yk_context *context, const json_t *status)
{
    char group[16];
    const uint8_t *bytes = context->access.network.group;
    const char *theirs = json_string_value(json_object_get(status, "group"));

    snprintf(group, sizeof group, "%u.%u.%u.%u", bytes[0], bytes[1], bytes[2], bytes[3]);
    return theirs != NULL && strcmp(theirs, group) == 0 &&
           json_integer_value(json_object_get(status, "port")) == context->access.network.port;
}

static bool has_our_key(struct yk_context *context, const json_t *status)
{
    const char *key = json_string_value(json_object_get(status, "key"));

    key = key != NULL ? key : "";
    if (strcmp(key, context->access.auth.key.fingerprint) == 0) {
        return true;
    }
    context->has_other_key = true;
    snprintf(context->other_key, sizeof context->other_key, "%s", key);
    return false;
}

static void add_report(struct reports *reports, const json_t *object)
{
    struct report *report;

    if (reports->count == reports->capacity) {
        size_t capacity = 2 * reports->capacity + 64;
        struct report *list = realloc(reports->list, capacity * sizeof *list);

        if (list == NULL) {
            return;
        }
        reports->list = list;
        reports->capacity = capacity;
    }
    report = &reports->list[reports->count];
    if (yk_node_parse(&report->node, object)) {
        report->order = reports->count++;
    }
}

static void adopt_interface(struct yk_context *context, const json_t *status)
{
    const char *interface = json_string_value(json_object_get(status, "interface"));
    struct yk_refusal why;

    if (!context->access.interface_given && interface != NULL) {
        yk_network_set_interface(&context->access.network, interface, "interface", &why);
        context->access.interface_from = NULL;
    }
}

static void learn_intents(struct yk_context *context, const json_t *status, yk_time now)
{
    const json_t *intents = json_object_get(status, "intents");

    for (size_t i = 0; i < json_array_size(intents); i++) {
        struct yk_frame frame;

        if (yk_intent_parse(&frame, json_array_get(intents, i))) {
            yk_observer_learn(context->observer, &frame, (struct yk_address){0}, "", now);
        }
    }
}

static void learn_other_keys(struct yk_context *context, const json_t *status, yk_time now)
{
    const json_t *senders = json_object_get(status, "other_keys");

    for (size_t i = 0; i < json_array_size(senders); i++) {
        struct yk_refused refused;

        if (yk_other_key_parse(&refused, json_array_get(senders, i))) {
            refused.at = now;
            yk_site_note_refused(&context->observer->site, refused);
        }
    }
}

static void handle_status(struct yk_local *local, struct yk_context *context,
                          struct reports *reports, const json_t *status, yk_time now)
{
    const json_t *nodes = json_object_get(status, "nodes");

    if (!yk_local_add_process(local, status, context->about)) {
        return;
    }
    adopt_interface(context, status);
    add_report(reports, json_object_get(status, "self"));
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        add_report(reports, json_array_get(nodes, i));
    }
    learn_intents(context, status, now);
    learn_other_keys(context, status, now);
}

static int oldest_first(const void *a, const void *b)
{
    const struct report *left = a, *right = b;

    if (left->node.age != right->node.age) {
        return left->node.age > right->node.age ? -1 : 1;
    }
    return left->order < right->order ? -1 : 1;
}

/* The agent may have heard a power=on that an offline screen has not received yet. */
static void learn_power_on(struct yk_peers *peers, const struct yk_id *id)
{
    const struct yk_peer *peer = yk_peers_find(peers, id);
    struct yk_settings asked = {.power = YK_POWER_ON};

    if (peer != NULL) {
        asked.stamps[YK_SETTING_POWER] = peer->settings.stamps[YK_SETTING_POWER] + 1;
        yk_peers_note_set(peers, id, &asked);
    }
}

/* An agent has no clock for itself, and the answers of those that hear it may not be parsed. A lone
 * agent gets none, or it would count as a witness that this host's clock is right. */
static bool is_one_of_several(const struct yk_local *local, const struct yk_id *node)
{
    return local->process_count > 1 && yk_local_stream_of(local, node) != NULL;
}

static void learn_reports(const struct yk_local *local, struct yk_context *context,
                          struct reports *reports, yk_time now)
{
    qsort(reports->list, reports->count, sizeof *reports->list, oldest_first);
    for (size_t i = 0; i < reports->count; i++) {
        struct yk_node_parsed *node = &reports->list[i].node;

        yk_observer_learn(context->observer, &node->frame, node->address, node->key,
                          node->age < now ? now - node->age : 0);
        if (node->has_clock || is_one_of_several(local, &node->frame.origin)) {
            yk_peers_note_clock(&context->observer->site.peers,
                                yk_peers_find(&context->observer->site.peers, &node->frame.origin),
                                node->clock_ahead_ms);
        }
        if (node->also_at.ip[0] != 0) {
            yk_peers_note_two(&context->observer->site.peers, &node->frame.origin, node->address.ip,
                              node->also_at.ip, now);
        }
        yk_peers_note_presence(&context->observer->site.peers, &node->frame.origin, node->presence,
                               now);
        if (node->presence != YK_PRESENCE_LIVE && node->is_not_off) {
            learn_power_on(&context->observer->site.peers, &node->frame.origin);
        }
        free(node->media);
    }
}

struct answer {
    json_t *status; /* NULL: it is not used */
    struct yk_status_site site;
    int ifindex;
    bool has_site; /* `status` is complete */
};

/* The answers of the agents. The reports point into them. */
struct answers {
    struct answer list[YK_LOCAL_AGENTS_MAX];
    size_t count;
    unsigned asked;
    struct yk_local *local; /* gets a finding for each agent that hangs */
};

/* Adds a finding for an agent that did not answer, or that nobody can connect to now (`is_full`).
 * Its id is known from the name of its socket only. */
static void add_silent(struct yk_local *local, const char *path, bool is_full)
{
    struct yk_local_finding *finding = &local->findings[local->finding_count];
    const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;
    bool is_folder = name[0] == YK_STATUS_FOLDER_MARK;
    struct yk_slice text = yk_slice_of(name + is_folder);
    char unit[sizeof "yoke-agent@" + YK_ID_MAX] = YK_APPLIANCE_UNIT;
    struct yk_id agent;

    if (local->finding_count == YK_LOCAL_FINDINGS_MAX) {
        return;
    }
    if (is_socket_name(name)) {
        text.size -= strlen(SOCKET_ENDING);
    }
    if (!yk_id_parse(&agent, text)) {
        return;
    }
    if (!is_folder) {
        snprintf(unit, sizeof unit, "yoke-agent@%s", agent.text);
    }
    finding->agent = agent;
    finding->finding.cause = is_full ? YK_CAUSE_STATUS_SOCKET : YK_CAUSE_AGENT;
    snprintf(finding->finding.text, sizeof finding->finding.text,
             is_full ? "cannot connect to %s: all connection slots are in use (see \"ss -xp\"), or "
                       "the agent is hung; check \"systemctl status %s\""
                     : "no response on %s: the agent is hung or suspended; run \"systemctl restart "
                       "%s\"",
             path, unit);
    local->finding_count++;
}

/* Asks again while the agent is busy with other tools. */
static json_t *ask_in_turn(const char *path, yk_time until, struct yk_status_site *site)
{
    const struct timespec pause = {.tv_nsec = YK_LOCAL_PAUSE};
    json_t *status = yk_status_ask(path, YK_LOCAL_ANSWER_MS, site);

    while (status == NULL && errno == EBUSY && yk_now() < until) {
        nanosleep(&pause, NULL);
        status = yk_status_ask(path, YK_LOCAL_ANSWER_MS, site);
    }
    return status;
}

static void ask(struct answers *answers, const char *path, yk_time until)
{
    yk_time now = yk_now();
    struct yk_status_site site;
    json_t *status;

    if (answers->asked == YK_LOCAL_AGENTS_MAX || now >= until) {
        return;
    }
    answers->asked++;
    /* An agent that hangs may use the time of a few others, not of all. */
    status = ask_in_turn(path, now + YK_LOCAL_ANSWER_MS * YK_MS, &site);
    if (status != NULL) {
        answers->list[answers->count++] = (struct answer){.status = status, .site = site};
    } else if (errno == ETIMEDOUT || errno == EBUSY) {
        add_silent(answers->local, path, errno == EBUSY);
    }
}

static void ask_all(struct answers *answers, const struct yk_context *context, yk_time until)
{
    DIR *directory = yk_config_is_standalone() ? NULL : opendir(YK_STATUS_DIRECTORY);
    struct dirent *entry;

    if (context->access.status_socket[0] != '\0') {
        ask(answers, context->access.status_socket, until);
    }
    while (directory != NULL && (entry = readdir(directory)) != NULL) {
        char path[YK_PATH_MAX];

        snprintf(path, sizeof path, YK_STATUS_DIRECTORY "/%s", entry->d_name);
        if (is_socket_name(entry->d_name) && strcmp(path, context->access.status_socket) != 0) {
            ask(answers, path, until);
        }
    }
    if (directory != NULL) {
        closedir(directory);
    }
}

/* ---- choosing one of this host's networks */

/* Returns the interface's index; 0: unknown now. */
static int interface_index(const struct yk_context *context, const char *interface)
{
    struct yk_refusal why;
    struct in_addr address, group;
    int ifindex = 0;

    if (interface == NULL || !yk_interface_find(interface, &ifindex, &address, &why)) {
        /* A name is known also while the interface is down. */
        return interface != NULL ? (int)if_nametoindex(interface) : 0;
    }
    memcpy(&group, context->access.network.group, sizeof group);
    if (ifindex == 0 && !yk_interface_towards(group, &ifindex, &address)) {
        return 0;
    }
    return ifindex;
}

/* Returns the index of the interface where an agent has joined the group, or waits to join it. */
static int agent_ifindex(const struct yk_context *context, const json_t *status)
{
    const json_t *address = json_object_get(json_object_get(status, "self"), "address");
    const json_t *interface = json_object_get(status, "interface");

    return interface_index(context,
                           json_string_value(json_is_string(address) ? address : interface));
}

static void drop(struct answer *answer)
{
    json_decref(answer->status);
    free(answer->site.answer);
    *answer = (struct answer){0};
}

/* Keeps the agents of one network: that of the given interface, else that of an agent which knows
 * the node on the command line, else that of the site's file, else that of the first agent. */
static void keep_one_network(const struct yk_context *context, struct answers *answers)
{
    const struct answer *first = NULL, *knowing = NULL;
    int ifindex;

    for (size_t i = 0; i < answers->count && knowing == NULL; i++) {
        const struct answer *answer = &answers->list[i];

        first = first == NULL && answer->status != NULL ? answer : first;
        knowing = yk_local_find_called(answer->status, context->about) != NULL ? answer : NULL;
    }
    if (first == NULL) {
        return;
    }
    if (context->access.interface_given ||
        (knowing == NULL && context->access.interface_from != NULL)) {
        ifindex = interface_index(context, context->access.network.interface);
    } else {
        ifindex = knowing != NULL ? knowing->ifindex : first->ifindex;
    }
    for (size_t i = 0; i < answers->count; i++) {
        if (answers->list[i].ifindex != ifindex) {
            drop(&answers->list[i]);
        }
    }
}

/* Keeps the agents that use our group and port. Their keys are compared later, as another key is
 * reported. */
static void keep_ours(const struct yk_context *context, struct answers *answers)
{
    for (size_t i = 0; i < answers->count; i++) {
        struct answer *answer = &answers->list[i];

        if (is_ours(context, answer->status)) {
            answer->ifindex = agent_ifindex(context, answer->status);
        } else {
            drop(answer);
        }
    }
}

/* ---- choosing the answers that describe the site */

static int longest_running_first(const void *a, const void *b)
{
    const struct answer *const *left = a, *const *right = b;
    json_int_t one = json_integer_value(json_object_get((*left)->status, "up_ms"));
    json_int_t other = json_integer_value(json_object_get((*right)->status, "up_ms"));

    return (one < other) - (one > other);
}

/* True when `older` has heard all that `answer` has. It has not if it lists less, as with smaller
 * tables or without the second key. Only a folder knows its own nodes while the network is down. */
static bool covers(const struct answer *older, const struct answer *answer)
{
    return older->has_site && older->ifindex == answer->ifindex &&
           json_equal(json_object_get(older->status, "key"),
                      json_object_get(answer->status, "key")) &&
           older->site.entries >= answer->site.entries &&
           json_object_get(answer->status, "folder") == NULL;
}

/* Parses the nodes and intents of the answers that no older agent covers. */
static void add_sites(struct answers *answers)
{
    struct answer *by_age[YK_LOCAL_AGENTS_MAX];

    for (size_t i = 0; i < answers->count; i++) {
        by_age[i] = &answers->list[i];
    }
    qsort(by_age, answers->count, sizeof *by_age, longest_running_first);
    for (size_t i = 0; i < answers->count; i++) {
        size_t older = 0;

        while (older < i && !covers(by_age[older], by_age[i])) {
            older++;
        }
        if (older == i && by_age[i]->status != NULL) {
            by_age[i]->has_site = true;
            if (!yk_status_add_site(by_age[i]->status, &by_age[i]->site)) {
                drop(by_age[i]);
            }
        }
    }
}

void yk_local_learn(struct yk_local *local, struct yk_context *context)
{
    struct answers answers = {.local = local};
    struct reports reports = {.list = NULL};
    yk_time now;

    memset(local, 0, offsetof(struct yk_local, list));
    ask_all(&answers, context, yk_now() + YK_LOCAL_BUDGET);
    now = yk_now();
    keep_ours(context, &answers);
    add_sites(&answers);
    keep_one_network(context, &answers);
    for (size_t i = 0; i < answers.count; i++) {
        const json_t *status = answers.list[i].status;

        if (status != NULL && has_our_key(context, status)) {
            handle_status(local, context, &reports, status, now);
        }
    }
    if (reports.count > 0) {
        learn_reports(local, context, &reports, now);
    }
    free(reports.list);
    for (size_t i = 0; i < answers.count; i++) {
        drop(&answers.list[i]);
    }
    if (local->agents > 0) {
        yk_context_found_site(context);
    }
    context->has_agent = local->agents > 0;
    context->is_complete = context->has_agent && local->up_longest >= YK_LISTEN_TIME;
}

static bool knows_isolation(const struct yk_local *local)
{
    for (size_t i = 0; i < local->finding_count; i++) {
        if (yk_cause_isolates_host(local->findings[i].finding.cause)) {
            return true;
        }
    }
    return false;
}

/* A known cause would be lost if its agent were too busy to answer again. */
void yk_local_learn_after_silence(struct yk_local *local, struct yk_context *context)
{
    if (local->agents > 0 && context->joined != 0 && context->accepted == 0 &&
        !knows_isolation(local)) {
        yk_local_learn(local, context);
    }
}
