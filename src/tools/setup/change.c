/* change: applies options of "yoke add" to an existing node, and restarts or reloads it. The one
 * step that replaces the node's file decides whether a power cut leaves the old node or the new one. */
#include <string.h>

#include "base/source_label.h"
#include "command/print.h"
#include "command/result.h"
#include "config/config_site.h"
#include "config/folder.h"
#include "config/guard.h"
#include "media/encoder_config.h"
#include "setup/await.h"
#include "setup/desk_options.h"
#include "setup/input_file.h"
#include "setup/inventory.h"
#include "setup/memory.h"
#include "setup/node_file.h"
#include "setup/option_list.h"
#include "setup/placement.h"
#include "setup/power.h"
#include "setup/setup.h"
#include "setup/show_link.h"
#include "setup/source.h"
#include "setup/source_encryption.h"
#include "setup/survey.h"
#include "setup/switcher.h"
#include "setup/usb_host.h"

#define RELOAD "systemctl daemon-reload"

struct changing {
    const struct yk_options *options;
    struct yk_setup_node_file file; /* owns the draft's document */
    struct yk_draft draft;
    struct yk_id input; /* is changed instead of the screen that was named, unless it is "none" */
    struct yk_config config; /* the draft, as its agent will read it */
    struct yk_context *context;
    struct yk_placements room;
    struct yk_plan plan;    /* empty: nothing changes */
    struct yk_plan cleanup; /* cannot be undone, so it runs after the node has come online */
    bool is_edited;         /* the file changes */
    bool is_only_renamed;   /* which needs no restart */
    bool leaves_player;     /* it needs a restart, but systemd does not run it */
    bool is_managed;        /* systemd restarts the node */
};

/* A desk's list and hotkey are in its input node. One command changes one file. */
static bool choose_node(struct changing *changing, struct yk_refusal *why)
{
    struct yk_draft *draft = &changing->draft;
    struct yk_options others = *changing->options;

    if (others.computers == NULL && !yk_option_is_reset(&others, "--computers") &&
        others.hotkey == NULL && !yk_option_is_reset(&others, "--hotkey")) {
        return true;
    }
    if (!yk_input_file_find(&changing->input, draft->id, why)) {
        return false;
    }
    if (changing->input.size == 0) {
        return true;
    }
    draft->id = changing->input.text;
    others.computers = others.hotkey = NULL;
    return (yk_draft_first_option(&others) == NULL && !yk_option_is_reset(&others, "--name")) ||
           yk_refuse(
               why, YK_EXIT_USAGE,
               "--computers and --hotkey cannot be combined with other options; use two commands");
}

static bool open_node(struct changing *changing, struct yk_refusal *why)
{
    struct yk_draft *draft = &changing->draft;

    snprintf(draft->file, sizeof draft->file, YK_APPLIANCE_FOLDER "/%s.json", draft->id);
    draft->is_imported = yk_file_is_there(draft->file);
    if (!draft->is_imported) {
        snprintf(draft->file, sizeof draft->file, YK_SITE_FOLDER "/%s.json", draft->id);
    }
    if (!yk_file_is_there(draft->file)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: no such node on this host; give its ID, and run the command on the "
                         "node's host (see \"yoke list\")",
                         draft->id);
    }
    if (!yk_node_file_open(&changing->file, draft->file, why)) {
        return false;
    }
    draft->document = changing->file.document;
    draft->before = json_deep_copy(draft->document);
    yk_config_resolve_paths(draft->file, draft->before, NULL);
    changing->context = yk_context_open(&(struct yk_options){.config = draft->file}, why);
    return changing->context != NULL;
}

static bool differs(const json_t *before, const json_t *after, const char *member)
{
    before = json_object_get(before, member);
    after = json_object_get(after, member);
    return before != after && !json_equal(before, after);
}

static bool differs_only_in_name(const json_t *before, json_t *after)
{
    json_t *renamed = json_deep_copy(before);

    json_object_set(renamed, "node", json_object_get(after, "node")); /* its other members stay */

    bool is_equal = json_equal(renamed, after);

    json_decref(renamed);
    return is_equal && differs(before, after, "node");
}

static bool check_draft(struct changing *changing, struct yk_refusal *why)
{
    struct yk_draft announced = changing->draft;
    json_t *after = json_deep_copy(announced.document);
    const struct yk_options *options = changing->options;
    bool concerns_site = options->name != NULL || options->stream != NULL ||
                         announced.needs_group || options->computers != NULL ||
                         options->system != NULL || options->output != NULL ||
                         (announced.source == NULL && differs(announced.before, after, "media"));

    yk_config_resolve_paths(announced.file, after, NULL);
    changing->is_edited = !json_equal(announced.before, after);
    changing->is_only_renamed = differs_only_in_name(announced.before, after);
    if (!yk_config_parse(&changing->config, after, announced.file, YK_SITE_FILE, why) ||
        !yk_context_join(changing->context, why)) {
        return false;
    }
    announced.id = changing->config.id.text; /* "node.id" may differ from the file's name */
    if (concerns_site) {
        yk_survey_learn(changing->context);
        yk_desk_warn_unknown(&announced, &changing->context->observer->site.peers);
    }
    return !concerns_site ||
           (yk_switcher_check_site(&announced, &changing->context->observer->site.peers, why) &&
            yk_survey_fit(changing->context, &announced, why));
}

/* The drop-in of an external player already allows all devices. */
static bool needs_cec(const json_t *document)
{
    const char *type =
        json_string_value(json_object_get(json_object_get(document, "display"), "type"));

    return type != NULL && strcmp(type, "cec") == 0 &&
           json_object_get(json_object_get(document, "driver"), "command") == NULL;
}

static char *label_of(const json_t *document)
{
    struct yk_encoder_settings input = {0};
    json_t *label = json_copy(json_object_get(document, "node")); /* has the name */
    char *text = yk_checked(calloc(1, YK_SOURCE_LABEL_MAX));

    yk_encoder_config_read(&input, json_object_get(document, "driver"), &(struct yk_refusal){0});
    yk_encoder_settings_set_defaults(&input);
    json_object_set_new(label, "seconds", json_integer(input.seconds));
    json_dumpb(label, text, YK_SOURCE_LABEL_MAX - sizeof "\n", JSON_COMPACT);
    json_decref(label);
    return strcat(text, "\n");
}

/* The label is not read: a box's network service can write in its folder. */
static void plan_label(struct yk_plan *plan, const struct yk_draft *draft)
{
    char path[YK_PATH_MAX], *text = label_of(draft->document);

    snprintf(path, sizeof path, YK_CONTENT_FOLDER "/%s" YK_SOURCE_LABEL, draft->id);
    if (yk_file_is_there(path)) {
        yk_plan_add(plan, YK_STEP_EDIT, text, "%s", path)->before = label_of(draft->before);
    }
    free(text);
}

static void plan_file(struct changing *changing)
{
    const struct yk_draft *draft = &changing->draft;
    struct stat facts;

    if (yk_source_kind_has_url(draft->source)) {
        if ((changing->options->from != NULL || changing->options->token) &&
            lstat(draft->file, &facts) == 0 && S_ISREG(facts.st_mode) &&
            (facts.st_mode & S_IROTH) != 0) {
            yk_plan_add(&changing->plan, YK_STEP_PROTECT, "", "%s", draft->file)->facts = facts;
        }
        if (changing->options->dry_run) {
            yk_source_redact_url(draft->driver);
        }
    }
    yk_power_plan(&changing->plan, draft);
    yk_node_file_save(&changing->file, &changing->plan);
    plan_label(&changing->plan, draft);
    if (differs(draft->before, draft->document, "display")) {
        yk_power_plan_removal(&changing->cleanup, draft->id,
                              json_object_get(draft->document, "display"));
    }
}

/* Plans the file between the two phases of its drop-ins. False if nothing changes. */
static bool plan_files(struct changing *changing)
{
    struct yk_draft *draft = &changing->draft;
    struct yk_plan *plan = &changing->plan;
    struct yk_service before = {.drop_in = draft->service.module != NULL ? draft->service.drop_in
                                           : yk_source_before(draft) != NULL ? "stream"
                                                                             : NULL,
                                .has_cec = needs_cec(draft->before)};
    bool has_units = !changing->options->no_service && yk_has_systemd(), reloads = false;

    draft->service.has_cec = needs_cec(draft->document);
    if (has_units) {
        yk_plan_add(plan, YK_STEP_ON_UNDO, "", RELOAD);
        reloads = yk_service_change(plan, draft->id, &before, &draft->service, YK_SERVICE_GRANT);
    }
    if (changing->is_edited) {
        plan_file(changing);
    }
    if (changing->options->command != NULL && yk_switcher_plan_program(plan, draft)) {
        changing->is_edited = true;
        changing->is_only_renamed = false;
    }
    reloads |= has_units &&
               yk_service_change(plan, draft->id, &before, &draft->service, YK_SERVICE_REVOKE);
    if (reloads) {
        yk_plan_add(plan, YK_STEP_RUN, "", RELOAD);
        changing->is_only_renamed = false;
    }
    return reloads || changing->is_edited;
}

static void make_plan(struct changing *changing)
{
    const struct yk_draft *draft = &changing->draft;
    char units[2][YK_UNIT_MAX];
    size_t count;
    bool concerns_player =
        draft->service.has_screen &&
        (draft->service.sets_display ||
         differs(json_object_get(draft->before, "driver"), draft->driver, "audio_output"));

    changing->is_managed =
        !changing->options->no_service && yk_service_find_unit(units[0], draft->file);
    snprintf(units[1], sizeof units[1], "yoke-screen@%s.service", draft->id);
    count = !changing->is_managed                                     ? 0
            : concerns_player && yk_service_is_unit_enabled(units[1]) ? 2
                                                                      : 1;
    changing->leaves_player = concerns_player && count < 2;
    for (size_t i = 0; i < count; i++) {
        yk_service_begin_change(&changing->plan, units[i]);
    }
    if (!plan_files(changing)) {
        yk_plan_free(&changing->plan);
        return;
    }
    if (count > 0 && changing->is_only_renamed) { /* reports a stopped unit that cannot start */
        yk_service_end_change(&changing->plan, units[0], "start");
    }
    while (count > 0) {
        /* A reload's check fails for a lost state file, so await_name decides instead. */
        yk_service_end_change(&changing->plan, units[--count],
                              changing->is_only_renamed ? "reload-or-restart --no-block"
                                                        : "restart");
    }
}

static bool check_encryption(struct changing *changing, struct yk_refusal *why)
{
    const struct yk_access *access = &changing->context->access;

    if (!yk_draft_check_key(&changing->draft, changing->options, !access->open, why)) {
        return false;
    }
    yk_source_warn_encrypted(&changing->draft, changing->options, !access->open);
    return yk_usb_host_fit(&changing->draft, changing->options, &access->network, !access->open,
                           why);
}

static bool prepare(struct changing *changing, struct yk_refusal *why)
{
    const struct yk_options *options = changing->options;
    struct yk_draft *draft = &changing->draft;

    if (options->reset == NULL && yk_draft_first_option(options) == NULL) {
        return yk_refuse(why, YK_EXIT_USAGE, "change: no option to change; see yoke change --help");
    }
    return yk_service_check_id(draft->id, why) &&
           yk_survey_check_host(&(struct yk_options){.no_service = true}, why) &&
           yk_inventory_lock(why) && choose_node(changing, why) && open_node(changing, why) &&
           yk_draft_change(draft, options, why) && yk_power_draft(draft, options, why) &&
           check_encryption(changing, why) && check_draft(changing, why) &&
           yk_placements_check_room(&changing->room, &changing->config, draft->room, why);
}

/* systemctl does not wait for a reload. A name that was set hides the configured one. */
static bool await_name(struct changing *changing, struct yk_refusal *why)
{
    const struct yk_config *config = &changing->config;
    const struct yk_peer *peer =
        yk_peers_find(&changing->context->observer->site.peers, &config->id);
    yk_time until = yk_now() + YK_ONLINE_LIMIT;

    while (!yk_setting_in(peer->settings.has_value, YK_SETTING_NAME) &&
           !yk_slice_equal(yk_peer_text(peer).name, yk_slice_of(config->name))) {
        if (yk_now() >= until) {
            return yk_refuse(why, YK_EXIT_UNANSWERED,
                             "%s: did not accept the name, so the change was rolled back; see "
                             "\"journalctl -u yoke-agent@%s\"",
                             config->id.text, changing->draft.id);
        }
        yk_context_listen(changing->context, until, NULL, NULL);
    }
    return true;
}

static int report_running(struct changing *changing)
{
    struct yk_peers *peers = &changing->context->observer->site.peers;
    const struct yk_peer *peer = yk_peers_find(peers, &changing->config.id);
    yk_time until = yk_now() + YK_ONLINE_LIMIT;
    struct yk_refusal ignored;

    while (yk_await_is_starting(peer) && yk_now() < until && yk_plan_may_go_on(&ignored)) {
        yk_context_listen(changing->context, until, NULL, NULL);
    }
    if (changing->options->name != NULL &&
        yk_setting_in(peer->settings.has_value, YK_SETTING_NAME)) {
        yk_print_error("warning: the node keeps the name that was set for it; run \"yoke set %s "
                       "name=\" to use this one",
                       changing->config.id.text);
    }
    return yk_await_report(changing->context, peer, "changed", peer->pairing.producer.size > 0);
}

static int apply(struct changing *changing)
{
    int64_t since = yk_wall_now();
    struct yk_refusal why;
    int status = YK_EXIT_OK;

    yk_peers_pin(&changing->context->observer->site.peers, &changing->config.id);
    if (changing->plan.count == 0) {
        yk_print(stdout, "unchanged: the configuration of %s", changing->draft.id);
        return yk_placements_save_room(&changing->room) ? status : YK_EXIT_NOT_YET;
    }
    if (!yk_plan_run(&changing->plan, &why) ||
        (changing->is_managed &&
         (!yk_await_online(changing->context, &changing->config.id, 1, since, &why) ||
          (changing->is_only_renamed && !await_name(changing, &why))))) {
        yk_plan_undo(&changing->plan);
        return yk_result_refuse(&why);
    }
    changing->cleanup.must_finish = true;
    if (!yk_plan_run(&changing->cleanup, &why)) {
        yk_print_error("warning: %s", why.text);
    }
    if (changing->is_managed) {
        status = report_running(changing);
    } else {
        yk_print(stdout, "changed: %s (not restarted)", changing->draft.id);
        yk_print(stdout, "next, start or restart: yoke agent --config %s",
                 yk_draft_agent_config(&changing->draft));
        if (differs(json_object_get(changing->draft.before, "driver"), changing->draft.driver,
                    "link_sha256")) {
            yk_print_error(
                "warning: the old link works until the agent restarts, and the new one does not");
        }
    }
    yk_show_link(&changing->draft, &changing->config.network, changing->options->json);
    yk_source_explain_presenting(&changing->draft);
    if (changing->leaves_player) {
        yk_print(stdout, "next: restart its player with a new copy of %s", changing->draft.file);
    }
    return yk_placements_save_room(&changing->room) ? status : YK_EXIT_NOT_YET;
}

int yk_change(const struct yk_options *options)
{
    static struct changing changing; /* too large for the stack; this function runs once */
    struct yk_refusal why;
    int status = YK_EXIT_OK;

    yk_guard_process();
    changing.options = options;
    changing.draft.id = options->words[0];
    if (!prepare(&changing, &why)) {
        status = yk_result_refuse(&why);
    } else if (options->dry_run) {
        make_plan(&changing);
        yk_plan_print(&changing.plan);
        yk_plan_print(&changing.cleanup);
    } else {
        make_plan(&changing);
        status = apply(&changing);
    }
    yk_config_fini(&changing.config);
    yk_placements_free(&changing.room);
    yk_plan_free(&changing.plan);
    yk_plan_free(&changing.cleanup);
    yk_node_file_free(&changing.file);
    json_decref(changing.draft.before);
    if (changing.context != NULL) {
        yk_context_close(changing.context);
    }
    return status;
}
