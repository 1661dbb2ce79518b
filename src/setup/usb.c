#include "setup/usb.h"

#include <ctype.h>
#include <glob.h>
#include <netinet/in.h>
#include <strings.h>
#include <unistd.h>

#include "command/print.h"
#include "config/config_site.h"
#include "config/site_file.h"
#include "drivers/usbip/binder_sysfs.h"
#include "drivers/usbip/device_id.h"
#include "setup/ask.h"

#define ID_SIZE (sizeof "046d:c31c")
#define PORTS_MAX 64 /* that are tried */

/* The search for the device that one word names. */
struct search {
    const char *word;
    uint16_t vendor, product;
    const char *rest; /* after the ID: "" or ":SERIAL"; NULL: the word is a bus ID */
    unsigned count;
    char busid[YK_USBIP_BUSID_MAX + 1], all[YK_REFUSAL_MAX / 2];
    struct yk_usbip_device device;
};

static const char *id_of(char id[ID_SIZE], const struct yk_usbip_device *device)
{
    snprintf(id, ID_SIZE, "%04x:%04x", device->vendor, device->product);
    return id;
}

static void print_device(void *owner, const char *busid, const struct yk_usbip_device *device)
{
    char id[ID_SIZE], name[128];

    (void)owner;
    yk_usbip_device_name(name, sizeof name, busid, yk_usbip_paths->devices);
    yk_print(stderr, "  %s%s%s  %s, bus ID %s", id_of(id, device),
             device->serial[0] != 0 ? ":" : "", device->serial, name, busid);
}

/* Some devices pad their serial number with blanks. */
static bool is_serial(const char *given, const char *serial)
{
    size_t size = strlen(given);

    return strncasecmp(given, serial, size) == 0 && serial[size + strspn(serial + size, " ")] == 0;
}

static bool matches(const struct search *search, const char *busid,
                    const struct yk_usbip_device *device)
{
    if (search->rest == NULL) {
        return strcmp(search->word, busid) == 0;
    }
    return search->vendor == device->vendor && search->product == device->product &&
           (search->rest[0] == 0 || is_serial(search->rest + 1, device->serial));
}

static bool parse_word(struct search *search, struct yk_refusal *why)
{
    search->rest = yk_usbip_device_id_parse(search->word, &search->vendor, &search->product);
    if (search->rest != NULL ? search->rest[0] == 0 || search->rest[0] == ':'
                             : yk_usbip_busid_parse(search->busid, yk_slice_of(search->word))) {
        return true;
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "--device: \"%.160s\" is not a device ID; use VENDOR:PRODUCT from \"lsusb\", "
                     "such as 046d:c31c, or a bus ID, such as 1-1.2",
                     search->word);
}

static void compare(void *owner, const char *busid, const struct yk_usbip_device *device)
{
    struct search *search = owner;
    char id[ID_SIZE], whole[ID_SIZE + sizeof device->serial];

    snprintf(whole, sizeof whole, "%s:%s", id_of(id, device), device->serial);
    if (matches(search, busid, device)) {
        search->count++;
        search->device = *device;
        strcpy(search->busid, busid);
        yk_append(search->all, sizeof search->all, ", ", "%s in %s",
                  device->serial[0] != 0 ? whole : id, busid);
    }
}

/* `chosen`: the devices so far, by their sockets. */
static bool add_device(json_t *chosen, const char *word, struct yk_refusal *why)
{
    struct search search = {.word = word};
    char id[ID_SIZE];
    json_t *entry;

    if (!parse_word(&search, why)) {
        return false;
    }
    yk_usbip_devices_each(yk_usbip_paths->devices, &search, compare);
    if (search.count == 0) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "--device: \"%.160s\" is not plugged in; list devices with \"usbip list -l\"", word);
    }
    if (search.count > 1) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "--device: %s matches several devices (%s); add the serial number or use the bus ID",
            word, search.all);
    }
    if (strcmp(search.device.driver, YK_USBIP_HOST_DRIVER) == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "--device: %s is already exported; remove the node that uses it, or run "
                         "\"usbip unbind -b %s\"",
                         word, search.busid);
    }
    entry = json_pack("{s:s}", "id", id_of(id, &search.device));
    if (strcmp(word, search.busid) == 0) {
        json_object_set_new(entry, "busid", json_string(word));
    } else if (search.device.serial[0] != 0) {
        json_object_set_new(entry, "serial", json_string(search.device.serial));
    }
    json_object_set_new(chosen, search.busid, entry);
    return true;
}

/* ---- each node has a usbipd of its own, so that it does not depend on another one */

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

static bool is_configured(int port)
{
    struct yk_refusal why;
    glob_t found = {0};
    bool is_taken = false;

    glob(YK_SITE_FOLDER "/*.json", 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc && !is_taken; i++) {
        json_t *root = yk_config_read(found.gl_pathv[i], &why), *busids;
        int used = YK_USBIP_TCP_PORT;

        is_taken =
            json_unpack(root, "{s:{s:o, s?i}}", "driver", "busids", &busids, "port", &used) == 0 &&
            used == port;
        json_decref(root);
    }
    globfree(&found);
    return is_taken;
}

static int find_port(void)
{
    int port = YK_USBIP_TCP_PORT;

    while (port < YK_USBIP_TCP_PORT + PORTS_MAX && (is_listened_at(port) || is_configured(port))) {
        port++;
    }
    return port;
}

static char *trim(char *word)
{
    size_t size = strlen(word);

    while (size > 0 && isspace((unsigned char)word[size - 1])) {
        word[--size] = 0;
    }
    return word + strspn(word, " \t");
}

bool yk_usb_choose(json_t *driver, const char *given, struct yk_refusal *why)
{
    char list[YK_PATH_MAX], *rest = list;
    json_t *chosen, *busids, *entry;
    const char *socket;
    bool good = true;

    if (given == NULL && yk_can_ask()) {
        yk_usbip_devices_each(yk_usbip_paths->devices, NULL, print_device);
    }
    if (!yk_ask(&given, "Devices (comma-separated)", NULL,
                "the device ID from \"lsusb\", such as --device 046d:c31c", why)) {
        return false;
    }
    snprintf(list, sizeof list, "%s", given);
    chosen = json_object();
    while (good && rest != NULL) {
        good = add_device(chosen, trim(strsep(&rest, ",")), why);
    }
    busids = json_array();
    json_object_foreach (chosen, socket, entry) {
        json_array_append(busids, entry);
    }
    json_decref(chosen);
    json_object_update_new(driver, json_pack("{s:o, s:b, s:i}", "busids", busids, "usbipd", true,
                                             "port", find_port()));
    return good;
}
