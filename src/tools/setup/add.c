/* add: drafts a node, surveys the site, plans the changes of this host, makes them, and listens for
 * the node. */
#include <stdlib.h>
#include <string.h>

#include "base/module.h"
#include "base/redact.h"
#include "command/print.h"
#include "command/result.h"
#include "config/folder.h"
#include "config/guard.h"
#include "diagnosis/decoding.h"
#include "drivers/input/devices.h"
#include "media/jap.h"
#include "media/protocol.h"
#include "setup/address.h"
#include "setup/adopt.h"
#include "setup/await.h"
#include "setup/desk.h"
#include "setup/desk_options.h"
#include "setup/node_file.h"
#include "setup/offer_note.h"
#include "setup/own_size.h"
#include "setup/placement.h"
#include "setup/power.h"
#include "setup/setup.h"
#include "setup/show_link.h"
#include "setup/source.h"
#include "setup/source_encryption.h"
#include "setup/survey.h"
#include "setup/switcher.h"
#include "setup/usb_host.h"

#define FILE_TEXT_MAX (2 * YK_PATH_MAX)
#define ALLOW_ENCODER "xhost +si:localuser:yoke"

struct new_node {
    struct yk_draft draft;
    struct yk_config config;    /* the draft, as its agent will read it */
    const struct yk_peer *peer; /* once it is heard */
};

struct adding {
    const struct yk_options *options;
    struct new_node node;
    struct new_node video; /* the screen or source of a desk or computer, if that is new too */
    struct yk_plan plan;
    struct yk_context *context;
    struct yk_pairing pairing; /* what a receiver shows already */
    struct yk_placements room;
};

static bool has_video(const struct adding *adding)
{
    return adding->video.draft.document != NULL;
}

/* ---- before anything is changed */

static bool check_draft(struct new_node *node, struct yk_refusal *why)
{
    struct yk_config *config = &node->config;

    if (!yk_config_parse(config, json_deep_copy(node->draft.document), node->draft.file,
                         YK_SITE_FILE, why)) {
        return false;
    }
    if (yk_file_is_there(config->state_file)) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE, "%s: " YK_DRAFT_STATE_EXISTS,
                         config->state_file);
    }
    return true;
}

static bool check_address(const struct yk_draft *draft, const struct yk_inventory *inventory,
                          struct yk_refusal *why)
{
    const struct yk_endpoint *address = &draft->appliance.address;
    const struct yk_known_node *holder = yk_inventory_find_address(inventory, address);

    if (holder != NULL && holder->is_offline && strcmp(holder->id.text, draft->id) != 0) {
        yk_known_node_warn_offline(holder);
    }
    return holder == NULL || holder->is_offline ||
           yk_refuse(
               why, YK_EXIT_CANNOT_MAKE,
               "--host: %s already belongs to %s; check the address, or remove that node first",
               YK_ADDRESS_TEXT(address), YK_KNOWN_LABEL(holder));
}

static bool check_identity(const struct yk_probe *device, const struct yk_inventory *inventory,
                           struct yk_refusal *why)
{
    const struct yk_known_node *owner = yk_inventory_find_mac(inventory, device->parsed_mac);

    return owner == NULL || owner->is_offline ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "--host: the device at %s belongs to %s; if it has moved, run \"yoke replace "
                     "%s --host %s\" on that node's host",
                     YK_ADDRESS_TEXT(&device->address), YK_KNOWN_LABEL(owner), owner->id.text,
                     YK_ADDRESS_TEXT(&device->address));
}

/* A receiver adopts the transmitter on its channel; a transmitter must be alone on its own. */
static bool check_channel(struct adding *adding, const struct yk_inventory *inventory,
                          struct yk_refusal *why)
{
    const struct yk_probe *device = &adding->node.draft.appliance;
    const struct yk_known_node *source = yk_inventory_find_channel(inventory, device->channel);
    struct yk_id id;

    if (source == NULL) {
        return true;
    }
    if (device->role == YK_ROLE_CONSUMER) {
        yk_id_parse(&id, yk_slice_of(adding->node.draft.id));
        return yk_adopt_pairing(&adding->pairing, adding->context, &id, &source->id, why);
    }
    return source->is_offline ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "%s: already uses channel %d; change one transmitter in its web interface, or "
                     "if this one replaces it, run \"yoke replace %s --host %s\"",
                     YK_KNOWN_LABEL(source), device->channel, source->id.text,
                     YK_ADDRESS_TEXT(&device->address));
}

static bool check_appliance(struct adding *adding, struct yk_refusal *why)
{
    struct yk_inventory inventory = {0};
    bool good = adding->node.draft.appliance.role == YK_ROLE_NONE ||
                (yk_inventory_lock(why) &&
                 yk_inventory_load(&inventory, &adding->context->observer->site.peers, why) &&
                 check_address(&adding->node.draft, &inventory, why) &&
                 check_identity(&adding->node.draft.appliance, &inventory, why) &&
                 check_channel(adding, &inventory, why));

    yk_inventory_free(&inventory);
    return good;
}

static bool has_key(const struct adding *adding)
{
    return !adding->context->access.open || yk_plan_begins_site(&adding->plan);
}

static bool check_key_and_usb(struct adding *adding, struct yk_refusal *why)
{
    return yk_draft_check_key(&adding->node.draft, adding->options, has_key(adding), why) &&
           yk_usb_host_fit(&adding->node.draft, adding->options, &adding->context->access.network,
                           has_key(adding), why);
}

static void warn_of_encryption(const struct adding *adding)
{
    yk_usb_host_warn_plain(&adding->node.draft);
    yk_source_warn_encrypted(has_video(adding) ? &adding->video.draft : &adding->node.draft,
                             adding->options, has_key(adding));
}

static bool make_plan(struct adding *adding, const struct new_node *node, struct yk_refusal *why)
{
    const struct yk_draft *draft = &node->draft;
    char text[FILE_TEXT_MAX];
    /* What a device calls itself must not control the terminal. */
    size_t flags = YK_NODE_FILE_DUMP | (adding->options->dry_run ? JSON_ENSURE_ASCII : 0);
    bool has_url = yk_source_kind_has_url(draft->source);
    size_t size;

    if (has_url && adding->options->dry_run &&
        (draft->source->type == YK_SOURCE_PAGE ||
         yk_may_hold_password(json_string_value(json_object_get(draft->driver, "source"))))) {
        yk_source_redact_url(draft->driver);
    }
    size = json_dumpb(draft->document, text, sizeof text, flags);
    if (size == 0 || size + sizeof "\n" > sizeof text) {
        return yk_refuse(why, YK_EXIT_USAGE, "add: the values are too long; shorten them");
    }
    strcpy(text + size, "\n");
    if (draft->is_imported && !adding->options->no_service) {
        yk_service_begin_change(&adding->plan, YK_APPLIANCE_UNIT);
    }
    if (draft->is_imported && !yk_file_is_there(YK_APPLIANCE_FOLDER)) {
        yk_plan_add(&adding->plan, YK_STEP_SUBFOLDER, "", YK_APPLIANCE_FOLDER);
    }
    yk_power_plan(&adding->plan, draft);
    yk_plan_add(&adding->plan, has_url ? YK_STEP_SECRET : YK_STEP_FILE, text, "%s", draft->file);
    yk_plan_add(&adding->plan, YK_STEP_STATE, draft->file, "%s", node->config.state_file)->pairing =
        adding->pairing;
    if (draft->appliance.role != YK_ROLE_NONE) {
        yk_plan_add_record(&adding->plan, draft->id, node->config.state_file,
                           (struct yk_identity){draft->appliance.role, draft->appliance.parsed_mac},
                           NULL);
    }
    if (adding->options->no_service) {
        return true;
    }
    if (!draft->is_imported) {
        yk_service_add(&adding->plan, draft->id, &draft->service);
        return true;
    }
    yk_service_enable_folder(&adding->plan);
    yk_service_end_change(&adding->plan, YK_APPLIANCE_UNIT, "reload-or-restart");
    return yk_service_check_folder_unit(why);
}

static bool plan_node(struct adding *adding, struct new_node *node, struct yk_refusal *why)
{
    return yk_switcher_check_site(&node->draft, &adding->context->observer->site.peers, why) &&
           yk_survey_fit(adding->context, &node->draft, why) && check_draft(node, why) &&
           make_plan(adding, node, why);
}

static bool plan_video(struct adding *adding, struct yk_refusal *why)
{
    if (adding->node.draft.video_id.size == 0) {
        return true;
    }
    if (!yk_desk_complete(&adding->node.draft, &adding->video.draft,
                          &adding->context->observer->site.peers, adding->options, why)) {
        return false;
    }
    if (!has_video(adding) && adding->node.draft.kind == YK_ADD_COMPUTER) {
        yk_source_plan_computer(&adding->plan, adding->node.draft.video_id.text, true,
                                adding->options->no_service);
    }
    return !has_video(adding) || plan_node(adding, &adding->video, why);
}

/* Comes before the agent starts, because this terminal may then lose its keyboard. */
static void warn_of_desk(const struct adding *adding)
{
    const struct yk_input_inventory found =
        yk_input_devices_survey(&(struct yk_input_desk_settings){0});

    if (found.pointers[0] != '\0') {
        yk_print_error("warning: %s", found.pointers);
    }
    yk_desk_warn_unknown(&adding->node.draft, &adding->context->observer->site.peers);
    yk_print_error("warning: the desk takes over all keyboards and mice of this host; to get them "
                   "back, run \"yoke remove %s\" over SSH",
                   adding->node.draft.id);
}

static bool prepare(struct adding *adding, struct yk_refusal *why)
{
    if (!yk_survey_check_host(adding->options, why) ||
        !yk_draft_make(&adding->node.draft, adding->options, why)) {
        return false;
    }
    if (adding->node.draft.video_id.size == 0 &&
        !yk_power_draft(&adding->node.draft, adding->options, why)) {
        return false;
    }
    if (!adding->options->no_service && !yk_service_check_units(&adding->node.draft.service, why)) {
        return false;
    }
    adding->context =
        yk_survey_open(adding->node.draft.document, &adding->plan, adding->options, why);
    return adding->context != NULL && check_key_and_usb(adding, why) &&
           yk_survey_site(adding->context, why) && check_appliance(adding, why) &&
           plan_video(adding, why) && plan_node(adding, &adding->node, why) &&
           yk_placements_check_room(
               &adding->room, has_video(adding) ? &adding->video.config : &adding->node.config,
               adding->node.draft.room, why);
}

/* ---- afterwards */

static void on_frame(void *owner, const struct yk_frame *frame, yk_time now)
{
    struct adding *adding = owner;
    struct new_node *node =
        yk_id_equal(&frame->origin, &adding->video.config.id) ? &adding->video : &adding->node;

    (void)now;
    if (frame->type == YK_TYPE_ANN && yk_id_equal(&frame->origin, &node->config.id)) {
        node->peer = yk_peers_find(&adding->context->observer->site.peers, &frame->origin);
    }
}

static bool wait_for_node(struct adding *adding, const struct new_node *node,
                          struct yk_refusal *why)
{
    yk_time until = yk_now() + YK_ONLINE_LIMIT;

    yk_progress("%s: started; waiting until it is ready", node->draft.id);
    while (yk_await_is_starting(node->peer) && yk_now() < until && yk_plan_may_go_on(why)) {
        yk_context_listen(adding->context, until, adding, on_frame);
    }
    return yk_plan_may_go_on(why) &&
           (node->peer != NULL ||
            yk_refuse(why, YK_EXIT_UNANSWERED, "%s: did not come online and was removed; %s",
                      node->draft.id, yk_await_explain(adding->context, &node->config.id)));
}

static bool wait_for_nodes(struct adding *adding, struct yk_refusal *why)
{
    yk_peers_pin(&adding->context->observer->site.peers, &adding->node.config.id);
    return wait_for_node(adding, &adding->node, why) &&
           (!has_video(adding) || wait_for_node(adding, &adding->video, why));
}

/* A USB source serves one port, which keeps its pairing while it is offline. */
static bool is_taken(const struct yk_peers *peers, const struct yk_peer *peer)
{
    const struct yk_peer *port = NULL;

    while (peer->kind == YK_KIND_USB && (port = yk_peers_next(peers, port)) != NULL) {
        if (yk_id_equal(&port->pairing.producer, &peer->entry.id)) {
            return true;
        }
    }
    return peer->pairing.producer.size != 0;
}

/* Returns the number of free nodes that suit a pairing, and the first one's ID if there is any. */
static size_t find_partners(const struct adding *adding, const char **first)
{
    const struct yk_peers *peers = &adding->context->observer->site.peers;
    const struct yk_peer *peer = NULL;
    size_t count = 0;

    while ((peer = yk_peers_next_live(peers, peer)) != NULL) {
        bool is_screen = peer->role == YK_ROLE_CONSUMER;

        if (peer->kind == adding->node.peer->kind && peer->role != adding->node.peer->role &&
            !is_taken(peers, peer) &&
            yk_can_decode(is_screen ? peer : adding->node.peer,
                          is_screen ? adding->node.peer : peer)) {
            *first = count++ == 0 ? peer->entry.id.text : *first;
        }
    }
    return count;
}

static void print_pairing(const struct adding *adding)
{
    const struct yk_draft *draft = &adding->node.draft;
    const char *partner = NULL;
    size_t count = find_partners(adding, &partner);
    bool is_usb = adding->node.peer->kind == YK_KIND_USB;
    /* Among several USB nodes, the user must choose: two suggestions could name the same one. */
    bool is_named = is_usb ? count == 1 : count > 0;

    if (adding->node.peer->role == YK_ROLE_CONSUMER) {
        yk_print(stdout, "next: yoke pair %s %s", draft->id, is_named ? partner : "SOURCE");
    } else if (is_usb && count == 0) {
        yk_print(stdout, "next, on the computer that will use it: yoke add usb-port ID");
    } else {
        yk_print(stdout, "next: yoke pair %s %s",
                 is_named ? partner
                 : is_usb ? "PORT"
                          : "SCREEN",
                 draft->id);
    }
}

/* Only printed: it is the user's choice. LightDM shows no login screen if its script fails. */
static void print_login_step(void)
{
    static const char step[] = "    %s: mkdir -p %s && (echo '%s'; echo '%s') >%s/50-yoke.conf";
    const char *lightdm = "/etc/lightdm/lightdm.conf.d", *sddm = "/etc/sddm.conf.d";

    yk_print(stdout, "optional, to show the login screen too, run one of these and reboot");
    yk_print(stdout, step, "LightDM", lightdm, "[Seat:*]",
             "display-setup-script=sh -c \"" ALLOW_ENCODER " || true\"", lightdm);
    yk_print(stdout, step, "SDDM", sddm, "[X11]", "DisplayCommand=/usr/bin/" ALLOW_ENCODER, sddm);
}

static void print_next(const struct adding *adding)
{
    const struct yk_draft *draft = &adding->node.draft;
    const struct yk_service *service =
        has_video(adding) ? &adding->video.draft.service : &draft->service;

    if (service->display != NULL && strcmp(service->display, YK_SCREEN_OWN_DISPLAY) != 0) {
        yk_print(
            stdout,
            "next, in a terminal of the desktop %s and in its autostart: xhost +si:localuser:%s",
            service->display, service->has_screen ? "yoke-screen" : "yoke");
    }
    if (yk_plan_begins_site(&adding->plan)) {
        yk_print(stdout, "next, for each other host: yoke invite");
    } else if (draft->kind == YK_ADD_DESK) {
        yk_print(stdout, "next, at the desk: hold %s and press 1",
                 adding->options->hotkey != NULL ? adding->options->hotkey : "Right Ctrl");
    } else if (draft->kind == YK_ADD_COMPUTER) {
        yk_print(stdout, "next, on a desk's host: yoke add desk ID --computers %s",
                 draft->video_id.text);
    } else {
        print_pairing(adding);
    }
}

static void print_next_without_service(const struct yk_draft *draft)
{
    const struct yk_service *service = &draft->service;
    char display[32] = "", gateway[YK_PATH_MAX];

    if (service->display != NULL) {
        snprintf(display, sizeof display, "DISPLAY=%s ", service->display);
    }
    if (service->module != NULL) {
        yk_print(stdout, "next, at each boot: modprobe %s", service->module);
    }
    if (service->has_gateway &&
        yk_module_path(gateway, sizeof gateway, "yoke-gateway", &(struct yk_refusal){0})) {
        yk_print(stdout,
                 "next, at each boot, once for all browser screens: %s (see \"man yoke-gateway\")",
                 gateway);
    }
    yk_print(stdout, "next, at each boot: %syoke agent --config %s",
             service->has_screen ? "" : display, yk_draft_agent_config(draft));
    if (service->has_screen) {
        yk_print(
            stdout,
            "next, at each boot: install -d -o USER /run/yoke-screen && cp %s /run/yoke-screen",
            draft->file);
        yk_print(stdout, "next, as that USER: %syoke screen --config /run/yoke-screen/%s.json",
                 display, draft->id);
    }
}

static void adopt_routes(struct adding *adding)
{
    const struct yk_draft *draft = &adding->node.draft;

    if (draft->appliance.role == YK_ROLE_PRODUCER) {
        yk_adopt_waiting(adding->context);
    } else if (adding->pairing.producer.size > 0) {
        yk_print(stdout, "adopted: %s is showing %s", draft->id, adding->pairing.producer.text);
    } else if (draft->appliance.role == YK_ROLE_CONSUMER) {
        const char *mode = adding->options->switching;

        yk_adopt_warn_unknown(draft->id, draft->appliance.channel,
                              mode != NULL && yk_jap_mode_of(mode) == YK_JAP_FLEXIBLE);
    }
}

static bool report(const struct adding *adding, const struct new_node *node)
{
    if (adding->options->no_service) {
        yk_print(stdout, "added: %s (not started)", node->draft.id);
        return true;
    }
    return yk_await_report(adding->context, node->peer, "added",
                           adding->pairing.producer.size > 0) == YK_EXIT_OK;
}

static void explain_missing_room(const struct adding *adding)
{
    const struct yk_draft *draft = &adding->node.draft;
    bool is_computer = draft->kind == YK_ADD_COMPUTER;
    bool is_source =
        adding->node.config.site.role == YK_ROLE_PRODUCER && draft->kind != YK_ADD_DESK;
    const char *id = is_computer ? draft->video_id.text : draft->id;

    if ((is_computer || is_source) && draft->room[0] == '\0' &&
        !yk_plan_begins_site(&adding->plan)) {
        yk_offer_note_print(json_pack("[{s:s, s:s}]", "id", id, "role", "source"), id);
    }
}

static int finish(struct adding *adding)
{
    bool works = !has_video(adding) || report(adding, &adding->video);

    works = report(adding, &adding->node) && works;
    yk_show_link(&adding->node.draft, &adding->context->access.network, adding->options->json);
    adopt_routes(adding);
    yk_source_suggest_auto(&adding->node.draft);
    explain_missing_room(adding);
    if (adding->options->no_service) {
        if (has_video(adding)) {
            print_next_without_service(&adding->video.draft);
        }
        print_next_without_service(&adding->node.draft);
    } else if (adding->pairing.producer.size == 0) {
        print_next(adding);
    }
    yk_source_explain_presenting(&adding->node.draft);
    if (adding->video.draft.source != NULL && adding->video.draft.source->needs_display) {
        print_login_step();
    }
    return yk_placements_save_room(&adding->room) && works ? YK_EXIT_OK : YK_EXIT_NOT_YET;
}

static int add(struct adding *adding)
{
    const struct yk_options *options = adding->options;
    struct yk_plan *plan = &adding->plan;
    struct yk_refusal why;
    bool good = prepare(adding, &why);

    if (good && adding->node.draft.kind == YK_ADD_DESK) {
        warn_of_desk(adding);
    }
    if (good && options->dry_run) {
        yk_plan_print(plan);
        warn_of_encryption(adding);
        return YK_EXIT_OK;
    }
    if (!good || !yk_plan_run(plan, &why) || !yk_survey_load_new_key(adding->context, plan, &why) ||
        (!options->no_service && !wait_for_nodes(adding, &why))) {
        yk_result_refuse(&why);
        yk_plan_undo(plan);
        return (int)why.exit;
    }
    if (yk_plan_begins_site(&adding->plan)) {
        yk_print(stdout, "new site: key %s, %s", plan->site.fingerprint,
                 yk_access_network(&plan->site.network));
    }
    warn_of_encryption(adding);
    return finish(adding);
}

int yk_add(const struct yk_options *options)
{
    static struct adding adding; /* too large for the stack; this function runs once */
    int status;

    yk_guard_process();
    adding.options = options;
    status = add(&adding);
    yk_config_fini(&adding.node.config);
    yk_config_fini(&adding.video.config);
    yk_placements_free(&adding.room);
    yk_plan_free(&adding.plan);
    if (adding.context != NULL) {
        yk_context_close(adding.context);
    }
    json_decref(adding.node.draft.document);
    json_decref(adding.video.draft.document);
    return status;
}
