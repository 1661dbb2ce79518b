/* remove: stops a node of this host, and removes its files. */
#include "setup/remove.h"

#include "base/cache_folder.h"
#include "base/owner.h"
#include "cli/pair.h"
#include "command/print.h"
#include "command/result.h"
#include "config/config_defaults.h"
#include "config/config_site.h"
#include "config/folder.h"
#include "config/store.h"
#include "diagnosis/media.h"
#include "setup/import_marker.h"
#include "setup/input_file.h"
#include "setup/inventory.h"
#include "setup/own_size.h"
#include "setup/power.h"
#include "setup/removal_notice.h"
#include "setup/service.h"
#include "setup/setup.h"

/* Another place than the usual one counts only when a state is there: it could be the key's. */
static void find_state(char state[YK_PATH_MAX], const char *file, const char *id)
{
    struct yk_refusal why;
    struct yk_durable saved;
    json_t *root = yk_config_read(file, &why);

    yk_config_add_own(root, file);
    yk_owner_begin();
    if (!yk_config_set_path(root, "state_file", YK_PATH_MAX - 1, state, &why) ||
        !yk_statefile_load(state, file, &saved, &why)) {
        snprintf(state, YK_PATH_MAX, YK_STATE_DIRECTORY "/%s.json", id);
    }
    yk_owner_end();
    json_decref(root);
}

static void forget_cache(struct yk_plan *plan, const char *prefix, const char *name)
{
    char path[YK_PATH_MAX + sizeof YK_CACHE_SUFFIX];

    snprintf(path, sizeof path, "%s%s" YK_CACHE_SUFFIX, prefix, name);
    if (yk_file_is_there(path)) {
        yk_plan_add(plan, YK_STEP_UNCACHE, "", "%s", path);
    }
}

/* The state is deleted first, because a manually started agent makes that fail. */
static void forget_node(struct yk_plan *plan, const char *file, const char *id)
{
    char state[YK_PATH_MAX];

    find_state(state, file, id);
    if (yk_file_is_there(state)) {
        yk_plan_add(plan, YK_STEP_FORGET, "", "%s", state);
    }
    yk_import_marker_plan_removal(plan, id);
    forget_cache(plan, YK_CACHE_DIRECTORY "/", id);
    forget_cache(plan, "", state);
}

static void delete_files(struct yk_plan *plan, const char *file, const char *id)
{
    yk_power_plan_removal(plan, id, NULL);
    yk_plan_add(plan, YK_STEP_DELETE, "", "%s", file); /* last: until then this can be run again */
}

static bool has_only_one_file(const char *folder)
{
    struct yk_folder_list list;
    struct yk_refusal ignored;
    bool is_only = yk_folder_list(&list, folder, &ignored) && list.count + list.ignored == 1;

    yk_folder_list_free(&list);
    return is_only;
}

/* The other appliances keep their picture while their agent is stopped. */
static void forget_in_folder(struct yk_plan *plan, const char *file, const char *id)
{
    char unit[YK_UNIT_MAX];
    bool is_managed = yk_service_find_unit(unit, file);

    if (is_managed) {
        yk_service_begin_change(plan, unit);
        yk_plan_add(plan, YK_STEP_RUN, "", "systemctl stop %s", unit);
    }
    forget_node(plan, file, id);
    delete_files(plan, file, id);
    if (has_only_one_file(YK_APPLIANCE_FOLDER)) {
        yk_plan_add(plan, YK_STEP_DELETE, "", YK_APPLIANCE_FOLDER);
    }
    if (is_managed) {
        yk_plan_add(plan, YK_STEP_RUN, "", "systemctl start %s", unit);
    }
}

static const char *node_file(char file[YK_PATH_MAX], const char *folder, const char *id)
{
    snprintf(file, YK_PATH_MAX, "%s/%s.json", folder, id);
    return file;
}

static bool make_plan(struct yk_plan *plan, const char *id, struct yk_refusal *why)
{
    char file[YK_PATH_MAX], in_folder[YK_PATH_MAX];

    node_file(file, YK_SITE_FOLDER, id);
    node_file(in_folder, YK_APPLIANCE_FOLDER, id);
    if (yk_file_is_there(file) || yk_service_is_enabled(id)) {
        yk_service_stop(plan, id);
        if (!yk_file_is_there(in_folder)) { /* the two would share their state */
            forget_node(plan, file, id);
        }
        yk_service_remove_drop_ins(plan, id);
        delete_files(plan, file, id);
    }
    if (yk_file_is_there(in_folder)) {
        forget_in_folder(plan, in_folder, id);
    }
    return plan->count > 0 ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "%s: no such node on this host; give its ID, and run the command on the "
                     "node's host (see \"yoke list\")",
                     id);
}

/* Sends no notice if `site` is NULL. */
static bool remove_node(struct yk_context *site, const char *id, bool is_dry_run, bool must_finish,
                        struct yk_refusal *why)
{
    struct yk_plan plan = {.must_finish = must_finish};
    bool good = make_plan(&plan, id, why) && (is_dry_run || yk_plan_run(&plan, why));
    struct yk_id node;

    if (!good) {
        yk_plan_undo(&plan);
    } else if (is_dry_run) {
        yk_plan_print(&plan);
    } else if (site != NULL && yk_id_parse(&node, yk_slice_of(id))) {
        yk_removal_notice_send(site, &node);
    }
    yk_plan_free(&plan);
    return good;
}

bool yk_remove_node(const char *id, bool is_dry_run, struct yk_refusal *why)
{
    struct yk_context *site = yk_removal_notice_open(id);
    bool good = remove_node(site, id, is_dry_run, false, why);

    if (site != NULL) {
        yk_context_close(site);
    }
    return good;
}

static void warn_of_consumers(const struct yk_peers *peers, const struct yk_id *source)
{
    const struct yk_peer *peer = NULL;
    const char *noun = NULL;
    size_t count = 0;

    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if (yk_id_equal(&peer->pairing.producer, source)) {
            noun = peer->kind == YK_KIND_USB ? "USB port" : "screen";
            count++;
        }
    }
    if (count > 0) {
        yk_print_error("warning: %zu %s%s still paired with %s; choose another source with "
                       "\"yoke pair\"",
                       count, noun, count == 1 ? " is" : "s are", source->text);
    }
}

static void unpair_port(const struct yk_context *site, const char *port, bool is_dry_run)
{
    const struct yk_options options = {.words = {port},
                                       .word_count = 1,
                                       .timeout = YK_TIMEOUT_DEFAULT,
                                       .network = site->access.network,
                                       .interface_given = true};

    if (is_dry_run) {
        puts("# skip the next line if this host is a copy of a running desk");
        yk_print(stdout, "yoke unpair %s", port);
    } else if (yk_pair_run(&options, YK_OP_UNPAIR) != YK_EXIT_OK) {
        yk_print_error("warning: the USB port %s may still be paired with this desk; when it is "
                       "online, run \"yoke unpair %s\"",
                       port, port);
    }
}

/* The desk's agent must have stopped, or it would pair the port again. */
static void free_ports(struct yk_context *site, const struct yk_id *input, bool is_dry_run)
{
    const struct yk_peers *peers = &site->observer->site.peers;
    const struct yk_peer *peer;

    if (!yk_context_join(site, &(struct yk_refusal){0})) {
        yk_print_error("warning: a computer may still be paired with %s; on another host, find its "
                       "USB port with \"yoke list\", and free it with \"yoke unpair\"",
                       input->text);
        return;
    }
    while (yk_now() < site->joined + YK_LISTEN_TIME) {
        yk_context_listen(site, site->joined + YK_LISTEN_TIME, NULL, NULL);
    }
    peer = yk_peers_find(peers, input);
    if (!is_dry_run && peer != NULL && peer->last_ann >= site->joined) {
        return; /* this host was a copy, and the original keeps its computer */
    }
    for (peer = NULL; (peer = yk_peers_next(peers, peer)) != NULL;) {
        if (yk_id_equal(&peer->pairing.producer, input)) {
            unpair_port(site, peer->entry.id.text, is_dry_run);
        }
    }
    /* The first notice keeps the control server from pairing the ports again, but they ignore it
     * while they are paired with the desk. */
    if (!is_dry_run) {
        yk_removal_notice_send(site, input);
    }
}

/* The announcement identifies a desk whose file is damaged. */
static bool is_desk_input(const struct yk_peers *peers, const struct yk_id *id)
{
    const struct yk_peer *peer = yk_peers_find(peers, id);
    char file[YK_PATH_MAX];

    node_file(file, YK_SITE_FOLDER, id->text);
    return yk_input_file_read(file, &(struct yk_refusal){0}) == YK_INPUT_FILE_DESK ||
           (peer != NULL && yk_media_is_input(yk_peer_text(peer).media));
}

static bool remove_and_report(struct yk_context *site, const struct yk_id *id, bool is_dry_run,
                              bool must_finish, struct yk_refusal *why)
{
    bool is_desk = site != NULL && is_desk_input(&site->observer->site.peers, id);

    if (!remove_node(site, id->text, is_dry_run, must_finish, why)) {
        return false;
    }
    if (!is_dry_run) {
        yk_print(stdout, "removed: %s; this host remains in the site", id->text);
    }
    if (is_desk) {
        free_ports(site, id, is_dry_run);
    } else if (site != NULL) {
        warn_of_consumers(&site->observer->site.peers, id);
    }
    return true;
}

static bool is_local(const char *id)
{
    char file[YK_PATH_MAX];

    return yk_file_is_there(node_file(file, YK_SITE_FOLDER, id)) ||
           yk_file_is_there(node_file(file, YK_APPLIANCE_FOLDER, id)) || yk_service_is_enabled(id);
}

/* Comes after the removal, which a full disk must not prevent. */
static void release_source(const struct yk_id *input, bool is_dry_run)
{
    struct yk_plan plan = {.must_finish = true};
    struct yk_refusal why;

    yk_source_plan_computer(&plan, yk_video_id(input).text, false, false);
    if (is_dry_run) {
        yk_plan_print(&plan);
    } else if (!yk_plan_run(&plan, &why)) {
        yk_print_error("warning: %s", why.text);
        yk_plan_undo(&plan);
    }
    yk_plan_free(&plan);
}

/* The screen or source of an input node may run on another host. */
static bool remove_with_input(struct yk_context *site, const char *id, bool is_dry_run,
                              struct yk_refusal *why)
{
    struct yk_refusal damage;
    struct yk_id node, input;
    char file[YK_PATH_MAX];
    const bool is_computer_input =
        yk_input_file_read(node_file(file, YK_SITE_FOLDER, id), &damage) == YK_INPUT_FILE_COMPUTER;

    yk_id_parse(&node, yk_slice_of(id));
    if (!yk_input_file_find(&input, id, &damage)) {
        yk_print_error("warning: %s", damage.text);
        yk_print_error("warning: that node is kept; to remove it, run \"yoke remove %s-input\"",
                       id);
    }
    if (input.size > 0 && !remove_and_report(site, &input, is_dry_run, false, why)) {
        return false;
    }
    if ((input.size == 0 || is_local(id)) &&
        !remove_and_report(site, &node, is_dry_run, input.size > 0, why)) {
        return false;
    }
    if (is_computer_input) {
        release_source(&node, is_dry_run);
    }
    return true;
}

static int run_remove(const struct yk_options *options)
{
    const char *id = options->words[0];
    struct yk_context *site = yk_removal_notice_open(id);
    struct yk_refusal why;
    int status = YK_EXIT_OK;

    if (strcmp(id, "relay") == 0 && yk_site_file_is_relay(YK_SITE_FOLDER "/relay.json")) {
        yk_refuse(
            &why, YK_EXIT_USAGE,
            "relay: not a node; to stop the relay, run \"systemctl disable --now yoke-relay\"");
        status = yk_result_refuse(&why);
    } else if (!yk_service_check_id(id, &why) || !yk_site_file_check(YK_SITE_FOLDER, &why) ||
               !yk_inventory_lock(&why) || !remove_with_input(site, id, options->dry_run, &why)) {
        status = yk_result_refuse(&why);
    } else if (!options->dry_run) {
        puts("next: if the site has a control server, remove the node in its Devices tab, or it "
             "stays listed");
    }
    if (site != NULL) {
        yk_context_close(site);
    }
    return status;
}

const struct yk_verb yk_verb_remove = {
    .name = "remove",
    .words = "ID",
    .word_values = {YK_VALUE_OWN_NODE},
    .takes = YK_TAKES_DRY_RUN | YK_TAKES_RESULT,
    .summary = "stop a local node and remove its files",
    .about = "Reverts \"yoke add\": stops and disables the node's services, and removes its\n"
             "configuration and state. The site key and your own drop-ins are kept.\n"
             "For one day, other hosts list the node as offline and restore its pairing to\n"
             "a new node with the same ID. Its settings are not restored. The control server\n"
             "raises no alert. If this host is a copy, the original node is not affected.\n"
             "\n"
             "For a desk or a computer, this host's node ID-input is removed too. Name that\n"
             "node instead to keep the screen or source. A desk frees its computer's port.\n"
             "\n"
             "For a node in /etc/yoke/appliances, the agent of that folder is restarted. All\n"
             "appliances keep their picture, including the one that is removed.\n",
    .exit_statuses =
        "  0   success\n"
        "  64  invalid command line, or no such node on this host\n"
        "  70  internal error, or cannot write to standard output\n"
        "  73  a file cannot be removed\n"
        "  75  a manually started agent is still running, or interrupted and rolled back\n"
        "  78  systemd failed to stop the node\n",
    .run = run_remove,
};
