#include "setup/desk.h"

#include "command/print.h"
#include "config/config_site.h"
#include "diagnosis/decoding.h"
#include "drivers/input/controller.h"
#include "setup/ask.h"
#include "setup/input_file.h"
#include "setup/inventory.h"
#include "setup/own_size.h"
#include "setup/power.h"
#include "setup/source.h"

/* ---- desks */

static bool check_only_desk(const struct yk_inventory *inventory, struct yk_refusal *why)
{
    for (size_t i = 0; i < inventory->count; i++) {
        const struct yk_known_node *node = &inventory->nodes[i];
        const enum yk_input_file kind =
            node->file != NULL ? yk_input_file_read(node->file, why) : YK_INPUT_FILE_OTHER;

        if (kind == YK_INPUT_FILE_UNREADABLE && yk_video_id(&node->id).size > 0) {
            return false; /* it may be a desk's */
        }
        if (kind == YK_INPUT_FILE_DESK) {
            return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                             "%s: already uses this host's keyboards; remove it first",
                             node->id.text);
        }
    }
    return true;
}

/* ---- computers */

static bool is_own_desktop(const struct yk_draft *video, const struct yk_known_node *existing)
{
    json_t *root = existing != NULL && existing->file != NULL
                       ? yk_config_read(existing->file, &(struct yk_refusal){0})
                       : json_incref(video->document);
    const char *from =
        json_string_value(json_object_get(json_object_get(root, "driver"), "source"));
    bool is_desktop = from != NULL && strcmp(from, "desktop") == 0;

    json_decref(root);
    return is_desktop;
}

static bool set_output(struct yk_draft *input, bool is_gadget, struct yk_refusal *why)
{
    const char *output = is_gadget ? "gadget" : "uinput";

    if (is_gadget && !yk_gadget_has_controller()) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "add: this host has no USB device controller, so it cannot act as a "
                         "keyboard; enable one (Raspberry Pi: dtoverlay=dwc2), or use --output "
                         "uinput if this host is the computer");
    }
    input->service =
        (struct yk_service){.drop_in = output, .module = is_gadget ? "usb_f_hid" : "uinput"};
    return yk_answer_store(input->driver, "output", output, why);
}

/* ---- the screen or source */

/* Returns the command line of "yoke add screen" or "yoke add source". */
static struct yk_options video_options(const struct yk_draft *input, struct yk_options options)
{
    options.words[0] = input->kind == YK_ADD_DESK ? "screen" : "source";
    options.words[1] = input->video_id.text;
    options.computers = options.hotkey = options.output = NULL;
    options.name = json_string_value(json_object_get(input->node, "name"));
    return options;
}

/* Without a name, or with one that would be too long, the node is listed by its ID. */
static void derive_name(struct yk_draft *input, const char *name)
{
    if (name != NULL && name[0] != '\0' && strcmp(name, input->video_id.text) != 0 &&
        strlen(name) + strlen(YK_INPUT_NAME_SUFFIX) <= YK_NAME_MAX) {
        json_object_set_new(input->node, "name", json_sprintf("%s" YK_INPUT_NAME_SUFFIX, name));
    } else {
        json_object_del(input->node, "name");
    }
}

static bool draft_video(struct yk_draft *input, struct yk_draft *video, struct yk_options *options,
                        struct yk_refusal *why)
{
    if (input->kind == YK_ADD_COMPUTER && (options->from != NULL || options->stream == NULL)) {
        options->from = options->from != NULL ? options->from : "desktop";
        options->encrypt = !options->plain;
    }
    if (!yk_draft_make(video, options, why) || !yk_power_draft(video, options, why)) {
        return false;
    }
    yk_source_use_own_size(video);
    yk_source_use_low_delay(video, options);
    json_object_update_missing(video->document, input->document); /* the network and the key */
    derive_name(input, options->name);
    return options->no_service || yk_service_check_units(&video->service, why);
}

static bool use_existing(struct yk_draft *input, const struct yk_known_node *node,
                         const struct yk_peer *peer, struct yk_options *options,
                         struct yk_refusal *why)
{
    if (node->role != (input->kind == YK_ADD_DESK ? YK_ROLE_CONSUMER : YK_ROLE_PRODUCER) ||
        (peer != NULL && peer->kind == YK_KIND_USB)) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "%s: exists, and is not a video %s; choose another ID",
                         YK_KNOWN_LABEL(node), options->words[0]);
    }
    if (yk_is_browser(peer)) {
        return yk_refuse(
            why, YK_EXIT_CANNOT_MAKE,
            "%s: is a browser screen, whose delay is too long for a desk; choose another ID",
            YK_KNOWN_LABEL(node));
    }
    if (node->link.hex[0] != '\0' || yk_is_browser(peer)) {
        return yk_refuse(
            why, YK_EXIT_CANNOT_MAKE,
            "%s: is a browser screen, which has too much delay for a desk; choose another ID",
            YK_KNOWN_LABEL(node));
    }
    if (options->name == NULL) {
        derive_name(input, node->new_name[0] != '\0' ? node->new_name : node->name);
    }
    options->name = options->room = NULL; /* these apply to the input node */
    if (yk_draft_first_option(options) != NULL) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "%s: the %s %s already exists; omit the option to use it, or choose "
                         "another ID",
                         yk_draft_first_option(options), options->words[0], YK_KNOWN_LABEL(node));
    }
    yk_print_error("using the existing %s %s", options->words[0], YK_KNOWN_LABEL(node));
    return true;
}

bool yk_desk_complete(struct yk_draft *input, struct yk_draft *video, const struct yk_peers *peers,
                      const struct yk_options *options, struct yk_refusal *why)
{
    struct yk_options of_video = video_options(input, *options);
    struct yk_inventory inventory = {0};
    bool good = yk_inventory_lock(why) && yk_inventory_load(&inventory, peers, why) &&
                (input->kind != YK_ADD_DESK || check_only_desk(&inventory, why));
    const struct yk_known_node *node = yk_inventory_find_id(&inventory, input->video_id.text);

    if (node != NULL && !node->is_offline) {
        good = good && use_existing(input, node, yk_peers_find(peers, &node->id), &of_video, why);
    } else {
        good = good && draft_video(input, video, &of_video, why);
    }
    if (good && input->kind == YK_ADD_COMPUTER) {
        good = set_output(input,
                          options->output == NULL ? !is_own_desktop(video, node)
                                                  : strcmp(options->output, "gadget") == 0,
                          why);
    }
    yk_inventory_free(&inventory);
    return good;
}
