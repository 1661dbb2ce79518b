#include "box/nodes/node.h"

#include <inttypes.h>
#include <string.h>

#include "base/file.h"
#include "box/nodes/hardware.h"
#include "box/nodes/login.h"
#include "box/nodes/media.h"
#include "box/nodes/multicast.h"
#include "box/site.h"
#include "box/state.h"
#include "config/folder.h"
#include "config/site_file.h"
#include "media/audio_output.h"
#include "media/encoder_config.h"

#define IS(NAME) (1U << YK_BOX_NODE_##NAME)
#define VIDEO IS(END) /* this and the next two: bits that no type has */
#define RECEIVER (IS(END) << 1)
#define TRANSMITTER (IS(END) << 2)
#define TUNABLE (IS(STREAM) | IS(CAPTURE) | TRANSMITTER)
#define DISPLAY (IS(SCREEN) | IS(BROWSER) | RECEIVER)
#define ANY (~0U)
#define PATH 1
#define TYPE(NAME, ...) {__VA_ARGS__},
#define FIELD(name, type, min, max, types, try, add, change, spare, option, member) \
    {#name, member, YK_BOX_##type, types,                                           \
     (try) << YK_BOX_TRY | (add) << YK_BOX_ADD | (change) << YK_BOX_CHANGE},

const struct yk_box_node_info yk_box_node_types[] = {YK_BOX_NODE_TYPES(TYPE)};

static const struct field {
    const char *name, *member;
    enum yk_box_type type;
    unsigned types, verbs;
} fields[] = {YK_BOX_FIELDS(FIELD)};

bool yk_box_node_takes(const struct yk_box_node *node, size_t field, enum yk_box_verb verb)
{
    unsigned types = 1U << node->type | (yk_box_node_types[node->type].is_video ? VIDEO : 0);

    if (node->type == YK_BOX_NODE_APPLIANCE) {
        types |= node->is_transmitter ? TRANSMITTER : RECEIVER;
    }
    return (fields[field].types & types) && (fields[field].verbs & 1U << verb);
}

const char *yk_box_text_of(const json_t *object, const char *member)
{
    const char *text = json_string_value(json_object_get(object, member));

    return text != NULL ? text : "";
}

bool yk_box_node_make_id(struct yk_id *id, const char *box, struct yk_box_reply *reply)
{
    char random[YK_BOX_ID_SIZE], text[YK_ID_MAX];
    struct yk_refusal why;

    if (!yk_box_id_make(random, &why)) {
        return yk_box_fail(reply, YK_BOX_FAILED, NULL, "%s", why.text);
    }
    snprintf(text, sizeof text, "%s%s", box, strchr(random, '-'));
    return yk_id_parse(id, yk_slice_of(text));
}

static bool was_made_by_a_box(const char *id)
{
    char box[YK_BOX_ID_SIZE];

    snprintf(box, sizeof box, "%.*s", (int)sizeof box - 1, id);
    return yk_box_id_is_valid(box) && id[strlen(box)] == '-';
}

static void show(struct yk_box_node *node, const char *name, json_t *value)
{
    json_object_set_new(node->view, name, value != NULL ? value : json_null());
}

static json_t *copy(const json_t *object, const char *member)
{
    return json_incref(json_object_get(object, member));
}

static json_t *address_of(const json_t *object)
{
    int port = (int)json_integer_value(json_object_get(object, "port"));

    return port != 0 ? json_sprintf("%s:%d", yk_box_text_of(object, "host"), port)
                     : copy(object, "host");
}

static void show_display(struct yk_box_node *node, const json_t *document)
{
    const json_t *display = json_object_get(document, "display");
    const char *power = display != NULL ? yk_box_text_of(display, "type") : "none";

    show(node, "power", json_string(strcmp(power, "command") == 0 ? "other" : power));
    show(node, "power_host", address_of(display));
    show(node, "power_input", copy(display, "input"));
    show(node, "power_id", copy(display, "id"));
    show(node, "has_power_password", json_boolean(json_object_get(display, "password_file")));
    yk_append(node->password_file, sizeof node->password_file, "", "%s",
              yk_box_text_of(display, "password_file"));
}

static enum yk_box_node_type read_screen(struct yk_box_node *node, const json_t *document)
{
    const json_t *driver = json_object_get(document, "driver");
    const char *output = yk_box_text_of(driver, "audio_output");

    if (yk_box_id_is_valid(node->id.text)) {
        show(node, "no_tv", json_boolean(json_object_get(driver, "player") == NULL));
    }
    show(node, "sound_output",
         json_string(output[0] == '\0' || yk_audio_output_is_tv(output) ? "auto" : output));
    show_display(node, document);
    return YK_BOX_NODE_SCREEN;
}

/* An invalid hash is not shown, because it may be the link itself. */
static enum yk_box_node_type read_browser_screen(struct yk_box_node *node, const json_t *document)
{
    const json_t *driver = json_object_get(document, "driver");
    char hash[YK_TLS_FINGERPRINT_SIZE];
    bool is_valid = yk_fingerprint_parse(hash, yk_box_text_of(driver, "link_sha256"));

    show(node, "link_sha256", is_valid ? json_string(hash) : NULL);
    show(node, "link_base", yk_box_site_link_base());
    show_display(node, document);
    return YK_BOX_NODE_BROWSER;
}

static enum yk_box_node_type read_usb(struct yk_box_node *node, const json_t *exports)
{
    json_t *devices = json_array();

    for (size_t i = 0; i < json_array_size(exports); i++) {
        if (json_array_append_new(devices, copy(json_array_get(exports, i), "busid")) != 0) {
            json_decref(devices);
            return YK_BOX_NODE_OTHER;
        }
    }
    show(node, "devices", devices);
    return YK_BOX_NODE_USB;
}

static enum yk_box_node_type read_page(struct yk_box_node *node, struct yk_encoder_settings *input)
{
    yk_encoder_settings_set_defaults(input);
    show(node, "seconds", json_integer(input->seconds));
    show(node, "has_token", json_boolean(input->page.token[0] != '\0'));
    if (input->language[0] != '\0') {
        show(node, "language", json_string(input->language));
    }
    return YK_BOX_NODE_PAGE;
}

static enum yk_box_node_type read_source(struct yk_box_node *node, const json_t *driver)
{
    struct yk_encoder_settings input;
    char host[YK_URL_REDACTED_MAX];

    if (!yk_encoder_config_read(&input, driver, &(struct yk_refusal){0}) || input.kind == NULL) {
        return YK_BOX_NODE_OTHER;
    }
    memcpy(node->source, input.source, sizeof node->source);
    node->input = input;
    show(node, "size", copy(driver, "size")); /* also where the form cannot change it */
    if (input.has_frame_rate) {
        show(node, "frame_rate", copy(driver, "frame_rate"));
    }
    if (yk_encoder_follows_size(&input) && input.max_pixels == YK_PIXELS_MAX) {
        show(node, "has_own_size", json_true());
    }
    if (yk_source_kind_has_url(input.kind)) {
        size_t prefix = yk_url_prefix_size(input.source);
        size_t scheme = strlen(input.kind->prefix) - prefix;

        yk_url_redact(host, input.source + prefix);
        show(node, "host", json_stringn(host, scheme + strcspn(host + scheme, "/")));
        show(node, "has_login", json_boolean(yk_box_url_has_login(input.source)));
        return input.kind->type == YK_SOURCE_PAGE ? read_page(node, &input) : YK_BOX_NODE_STREAM;
    }
    if (input.kind->type == YK_SOURCE_FILE && was_made_by_a_box(node->id.text) &&
        strcmp(input.source + strlen(input.kind->prefix), YK_BOX_MEDIA_PATH(node->id.text)) == 0) {
        yk_encoder_settings_set_defaults(&input);
        show(node, "seconds", json_integer(input.seconds));
        return YK_BOX_NODE_FILES;
    }
    if (strncmp(input.source, YK_BOX_CAPTURE_PREFIX, strlen(YK_BOX_CAPTURE_PREFIX)) == 0) {
        show(node, "device", json_string(input.source + strlen(YK_BOX_CAPTURE_PREFIX)));
        return YK_BOX_NODE_CAPTURE;
    }
    if (input.kind->type == YK_SOURCE_SHARE) {
        return YK_BOX_NODE_LAPTOP;
    }
    return input.kind->type == YK_SOURCE_TEST ? YK_BOX_NODE_TEST : YK_BOX_NODE_MANUAL;
}

static enum yk_box_node_type read_multicast(struct yk_box_node *node, const json_t *media)
{
    if (!yk_box_multicast_read(&node->multicast, node->source, media, &(struct yk_refusal){0})) {
        return YK_BOX_NODE_OTHER;
    }
    show(node, "host", json_string(node->source));
    show(node, "has_login", json_false());
    show(node, "program", copy(media, "program"));
    show(node, "language", copy(media, "language"));
    return YK_BOX_NODE_STREAM;
}

static enum yk_box_node_type read_document(struct yk_box_node *node, const json_t *document)
{
    const json_t *driver = json_object_get(document, "driver");
    const json_t *exports = json_object_get(driver, "busids");
    const char *role = yk_box_text_of(json_object_get(document, "node"), "role");
    const char *type = yk_box_text_of(driver, "type");
    bool is_producer = strcmp(role, "producer") == 0;

    show(node, "name", copy(json_object_get(document, "node"), "name"));
    if (strcmp(type, "jap") == 0) {
        show(node, "host", address_of(driver));
        show(node, "role", json_string(is_producer ? "source" : "screen"));
        node->is_transmitter = is_producer;
        if (is_producer) {
            show(node, "channel", copy(json_object_get(document, "media"), "channel"));
            show(node, "audio_channel", copy(json_object_get(document, "media"), "audio_channel"));
        } else {
            show_display(node, document);
        }
        return YK_BOX_NODE_APPLIANCE;
    }
    if (strcmp(type, "input") == 0) {
        node->is_gadget = strcmp(yk_box_text_of(driver, "output"), "gadget") == 0;
        return is_producer ? YK_BOX_NODE_DESK : YK_BOX_NODE_COMPUTER;
    }
    if (strcmp(type, "usbip") == 0 && !is_producer) {
        return YK_BOX_NODE_USB_PORT;
    }
    if (strcmp(yk_box_text_of(driver, "player"), "screen") == 0 ||
        (strcmp(type, "null") == 0 && yk_box_id_is_valid(node->id.text))) {
        return read_screen(node, document);
    }
    if (strcmp(yk_box_text_of(driver, "player"), "browser") == 0) {
        return read_browser_screen(node, document);
    }
    if (strcmp(type, "igmp") == 0 && is_producer && json_object_get(driver, "source") == NULL &&
        json_object_get(driver, "command") == NULL) {
        return read_multicast(node, json_object_get(document, "media"));
    }
    return exports != NULL && json_object_get(driver, "sockets") == NULL
               ? read_usb(node, exports)
               : read_source(node, driver);
}

/* "encrypt" is null for the default, so that a client that sends it back changes nothing. */
static void show_encryption(struct yk_box_node *node, const json_t *driver)
{
    static const char *const names[] = {[YK_ENCRYPTION_SITE] = "site",
                                        [YK_ENCRYPTION_PLAYERS] = "players",
                                        [YK_ENCRYPTION_NONE] = "none"};

    show(node, "encrypt", copy(driver, "encrypt"));
    show(node, "encryption", json_string(names[yk_encryption_of(driver)]));
}

static void show_fields(struct yk_box_node *node, const json_t *driver)
{
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        if (!yk_box_node_types[node->type].can_change ||
            !yk_box_node_takes(node, i, YK_BOX_CHANGE)) {
            continue;
        }
        if (strcmp(fields[i].name, "encrypt") == 0) {
            show_encryption(node, driver);
        } else if (fields[i].member != NULL) {
            json_t *value = copy(driver, fields[i].member);

            show(node, fields[i].name,
                 value == NULL && fields[i].type == YK_BOX_BOOLEAN ? json_false() : value);
        }
    }
}

static void show_tuner(struct yk_box_node *node, const json_t *tuner)
{
    json_t *address = address_of(tuner);

    if (node->is_transmitter || (1U << node->type & TUNABLE) != 0) {
        show(node, "tuner",
             address != NULL ? json_sprintf("directv:%s", json_string_value(address))
                             : copy(tuner, "type"));
    }
    json_decref(address);
}

/* The revision is no hash of the content, which would allow guessing a password. */
static bool read_file(struct yk_box_node *node, const char *folder)
{
    char path[YK_PATH_MAX];
    struct stat facts;
    json_t *document = NULL; /* a regular file that cannot be used is listed as "other" */

    snprintf(path, sizeof path, "%s/%s.json", folder, node->id.text);
    yk_box_site_read(path, &document, &facts, &(struct yk_refusal){0});
    if (!S_ISREG(facts.st_mode) || yk_site_file_is_relay(path)) {
        json_decref(document);
        return false;
    }
    node->view = json_object();
    node->type = read_document(node, document);
    show_fields(node, json_object_get(document, "driver"));
    show_tuner(node, json_object_get(document, "tuner"));
    show(node, "revision",
         json_sprintf("%jx-%jx-%lx", (uintmax_t)facts.st_ino, (uintmax_t)facts.st_mtim.tv_sec,
                      (unsigned long)facts.st_mtim.tv_nsec));
    json_decref(document);
    return true;
}

static bool read_kept(struct yk_box_node *node)
{
    if (was_made_by_a_box(node->id.text) && !read_file(node, YK_BOX_KEPT_FOLDER)) {
        node->view = yk_box_media_read_label(node->id.text);
    }
    node->kept_type = node->source[0] != '\0' ? node->type : YK_BOX_NODE_FILES;
    node->type = YK_BOX_NODE_KEPT;
    show(node, "kept_type", json_string(yk_box_node_types[node->kept_type].name));
    return node->view != NULL;
}

bool yk_box_node_read(struct yk_box_node *node, const char *id, struct yk_box_reply *reply)
{
    *node = (struct yk_box_node){0};
    if (!yk_id_parse(&node->id, yk_slice_of(id)) || id[0] == '-' || yk_site_file_reserves(id) ||
        !(read_file(node, YK_SITE_FOLDER) || read_file(node, YK_APPLIANCE_FOLDER) ||
          read_kept(node))) {
        return yk_box_fail(reply, YK_BOX_UNKNOWN, NULL,
                           "\"%s\" is not on this box, or was removed; reload the page", id);
    }
    show(node, "id", json_string(id));
    show(node, "type", json_string(yk_box_node_types[node->type].name));
    if (yk_box_text_of(node->view, "name")[0] == '\0') {
        show(node, "name", json_string(id));
    }
    return true;
}

static void list_matches(json_t *list, const char *pattern, bool are_kept)
{
    struct yk_box_node node;
    glob_t found = {0};

    yk_file_glob_guarded(pattern, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char *path = found.gl_pathv[i];

        path[strlen(path) - strlen(strchr(pattern, '*') + 1)] = '\0';
        if (yk_box_node_read(&node, yk_file_base(path), &(struct yk_box_reply){0}) &&
            (node.type == YK_BOX_NODE_KEPT) == are_kept) {
            json_array_append(list, node.view);
        }
        json_decref(node.view);
    }
    globfree(&found);
}

json_t *yk_box_node_list(void)
{
    json_t *list = json_array();

    list_matches(list, YK_SITE_FOLDER "/*.json", false);
    list_matches(list, YK_APPLIANCE_FOLDER "/*.json", false);
    list_matches(list, YK_BOX_MEDIA_PATH("*"), true);
    list_matches(list, YK_BOX_KEPT_FOLDER "/*.json", true);
    return list;
}
