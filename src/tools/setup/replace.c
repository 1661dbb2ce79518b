/* replace: points a node at another appliance. Its ID and state stay, and with them its name, room,
 * presets, settings and route. */
#include <assert.h>

#include "command/print.h"
#include "config/folder.h"
#include "config/guard.h"
#include "diagnosis/trouble.h"
#include "setup/address.h"
#include "setup/adopt.h"
#include "setup/appliance.h"
#include "setup/await.h"
#include "setup/node_file.h"
#include "setup/placement.h"
#include "setup/remove.h"
#include "setup/service.h"
#include "setup/setup.h"
#include "setup/survey.h"

struct replacing {
    const struct yk_options *options;
    struct yk_context *context;
    struct yk_inventory inventory;
    struct yk_placements control;
    struct yk_known_node *node;
    struct yk_known_node *spare; /* the node that has the new device now; NULL: none */
    struct yk_probe device;
    struct yk_setup_node_file file;
    struct yk_plan plan;
    bool is_managed; /* systemd runs the node's agent */
};

static const struct yk_peers *peers_of(const struct replacing *replacing)
{
    return &replacing->context->observer->site.peers;
}

/* ---- the node */

static bool find_node(struct replacing *replacing, const struct yk_peers *peers,
                      struct yk_refusal *why)
{
    const char *id = replacing->options->words[0];
    struct yk_known_node *node;

    yk_inventory_free(&replacing->inventory);
    if (!yk_inventory_load(&replacing->inventory, peers, why)) {
        return false;
    }
    node = replacing->node = yk_inventory_find_id(&replacing->inventory, id);
    if (node == NULL) {
        node = yk_inventory_find_name(&replacing->inventory, id);
        return node != NULL ? yk_refuse(why, YK_EXIT_USAGE,
                                        "%.80s: not a node ID; did you mean %s?", id, node->id.text)
                            : yk_refuse(why, YK_EXIT_USAGE,
                                        "%.80s: no such node on this host; give its ID, and run "
                                        "the command on the node's "
                                        "host (see \"yoke list\")",
                                        id);
    }
    node->is_excluded = true;
    return node->file != NULL && yk_node_file_open(&replacing->file, node->file, why) &&
           (node->address.port != 0 ||
            yk_refuse(why, YK_EXIT_USAGE,
                      "%s: is not an appliance; add its replacement with \"yoke add\", then press "
                      "Replace in the web UI",
                      id));
}

/* The agent has to restart, which it cannot do without its state. */
static bool check_state(const struct yk_known_node *node, struct yk_refusal *why)
{
    struct yk_durable state;

    return node->state_not_found || yk_known_node_load_state(node, &state, why);
}

/* The node's own file names its network and key, so the files are read before the site. */
static bool survey(struct replacing *replacing, struct yk_refusal *why)
{
    struct yk_options of_node = {.may_lack_key = true};

    if (!yk_site_file_check(YK_SITE_FOLDER, why) || !yk_inventory_lock(why) ||
        !find_node(replacing, NULL, why)) {
        return false;
    }
    of_node.config = replacing->node->file;
    replacing->context = yk_context_open(&of_node, why);
    if (replacing->context == NULL || !yk_context_join(replacing->context, why)) {
        return false;
    }
    yk_survey_learn(replacing->context);
    yk_placements_open(&replacing->control);
    yk_node_file_free(&replacing->file);
    return find_node(replacing, peers_of(replacing), why);
}

/* ---- a node that has the new address already */

/* Reads the state file where there is one, because the node's agent may be stopped. */
static struct yk_pairing pairing_of(const struct replacing *replacing,
                                    const struct yk_known_node *node)
{
    const struct yk_peer *peer = yk_peers_find(peers_of(replacing), &node->id);
    struct yk_durable state = {0};
    struct yk_refusal ignored;

    if (node->file != NULL && yk_known_node_load_state(node, &state, &ignored)) {
        return state.pairing;
    }
    return peer != NULL ? peer->pairing : (struct yk_pairing){0};
}

static bool has_screens(const struct replacing *replacing, const struct yk_id *source)
{
    for (size_t i = 0; i < replacing->inventory.count; i++) {
        const struct yk_known_node *node = &replacing->inventory.nodes[i];
        const struct yk_peer *peer = yk_peers_find(peers_of(replacing), &node->id);
        struct yk_pairing pairing = pairing_of(replacing, node);

        if (yk_id_equal(&pairing.producer, source) ||
            (peer != NULL && yk_id_equal(&peer->settings.fallback, source))) {
            return true;
        }
    }
    return false;
}

static bool is_placed(const struct replacing *replacing, const struct yk_known_node *node)
{
    return yk_placements_mention(&replacing->control, node->id.text, node->role);
}

/* A spare on the shelf may be on a transmitter's channel, but so is a TV that was never switched.
 * They can be told apart only where TVs are in rooms or presets. */
static bool is_watched(const struct replacing *replacing, const struct yk_known_node *screen)
{
    struct yk_pairing pairing = pairing_of(replacing, screen);

    return pairing.producer.size > 0 &&
           !(yk_pairing_is_adopted(&pairing) && is_placed(replacing, replacing->node));
}

/* Returns why a node is not a spare; NULL: it is one. */
static const char *find_use(const struct replacing *replacing, const struct yk_known_node *node)
{
    struct yk_durable state;
    struct yk_refusal ignored;

    if (node->file == NULL) {
        return "runs on another host";
    }
    if (node->role == YK_ROLE_CONSUMER && !yk_known_node_load_state(node, &state, &ignored)) {
        return "may be showing a source (its state file is missing or unreadable)";
    }
    if (node->role == YK_ROLE_CONSUMER && is_watched(replacing, node)) {
        return "is showing a source";
    }
    if (node->role == YK_ROLE_PRODUCER && has_screens(replacing, &node->id)) {
        return "is used by a screen";
    }
    return is_placed(replacing, node) ? "is in a room or preset" : NULL;
}

/* Returns the other node that has the new device, or else its address; NULL: there is none. */
static struct yk_known_node *find_holder(const struct replacing *replacing)
{
    const struct yk_probe *device = &replacing->device;
    struct yk_known_node *owner = yk_inventory_find_mac(&replacing->inventory, device->parsed_mac);
    struct yk_known_node *holder =
        yk_inventory_find_address(&replacing->inventory, &device->address);

    if (holder != NULL && yk_known_node_displaces(replacing->node, device, holder)) {
        return NULL;
    }
    return owner != NULL && !owner->is_offline ? owner : holder;
}

static bool find_spare(struct replacing *replacing, struct yk_refusal *why)
{
    const struct yk_endpoint *address = &replacing->device.address;
    struct yk_known_node *holder = find_holder(replacing);
    const char *use;

    if (holder == NULL) {
        return true;
    }
    holder->is_excluded = true;
    if (holder->is_offline) {
        yk_known_node_warn_offline(holder);
        return true;
    }
    use = find_use(replacing, holder);
    if (use != NULL &&
        yk_inventory_is_successor_at(&replacing->inventory, replacing->node, address)) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "--host: %s belongs to %s, which already has the name of %s; if it "
                         "replaced it in the web UI, only \"yoke remove %s\" remains to be run",
                         YK_ADDRESS_TEXT(address), holder->id.text, replacing->node->id.text,
                         replacing->node->id.text);
    }
    if (use != NULL) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "--host: %s belongs to %s, which %s; check the address, or run \"yoke "
                         "remove %s\"%s first",
                         YK_ADDRESS_TEXT(address), YK_KNOWN_LABEL(holder), use, holder->id.text,
                         holder->file == NULL ? " there" : "");
    }
    replacing->spare = holder;
    return true;
}

/* It goes first, so that two nodes never control the device. */
static bool remove_spare(const struct replacing *replacing, struct yk_refusal *why)
{
    struct yk_id file_id;

    if (replacing->spare == NULL) {
        return true;
    }
    yk_config_id_of(replacing->spare->file, &file_id);
    if (!yk_remove_node(file_id.text, replacing->options->dry_run, why)) {
        return false;
    }
    if (!replacing->options->dry_run) {
        yk_print(stdout, "removed: the spare %s, which had this address",
                 replacing->spare->id.text);
    }
    return true;
}

static void forget_spare(const struct replacing *replacing)
{
    const struct yk_known_node *spare = replacing->spare;
    struct yk_refusal why;

    if (spare != NULL &&
        yk_placements_name_of(&replacing->control, spare->id.text, spare->role) != NULL &&
        !yk_placement_put(spare->id.text, spare->role, json_pack("{s:n}", "number"), &why)) {
        yk_print_error("warning: %s stays listed; remove it in the Devices tab (%s)",
                       spare->id.text, why.text);
    }
}

/* ---- the new device */

static bool check_device(struct replacing *replacing, struct yk_refusal *why)
{
    const struct yk_probe *device = &replacing->device;
    const struct yk_known_node *node = replacing->node, *other;

    if (!yk_appliance_probe_all(&replacing->device, 1, why)) {
        return false;
    }
    if (node->is_flexible && node->role == YK_ROLE_PRODUCER && device->channel != node->channel) {
        yk_print_error("warning: %s keeps channel %d in Flexible mode; set that video channel in "
                       "the new transmitter's web interface",
                       node->id.text, node->channel);
        replacing->device.channel = node->channel;
    }
    other = yk_inventory_find_mac(&replacing->inventory, device->parsed_mac);
    if (!yk_appliance_check_usable(&replacing->device, other != NULL ? other->role : node->role,
                                   why)) {
        return false;
    }
    if (device->role != node->role) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "--host: %s is a %s, but %s needs a %s; check the address",
                         YK_ADDRESS_TEXT(&device->address), yk_appliance_noun(device->role),
                         node->id.text, yk_appliance_noun(node->role));
    }
    if (!find_spare(replacing, why)) {
        return false;
    }
    other = yk_inventory_find_channel(&replacing->inventory, device->channel);
    return device->role != YK_ROLE_PRODUCER || other == NULL || other->is_offline ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "--host: %s is on channel %d, which %s uses; set it to channel %d in its web "
                     "interface",
                     YK_ADDRESS_TEXT(&device->address), device->channel, YK_KNOWN_LABEL(other),
                     node->channel);
}

static bool make_plan(struct replacing *replacing, struct yk_refusal *why)
{
    const struct yk_known_node *node = replacing->node;
    struct yk_setup_node_file *file = &replacing->file;
    char unit[YK_UNIT_MAX];

    yk_appliance_set_address(file->document, &replacing->device.address);
    if (replacing->device.role == YK_ROLE_PRODUCER) { /* its screens follow to the new channel */
        yk_appliance_set_channel(file->document, replacing->device.channel);
    }
    replacing->is_managed = yk_service_find_unit(unit, file->path);
    if (replacing->is_managed) {
        yk_service_begin_change(&replacing->plan, unit);
    }
    if (!node->state_not_found) {
        yk_plan_add_record(&replacing->plan, node->id.text, node->state_file,
                           (struct yk_identity){node->role, replacing->device.parsed_mac},
                           &node->record);
    }
    yk_node_file_save(file, &replacing->plan);
    if (replacing->is_managed) {
        yk_service_end_change(&replacing->plan, unit, "restart");
    }
    return yk_node_file_check(file, why);
}

static bool prepare(struct replacing *replacing, struct yk_refusal *why)
{
    if (replacing->options->host == NULL) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "replace: missing address; specify the new device with --host ADDRESS");
    }
    return yk_appliance_parse_host(&replacing->device.address, replacing->options->host, why) &&
           survey(replacing, why) && check_state(replacing->node, why) &&
           check_device(replacing, why) && make_plan(replacing, why) &&
           remove_spare(replacing, why);
}

/* ---- afterwards */

static bool run_plan(struct replacing *replacing, struct yk_refusal *why)
{
    int64_t since = yk_wall_now();

    return yk_plan_run(&replacing->plan, why) &&
           (!replacing->is_managed ||
            yk_await_online(replacing->context, &replacing->node->id, 1, since, why));
}

/* Waits until the agent has read the channel back from the new device. */
static int report_running(struct replacing *replacing)
{
    const struct yk_site *site = &replacing->context->observer->site;
    const struct yk_peer *peer = yk_peers_find(&site->peers, &replacing->node->id);
    yk_time until = yk_now() + YK_ONLINE_LIMIT;
    char trouble[YK_TROUBLE_MAX];
    struct yk_refusal ignored;
    bool works;

    yk_peers_pin(&replacing->context->observer->site.peers, &replacing->node->id);
    while (peer->state == YK_STATE_PENDING && yk_now() < until && yk_plan_may_go_on(&ignored)) {
        yk_context_listen(replacing->context, until, NULL, NULL);
    }
    works = peer->state == YK_STATE_ACTIVE || peer->state == YK_STATE_IDLE;
    yk_print(stdout, "replaced: %s now uses %s %s %s%s", peer->entry.id.text,
             YK_ADDRESS_TEXT(&replacing->device.address), works ? "and is" : "but is",
             !works                            ? "not working yet"
             : peer->pairing.producer.size > 0 ? "showing "
                                               : yk_state_name(peer->state),
             works ? peer->pairing.producer.text : "");
    if (yk_trouble_of(trouble, site, peer, yk_now())) {
        yk_print(stdout, "    %s", trouble);
    }
    return works ? YK_EXIT_OK : YK_EXIT_NOT_YET;
}

static int report(struct replacing *replacing)
{
    const struct yk_known_node *node = replacing->node;
    bool has_moved = !yk_address_equal(&node->address, &replacing->device.address);
    int status = YK_EXIT_OK;

    if (replacing->is_managed) {
        status = report_running(replacing);
    } else {
        yk_print(stdout, "replaced: %s now uses %s", node->id.text,
                 YK_ADDRESS_TEXT(&replacing->device.address));
        yk_print(stdout, "next, start or restart: yoke agent --config %s",
                 node->is_in_folder ? YK_APPLIANCE_FOLDER "/" : node->file);
    }
    if (has_moved && node->role == YK_ROLE_PRODUCER && node->channel == replacing->device.channel &&
        !yk_known_node_has_device(node, &replacing->device)) {
        yk_print(stdout, "next: disconnect %s, which is set to the same channel",
                 YK_ADDRESS_TEXT(&node->address));
    }
    if (has_moved && node->is_in_folder) {
        yk_print(stdout, "next: put the new address in your spreadsheet");
    }
    return status;
}

/* As comments, because the plan above them is a shell script. */
static void print_preview(const struct replacing *replacing)
{
    const struct yk_known_node *node = replacing->node;

    assert(node != NULL);
    if (replacing->spare != NULL) {
        yk_print(stdout, "# would remove the spare %s", YK_KNOWN_LABEL(replacing->spare));
    }
    yk_print(stdout, "# would move %s from %s to %s", YK_KNOWN_LABEL(node),
             YK_ADDRESS_TEXT(&node->address), YK_ADDRESS_TEXT(&replacing->device.address));
    if (node->role == YK_ROLE_PRODUCER && node->channel != replacing->device.channel) {
        yk_print(stdout, "# would retune its screens from channel %d to channel %d", node->channel,
                 replacing->device.channel);
    }
}

static int replace(struct replacing *replacing)
{
    bool is_dry_run = replacing->options->dry_run;
    struct yk_refusal why;
    int status;

    if (!prepare(replacing, &why) || (!is_dry_run && !run_plan(replacing, &why))) {
        yk_print_error("%s", why.text);
        yk_plan_undo(&replacing->plan);
        return (int)why.exit;
    }
    if (is_dry_run) {
        yk_plan_print(&replacing->plan);
        print_preview(replacing);
        return YK_EXIT_OK;
    }
    status = report(replacing);
    forget_spare(replacing);
    yk_adopt_waiting(replacing->context);
    return status;
}

int yk_replace(const struct yk_options *options)
{
    struct replacing replacing = {.options = options};
    int status;

    yk_guard_process();
    status = replace(&replacing);
    yk_plan_free(&replacing.plan);
    yk_node_file_free(&replacing.file);
    yk_placements_free(&replacing.control);
    yk_inventory_free(&replacing.inventory);
    if (replacing.context != NULL) {
        yk_context_close(replacing.context);
    }
    return status;
}
