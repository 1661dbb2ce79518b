#include "setup/usb.h"

#include <ctype.h>
#include <strings.h>

#include "command/print.h"
#include "drivers/usbip/source/binder_sysfs.h"
#include "drivers/usbip/source/device_id.h"
#include "setup/ask.h"
#include "setup/memory.h"
#include "setup/usb_socket.h"

#define ID_SIZE (sizeof "046d:c31c")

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

static void compare_hub(void *owner, const char *busid, const struct yk_usbip_device *device)
{
    struct search *search = owner;

    if (matches(search, busid, device)) {
        yk_append(search->all, sizeof search->all, ",", "%s", busid);
    }
}

static bool refuse_absent(struct search *search, struct yk_refusal *why)
{
    yk_usb_hubs_each(search, compare_hub);
    if (search->all[0] != 0) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "--device: %.160s is a hub; use --socket %s to export all devices behind it",
            search->word, search->all);
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "--device: \"%.160s\" is not plugged in; list devices with \"yoke add "
                     "usb-device\", or export an empty socket with --socket",
                     search->word);
}

/* Returns the entry of "busids" that the word spells; NULL: there is none. */
static json_t *find_stored(const json_t *stored, const struct search *search)
{
    json_t *entry;
    size_t i;

    json_array_foreach (stored, i, entry) {
        const char *busid = json_is_string(entry) ? json_string_value(entry) : "", *id = "",
                   *serial = "";
        struct yk_usbip_device device = {0};

        json_unpack(entry, "{s?s, s?s, s?s}", "busid", &busid, "id", &id, "serial", &serial);
        yk_usbip_device_id_parse(id, &device.vendor, &device.product);
        snprintf(device.serial, sizeof device.serial, "%s", serial);
        if (matches(search, busid, &device)) {
            return entry;
        }
    }
    return NULL;
}

/* `chosen` has the devices so far in "busids", by their sockets, and the node's former ones in
 * "stored". Those may be unplugged. */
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
        entry = find_stored(json_object_get(chosen, "stored"), &search);
        return entry != NULL
                   ? json_object_set(json_object_get(chosen, "busids"), word, entry) == 0
                   : refuse_absent(&search, why) || yk_blame(why, YK_REFUSED_INVALID, "--device");
    }
    if (search.count > 1) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "--device: %s matches several devices (%s); add the serial number or use the bus ID",
            word, search.all);
    }
    entry = json_pack("{s:s}", "id", id_of(id, &search.device));
    if (strcmp(word, search.busid) == 0) {
        json_object_set_new(entry, "busid", json_string(word));
    } else if (search.device.serial[0] != 0) {
        json_object_set_new(entry, "serial", json_string(search.device.serial));
    }
    json_object_set_new(json_object_get(chosen, "busids"), search.busid, entry);
    return true;
}

/* `chosen`: the sockets so far, as keys. */
static bool add_socket(json_t *chosen, const char *word, struct yk_refusal *why)
{
    char socket[YK_USBIP_BUSID_MAX + 1];

    if (!yk_usbip_busid_parse(socket, yk_slice_of(word))) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "--socket: \"%.160s\" is not a socket; use the bus ID of a device that is "
                         "plugged in there, such as 1-2",
                         word);
    }
    json_object_set_new(chosen, socket, json_string(socket));
    return yk_usb_socket_check(socket, why);
}

static char *trim(char *word)
{
    size_t size = strlen(word);

    while (size > 0 && isspace((unsigned char)word[size - 1])) {
        word[--size] = 0;
    }
    return word + strspn(word, " \t");
}

/* Calls `add` for each word of a comma-separated list, which may be NULL. */
static bool add_each(json_t *chosen, const char *given,
                     bool (*add)(json_t *chosen, const char *word, struct yk_refusal *why),
                     struct yk_refusal *why)
{
    char *list = given != NULL ? yk_checked(strdup(given)) : NULL, *rest = list;
    bool good = true;

    while (good && rest != NULL) {
        good = add(chosen, trim(strsep(&rest, ",")), why);
    }
    free(list);
    return good;
}

/* `chosen` has the members "busids" and "sockets". */
static bool add_answer(json_t *chosen, const char *word, struct yk_refusal *why)
{
    size_t size = strlen(YK_USB_SOCKET_PREFIX);

    if (strncasecmp(word, YK_USB_SOCKET_PREFIX, size) == 0) {
        return add_each(json_object_get(chosen, "sockets"), word + size, add_socket, why);
    }
    return add_device(chosen, word, why);
}

static bool ask(json_t *chosen, struct yk_refusal *why)
{
    const char *answer = NULL;

    if (yk_can_ask()) {
        yk_usbip_devices_each(yk_usbip_paths->devices, NULL, print_device);
        yk_usb_sockets_print();
        yk_print(stderr, "To export whatever is in a socket, enter " YK_USB_SOCKET_PREFIX
                         " and its bus ID, such as " YK_USB_SOCKET_PREFIX "1-2.");
    }
    return yk_ask(&answer, "Devices (comma-separated)", NULL,
                  "the device ID from \"lsusb\", such as --device 046d:c31c, or a --socket", why) &&
           add_each(chosen, answer, add_answer, why);
}

bool yk_usb_choose(json_t *driver, const char *devices, const char *sockets, struct yk_refusal *why)
{
    json_t *chosen = json_pack("{s:{}, s:{}, s:O*}", "busids", "sockets", "stored",
                               json_object_get(driver, "busids"));
    json_t *entries, *entry;
    const char *member, *busid;
    bool good = devices == NULL && sockets == NULL
                    ? ask(chosen, why)
                    : add_each(chosen, devices, add_device, why) &&
                          add_each(json_object_get(chosen, "sockets"), sockets, add_socket, why);

    json_object_del(chosen, "stored");
    json_object_foreach (chosen, member, entries) {
        if (json_object_size(entries) > 0) {
            json_object_set_new(driver, member, json_array());
        }
        json_object_foreach (entries, busid, entry) {
            json_array_append(json_object_get(driver, member), entry);
        }
    }
    json_decref(chosen);
    return good;
}
