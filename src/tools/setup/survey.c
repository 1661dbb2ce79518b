#include "setup/survey.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "base/name.h"
#include "base/owner.h"
#include "base/path_owner.h"
#include "cli/local.h"
#include "cli/names.h"
#include "command/print.h"
#include "config/key.h"
#include "diagnosis/conflict.h"
#include "diagnosis/location.h"
#include "diagnosis/media.h"
#include "setup/ask.h"

#define STREAM_PORT 5004
#define GROUPS (250 * 250) /* 239.10.1.1 to 239.10.250.250 */

/* ---- the network and key of this host */

bool yk_survey_check_host(const struct yk_options *options, struct yk_refusal *why)
{
    uid_t owner;

    if (yk_path_owner(YK_SITE_FOLDER, &owner)) {
        (void)yk_owner_set(owner); /* what is there is read with the owner's rights */
    }
    return yk_site_file_check(YK_SITE_FOLDER, why) &&
           (options->no_service || yk_has_systemd() ||
            yk_refuse(why, YK_EXIT_CONFIG,
                      "add: systemd is not running; use --no-service to create only the files"));
}

static bool begins_site(const struct yk_context *context)
{
    return context->access.open && !yk_file_is_there(YK_SITE_FILE);
}

/* The only one, else the one that the person names: the route to the internet says nothing about
 * where the screens are. */
static bool choose_interface(struct yk_network *network, struct yk_refusal *why)
{
    char names[256], question[320], missing[320];
    unsigned count = yk_interface_list(names, sizeof names);
    const char *name = count == 1 ? names : NULL;

    if (count == 0) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "add: no network interface is available; connect one and assign an IPv4 address, or "
            "use --interface lo for a site of one computer");
    }
    snprintf(question, sizeof question, "Network interface for the site (%s)", names);
    snprintf(missing, sizeof missing, "the site's network with --interface: %s", names);
    return yk_ask(&name, question, NULL, missing, why) &&
           yk_network_set_interface(network, name, "interface", why);
}

/* A host that was set up without a site's file says both in the file of each node. */
static void copy_site(json_t *document, const struct yk_access *access)
{
    const struct yk_network *network = &access->network;
    char group[INET_ADDRSTRLEN];

    inet_ntop(AF_INET, network->group, group, sizeof group);
    json_object_update_new(document, json_pack("{s:{s:s, s:i, s:s}, s:s}", "network", "group",
                                               group, "port", network->port, "interface",
                                               network->interface, "psk_file", access->psk_file));
}

static bool check_key_choice(struct yk_refusal *why)
{
    struct yk_config *site = yk_new(sizeof *site, why);
    bool good = site != NULL && yk_config_load_network(site, NULL, YK_SITE_FILE, why) &&
                yk_config_check_key_choice(site, YK_SITE_FILE, why);

    free(site);
    return good;
}

static bool settle_site(struct yk_context *context, json_t *document, struct yk_plan *plan,
                        struct yk_refusal *why)
{
    struct yk_access *access = &context->access;

    if (yk_file_is_there(YK_SITE_FILE)) {
        if (access->interface_given) {
            json_object_set_new(document, "network",
                                json_pack("{s:s}", "interface", access->network.interface));
        }
        return check_key_choice(why);
    }
    if (strcmp(access->network.interface, YK_INTERFACE_ANY) == 0 &&
        !choose_interface(&access->network, why)) {
        return false;
    }
    if (access->open && yk_file_is_there(YK_SITE_KEY)) { /* somebody copied it here */
        strcpy(access->psk_file, YK_SITE_KEY);
        access->open = false;
        if (!yk_key_load(&access->auth, YK_SITE_KEY, "", yk_access_warn, why)) {
            return false;
        }
    }
    if (access->open) {
        plan->site = (struct yk_site_file){
            .folder = YK_SITE_FOLDER, .network = access->network, .is_implied = true};
        yk_plan_add(plan, YK_STEP_SITE, "", YK_SITE_FILE);
    } else {
        copy_site(document, access);
    }
    return true;
}

static void warn_of_wifi(const struct yk_network *network)
{
    char name[IF_NAMESIZE];
    int ifindex;

    if (yk_interface_for_group(network->interface, network->group, &ifindex,
                               &(struct in_addr){0}) &&
        yk_interface_is_wireless(ifindex) && if_indextoname((unsigned)ifindex, name) != NULL) {
        yk_print_error("warning: %s is Wi-Fi, which multicast video overloads; use a cable, or "
                       "keep a site of one computer on --interface lo (see "
                       "docs/install/one-computer.md)",
                       name);
    }
}

struct yk_context *yk_survey_open(json_t *document, struct yk_plan *plan,
                                  const struct yk_options *options, struct yk_refusal *why)
{
    struct yk_options of_host = {.network = options->network,
                                 .interface_given = options->interface_given,
                                 .may_lack_key = !yk_file_is_there(YK_SITE_FILE)};
    struct yk_context *context = yk_context_open(&of_host, why);

    if (context == NULL) {
        return NULL;
    }
    if (!settle_site(context, document, plan, why) || !yk_context_join(context, why)) {
        yk_context_close(context);
        return NULL;
    }
    plan->has_key = !context->access.open || yk_plan_begins_site(plan);
    warn_of_wifi(&context->access.network);
    return context;
}

bool yk_survey_load_new_key(struct yk_context *context, const struct yk_plan *plan,
                            struct yk_refusal *why)
{
    return !yk_plan_begins_site(plan) ||
           yk_key_load(&context->access.auth, YK_SITE_KEY, "", yk_access_warn, why);
}

/* ---- what is heard */

/* Two keys in one network would be two sites that do not see each other. So any frame counts,
 * and silence only with a cable. */
static bool check_silence(struct yk_context *context, struct yk_refusal *why)
{
    const uint64_t *frames = context->observer->site.receiver.drops;
    const char *interface = context->access.network.interface;
    yk_time until = yk_now() + YK_LISTEN_DEFAULT;
    char host[INET_ADDRSTRLEN];
    struct in_addr address;
    int ifindex;

    if (!yk_interface_find(interface, &ifindex, &address, why)) {
        return false;
    }
    if (!yk_interface_has_carrier(ifindex)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "interface \"%s\": no carrier; check cable and switch", interface);
    }
    yk_progress("looking for an existing site on %s", interface);
    while (yk_now() < until) {
        if (yk_context_listen(context, until, NULL, NULL) > 0 &&
            frames[YK_DROP_NONE] + frames[YK_DROP_AUTH] + frames[YK_DROP_VERSION] +
                    frames[YK_DROP_STALE] >
                0) {
            inet_ntop(AF_INET, context->socket.batch[0].from.ip, host, sizeof host);
            return yk_refuse(
                why, YK_EXIT_CONFIG,
                "add: found an existing site, but this host does not have its key; run \"yoke "
                "invite\" on %s and \"yoke join\" here",
                host);
        }
    }
    return true;
}

/* An agent that rejects the frames of other hosts does not know the site. */
static bool rejects_others(const struct yk_local *local)
{
    for (size_t i = 0; i < local->finding_count; i++) {
        enum yk_cause cause = local->findings[i].finding.cause;

        if (cause != YK_CAUSE_ALONE && yk_cause_explains_silence(cause)) {
            return true;
        }
    }
    return false;
}

void yk_survey_learn(struct yk_context *context)
{
    static struct yk_local local;
    yk_time until = yk_now() + YK_LISTEN_DEFAULT;

    yk_local_learn(&local, context);
    while ((!context->is_complete || rejects_others(&local)) && yk_now() < until) {
        yk_context_listen(context, until, NULL, NULL);
    }
}

/* A node that starts with a wrong clock uses up numbers, and stays unheard when the clock is
 * right. */
static bool check_findings(struct yk_context *context, struct yk_refusal *why)
{
    struct yk_findings findings;

    yk_context_diagnose(context, &findings);
    for (size_t i = 0; i < findings.count; i++) {
        enum yk_cause cause = findings.list[i].cause;

        if (cause == YK_CAUSE_CLOCK_UNSET || cause == YK_CAUSE_CLOCK_APART ||
            cause == YK_CAUSE_CLOCK_BEHIND) {
            return yk_refuse(why, YK_EXIT_CONFIG, "%s", findings.list[i].text) ||
                   yk_blame(why, YK_REFUSED_CLOCK, NULL);
        }
        if (cause == YK_CAUSE_OTHER_KEY || cause == YK_CAUSE_PATH_FILTER) {
            yk_print_error("%s", findings.list[i].text);
        }
    }
    return true;
}

bool yk_survey_site(struct yk_context *context, struct yk_refusal *why)
{
    if (!begins_site(context)) {
        yk_survey_learn(context);
    } else if (!check_silence(context, why)) {
        return false;
    }
    return check_findings(context, why);
}

static bool is_called(const struct yk_peer *peer, const char *word)
{
    struct yk_slice announced = yk_peer_text(peer).name;
    char name[YK_NAME_BYTES_MAX + 1];

    snprintf(name, sizeof name, "%.*s", (int)announced.size, (const char *)announced.data);
    return word != NULL && (yk_name_equal(peer->entry.id.text, word) ||
                            (name[0] != 0 && yk_name_equal(name, word)));
}

/* A node that is off does not count: the new one may be its replacement. */
static bool check_names(const struct yk_peers *peers, const struct yk_peer *self,
                        const struct yk_draft *draft, struct yk_refusal *why)
{
    const char *name = json_string_value(json_object_get(draft->node, "name"));
    const struct yk_peer *peer = NULL;
    struct yk_id id;

    for (size_t i = 0; i < 2; i++) {
        const char *word = i == 0 ? draft->id : name;

        if (word != NULL && word[0] != 0 && yk_name_problem(word) != NULL) {
            return yk_refuse(why, YK_EXIT_USAGE, "\"%s\" is invalid: %s; choose another %s", word,
                             yk_name_problem(word), i == 0 ? "ID" : "--name");
        }
    }
    while ((peer = yk_peers_next_live(peers, peer)) != NULL) {
        bool has_id = draft->before == NULL && is_called(peer, draft->id);

        if (peer != self && (has_id || is_called(peer, name))) {
            return yk_refuse_same_node(why, YK_EXIT_CANNOT_MAKE, peers, peer, YK_HOST_TEXT(peer),
                                       has_id ? "ID" : "--name") ||
                   yk_blame(why, YK_REFUSED_CONFLICT, has_id ? "ID" : "--name");
        }
    }
    if (name != NULL && yk_id_parse(&id, yk_slice_of(draft->id))) {
        enum yk_role role = yk_role_from_string(
            yk_slice_of(json_string_value(json_object_get(draft->node, "role"))));

        yk_names_warn_reused(peers, name, &id, role);
    }
    return true;
}

static bool check_media(const struct yk_peers *peers, const struct yk_peer *self,
                        const struct yk_draft *draft, struct yk_refusal *why)
{
    char *media =
        json_dumps(json_object_get(draft->document, "media"), JSON_COMPACT | JSON_SORT_KEYS);
    const struct yk_peer *peer =
        media == NULL ? NULL : yk_peers_with_media(peers, yk_slice_of(media), self);

    free(media);
    return peer == NULL ||
           yk_refuse_same_stream(why, YK_EXIT_CANNOT_MAKE, peers, peer,
                                 "group, channel or --program") ||
           yk_blame(why, YK_REFUSED_CONFLICT, peer->stream.port != 0 ? "--stream" : NULL);
}

static bool is_announced(const struct yk_peers *peers, const uint8_t group[4])
{
    const struct yk_peer *peer = NULL;
    uint8_t used[4];
    uint16_t port;

    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if (yk_media_group(yk_peer_text(peer).media, used, &port) &&
            memcmp(used, group, sizeof used) == 0) {
            return true;
        }
    }
    return false;
}

/* The search begins at a place that depends on the id: the first free group would often be that of
 * a source that is off, or that somebody adds at the same time. */
static void choose_group(const struct yk_peers *peers, struct yk_draft *draft)
{
    uint8_t group[4] = {239, 10};
    char text[INET_ADDRSTRLEN];
    unsigned place = 0;

    for (const char *at = draft->id; *at != 0; at++) {
        place = (place * 131 + (unsigned char)*at) % GROUPS;
    }
    do { /* ends, for there are more groups than peers */
        group[2] = (uint8_t)(1 + place / 250);
        group[3] = (uint8_t)(1 + place % 250);
        place = (place + 1) % GROUPS;
    } while (is_announced(peers, group));
    inet_ntop(AF_INET, group, text, sizeof text);
    json_object_set_new(
        draft->document, "media",
        json_pack("{s:s, s:i, s:O*}", "group", text, "port", STREAM_PORT, "ttl",
                  json_object_get(json_object_get(draft->document, "media"), "ttl")));
}

bool yk_survey_fit(struct yk_context *context, struct yk_draft *draft, struct yk_refusal *why)
{
    const struct yk_peers *peers = &context->observer->site.peers;
    const struct yk_peer *self = NULL;
    struct yk_id id;

    if (draft->before != NULL && yk_id_parse(&id, yk_slice_of(draft->id))) {
        self = yk_peers_find(peers, &id);
    }
    if (draft->needs_group) {
        choose_group(peers, draft);
    }
    return check_names(peers, self, draft, why) && check_media(peers, self, draft, why);
}
