#include "setup/usb_host.h"

#include <glob.h>
#include <netinet/in.h>
#include <unistd.h>

#include "base/sysfs.h"
#include "command/print.h"
#include "config/config_site.h"
#include "drivers/usbip/source/binder_sysfs.h"
#include "drivers/usbip/source/in_use.h"
#include "drivers/usbip/source/link_source.h"
#include "drivers/usbip/source/producer_settings.h"
#include "drivers/usbip/source/sockets.h"
#include "setup/inventory.h"
#include "setup/memory.h"
#include "setup/option_list.h"
#include "setup/usb_socket.h"

#define PORTS_MAX 64 /* that are tried */
#define DAEMON_UNITS "/etc/systemd/system/*.wants/usbipd*"
#define HOW_TO_ENCRYPT "run \"yoke change %s --encrypt\""

struct source {
    struct yk_id id;
    char name[YK_NAME_BYTES_MAX + 1]; /* or its ID */
    char file[YK_PATH_MAX];
    int port;
    bool is_encrypted;
    struct yk_usbip_settings settings; /* zeroed if they are invalid */
};

struct host {
    const struct yk_network *network;
    bool has_key; /* for a node whose file has no "psk_file" */
    struct source added, *others;
    struct source former; /* the same node before a change; else zeroed */
    size_t other_count;
    struct yk_refusal *why;
    bool is_refused; /* by check_device */
};

/* ---- the sources of this host */

static bool read_settings(struct source *source, const json_t *driver, struct yk_refusal *why)
{
    const struct yk_driver_facts facts = {.state_file = YK_STATE_DIRECTORY "/unused"};

    if (!yk_usbip_settings_parse(&source->settings, driver, &facts, why)) {
        source->settings = (struct yk_usbip_settings){0};
        return false;
    }
    return true;
}

static bool is_file_encrypted(const struct host *host, const json_t *root)
{
    const json_t *own_key = json_object_get(root, "psk_file");

    return yk_usbip_is_encrypted(json_object_get(root, "driver"),
                                 own_key != nullptr ? json_is_string(own_key) : host->has_key);
}

/* A source with invalid settings still counts, because it may be repaired. */
static void add_other(struct host *host, const struct yk_known_node *node)
{
    struct yk_refusal ignored;
    json_t *root = yk_config_read(node->file, &ignored), *driver = json_object_get(root, "driver");

    if (json_object_get(driver, "busids") != NULL || json_object_get(driver, "sockets") != NULL) {
        struct source *other;

        host->others = yk_array_grow(host->others, host->other_count, sizeof *host->others);
        other = &host->others[host->other_count++];
        other->id = node->id;
        snprintf(other->name, sizeof other->name, "%s",
                 node->name[0] != 0 ? node->name : node->id.text);
        snprintf(other->file, sizeof other->file, "%s", node->file);
        other->port = YK_USBIP_TCP_PORT;
        json_unpack(root, "{s:{s:i}}", "media", "port", &other->port);
        json_unpack(driver, "{s:i}", "port", &other->port);
        other->is_encrypted = is_file_encrypted(host, root);
        read_settings(other, driver, &ignored);
    }
    json_decref(root);
}

static bool load_others(struct host *host, const char *own_file)
{
    struct yk_inventory inventory;
    bool good = yk_inventory_load(&inventory, NULL, host->why);

    for (size_t i = 0; good && i < inventory.count; i++) {
        if (strcmp(inventory.nodes[i].file, own_file) != 0) {
            add_other(host, &inventory.nodes[i]);
        }
    }
    yk_inventory_free(&inventory);
    return good;
}

static const struct source *find_other(const struct host *host, bool is_encrypted)
{
    for (size_t i = 0; i < host->other_count; i++) {
        if (host->others[i].is_encrypted == is_encrypted) {
            return &host->others[i];
        }
    }
    return NULL;
}

/* ---- devices and sockets */

static bool has_in_socket(const struct source *source, const char *busid)
{
    for (size_t i = 0; i < source->settings.socket_count; i++) {
        if (yk_usbip_socket_has(source->settings.sockets[i], busid, yk_usbip_paths->devices)) {
            return true;
        }
    }
    return false;
}

static bool names_device(const struct source *source, const char *busid,
                         const struct yk_usbip_device *device)
{
    for (size_t i = 0; i < source->settings.count; i++) {
        const struct yk_usbip_export *export = &source->settings.exports[i];

        if ((export->is_anywhere || strcmp(export->busid, busid) == 0) &&
            yk_usbip_device_is(device, &export->identity)) {
            return true;
        }
    }
    return false;
}

static bool refuse_overlap(const struct host *host, const char *busid, const struct source *other)
{
    return yk_refuse(host->why, YK_EXIT_CANNOT_MAKE,
                     "%s would also belong to the USB source %s; leave it out, or run \"yoke "
                     "remove %s\" first",
                     busid, other->id.text, other->id.text);
}

/* Refuses a socket of `outer` that contains a socket or a fixed bus ID of `inner`. */
static bool check_sockets(const struct host *host, const struct source *outer,
                          const struct source *inner)
{
    const struct source *other = outer == &host->added ? inner : outer;
    const struct yk_usbip_settings *settings = &inner->settings;

    for (size_t i = 0; i < settings->socket_count; i++) {
        if (has_in_socket(outer, settings->sockets[i])) {
            return refuse_overlap(host, settings->sockets[i], other);
        }
    }
    for (size_t i = 0; i < settings->count; i++) {
        if (!settings->exports[i].is_anywhere && has_in_socket(outer, settings->exports[i].busid)) {
            return refuse_overlap(host, settings->exports[i].busid, other);
        }
    }
    return true;
}

/* Two sources may name the same device, for example to run only one of them at a time. */
static bool check_sharing(const struct host *host, const char *busid,
                          const struct yk_usbip_device *device)
{
    for (size_t i = 0; i < host->other_count; i++) {
        const struct source *other = &host->others[i];
        bool is_named = names_device(other, busid, device);

        if (has_in_socket(other, busid) || (is_named && has_in_socket(&host->added, busid))) {
            return refuse_overlap(host, busid, other);
        }
        if (is_named) {
            yk_print_error("warning: the USB source %s also selects the device in %s; run only one "
                           "of them at a time",
                           other->id.text, busid);
        }
    }
    return true;
}

/* A socket is useful even while its present device cannot be exported. */
static bool check_use(const struct host *host, const char *busid, bool is_named)
{
    char use[YK_USBIP_USE_MAX];

    if (!yk_usbip_is_in_use(busid, host->network->interface, host->network->group, yk_usbip_paths,
                            use)) {
        return true;
    }
    if (is_named) {
        return yk_refuse(host->why, YK_EXIT_CONFIG,
                         "--device: this host needs the device in %s: %s", busid, use) ||
               yk_blame(host->why, YK_REFUSED_INVALID, "--device");
    }
    yk_print_error("warning: --socket: the device in %s is not exported while %s", busid, use);
    return true;
}

static const char *name_exporter(const struct host *host, const char *busid,
                                 const struct yk_usbip_device *device)
{
    for (size_t i = 0; i < host->other_count; i++) {
        if (names_device(&host->others[i], busid, device) ||
            has_in_socket(&host->others[i], busid)) {
            return host->others[i].name;
        }
    }
    return "another program";
}

static void check_device(void *owner, const char *busid, const struct yk_usbip_device *device)
{
    struct host *host = owner;
    bool is_named = names_device(&host->added, busid, device);

    if (!host->is_refused && is_named && strcmp(device->driver, YK_USBIP_HOST_DRIVER) == 0 &&
        !names_device(&host->former, busid, device) && !has_in_socket(&host->former, busid)) {
        host->is_refused =
            !yk_refuse(host->why, YK_EXIT_CONFIG,
                       "--device: the device in %s is already exported by %s; remove "
                       "the node that uses it, or run \"usbip unbind -b %s\"",
                       busid, name_exporter(host, busid, device), busid);
        yk_blame(host->why, YK_REFUSED_INVALID, "--device");
    }
    if (!host->is_refused && (is_named || has_in_socket(&host->added, busid))) {
        host->is_refused = !check_sharing(host, busid, device) || !check_use(host, busid, is_named);
    }
}

static bool check_devices(struct host *host)
{
    for (size_t i = 0; i < host->other_count; i++) {
        if (!check_sockets(host, &host->added, &host->others[i]) ||
            !check_sockets(host, &host->others[i], &host->added)) {
            return false;
        }
    }
    yk_usbip_devices_each(yk_usbip_paths->devices, host, check_device);
    return !host->is_refused;
}

/* ---- the transport */

static bool is_listened_at(int port)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
    bool is_taken;

    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    is_taken = bind(fd, (struct sockaddr *)&address, sizeof address) != 0;
    close(fd);
    return is_taken;
}

static bool is_configured(const struct host *host, int port)
{
    for (size_t i = 0; i < host->other_count; i++) {
        if (host->others[i].port == port) {
            return true;
        }
    }
    return false;
}

/* Each source listens on its own port, so that it does not depend on another one. */
static int find_port(const struct host *host)
{
    int port = YK_USBIP_TCP_PORT;

    while (port < YK_USBIP_TCP_PORT + PORTS_MAX &&
           (is_listened_at(port) || is_configured(host, port))) {
        port++;
    }
    return port;
}

static void warn_of_daemons(void)
{
    pid_t usbipd = yk_usbip_find_usbipd(yk_usbip_paths);
    glob_t units = {0};

    if (usbipd != 0) {
        yk_print_error("warning: usbipd is running (process %ld), and an encrypted source "
                       "exports nothing while it listens; stop it",
                       (long)usbipd);
    }
    glob(DAEMON_UNITS, 0, NULL, &units);
    for (size_t i = 0; i < units.gl_pathc; i++) {
        yk_print_error("warning: usbipd starts at boot, and an encrypted source exports nothing "
                       "while it listens; run \"systemctl disable --now %s\"",
                       yk_file_base(units.gl_pathv[i]));
    }
    globfree(&units);
}

static bool check_encrypted(const struct host *host, bool is_new)
{
    const struct source *plain = find_other(host, false);

    if (!is_new) { /* one of several sources has to be the first */
        if (plain != NULL) {
            yk_print_error("warning: this source exports nothing until you also " HOW_TO_ENCRYPT,
                           plain->id.text);
        }
        return true;
    }
    if (plain != NULL) {
        return yk_refuse(
            host->why, YK_EXIT_CONFIG,
            "the USB source %s is not encrypted, and its usbipd would serve all devices of this "
            "host; first " HOW_TO_ENCRYPT ", or add --plain to let anyone on the network attach "
            "these too",
            plain->id.text, plain->id.text);
    }
    warn_of_daemons();
    return true;
}

static bool check_plain(const struct host *host)
{
    const struct source *encrypted = find_other(host, true);

    if (encrypted != NULL) {
        return yk_refuse(host->why, YK_EXIT_CONFIG,
                         "the USB source %s is encrypted, and a usbipd would serve its devices "
                         "to anyone; omit --plain, or first set \"encrypt\": false and "
                         "\"usbipd\": true in %s and restart its agent",
                         encrypted->id.text, encrypted->file);
    }
    return yk_draft_need_package(yk_file_is_program(yk_usbip_paths->tool), "usbip", host->why);
}

/* Only --plain ends the encryption. A source that uses the owner's usbipd is plain already. */
static void write_transport(struct yk_draft *draft, const struct yk_options *options, bool has_key)
{
    json_t *driver = draft->driver;
    bool is_new = draft->before == NULL;
    bool gets_default = !options->plain && (is_new || yk_option_is_reset(options, "--encrypt"));

    if (options->encrypt || (gets_default && has_key)) {
        json_object_del(driver, "usbipd");
        json_object_set_new(driver, "encrypt", json_true());
    } else if (options->plain && (is_new || yk_usbip_is_encrypted(driver, true))) {
        json_object_update_new(driver, json_pack("{s:b, s:b}", "usbipd", true, "encrypt", false));
    } else if (is_new) {
        json_object_set_new(driver, "usbipd", json_true());
    } else if (gets_default && json_is_false(json_object_get(driver, "encrypt"))) {
        json_object_del(driver, "encrypt");
    }
}

/* The source keeps its port. The caller has locked the inventory. */
static bool fit_change(struct host *host, struct yk_draft *draft, const struct yk_options *options,
                       bool is_encrypted)
{
    struct yk_refusal ignored;

    read_settings(&host->former, json_object_get(draft->before, "driver"), &ignored);
    if ((options->devices != NULL || options->sockets != NULL) && !check_devices(host)) {
        return false;
    }
    if (is_encrypted == is_file_encrypted(host, draft->before)) {
        return true;
    }
    if (!(is_encrypted ? check_encrypted(host, false) : check_plain(host))) {
        return false;
    }
    yk_usb_host_warn_plain(draft);
    return true;
}

bool yk_usb_host_fit(struct yk_draft *draft, const struct yk_options *options,
                     const struct yk_network *network, bool has_key, struct yk_refusal *why)
{
    struct host host = {.network = network, .has_key = has_key, .why = why};
    bool is_encrypted, good;

    if (!draft->is_usb_source) {
        return true;
    }
    write_transport(draft, options, has_key);
    is_encrypted = is_file_encrypted(&host, draft->document);
    good = read_settings(&host.added, draft->driver, why) &&
           (draft->before != NULL || yk_inventory_lock(why)) && load_others(&host, draft->file);
    if (good && draft->before != NULL) {
        good = fit_change(&host, draft, options, is_encrypted);
    } else if (good) {
        good = check_devices(&host) &&
               (is_encrypted ? check_encrypted(&host, true) : check_plain(&host));
        json_object_set_new(draft->driver, "port", json_integer(find_port(&host)));
    }
    free(host.others);
    return good;
}

void yk_usb_host_warn_plain(const struct yk_draft *draft)
{
    if (draft->is_usb_source && !json_is_true(json_object_get(draft->driver, "encrypt"))) {
        yk_print_error(
            "warning: the source is plain, so anyone on the network can attach and read these "
            "devices; to encrypt later, " HOW_TO_ENCRYPT,
            draft->id);
    }
}
