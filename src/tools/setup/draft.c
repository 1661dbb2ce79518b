#include "setup/draft.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/module.h"
#include "base/redact.h"
#include "command/print.h"
#include "config/folder.h"
#include "media/audio_output.h"
#include "media/desk_id.h"
#include "setup/appliance.h"
#include "setup/ask.h"
#include "setup/browser.h"
#include "setup/cell.h"
#include "setup/desk_options.h"
#include "setup/option_list.h"
#include "setup/set_top_box.h"
#include "setup/source.h"
#include "setup/source_encryption.h"
#include "setup/switcher.h"
#include "setup/usb.h"

#define KINDS "screen, source, usb-port, usb-device, desk, computer or appliance"
#define X_SOCKETS "/tmp/.X11-unix/X"
#define DISPLAY_MAX 16

bool yk_draft_need_package(bool is_there, const char *package, struct yk_refusal *why)
{
    return is_there || yk_refuse(why, YK_EXIT_CONFIG,
                                 "this node requires the package %s; install it first", package);
}

static bool need_own_package(const char *file, const char *package, struct yk_refusal *why)
{
    char path[YK_PATH_MAX];

    return yk_module_path(path, sizeof path, file, why) &&
           yk_draft_need_package(yk_file_is_there(path), package, why);
}

const char *yk_draft_agent_config(const struct yk_draft *draft)
{
    return draft->is_imported ? YK_APPLIANCE_FOLDER "/" : draft->file;
}

/* True unless a change leaves this option alone. */
static bool sets(const struct yk_draft *draft, const struct yk_options *options, const char *option,
                 const char *value)
{
    return draft->before == NULL || value != NULL || yk_option_is_reset(options, option);
}

/* ---- screens and sources */

static bool is_local_display(const char *name)
{
    return name != NULL && name[0] == ':' && name[1] != 0 && strlen(name) < DISPLAY_MAX &&
           name[1 + strspn(name + 1, "0123456789.")] == 0;
}

/* The X server of this terminal, else the first one of this host; NULL: none runs. */
static const char *find_display(void)
{
    static char name[DISPLAY_MAX];
    glob_t found = {0};

    if (is_local_display(getenv("DISPLAY"))) {
        return getenv("DISPLAY");
    }
    if (glob(X_SOCKETS "[0-9]*", 0, NULL, &found) == 0) {
        snprintf(name, sizeof name, ":%.8s", found.gl_pathv[0] + strlen(X_SOCKETS));
    }
    globfree(&found);
    return is_local_display(name) ? name : NULL;
}

static bool choose_display(struct yk_draft *draft, const char *given, struct yk_refusal *why)
{
    draft->service.sets_display = true;
    draft->service.display = given != NULL ? given : find_display();
    return given == NULL || is_local_display(given) ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "--display: \"%.64s\" is not a local X display; use a name such as :0", given);
}

/* /etc/default/yoke-screen may name a display, and a box needs none. */
static bool choose_screen_display(struct yk_draft *draft, const char *given, struct yk_refusal *why)
{
    if (given == NULL && find_display() == NULL && !yk_file_is_there("/dev/dri")) {
        yk_print_error("warning: this host has no X server and no graphics card; to get a picture, "
                       "start the desktop, and specify its display with --display :0");
    }
    return choose_display(draft, given, why);
}

/* Whoever wrote /etc/asound.conf has chosen the default device. */
static bool choose_audio_output(struct yk_draft *draft, const char *given, struct yk_refusal *why)
{
    const char *output = given != NULL                          ? given
                         : yk_file_is_there("/etc/asound.conf") ? "default"
                                                                : YK_AUDIO_OUTPUT_TV;

    return yk_audio_output_check(output, "--audio", YK_EXIT_USAGE, why) &&
           yk_answer_store(draft->driver, "audio_output", output, why);
}

static bool make_screen(struct yk_draft *draft, const struct yk_options *options,
                        struct yk_refusal *why)
{
    draft->service.has_screen = true;
    return need_own_package("yoke-player.so", "yoke-screen", why) &&
           (!sets(draft, options, "--display", options->display) ||
            choose_screen_display(draft, options->display, why)) &&
           yk_answer_store(draft->driver, "player", "screen", why) &&
           (!sets(draft, options, "--audio", options->audio) ||
            choose_audio_output(draft, options->audio, why));
}

static bool make_browser_screen(struct yk_draft *draft, const struct yk_options *options,
                                struct yk_refusal *why)
{
    return need_own_package("yoke-gateway", "yoke-gateway", why) &&
           yk_browser_draft(draft, options, why);
}

static bool make_source(struct yk_draft *draft, const struct yk_options *options,
                        struct yk_refusal *why)
{
    const struct yk_source_kind *former = yk_source_before(draft);
    bool had_display = former != NULL && former->needs_display;

    if (!yk_source_draft(draft, options, why) || !yk_source_set_encryption(draft, options, why)) {
        return false;
    }
    draft->service.sets_display = had_display && draft->source != former;
    if (draft->source == NULL) {
        return true; /* its encoder sends by itself */
    }
    if (!need_own_package("yoke-encoder", "yoke-encoder", why) ||
        (draft->source->type == YK_SOURCE_PAGE && !need_own_package("yoke-web", "yoke-web", why))) {
        return false;
    }
    draft->service.drop_in = "stream";
    if (draft->source->needs_display &&
        (!had_display || sets(draft, options, "--display", options->display))) {
        return choose_display(draft, options->display, why) &&
               (draft->service.display != NULL ||
                yk_refuse(why, YK_EXIT_CONFIG,
                          "this host has no X server; start the desktop, or specify its display "
                          "with --display :0"));
    }
    return true;
}

/* ---- USB */

static bool make_usb_port(struct yk_draft *draft, const struct yk_options *options,
                          struct yk_refusal *why)
{
    (void)options;
    (void)why;
    draft->service = (struct yk_service){.drop_in = "usbip", .module = "vhci_hcd"};
    return true;
}

static bool make_usb_device(struct yk_draft *draft, const struct yk_options *options,
                            struct yk_refusal *why)
{
    draft->is_usb_source = true;
    draft->service = (struct yk_service){.drop_in = "usbip", .module = "usbip_host"};
    if (yk_option_is_reset(options, "--device")) {
        json_object_del(draft->driver, "busids");
    }
    if (yk_option_is_reset(options, "--socket")) {
        json_object_del(draft->driver, "sockets");
    }
    return (draft->before != NULL && options->devices == NULL && options->sockets == NULL) ||
           yk_usb_choose(draft->driver, options->devices, options->sockets, why);
}

static bool make_computer(struct yk_draft *draft, const struct yk_options *options,
                          struct yk_refusal *why)
{
    const char *output = options->output;

    (void)draft;
    return output == NULL || strcmp(output, "uinput") == 0 || strcmp(output, "gadget") == 0 ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "--output: \"%.64s\" is unknown; expected uinput or gadget", output);
}

/* ---- appliances */

static bool make_appliance(struct yk_draft *draft, const struct yk_options *options,
                           struct yk_refusal *why)
{
    struct yk_probe *device = &draft->appliance;
    const char *host = options->host;

    if (!yk_ask(&host, "IPv4 address", NULL, "the address, such as --host 10.0.5.20", why) ||
        !yk_appliance_parse_host(&device->address, host, why) ||
        !yk_appliance_probe_all(device, 1, why) ||
        !yk_appliance_check_usable(device, YK_ROLE_NONE, why)) {
        return false;
    }
    if ((options->video_wall || options->power != NULL) && device->role == YK_ROLE_PRODUCER) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: %s is a transmitter; the option is for receivers",
                         options->video_wall ? "--video-wall" : "--power", host);
    }
    if (options->preview && device->role != YK_ROLE_PRODUCER) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--preview: %s is a receiver; the option is for transmitters", host);
    }
    if (options->preview) {
        yk_appliance_enable_preview(draft->document);
    }
    yk_appliance_set_address(draft->document, &device->address);
    yk_appliance_set_walls(draft->document, options->video_wall);
    if (device->role == YK_ROLE_PRODUCER) {
        yk_appliance_set_channel(draft->document, device->channel);
    }
    return yk_answer_store(draft->node, "role", yk_role_name(device->role), why);
}

static bool change_appliance(struct yk_draft *draft, const struct yk_options *options,
                             struct yk_refusal *why)
{
    const char *mode = options->switching, *audio = options->audio_channel;
    int channel = 0;

    if (mode != NULL && yk_jap_mode_of(mode) == YK_JAP_MODE_AUTO) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--switching: \"%.64s\" is not a mode; use " YK_JAP_MODE_NAMES, mode);
    }
    if (audio != NULL && (!yk_cell_read_integer(&channel, audio) || channel > YK_JAP_CHANNEL_MAX)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--audio-channel: \"%.64s\" is not a channel; use 0 to %d", audio,
                         YK_JAP_CHANNEL_MAX);
    }
    yk_option_set_member(draft->driver, "mode", json_string(mode), options, "--switching");
    yk_option_set_member(draft->driver, "wall", options->video_wall ? json_true() : NULL, options,
                         "--video-wall");
    yk_option_set_member(draft->driver, "analog_volume",
                         options->analog_volume ? json_true() : NULL, options, "--analog-volume");
    yk_option_set_member(json_object_get(draft->document, "media"), "audio_channel",
                         audio != NULL ? json_integer(channel) : NULL, options, "--audio-channel");
    return true;
}

/* ---- all kinds */

static const struct recipe {
    const char *role, *kind, *driver;
    unsigned nodes; /* bits of enum yk_option_nodes, which select its options */
    bool (*make)(struct yk_draft *draft, const struct yk_options *options, struct yk_refusal *why);
} recipes[] = {
    [YK_ADD_SCREEN] = {"consumer", "hdmi", "igmp", YK_FOR_PLAYER | YK_FOR_TV, make_screen},
    [YK_ADD_SOURCE] = {"producer", "hdmi", "igmp", YK_FOR_VIDEO | YK_FOR_SOURCE, make_source},
    [YK_ADD_USB_PORT] = {"consumer", "usb", "usbip", 0, make_usb_port},
    [YK_ADD_USB_DEVICE] = {"producer", "usb", "usbip", YK_FOR_USB_DEVICE, make_usb_device},
    [YK_ADD_DESK] = {"producer", "usb", "input", YK_FOR_PLAYER | YK_FOR_TV | YK_FOR_DESK,
                     yk_desk_draft},
    [YK_ADD_COMPUTER] = {"consumer", "usb", "input", YK_FOR_VIDEO | YK_FOR_COMPUTER, make_computer},
    [YK_ADD_APPLIANCE] = {"consumer", "hdmi", "jap", YK_FOR_NEW_APPLIANCE | YK_FOR_TV,
                          make_appliance},
    [YK_ADD_BROWSER_SCREEN] = {"consumer", "hdmi", "igmp", YK_FOR_NEW_BROWSER | YK_FOR_TV,
                               make_browser_screen},
    [YK_ADD_SWITCHER_OUTPUT] = {"consumer", "hdmi", "command", YK_FOR_SWITCHER_OUTPUT | YK_FOR_TV,
                                yk_switcher_draft_screen},
    [YK_ADD_SWITCHER_INPUT] = {"producer", "hdmi", "command", YK_FOR_SWITCHER_INPUT,
                               yk_switcher_draft_source},
};

/* Iterates over the options that only some nodes take, like yk_option_next. */
static const struct yk_option *next_option(const struct yk_option *row)
{
    static const struct yk_verb add_or_change = {.takes = YK_TAKES_NODE};

    do {
        row = yk_option_next(&add_or_change, row);
    } while (row != NULL && (row->nodes == 0 || row->nodes == YK_FOR_ANY));
    return row;
}

/* Returns the first option that was given and is not for `nodes`, or is also reset; NULL: there is none. */
static const char *find_option_outside(unsigned nodes, const struct yk_options *options)
{
    for (const struct yk_option *row = next_option(NULL); row != NULL; row = next_option(row)) {
        if (yk_option_is_given(row, options) &&
            ((row->nodes & nodes) == 0 || yk_option_is_reset(options, row->name))) {
            return row->name;
        }
    }
    return NULL;
}

const char *yk_draft_first_option(const struct yk_options *options)
{
    return options->name != NULL   ? "--name"
           : options->room != NULL ? "--room"
                                   : find_option_outside(YK_FOR_CSV, options);
}

static bool check_options(const struct recipe *recipe, const char *kind,
                          const struct yk_options *options, struct yk_refusal *why)
{
    const char *option = find_option_outside(recipe->nodes, options);

    if (options->link_sha256 != NULL && !options->browser) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "--link-sha256: only a browser screen has a link; add --browser");
    }
    return option == NULL ||
           yk_refuse(why, YK_EXIT_USAGE, "%s: yoke add %s has no such option; see yoke add --help",
                     option, kind);
}

static const struct yk_choice *find_kind(const char *word)
{
    const struct yk_choice *kind = yk_add_kinds;

    while (kind->word != NULL && strcmp(word, kind->word) != 0) {
        kind++;
    }
    return kind;
}

static bool check_kind(const char *word, struct yk_refusal *why)
{
    return find_kind(word)->word != NULL ||
           yk_refuse(why, YK_EXIT_USAGE, "add: \"%.64s\" is unknown; use " KINDS,
                     YK_REDACTED(word));
}

static const struct recipe *choose_recipe(const struct yk_options *options, struct yk_refusal *why)
{
    const char *word = options->words[0];
    const struct recipe *recipe;

    if (!yk_ask_checked(&word, "Kind (" KINDS ")", "screen", "the kind: " KINDS, check_kind, why)) {
        return NULL;
    }
    recipe = &recipes[find_kind(word)->value];
    if (recipe == &recipes[YK_ADD_SCREEN] && options->browser) {
        recipe = &recipes[YK_ADD_BROWSER_SCREEN];
        word = "screen --browser";
    } else if (recipe == &recipes[YK_ADD_SCREEN] &&
               (options->system != NULL || options->command != NULL || options->output != NULL)) {
        recipe = &recipes[YK_ADD_SWITCHER_OUTPUT];
        word = "screen --system";
    } else if (recipe == &recipes[YK_ADD_SOURCE] && options->system != NULL) {
        recipe = &recipes[YK_ADD_SWITCHER_INPUT];
        word = "source --system";
    }
    return check_options(recipe, word, options, why) ? recipe : NULL;
}

static bool choose_id(struct yk_draft *draft, const struct yk_options *options,
                      struct yk_refusal *why)
{
    char in_folder[YK_PATH_MAX];

    draft->id = options->words[1];
    if (!yk_ask_checked(&draft->id, "Node ID (such as lobby-1)", NULL,
                        "the ID after the kind, such as lobby-1", yk_service_check_id, why)) {
        return false;
    }
    if (draft->kind == YK_ADD_DESK || draft->kind == YK_ADD_COMPUTER) {
        yk_id_parse(&draft->video_id, yk_slice_of(draft->id));
        draft->input_id = yk_input_id(&draft->video_id);
        if (draft->input_id.size == 0) {
            return yk_refuse(why, YK_EXIT_USAGE,
                             "%s: too long for a desk or computer; use at most %zu characters",
                             draft->id, YK_DESK_ID_MAX);
        }
        draft->id = draft->input_id.text;
    }
    snprintf(draft->file, sizeof draft->file, YK_SITE_FOLDER "/%s.json", draft->id);
    snprintf(in_folder, sizeof in_folder, YK_APPLIANCE_FOLDER "/%s.json", draft->id);
    return (!yk_file_is_there(draft->file) && !yk_file_is_there(in_folder)) ||
           yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                     "%s: node already exists on this host; choose another ID, change it with "
                     "\"yoke change %s\", or run \"yoke remove %s\" first",
                     draft->id, draft->id, draft->id);
}

static bool read_room(struct yk_draft *draft, const char *room, struct yk_refusal *why)
{
    const char *problem = room != NULL ? yk_cell_read_room(draft->room, room) : NULL;

    return problem == NULL || yk_refuse(why, YK_EXIT_USAGE, "--room: \"%.80s\" %s", room, problem);
}

bool yk_draft_make(struct yk_draft *draft, const struct yk_options *options, struct yk_refusal *why)
{
    const struct recipe *recipe = choose_recipe(options, why);
    const char *name = options->name;

    if (recipe == NULL) {
        return false;
    }
    draft->kind = (enum yk_add_kind)(recipe - recipes);
    /* A person who typed the id knows the command, and did not want a name. */
    if (!read_room(draft, options->room, why) || !choose_id(draft, options, why) ||
        (options->words[1] == NULL &&
         !yk_ask(&name, "Display name", draft->video_id.size > 0 ? draft->video_id.text : draft->id,
                 "--name", why))) {
        return false;
    }
    draft->document = json_pack("{s:{s:s, s:s}, s:{s:s}}", "node", "role", recipe->role, "kind",
                                recipe->kind, "driver", "type", recipe->driver);
    draft->node = json_object_get(draft->document, "node");
    draft->driver = json_object_get(draft->document, "driver");
    return (name == NULL || yk_answer_store(draft->node, "name", name, why)) &&
           recipe->make(draft, options, why) && yk_set_top_box_draft(draft, options, why);
}

bool yk_draft_check_key(const struct yk_draft *draft, const struct yk_options *options,
                        bool has_key, struct yk_refusal *why)
{
    return (!options->encrypt && draft->input_id.size == 0) || has_key ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: this host has no key; run \"yoke join\" if other hosts have one, or "
                     "else \"yoke keygen FILE\", and set \"psk_file\" on every host",
                     options->encrypt ? "--encrypt" : "keyboard input is always encrypted");
}

/* ---- existing nodes */

static bool has_text(const json_t *object, const char *member, const char *text)
{
    const char *value = json_string_value(json_object_get(object, member));

    return value != NULL && strcmp(value, text) == 0;
}

/* A node that yoke add cannot make, such as one with an external player, has few options. */
static struct recipe recipe_of(const struct yk_draft *draft)
{
    bool is_screen =
        has_text(draft->node, "role", "consumer") && has_text(draft->node, "kind", "hdmi");

    if (has_text(draft->node, "role", "producer") && has_text(draft->driver, "type", "input")) {
        return (struct recipe){.nodes = YK_FOR_DESK, .make = yk_desk_draft};
    }
    if (has_text(draft->driver, "player", "browser")) {
        return (struct recipe){.nodes = YK_FOR_BROWSER | YK_FOR_TV, .make = yk_browser_draft};
    }
    if (has_text(draft->driver, "type", "command")) {
        return recipes[is_screen ? YK_ADD_SWITCHER_OUTPUT : YK_ADD_SWITCHER_INPUT];
    }
    if (has_text(draft->driver, "type", "jap")) {
        return (struct recipe){.nodes =
                                   is_screen ? YK_FOR_RECEIVER | YK_FOR_TV : YK_FOR_TRANSMITTER,
                               .make = change_appliance};
    }
    for (const struct recipe *recipe = recipes; recipe <= &recipes[YK_ADD_USB_DEVICE]; recipe++) {
        if (has_text(draft->node, "role", recipe->role) &&
            has_text(draft->driver, "type", recipe->driver) &&
            is_screen == has_text(draft->driver, "player", "screen")) {
            return *recipe;
        }
    }
    return (struct recipe){.nodes = is_screen ? YK_FOR_TV : 0};
}

static bool check_changes(const char *id, unsigned nodes, const struct yk_options *options,
                          struct yk_refusal *why)
{
    const char *option = options->name != NULL && yk_option_is_reset(options, "--name")
                             ? "--name"
                             : find_option_outside(nodes, options);
    char allowed[YK_REFUSAL_MAX] = "";

    for (const struct yk_option *row = next_option(NULL); row != NULL; row = next_option(row)) {
        if ((row->nodes & nodes) != 0) {
            yk_append(allowed, sizeof allowed, " ", "%s", row->name);
        }
    }
    for (const char *rest = options->reset; rest != NULL && *rest != '\0';) {
        struct yk_slice name = yk_option_list_next(&rest);

        if ((yk_option_list_has("stream", name) && options->from == NULL) ||
            yk_option_list_has("renew-link link-sha256 command plain no-low-delay", name) ||
            !(yk_option_list_has("name", name) || yk_option_list_has(allowed, name))) {
            return yk_refuse(why, YK_EXIT_USAGE,
                             "--reset: \"%.*s\" is not an option of %s that has a default; see "
                             "yoke change --help",
                             (int)name.size, (const char *)name.data, id);
        }
    }
    if (options->plain && yk_option_is_reset(options, "--encrypt")) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "--plain cannot be combined with --reset encrypt, which encrypts; omit one");
    }
    if (option != NULL && yk_option_is_reset(options, option)) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: is also listed in --reset; omit one", option);
    }
    return option == NULL || yk_refuse(why, YK_EXIT_USAGE,
                                       "%s: does not apply to %s; its options are --name --room %s",
                                       option, id, allowed);
}

bool yk_draft_change(struct yk_draft *draft, const struct yk_options *options,
                     struct yk_refusal *why)
{
    struct recipe recipe;

    draft->node = json_object_get(draft->document, "node");
    draft->driver = json_object_get(draft->document, "driver");
    recipe = recipe_of(draft);
    if (yk_option_is_reset(options, "--name")) {
        json_object_del(draft->node, "name");
    }
    return check_changes(draft->id, recipe.nodes, options, why) &&
           read_room(draft, options->room, why) &&
           (options->name == NULL || yk_answer_store(draft->node, "name", options->name, why)) &&
           (recipe.make == NULL || recipe.make(draft, options, why)) &&
           yk_set_top_box_draft(draft, options, why);
}
