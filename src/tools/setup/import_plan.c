#include "setup/import_plan.h"

#include "config/folder.h"
#include "setup/address.h"
#include "setup/adopt.h"
#include "setup/appliance.h"
#include "setup/draft.h"
#include "setup/import_marker.h"
#include "setup/memory.h"
#include "setup/service.h"

static bool edits_file(const struct yk_import_change *change)
{
    return change->file.before != NULL &&
           (change->changes_name || change->changes_address || change->changes_channel ||
            change->changes_mode || change->changes_walls || change->changes_preview);
}

bool yk_import_updates(const struct yk_import_change *change)
{
    return edits_file(change) || change->changes_device || change->was_edited;
}

static bool is_in_folder(const struct yk_import_item *item)
{
    return item->place == YK_IMPORT_NEW ||
           (item->place == YK_IMPORT_LOCAL && item->node->is_in_folder);
}

static const char *default_state_file(char path[YK_PATH_MAX], const struct yk_import_item *item)
{
    snprintf(path, YK_PATH_MAX, YK_STATE_DIRECTORY "/%s.json", item->row->id.text);
    return path;
}

/* ---- node files */

/* Sets only what the row owns, so that members which the user added are kept. */
static void apply_row(struct yk_import_change *change, const struct yk_import_item *item)
{
    json_t *document = change->file.document, *node = json_object_get(document, "node");
    const char *name = item->row->name;

    change->changes_name =
        name[0] != '\0' && (item->node == NULL || strcmp(name, item->node->name) != 0);
    if (change->changes_name) {
        json_object_set_new(node, "name", json_string(name));
    }
    change->changes_address = yk_appliance_set_address(document, &item->row->address);
    change->changes_channel =
        item->role == YK_ROLE_PRODUCER && yk_appliance_set_channel(document, item->channel);
    change->changes_mode =
        item->row->mode != YK_JAP_MODE_AUTO && yk_appliance_set_mode(document, item->row->mode);
    change->changes_walls = item->role == YK_ROLE_CONSUMER && item->row->has_wall_cell &&
                            yk_appliance_set_walls(document, item->row->has_walls);
}

static bool draft_new(struct yk_import_change *change, const struct yk_import_item *item,
                      json_t *site, struct yk_refusal *why)
{
    char path[YK_PATH_MAX];

    snprintf(path, sizeof path, YK_APPLIANCE_FOLDER "/%s.json", item->row->id.text);
    change->file.path = yk_checked(strdup(path));
    change->file.document =
        json_pack("{s:{s:s, s:s}, s:{s:s}}", "node", "role", yk_role_name(item->role), "kind",
                  "hdmi", "driver", "type", "jap");
    json_object_update(change->file.document, site);
    change->needs_state = true;
    if (yk_file_is_there(path)) {
        return yk_refuse(why, YK_EXIT_CONFIG, "%s belongs to a node with another ID; rename it",
                         path);
    }
    return !yk_file_is_there(default_state_file(path, item)) ||
           yk_refuse(why, YK_EXIT_CONFIG, "%s: " YK_DRAFT_STATE_EXISTS, path);
}

/* True when the row's device is usable, and is not the one in the node's record. */
static bool needs_record(const struct yk_import_item *item)
{
    const struct yk_known_node *node = item->node;

    return item->device.role != YK_ROLE_NONE &&
           (node == NULL ||
            (!node->state_not_found && (node->record.device.role != item->device.role ||
                                        !yk_mac_equal(node->record.device.mac, item->device.mac))));
}

static bool follows_device(const struct yk_import_item *item)
{
    const struct yk_known_node *node = item->node;

    return item->place == YK_IMPORT_LOCAL && !node->state_not_found &&
           yk_mac_matches(node->record.device.mac, item->device.mac) &&
           !yk_address_equal(&node->address, &item->row->address);
}

static bool draft_existing(struct yk_import_change *change, const struct yk_import_item *item,
                           struct yk_refusal *why)
{
    const char *state_file = item->node->state_file;
    struct yk_durable state = {0};
    char path[YK_PATH_MAX];
    bool has_state;

    if (!yk_node_file_open(&change->file, item->node->file, why)) {
        return false;
    }
    /* An agent without a record learns its device by itself, if that states its role. */
    change->changes_device = needs_record(item) && (yk_mac_is_set(item->node->record.device.mac) ||
                                                    item->is_role_assumed);
    change->was_edited = yk_import_marker_is_set(item->row->id.text, YK_MARKER_EDITED);
    change->was_renamed = yk_import_marker_is_set(item->row->id.text, YK_MARKER_RENAMED);
    /* Root creates the file, so a configuration must not choose the place. */
    change->needs_state = is_in_folder(item) && !yk_file_is_there(state_file) &&
                          strcmp(state_file, default_state_file(path, item)) == 0 &&
                          yk_import_marker_is_valid(item->row->id.text);
    has_state = change->needs_state || yk_known_node_load_state(item->node, &state, why);
    change->pairing = state.pairing;
    return has_state;
}

void yk_import_draft(struct yk_import *import)
{
    for (size_t i = 0; i < import->roster.count; i++) {
        const struct yk_import_item *item = &import->items[i];
        struct yk_import_change *change = &import->changes[i];
        struct yk_refusal why;
        bool is_valid;

        if ((item->place != YK_IMPORT_NEW && item->place != YK_IMPORT_LOCAL) ||
            item->role == YK_ROLE_NONE || item->row->address.port == 0) {
            continue;
        }
        is_valid = item->place == YK_IMPORT_NEW ? draft_new(change, item, import->site, &why)
                                                : draft_existing(change, item, &why);
        if (item->role == YK_ROLE_PRODUCER && item->row->has_walls) {
            yk_roster_refuse(&import->roster, item->row, YK_FIELD_WALL,
                             "a transmitter cannot be part of a video wall; clear the cell");
        }
        if (is_valid) {
            apply_row(change, item);
            change->changes_preview = import->options->preview && item->role == YK_ROLE_PRODUCER &&
                                      yk_appliance_enable_preview(change->file.document);
        }
        if (!is_valid || !yk_node_file_check(&change->file, &why)) {
            yk_roster_refuse(&import->roster, item->row, YK_FIELD_ID, "%s", why.text);
        }
    }
}

/* ---- agents */

/* The file may have been changed without a marker: by hand, with --no-service, or by 0.2.0. */
static bool is_outdated(const struct yk_peer *peer, const struct yk_import_item *item)
{
    const struct yk_known_node *node = item->node;
    bool is_renamed = (peer->settings.has_value & YK_SETTING_BIT(YK_SETTING_NAME)) != 0;
    struct yk_known_node running;

    yk_known_node_from_peer(&running, peer);
    return (running.address.port != 0 && !yk_address_equal(&running.address, &node->address)) ||
           (running.channel != YK_NO_CHANNEL && running.channel != node->channel) ||
           (!is_renamed && node->name[0] != '\0' && strcmp(running.name, node->name) != 0);
}

/* Sets `needs_start`. Returns true when a running agent has to be restarted for this row. */
static bool compare_agent(struct yk_import *import, size_t i)
{
    const struct yk_import_item *item = &import->items[i];
    const struct yk_peer *peer =
        yk_peers_find(&import->context->observer->site.peers, &item->row->id);
    bool is_live = peer != NULL && peer->presence == YK_PRESENCE_LIVE;
    struct yk_import_change *change = &import->changes[i];
    bool needs_restart = yk_import_updates(change) ||
                         (item->place == YK_IMPORT_LOCAL && is_live && is_outdated(peer, item));

    change->needs_start = change->file.path != NULL && (needs_restart || !is_live);
    return needs_restart;
}

static void plan_markers(struct yk_plan *plan, const struct yk_import_item *item,
                         const struct yk_import_change *change)
{
    if (item->place == YK_IMPORT_NEW) {
        yk_import_marker_plan(plan, item->row->id.text, YK_MARKER_NEW);
    } else if (yk_import_updates(change)) {
        yk_import_marker_plan(plan, item->row->id.text, YK_MARKER_EDITED);
        if (change->changes_name) {
            yk_import_marker_plan(plan, item->row->id.text, YK_MARKER_RENAMED);
        }
    }
}

static bool plan_files(struct yk_import *import, size_t i, struct yk_refusal *why)
{
    const struct yk_import_item *item = &import->items[i];
    struct yk_import_change *change = &import->changes[i];
    const struct yk_id *source = yk_import_find_source(import->items, import->roster.count,
                                                       &import->inventory, item->channel);
    char state_file[YK_PATH_MAX];

    /* A second run completes a marked node that has no state. The record precedes the node file,
     * or that run would find another node's device at an unchanged address. */
    plan_markers(&import->plan, item, change);
    if (needs_record(item) || follows_device(item)) {
        yk_plan_add_record(&import->plan, item->row->id.text,
                           item->node != NULL ? item->node->state_file
                                              : default_state_file(state_file, item),
                           item->device, item->node != NULL ? &item->node->record : NULL);
    }
    if (item->place == YK_IMPORT_NEW || edits_file(change)) {
        yk_node_file_save(&change->file, &import->plan);
    }
    if (!change->needs_state) {
        return true;
    }
    if (item->role == YK_ROLE_CONSUMER && source != NULL &&
        !yk_adopt_pairing(&change->pairing, import->context, &item->row->id, source, why)) {
        return false;
    }
    yk_plan_add(&import->plan, YK_STEP_STATE, change->file.path, "%s",
                default_state_file(state_file, item))
        ->pairing = change->pairing;
    return true;
}

static bool check_folder_size(const struct yk_import *import, struct yk_refusal *why)
{
    size_t count = 0;

    for (size_t i = 0; i < import->inventory.count; i++) {
        count += import->inventory.nodes[i].is_in_folder;
    }
    for (size_t i = 0; i < import->roster.count; i++) {
        count += import->items[i].place == YK_IMPORT_NEW;
    }
    return count <= YK_FOLDER_NODES_MAX ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     YK_APPLIANCE_FOLDER
                     ": would have %zu nodes, but the limit is %d; import some on another host",
                     count, YK_FOLDER_NODES_MAX);
}

/* A reload starts new nodes without interrupting the others, but does not apply edits. */
static bool plan_folder(struct yk_import *import, struct yk_refusal *why)
{
    bool needs_restart = false, needs_start = false, has_nodes = false, is_valid = true;
    bool uses_service = !import->options->no_service;

    for (size_t i = 0; i < import->roster.count; i++) {
        if (is_in_folder(&import->items[i])) {
            needs_restart |= compare_agent(import, i);
            needs_start |= import->changes[i].needs_start;
            import->changes[i].is_started = uses_service && import->changes[i].needs_start;
            has_nodes = true;
        }
    }
    if (uses_service && needs_start) {
        yk_service_begin_change(&import->plan, YK_APPLIANCE_UNIT);
    }
    if (has_nodes && !yk_file_is_there(YK_APPLIANCE_FOLDER)) {
        yk_plan_add(&import->plan, YK_STEP_SUBFOLDER, "", YK_APPLIANCE_FOLDER);
    }
    for (size_t i = 0; i < import->roster.count && is_valid; i++) {
        is_valid = !is_in_folder(&import->items[i]) || plan_files(import, i, why);
    }
    if (uses_service && has_nodes) {
        yk_service_enable_folder(&import->plan);
    }
    if (uses_service && needs_start) {
        yk_service_end_change(&import->plan, YK_APPLIANCE_UNIT,
                              needs_restart ? "restart" : "reload-or-restart");
    }
    return is_valid && (!uses_service || !has_nodes || yk_service_check_folder_unit(why));
}

/* A node with a unit of its own is updated where it is. It is not started if it is disabled. */
static bool plan_own_unit(struct yk_import *import, size_t i, struct yk_refusal *why)
{
    struct yk_import_change *change = &import->changes[i];
    char unit[YK_UNIT_MAX];

    compare_agent(import, i);
    change->is_started = change->needs_start && !import->options->no_service &&
                         yk_service_find_unit(unit, change->file.path);
    if (change->is_started) {
        yk_service_begin_change(&import->plan, unit);
    }
    if (!plan_files(import, i, why)) {
        return false;
    }
    if (change->is_started) {
        yk_service_end_change(&import->plan, unit, "restart");
    }
    return true;
}

bool yk_import_plan(struct yk_import *import, struct yk_refusal *why)
{
    bool is_valid = check_folder_size(import, why);

    for (size_t i = 0; i < import->roster.count && is_valid; i++) {
        if (import->items[i].place == YK_IMPORT_LOCAL && !is_in_folder(&import->items[i])) {
            is_valid = plan_own_unit(import, i, why);
        }
    }
    return is_valid && plan_folder(import, why);
}
