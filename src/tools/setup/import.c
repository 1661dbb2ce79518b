/* add --csv: checks every row of a spreadsheet, then adds and updates all appliances or none. */
#include "cli/control/client.h"
#include "command/print.h"
#include "command/result.h"
#include "config/folder.h"
#include "config/guard.h"
#include "setup/address.h"
#include "setup/adopt.h"
#include "setup/appliance.h"
#include "setup/await.h"
#include "setup/import_marker.h"
#include "setup/import_plan.h"
#include "setup/import_retune.h"
#include "setup/memory.h"
#include "setup/offer_note.h"
#include "setup/placement.h"
#include "setup/setup.h"
#include "setup/sheet_text.h"
#include "setup/survey.h"

static const char *plural(size_t count)
{
    return count == 1 ? "" : "s";
}

static void print_stage(const char *verb, size_t count, const char *noun)
{
    yk_print(stdout, "%s %zu %s%s", verb, count, noun, plural(count));
    fflush(stdout);
}

/* ---- before anything is changed */

static bool check_options(const struct yk_options *options, struct yk_refusal *why)
{
    const char *other =
        options->word_count > 0 ? options->words[0] : yk_draft_first_option(options);

    return other == NULL ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "%.64s cannot be combined with --csv; the file describes each appliance",
                     other);
}

static bool read_roster(struct yk_import *import, struct yk_refusal *why)
{
    const char *file = yk_sheet_name(import->options->csv);
    char *text = yk_sheet_text_read(import->options->csv, why);
    bool is_usable = text != NULL && yk_roster_parse(&import->roster, text, file, why);

    free(text);
    for (size_t i = 0; import->options->json && i < import->roster.count; i++) {
        struct yk_roster_row *row = &import->roster.rows[i]; /* a box's user sees no row numbers */

        snprintf(row->place, sizeof row->place, "at %s", YK_ADDRESS_TEXT(&row->address));
    }
    if (is_usable && import->roster.ignored[0] != '\0') {
        yk_print_error("%s: ignoring unknown columns: %s", file, import->roster.ignored);
    }
    return is_usable;
}

static bool survey(struct yk_import *import, struct yk_refusal *why)
{
    if (!yk_survey_check_host(import->options, why) || !yk_inventory_lock(why)) {
        return false;
    }
    print_stage("checking", import->roster.count, "row");
    import->context = yk_survey_open(import->site, &import->plan, import->options, why);
    return import->context != NULL && yk_survey_site(import->context, why) &&
           yk_inventory_load(&import->inventory, &import->context->observer->site.peers, why);
}

/* The control server lists every running node, except those that were replaced or removed there. */
static void find_retired(struct yk_import *import, struct yk_placements *placements)
{
    yk_placements_open(placements);
    for (size_t i = 0; placements->state != NULL && i < import->inventory.count; i++) {
        struct yk_known_node *node = &import->inventory.nodes[i];

        node->is_retired = node->is_unplugged &&
                           yk_placements_name_of(placements, node->id.text, node->role) == NULL;
    }
}

/* Returns the index of an address in `probes`; `count` if it is not there. */
static size_t find_probe(const struct yk_probe *probes, size_t count,
                         const struct yk_endpoint *address)
{
    size_t i = 0;

    while (i < count && !yk_address_equal(&probes[i].address, address)) {
        i++;
    }
    return i;
}

/* A device handles one request at a time, so an address is probed once even if it is repeated. */
static bool check_rows(struct yk_import *import, struct yk_placements *placements,
                       struct yk_refusal *why)
{
    struct yk_setup_roster *roster = &import->roster;
    struct yk_probe *distinct = yk_array_new(roster->count, sizeof *distinct);
    struct yk_probe *by_row = yk_array_new(roster->count, sizeof *by_row);
    size_t count = 0;
    bool has_probed;

    for (size_t i = 0; i < roster->count; i++) {
        const struct yk_endpoint *address = &roster->rows[i].address;

        if (address->port != 0 && find_probe(distinct, count, address) == count) {
            distinct[count++].address = *address;
        }
    }
    has_probed = yk_appliance_probe_all(distinct, count, why);
    for (size_t i = 0; i < roster->count; i++) {
        by_row[i] = distinct[find_probe(distinct, count, &roster->rows[i].address)];
    }
    if (has_probed) {
        import->items = yk_array_new(roster->count, sizeof *import->items);
        import->changes = yk_array_new(roster->count, sizeof *import->changes);
        find_retired(import, placements);
        yk_import_check(import->items, roster, by_row, &import->inventory);
        yk_import_draft(import);
    }
    free(by_row);
    free(distinct);
    return has_probed;
}

static void refuse_placement(void *roster, const struct yk_placement *placement, const char *member,
                             const char *text)
{
    enum yk_field field = YK_FIELD_END - 1;

    while (field > YK_FIELD_ID && strcmp(yk_field_names[field], member) != 0) {
        field--;
    }
    yk_roster_refuse(roster, placement->owner, field, "%s", text);
}

static bool check_placements(struct yk_import *import, struct yk_placements *placements,
                             struct yk_refusal *why)
{
    for (size_t i = 0; i < import->roster.count; i++) {
        const struct yk_import_item *item = &import->items[i];
        const struct yk_id *source = yk_import_find_source(import->items, import->roster.count,
                                                           &import->inventory, item->channel);
        const char *shows = item->role == YK_ROLE_CONSUMER && source != NULL ? source->text : NULL;

        if (item->place != YK_IMPORT_INVALID && item->role != YK_ROLE_NONE) {
            yk_placements_add(placements,
                              (struct yk_placement){item->row->id.text, item->role, item->row->room,
                                                    item->row->number, item->row, shows});
        }
    }
    return yk_placements_check(placements, refuse_placement, &import->roster, why) ||
           import->roster.error_count > 0;
}

/* Prints all errors in the file, also if something else has stopped the checks. */
static bool prepare(struct yk_import *import, struct yk_placements *placements,
                    struct yk_refusal *why)
{
    const struct yk_setup_roster *roster = &import->roster;
    const char *file = yk_sheet_name(import->options->csv);
    bool is_checked = check_options(import->options, why) && read_roster(import, why) &&
                      survey(import, why) && check_rows(import, placements, why) &&
                      check_placements(import, placements, why);

    if (roster->error_count > 0) {
        yk_result_record(&roster->first);
    }
    for (size_t i = 0; i < roster->error_count; i++) {
        yk_print_error("%s: %s", file, roster->errors[i].text);
    }
    if (is_checked && roster->error_count > 0) {
        return yk_refuse(why, YK_EXIT_CONFIG, "%s: %zu error%s; nothing was changed", file,
                         roster->error_count, plural(roster->error_count));
    }
    return is_checked && yk_import_plan(import, why);
}

/* ---- changing the host */

static bool run_plan(struct yk_import *import, struct yk_refusal *why)
{
    struct yk_id *started = yk_array_new(import->roster.count, sizeof *started);
    int64_t since = yk_wall_now();
    size_t count = 0;
    bool good;

    for (size_t i = 0; i < import->roster.count; i++) {
        if (import->changes[i].is_started) {
            started[count++] = import->items[i].row->id;
        }
    }
    if (count > 0) {
        print_stage("starting", count, "node");
    }
    good = yk_plan_run(&import->plan, why) &&
           yk_survey_load_new_key(import->context, &import->plan, why) &&
           yk_await_online(import->context, started, count, since, why);
    for (size_t i = 0; good && i < import->roster.count; i++) {
        yk_import_marker_remove(import->items[i].row->id.text, YK_MARKER_NEW);
        yk_import_marker_remove(import->items[i].row->id.text, YK_MARKER_EDITED);
    }
    free(started);
    return good;
}

/* A name that was given in the web UI hides the one in the node file. It stays until the
 * spreadsheet has a new name for that node. */
static void update_given_name(const struct yk_import *import,
                              const struct yk_placements *placements, size_t i)
{
    const struct yk_import_item *item = &import->items[i];
    const char *id = item->row->id.text,
               *listed = yk_placements_name_of(placements, id, item->role);
    const struct yk_peer *peer =
        yk_peers_find(&import->context->observer->site.peers, &item->row->id);
    const char *configured = item->node->name[0] != '\0' ? item->node->name : id;
    bool is_set = peer != NULL && yk_setting_in(peer->settings.has_value, YK_SETTING_NAME);
    /* After an interrupted import, a difference may only mean that the file was not read yet. */
    bool may_differ = import->changes[i].was_renamed && peer != NULL;
    struct yk_refusal why;

    if (listed != NULL && (is_set || (!may_differ && strcmp(listed, configured) != 0))) {
        if (!yk_placement_put(id, item->role, json_pack("{s:s}", "name", item->row->name), &why)) {
            yk_print_error("warning: %s keeps the name \"%s\": %s", id, listed, why.text);
        }
    } else if (is_set) {
        yk_print_error("warning: %s keeps the name that was set for it; run \"yoke set %s name=\" "
                       "to use the one in the file",
                       id, id);
    }
}

static bool update_control(const struct yk_import *import, const struct yk_placements *placements)
{
    struct yk_refusal why;

    if (!yk_placements_save(placements, &why)) {
        yk_print_error("rooms and numbers were not applied: %s; run this command again", why.text);
        return false;
    }
    for (size_t i = 0; i < import->roster.count; i++) {
        const struct yk_import_change *change = &import->changes[i];
        const struct yk_import_item *item = &import->items[i];

        if (item->place == YK_IMPORT_LOCAL && item->row->name[0] != '\0' &&
            (change->changes_name || change->was_renamed)) {
            update_given_name(import, placements, i);
            yk_import_marker_remove(item->row->id.text, YK_MARKER_RENAMED);
        }
    }
    return true;
}

/* ---- the report */

static void report_added(const struct yk_import_item *item, const struct yk_import_change *change,
                         bool is_dry_run)
{
    char detail[2 * YK_ID_MAX] = "";

    if (item->role == YK_ROLE_PRODUCER) {
        snprintf(detail, sizeof detail, ", channel %d", item->channel);
    } else if (change->pairing.producer.size > 0) {
        snprintf(detail, sizeof detail, ", showing %s", change->pairing.producer.text);
    } else if (item->channel != YK_NO_CHANNEL) {
        yk_adopt_warn_unknown(item->row->id.text, item->channel,
                              item->row->mode == YK_JAP_FLEXIBLE);
    }
    yk_print(stdout, "%s: %s%s%s%s, %s at %s%s", is_dry_run ? "would add" : "added",
             item->row->id.text, item->row->name[0] != '\0' ? " \"" : "", item->row->name,
             item->row->name[0] != '\0' ? "\"" : "", yk_appliance_role_word(item->role),
             YK_ADDRESS_TEXT(&item->row->address), detail);
}

static void report_updated(const struct yk_import_item *item, const struct yk_import_change *change,
                           bool is_dry_run)
{
    char line[YK_REFUSAL_MAX];

    snprintf(line, sizeof line, "%s: %s", is_dry_run ? "would update" : "updated",
             item->row->id.text);
    if (change->changes_name) {
        yk_append(line, sizeof line, ", ", "name \"%s\"", item->row->name);
    }
    if (change->changes_address) {
        yk_append(line, sizeof line, ", ", "host %s", YK_ADDRESS_TEXT(&item->row->address));
    }
    if (change->changes_device) {
        yk_append(line, sizeof line, ", ", "new device%s%s",
                  yk_mac_is_set(item->device.mac) ? " " : "", YK_MAC_TEXT(item->device.mac));
    }
    if (change->changes_channel) {
        yk_append(line, sizeof line, ", ", "channel %d", item->channel);
    }
    if (change->changes_mode) {
        yk_append(line, sizeof line, ", ", "switching %s", yk_jap_mode_name(item->row->mode));
    }
    if (change->changes_preview) {
        yk_append(line, sizeof line, ", ", "preview enabled");
    }
    if (change->changes_walls) {
        yk_append(line, sizeof line, ", ", "video walls %s",
                  item->row->has_walls ? "enabled" : "disabled");
    }
    if (change->was_edited) {
        yk_append(line, sizeof line, ", ", "the changes of an interrupted import");
    }
    yk_print(stdout, "%s", line);
}

static void report_rows(const struct yk_import *import)
{
    bool is_dry_run = import->options->dry_run;
    size_t added = 0, updated = 0;

    for (size_t i = 0; i < import->roster.count; i++) {
        const struct yk_import_item *item = &import->items[i];

        if (import->changes[i].needs_state) {
            report_added(item, &import->changes[i], is_dry_run);
            added++;
        } else if (yk_import_updates(&import->changes[i])) {
            report_updated(item, &import->changes[i], is_dry_run);
            updated++;
        } else if (item->place == YK_IMPORT_ELSEWHERE) {
            yk_print(stdout, "on another host: %s; only its room and number apply",
                     YK_KNOWN_LABEL(item->node));
        }
    }
    yk_import_report_retuning(import);
    yk_print(stdout,
             is_dry_run ? "dry run: %zu to add, %zu to update, %zu unchanged"
                        : "%zu added, %zu updated, %zu unchanged",
             added, updated, import->roster.count - added - updated);
}

static void report_placements(const struct yk_import *import,
                              const struct yk_placements *placements)
{
    const json_t *also;
    size_t i;

    if (import->options->dry_run) {
        yk_placements_preview(placements);
    }
    json_array_foreach (placements->also_offered, i, also) {
        yk_print(stdout, "also available: %s, in the room \"%s\", where a receiver shows it",
                 yk_client_text(also, "source", ""), yk_client_text(also, "room", ""));
    }
    if (placements->count > 0 && placements->state == NULL) {
        yk_print_error("warning: rooms and numbers %s applied, because no control server runs "
                       "on this host; run this command again on its host, or after starting it",
                       import->options->dry_run ? "would not be" : "were not");
    } else if (placements->count > 0) {
        yk_print(stdout, "control server: %s room and number of %zu appliance%s",
                 import->options->dry_run ? "would set" : "set", placements->count,
                 plural(placements->count));
    }
}

static void explain_missing_rooms(const struct yk_import *import)
{
    json_t *sources = json_array();

    for (size_t i = 0; i < import->roster.count; i++) {
        const struct yk_import_item *item = &import->items[i];

        if (item->role == YK_ROLE_PRODUCER && item->place == YK_IMPORT_NEW &&
            item->row->room[0] == '\0') {
            json_array_append_new(
                sources, json_pack("{s:s, s:s}", "id", item->row->id.text, "role", "source"));
        }
    }
    if (json_array_size(sources) > 0 && !yk_plan_begins_site(&import->plan)) {
        yk_offer_note_print(json_incref(sources), "a new transmitter");
    }
    json_decref(sources);
}

static void print_next(const struct yk_import *import)
{
    bool is_folder_named = false;

    for (size_t i = 0; i < import->roster.count; i++) {
        const struct yk_import_change *change = &import->changes[i];
        const struct yk_known_node *node = import->items[i].node;
        bool is_in_folder = node == NULL || node->is_in_folder;

        if (change->needs_start && !change->is_started && !(is_in_folder && is_folder_named)) {
            yk_print(stdout, "next, start or restart: yoke agent --config %s",
                     is_in_folder ? YK_APPLIANCE_FOLDER "/" : change->file.path);
            is_folder_named = is_folder_named || is_in_folder;
        }
    }
}

static int run_import(struct yk_import *import, struct yk_placements *placements)
{
    bool is_dry_run = import->options->dry_run;
    struct yk_refusal why;

    if (!prepare(import, placements, &why) || (!is_dry_run && !run_plan(import, &why))) {
        yk_result_refuse(&why);
        yk_plan_undo(&import->plan);
        return (int)why.exit;
    }
    if (!is_dry_run && yk_plan_begins_site(&import->plan)) {
        yk_print(stdout, "new site: key %s, %s", import->plan.site.fingerprint,
                 yk_access_network(&import->plan.site.network));
    }
    report_rows(import);
    if (!is_dry_run) {
        yk_adopt_waiting(import->context);
        print_next(import);
        if (!update_control(import, placements)) {
            return YK_EXIT_NOT_YET;
        }
    }
    report_placements(import, placements);
    explain_missing_rooms(import);
    return YK_EXIT_OK;
}

int yk_import(const struct yk_options *options)
{
    struct yk_import import = {.options = options, .site = json_object()};
    struct yk_placements placements = {0};
    int status;

    yk_guard_process();
    status = run_import(&import, &placements);
    for (size_t i = 0; import.changes != NULL && i < import.roster.count; i++) {
        yk_node_file_free(&import.changes[i].file);
    }
    free(import.changes);
    free(import.items);
    yk_placements_free(&placements);
    yk_plan_free(&import.plan);
    yk_inventory_free(&import.inventory);
    yk_roster_free(&import.roster);
    if (import.context != NULL) {
        yk_context_close(import.context);
    }
    json_decref(import.site);
    return status;
}
