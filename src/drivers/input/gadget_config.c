#include "drivers/input/gadget_config.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/sysfs.h"

#define GADGETS "/sys/kernel/config/usb_gadget"
#define CONTROLLERS "/sys/class/udc"
#define STRINGS "strings/0x409"
#define CONFIG "configs/c.1"
#define REMEDY "run \"modprobe usb_f_hid\", and install the drop-in gadget.conf"

/* GADGET_HID_WRITE_GET_REPORT, which Debian 12's headers lack. */
struct stored_report {
    uint8_t id, is_for_one_request;
    uint16_t size;
    uint8_t bytes[64], padding[4];
};
#define STORE_REPORT _IOW('g', 0x42, struct stored_report)

/* The path of the latest step, which an error message names. */
struct place {
    const char *gadget;
    char path[PATH_MAX];
};

static const char *at(struct place *place, const char *folder, const char *name)
{
    snprintf(place->path, sizeof place->path, "%s/%s%s", place->gadget, folder, name);
    return place->path;
}

static bool put_bytes(const char *path, const char *bytes, size_t size)
{
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    bool is_written = fd >= 0 && write(fd, bytes, size) == (ssize_t)size;

    if (fd >= 0) {
        close(fd);
    }
    return is_written;
}

static bool put(const char *path, const char *text)
{
    return put_bytes(path, text, strlen(text));
}

static bool put_number(const char *path, unsigned number)
{
    char text[16];

    snprintf(text, sizeof text, "%u", number);
    return put(path, text);
}

/* `wanted` may be "" for any. */
static bool find_controller(const char *wanted, bool must_be_free,
                            char found[YK_INPUT_CONTROLLER_MAX], struct yk_refusal *why)
{
    DIR *folder = yk_sysfs_list(CONTROLLERS);
    const char *name;
    char user[80];

    found[0] = 0;
    yk_refuse(why, YK_EXIT_NOT_YET, CONTROLLERS "/%s: no USB device controller; %s", wanted,
              wanted[0] != 0 ? "correct or remove driver.controller"
                             : "enable peripheral mode for the board's USB device (OTG) port");
    while ((name = yk_sysfs_next(&folder)) != NULL) {
        if (found[0] != 0 || (wanted[0] != 0 && strcmp(name, wanted) != 0)) {
            continue;
        }
        if (must_be_free && yk_sysfs_line(user, sizeof user, CONTROLLERS "/%s/function", name)) {
            yk_refuse(why, YK_EXIT_NOT_YET,
                      "the USB device controller %s is in use by %s; remove that gadget, unless it "
                      "provides this host's network or console",
                      name, user);
        } else {
            snprintf(found, YK_INPUT_CONTROLLER_MAX, "%s", name);
        }
    }
    return found[0] != 0;
}

bool yk_gadget_survey(const struct yk_input_output_settings *settings, struct yk_refusal *why)
{
    char found[YK_INPUT_CONTROLLER_MAX];

    return find_controller(settings->controller, false, found, why) &&
           (access(GADGETS, F_OK) == 0 ||
            yk_refuse(why, YK_EXIT_NOT_YET, GADGETS ": %s; " REMEDY, strerror(errno)));
}

/* Firmware sets the LEDs with SET_REPORT, which f_hid accepts only without an OUT endpoint. */
static bool add_function(struct place *place, const struct yk_gadget_function *function)
{
    struct place target = {.gadget = place->gadget};
    char folder[32];

    snprintf(folder, sizeof folder, "functions/%s/", function->name);
    return mkdir(at(place, folder, ""), 0755) == 0 &&
           put(at(place, folder, "subclass"), "1") && /* boot interface */
           put_number(at(place, folder, "protocol"), function->protocol) &&
           put(at(place, folder, "no_out_endpoint"), "1") &&
           put_number(at(place, folder, "report_length"), function->report_size) &&
           put_bytes(at(place, folder, "report_desc"), function->descriptor,
                     function->descriptor_size) &&
           symlink(at(&target, folder, ""), at(place, CONFIG "/", function->name)) == 0;
}

/* The IDs are those of Linux's composite gadget. Remote wakeup is not offered: a computer could then
 * suspend the idle keyboard, and not every controller can wake it. */
static bool describe(struct place *place, const char *node_id)
{
    return mkdir(at(place, "", ""), 0755) == 0 && put(at(place, "", "idVendor"), "0x1d6b") &&
           put(at(place, "", "idProduct"), "0x0104") && mkdir(at(place, STRINGS, ""), 0755) == 0 &&
           put(at(place, STRINGS, "/manufacturer"), "yoke") &&
           put(at(place, STRINGS, "/product"), "keyboard and mouse") &&
           put(at(place, STRINGS, "/serialnumber"), node_id) &&
           mkdir(at(place, CONFIG, ""), 0755) == 0 && put(at(place, CONFIG, "/MaxPower"), "100") &&
           add_function(place, &yk_gadget_functions[YK_OUTPUT_KEYBOARD]) &&
           add_function(place, &yk_gadget_functions[YK_OUTPUT_MOUSE]);
}

static bool open_devices(struct place *place, int fds[YK_OUTPUT_DEVICES])
{
    for (enum yk_output_device device = 0; device < YK_OUTPUT_DEVICES; device++) {
        const struct yk_gadget_function *function = &yk_gadget_functions[device];
        char numbers[32];
        const char *colon;

        yk_sysfs_line(numbers, sizeof numbers, "%s/dev", at(place, "functions/", function->name));
        colon = strchr(numbers, ':');
        if (colon == NULL) {
            return false;
        }
        snprintf(place->path, sizeof place->path, "/dev/hidg%s", colon + 1);
        fds[device] = open(place->path, O_RDWR | O_NONBLOCK | O_CLOEXEC);
        if (fds[device] < 0) {
            return false;
        }
        /* Without this, Linux 6.12 answers GET_REPORT after 2.5 s. 6.1 sends zeros at once. */
        (void)ioctl(fds[device], STORE_REPORT,
                    &(struct stored_report){.size = function->report_size});
    }
    return true;
}

bool yk_gadget_create(struct yk_gadget_config *config, const char *node_id, const char *controller,
                      int fds[YK_OUTPUT_DEVICES], struct yk_refusal *why)
{
    struct place place = {.gadget = config->folder};
    glob_t found;

    snprintf(config->folder, sizeof config->folder, GADGETS "/yoke-%s", node_id);
    yk_gadget_remove(config);
    if (!find_controller(controller, true, config->controller, why)) {
        return false;
    }
    if (!describe(&place, node_id) || !put(at(&place, "", "UDC"), config->controller) ||
        !open_devices(&place, fds)) {
        return yk_refuse(why, YK_EXIT_NOT_YET, "%s: %s; " REMEDY, place.path, strerror(errno));
    }
    snprintf(config->suspended, sizeof config->suspended,
             CONTROLLERS "/%s/device/gadget*/suspended", config->controller);
    if (glob(config->suspended, 0, NULL, &found) == 0) {
        snprintf(config->suspended, sizeof config->suspended, "%s", found.gl_pathv[0]);
        globfree(&found);
    }
    return true;
}

/* Any part may be missing. If one stays, the next yk_gadget_create reports it. */
void yk_gadget_remove(const struct yk_gadget_config *config)
{
    struct place place = {.gadget = config->folder};

    if (config->folder[0] == 0) {
        return;
    }
    put(at(&place, "", "UDC"), "\n");
    for (enum yk_output_device device = 0; device < YK_OUTPUT_DEVICES; device++) {
        unlink(at(&place, CONFIG "/", yk_gadget_functions[device].name));
        rmdir(at(&place, "functions/", yk_gadget_functions[device].name));
    }
    rmdir(at(&place, CONFIG, ""));
    rmdir(at(&place, STRINGS, ""));
    rmdir(config->folder);
}

enum yk_gadget_bus yk_gadget_bus(const struct yk_gadget_config *config)
{
    char text[32];

    if (!yk_sysfs_line(text, sizeof text, CONTROLLERS "/%s/function", config->controller)) {
        return YK_GADGET_UNBOUND;
    }
    yk_sysfs_line(text, sizeof text, "%s", config->suspended);
    return text[0] == '1' ? YK_GADGET_SUSPENDED : YK_GADGET_AWAKE;
}
