#include "box/nodes/form.h"

#include <string.h>

#include "base/file.h"
#include "base/name.h"
#include "box/host.h"
#include "box/nodes/browser_screen.h"
#include "box/nodes/form_url.h"
#include "box/nodes/hardware.h"
#include "box/nodes/tv.h"
#include "box/site.h"
#include "display/pjlink_auth.h"
#include "display/settings.h"
#include "drivers/input/controller.h"
#include "drivers/input/settings.h"
#include "media/audio_output.h"
#include "media/card_sound.h"
#include "media/desk_id.h"
#include "media/encoder_config.h"
#include "media/jap.h"

#define ARGUMENT(name, type, min, max, ...) \
    YK_BOX_ARGUMENT(struct yk_box_form, name, type, OPTIONAL, min, max),

static const struct yk_box_argument fields[] = {YK_BOX_FIELDS(ARGUMENT){0}};

/* Finds the element that is `text`, or whose `member` is. */
static const json_t *find(const json_t *list, const char *member, const char *text)
{
    for (size_t i = 0; text != NULL && i < json_array_size(list); i++) {
        const json_t *item = json_array_get(list, i);

        if (strcmp(text, json_is_string(item) ? json_string_value(item)
                                              : yk_box_text_of(item, member)) == 0) {
            return item;
        }
    }
    return NULL;
}

/* A field that names hardware must name what is connected, or what the node has already. */
static bool check_listed(const struct yk_box_form *form, const char *name,
                         const struct yk_box_value *value, struct yk_box_reply *reply)
{
    const json_t *stored = json_object_get(form->stored.view, name);
    json_t *list = value == &form->device         ? yk_box_capture_devices()
                   : value == &form->sound_input  ? yk_box_sound_inputs()
                   : value == &form->sound_output ? yk_box_sound_outputs()
                   : value == &form->devices      ? yk_box_usb_devices()
                                                  : NULL;
    bool is_listed = value->text[0] == '\0' || find(list, "id", value->text) != NULL ||
                     (value == &form->sound_input && strcmp(value->text, YK_CARD_SOUND) == 0);

    for (size_t i = 0; i < json_array_size(value->array); i++) {
        const char *id = json_string_value(json_array_get(value->array, i));

        is_listed = is_listed && (find(list, "id", id) != NULL || find(stored, "id", id) != NULL);
    }
    json_decref(list);
    return list == NULL || is_listed ||
           yk_box_fail(reply, YK_BOX_INVALID, name,
                       "%s: not connected to this box; plug it in, and choose it from the list",
                       name);
}

static bool check_field(struct yk_box_form *form, size_t field,
                        const struct yk_box_request *request, struct yk_box_reply *reply)
{
    const char *name = fields[field].name;
    const json_t *stored = json_object_get(form->stored.view, name);
    const json_t *given = json_object_get(request->arguments, name);
    struct yk_box_value *value = (void *)((char *)form + fields[field].offset);

    /* The same USB ports may have other devices by now. */
    if (!value->is_given || (value == &form->picture && value->text == NULL) ||
        (value != &form->devices && json_equal(stored, given))) {
        *value = (struct yk_box_value){0};
        return true;
    }
    if (value->text == NULL ? !json_is_number(given)
                            : value == &form->sound_output && strcmp(value->text, "auto") == 0) {
        value->text = "";
    }
    if (!yk_box_node_takes(&form->stored, field, request->verb)) {
        return yk_box_fail(reply, YK_BOX_INVALID, name,
                           "%s: \"%s\" does not take it for the type \"%s\"; remove it", name,
                           yk_box_verb_name(request->verb),
                           form->stored.type != YK_BOX_NODE_APPLIANCE
                               ? yk_box_node_types[form->stored.type].name
                           : form->stored.is_transmitter ? "transmitter"
                                                         : "receiver");
    }
    return value->text == NULL || check_listed(form, name, value, reply);
}

static bool read_stored(struct yk_box_form *form, struct yk_box_reply *reply)
{
    struct yk_box_node *node = &form->stored;

    if (!yk_box_node_read(node, form->node.text != NULL ? form->node.text : "", reply)) {
        return false;
    }
    if (!yk_box_node_types[node->type].can_change) {
        return INVALID("node", "has no settings that the web UI can change");
    }
    if (form->type.text != NULL &&
        strcmp(form->type.text, yk_box_node_types[node->type].name) != 0) {
        return INVALID("type", "cannot be changed; add a new source instead");
    }
    return form->revision.text == NULL ||
           strcmp(form->revision.text, yk_box_text_of(node->view, "revision")) == 0 ||
           yk_box_fail(reply, YK_BOX_CONFLICT, NULL,
                       "somebody else has just changed these settings; open them again");
}

static bool read_type(struct yk_box_form *form, struct yk_box_reply *reply)
{
    char others[128] = "";
    const char *given = form->type.text != NULL ? form->type.text : "", *last = "";

    for (; form->stored.type != YK_BOX_NODE_END; form->stored.type++) {
        const struct yk_box_node_info *type = &yk_box_node_types[form->stored.type];

        if (type->can_add && strcmp(given, type->name) == 0) {
            return true;
        }
        if (type->can_add) {
            yk_append(others, sizeof others, ", ", "%s", last);
            last = type->name;
        }
    }
    return INVALID("type", "use %s or %s", others, last);
}

static bool check_name(const struct yk_box_form *form, struct yk_box_reply *reply)
{
    const char *name = YK_BOX_FORM_TEXT(form, name);
    size_t count = 0;

    if (!form->name.is_given && (form->stored.type == YK_BOX_NODE_DESK || form->picture.is_given)) {
        return true; /* it is named after its screen or source */
    }
    for (const char *at = name; *at != '\0'; at++) {
        count += (*at & 0xc0) != 0x80;
    }
    if (count == 0 || count > YK_NAME_MAX) {
        return INVALID("name", "enter 1 to %d characters", YK_NAME_MAX);
    }
    return yk_name_problem(name) == NULL || INVALID("name", "%s", yk_name_problem(name));
}

/* Checks the size or the frame rate, once the input is known. */
static bool check_format(const struct yk_box_form *form, const char *name, const json_t *arguments,
                         struct yk_box_reply *reply)
{
    struct yk_encoder_settings input = {.kind = yk_source_kind_of(form->source)};
    const json_t *value = json_object_get(arguments, name);
    struct yk_refusal why;

    return (!json_is_number(value) && json_string_length(value) == 0) ||
           yk_encoder_config_member(&input, name, value, name, &why) ||
           yk_box_fail(reply, YK_BOX_INVALID, name, "%s", why.text);
}

static void keep_selection(struct yk_box_form *form, const struct yk_igmp_media *kept)
{
    form->stored.multicast = *kept;
    if (!form->program.is_given && kept->program != 0) {
        form->program = (struct yk_box_value){.is_given = true, .number = kept->program};
    }
    if (!form->language.is_given && kept->language[0] != '\0') {
        form->language =
            (struct yk_box_value){.is_given = true, .text = form->stored.multicast.language};
    }
}

/* Unlike in the other boolean fields, null differs from false. */
static enum yk_encryption read_encryption(const json_t *object)
{
    const json_t *encrypt = json_object_get(object, "encrypt");

    if (!json_is_boolean(encrypt)) {
        return YK_ENCRYPTION_SITE;
    }
    return json_is_true(encrypt) ? YK_ENCRYPTION_PLAYERS : YK_ENCRYPTION_NONE;
}

/* A kept stream or page supplies the address, and keeps its encryption. */
static bool resolve_kept(struct yk_box_form *form, struct yk_box_reply *reply)
{
    struct yk_box_node kept;

    if (!form->kept.is_given) {
        return true;
    }
    if (!yk_box_node_read(&kept, form->kept.text, reply)) {
        return false;
    }
    if (!form->encrypt.is_given) {
        form->encrypt.is_given = true;
        form->encryption = read_encryption(kept.view);
    }
    json_decref(kept.view);
    if (kept.type != YK_BOX_NODE_KEPT) {
        return INVALID("kept", "\"%s\" is in use; choose a node of the type kept", kept.id.text);
    }
    if (!form->url.is_given) {
        memcpy(form->source, kept.source, sizeof form->source);
        memcpy(form->fingerprint, kept.input.certificate, sizeof form->fingerprint);
        form->channel = kept.input.first_channel;
        keep_selection(form, &kept.multicast);
        memcpy(form->page.page.token, kept.input.page.token, sizeof kept.input.page.token);
    }
    return kept.kept_type == form->stored.type ||
           INVALID("kept", "restore it with the type %s", yk_box_node_types[kept.kept_type].name);
}

/* A command would let the web UI run any program. */
static bool check_tuner(const char *tuner, struct yk_box_reply *reply)
{
    return tuner[0] == '\0' || strncmp(tuner, "directv:", strlen("directv:")) == 0 ||
           INVALID("tuner", "use directv: and the receiver's IPv4 address, or null");
}

static bool resolve_capture(struct yk_box_form *form, struct yk_box_reply *reply)
{
    const char *device = YK_BOX_FORM_TEXT(form, device);

    if (device[0] == '\0') {
        return INVALID("device", "choose a capture card");
    }

    json_t *nodes = yk_box_node_list();
    const json_t *holder = find(nodes, "device", form->device.text);
    bool is_free =
        holder == NULL ||
        yk_box_fail(reply, YK_BOX_CONFLICT, "device",
                    "the source \"%s\" uses this card; remove it, or choose another card",
                    yk_box_text_of(holder, "name"));

    json_decref(nodes);
    snprintf(form->source, sizeof form->source, YK_BOX_CAPTURE_PREFIX "%s", device);
    return is_free;
}

static bool check_list(const struct yk_box_form *form, struct yk_box_reply *reply)
{
    struct yk_refusal why;

    if (json_array_size(form->computers.array) == 0) {
        return (!form->computers.is_given && form->stored.view != NULL) ||
               INVALID("computers", "choose at least one");
    }
    return yk_input_computers_check(form->computers.array, "computers", &why) ||
           yk_box_fail(reply, YK_BOX_INVALID, "computers", "%s", why.text);
}

/* Each computer takes one of the box's USB device ports. */
static bool check_free_port(struct yk_box_reply *reply)
{
    json_t *nodes = yk_box_node_list();
    size_t ports = yk_gadget_controller_count();
    struct yk_box_node node;

    for (size_t i = 0; i < json_array_size(nodes) && ports > 0; i++) {
        const char *id = yk_box_text_of(json_array_get(nodes, i), "id");

        if (yk_box_node_read(&node, id, &(struct yk_box_reply){0}) && node.is_gadget &&
            --ports == 0) {
            const json_t *picture = find(nodes, "id", yk_video_id(&node.id).text);

            yk_box_fail(reply, YK_BOX_CONFLICT, NULL,
                        "the computer \"%s\" uses this box's USB device port; remove it, or choose "
                        "another box",
                        yk_box_text_of(picture != NULL ? picture : node.view, "name"));
        }
        json_decref(node.view);
    }
    json_decref(nodes);
    return ports > 0;
}

static bool resolve_computer(struct yk_box_form *form, struct yk_box_reply *reply)
{
    struct yk_box_node source;

    if (!yk_gadget_has_controller()) {
        return yk_box_fail(
            reply, YK_BOX_FAILED, NULL,
            "this box has no USB device port, so it cannot act as a keyboard; choose another box");
    }
    if (!form->picture.is_given) {
        return resolve_capture(form, reply) && check_free_port(reply);
    }
    if (form->device.is_given || form->sound_input.is_given || form->size.is_given ||
        form->frame_rate.is_given || form->low_delay.is_given) {
        return INVALID("picture", "that source keeps its settings; omit device, sound_input, "
                                  "low_delay, size and frame_rate");
    }

    bool is_source = yk_box_node_read(&source, form->picture.text, &(struct yk_box_reply){0}) &&
                     (yk_box_node_types[source.type].is_video ||
                      strcmp(yk_box_text_of(source.view, "role"), "source") == 0);

    json_decref(source.view);
    return (is_source || INVALID("picture", "choose a video source that runs on this box")) &&
           check_free_port(reply);
}

static bool check_power(const struct yk_box_form *form, struct yk_box_reply *reply)
{
    const char *power = YK_BOX_FORM_TEXT(form, power), *host = YK_BOX_FORM_TEXT(form, power_host);

    if (yk_display_type_is_networked(power)) {
        return (host[0] != '\0' && host[strspn(host, "0123456789.:")] == '\0') ||
               INVALID("power_host", "enter the display's IPv4 address, such as 10.0.5.9");
    }
    if (form->power_host.is_given && host[0] != '\0') {
        return INVALID("power_host",
                       "applies only if power is " YK_DISPLAY_NETWORK_TYPES "; remove it");
    }
    if (form->power_test.number != 0) {
        return INVALID("power_test",
                       "applies only if power is " YK_DISPLAY_NETWORK_TYPES "; remove it");
    }
    if (form->power.is_given && strcmp(power, "cec") == 0) {
        return form->stored.type == YK_BOX_NODE_BROWSER || /* `yoke change` refuses it */
               yk_file_is_there(YK_CEC_DEVICE) ||
               INVALID("power", "this box has no CEC adapter; connect one, or choose none");
    }
    return !form->power.is_given || strcmp(power, "none") == 0 ||
           INVALID("power", "use none, cec, " YK_DISPLAY_NETWORK_TYPES);
}

static bool check_mode(const char *mode, struct yk_box_reply *reply)
{
    return mode[0] == '\0' || yk_jap_mode_of(mode) != YK_JAP_MODE_AUTO ||
           INVALID("mode", "use " YK_JAP_MODE_NAMES ", or null to detect it");
}

static bool resolve(struct yk_box_form *form, const json_t *arguments, struct yk_box_reply *reply)
{
    memcpy(form->source, form->stored.source, sizeof form->source);
    switch (form->stored.type) {
    case YK_BOX_NODE_STREAM:
        return resolve_kept(form, reply) && yk_box_form_resolve_stream(form, reply);
    case YK_BOX_NODE_PAGE:
        return resolve_kept(form, reply) && yk_box_form_resolve_page(form, arguments, reply);
    case YK_BOX_NODE_FILES:
        return resolve_kept(form, reply);
    case YK_BOX_NODE_CAPTURE:
        return resolve_capture(form, reply);
    case YK_BOX_NODE_TEST:
        strcpy(form->source, "test");
        return true;
    case YK_BOX_NODE_LAPTOP:
        strcpy(form->source, "share");
        return form->stored.view != NULL || yk_box_site_has_control() ||
               INVALID("type",
                       "a Laptop source must run on the control server's box; add it there");
    case YK_BOX_NODE_USB:
        if (form->stored.view == NULL) { /* a new source is always encrypted */
            form->encrypt.is_given = true;
            form->encryption = YK_ENCRYPTION_PLAYERS;
        }
        return json_array_size(form->devices.array) > 0 ||
               (!form->devices.is_given && form->stored.view != NULL) ||
               INVALID("devices", "choose at least one");
    case YK_BOX_NODE_DESK:
        return check_list(form, reply);
    case YK_BOX_NODE_COMPUTER:
        return resolve_computer(form, reply);
    case YK_BOX_NODE_BROWSER:
        return check_power(form, reply) && yk_box_form_resolve_link(form, reply);
    case YK_BOX_NODE_SCREEN:
        if (form->sound_output.is_given && form->sound_output.text[0] == '\0') {
            form->sound_output.text = YK_AUDIO_OUTPUT_TV;
        }
        return yk_box_form_resolve_tv(form, reply) && check_power(form, reply);
    case YK_BOX_NODE_APPLIANCE:
        return check_mode(YK_BOX_FORM_TEXT(form, mode), reply) && check_power(form, reply);
    default:
        return true;
    }
}

bool yk_box_form_read(struct yk_box_form *form, const struct yk_box_request *request,
                      struct yk_box_reply *reply)
{
    *form = (struct yk_box_form){0};

    bool good =
        yk_box_arguments_read(form, fields, request->arguments, reply) &&
        (form->node.text != NULL || request->verb == YK_BOX_CHANGE ? read_stored(form, reply)
                                                                   : read_type(form, reply));

    for (size_t i = 0; fields[i].name != NULL && good; i++) {
        good = check_field(form, i, request, reply);
    }
    form->encryption =
        read_encryption(form->encrypt.is_given ? request->arguments : form->stored.view);
    form->declines_low_delay = json_is_false(json_object_get(request->arguments, "low_delay")) &&
                               form->sound_input.is_given &&
                               yk_box_text_of(form->stored.view, "sound_input")[0] == '\0';
    return good && (request->verb != YK_BOX_ADD || check_name(form, reply)) &&
           check_tuner(YK_BOX_FORM_TEXT(form, tuner), reply) &&
           resolve(form, request->arguments, reply) &&
           check_format(form, "size", request->arguments, reply) &&
           check_format(form, "frame_rate", request->arguments, reply) &&
           ((!yk_box_node_types[form->stored.type].is_video && form->source[0] == '\0') ||
            form->multicast.port != 0 || yk_box_can_encode() ||
            yk_box_fail(reply, YK_BOX_FAILED, NULL,
                        "this host lacks the package yoke-encoder; choose another box"));
}
