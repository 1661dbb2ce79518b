#include "drivers/input/devices.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/inotify.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/handle.h"
#include "base/sysfs.h"

const char *yk_input_folder = "/dev/input";

static bool has_list(const struct yk_input_devices *devices)
{
    return devices->settings->device_count > 0;
}

static void note_fault(struct yk_input_devices *devices, enum yk_fault fault, const char *path,
                       const char *cause, const char *remedy)
{
    struct yk_input_inventory *inventory = &devices->inventory;

    if (inventory->fault == YK_FAULT_NONE) {
        inventory->fault = fault;
        yk_append(inventory->detail, sizeof inventory->detail, "", "%.120s: %s; %s", path, cause,
                  remedy);
    }
}

static void note_error(struct yk_input_devices *devices, const char *path, int error)
{
    if (error == EBUSY) {
        note_fault(devices, YK_FAULT_KEYBOARD_FAILED, path, "another desk or program has taken it",
                   "stop that, or set driver.devices");
    } else if (error != ENOENT && error != ENODEV && error != ENXIO) {
        note_fault(devices, YK_FAULT_KEYBOARD_FAILED, path, strerror(error),
                   "the agent needs the group input and the drop-in desk.conf");
    } else if (has_list(devices)) {
        note_fault(devices, YK_FAULT_NO_KEYBOARD, path, "not found",
                   "plug it in, or correct driver.devices");
    }
}

static void note_pointer(struct yk_input_devices *devices, const struct yk_evdev_info *info)
{
    char *text = devices->inventory.pointers;

    if (info->has_absolute_pointer) {
        yk_append(text, sizeof devices->inventory.pointers, ", ", "%s\"%s\"",
                  text[0] == '\0' ? "use a mouse: a desk ignores the touchpad, touchscreen or pen "
                                  : "",
                  info->name);
    }
}

static void count(struct yk_input_devices *devices, const struct yk_evdev_info *info)
{
    devices->inventory.count++;
    devices->inventory.keyboards += info->kind == YK_EVDEV_KEYBOARD ? 1 : 0;
    note_pointer(devices, info);
}

/* Keys that are not part of a keyboard or mouse, such as the power button, stay with the host. */
static bool is_wanted(const struct yk_input_devices *devices, const struct yk_evdev_info *info)
{
    for (size_t i = 0; info->kind == YK_EVDEV_KEYS && i < YK_INPUT_OPEN_MAX; i++) {
        const struct yk_evdev *device = devices->slots[i].device;

        if (device != NULL && info->parent[0] != '\0' &&
            strcmp(device->info.parent, info->parent) == 0) {
            return true;
        }
    }
    return has_list(devices) || info->kind == YK_EVDEV_KEYBOARD || info->kind == YK_EVDEV_MOUSE;
}

/* True if the device need not be opened, because it is open or still unwanted. */
static bool recall(struct yk_input_devices *devices, ino_t inode)
{
    for (size_t i = 0; i < YK_INPUT_OPEN_MAX; i++) {
        if (devices->slots[i].device != NULL && devices->slots[i].inode == inode) {
            return true;
        }
    }
    for (size_t i = 0; i < YK_INPUT_IGNORED_MAX; i++) {
        const struct yk_input_ignored *ignored = &devices->ignored[i];

        if (ignored->inode == inode && !is_wanted(devices, &ignored->info)) {
            note_pointer(devices, &ignored->info);
            return true;
        }
    }
    return false;
}

/* True when the device now owns `fd`. */
static bool grab(struct yk_input_devices *devices, const char *path, int fd, ino_t inode,
                 const struct yk_evdev_info *info)
{
    struct yk_evdev *device = yk_evdev_open(devices->env->loop, fd, info, &devices->sink);
    size_t slot = 0;

    if (device == NULL) {
        note_error(devices, path, errno);
        return false;
    }
    while (devices->slots[slot].device != NULL) {
        slot++;
    }
    devices->slots[slot].device = device;
    devices->slots[slot].inode = inode;
    count(devices, info);
    yk_evdev_set_leds(device, devices->leds);
    devices->env->log(devices->env->host, YK_LOG_INFO, "reading %s", path);
    return true;
}

static void examine(struct yk_input_devices *devices, const char *path)
{
    struct stat file = {0};
    struct yk_evdev_info info;
    int fd;

    if (stat(path, &file) == 0 && recall(devices, file.st_ino)) {
        return;
    }
    fd = open(path, O_RDWR | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    if (fd < 0) {
        note_error(devices, path, errno);
        return;
    }
    (void)fstat(fd, &file);
    info = yk_evdev_examine(fd);
    if (!is_wanted(devices, &info)) {
        devices->ignored[devices->ignored_count++ % YK_INPUT_IGNORED_MAX] =
            (struct yk_input_ignored){file.st_ino, info};
        note_pointer(devices, &info);
    } else if (info.kind == YK_EVDEV_INVALID || info.kind == YK_EVDEV_OURS) {
        note_fault(devices, YK_FAULT_KEYBOARD_FAILED, path,
                   info.kind == YK_EVDEV_OURS ? "is yoke's own virtual device"
                                              : "is not an event device",
                   "correct driver.devices");
    } else if (devices->inventory.count == YK_INPUT_OPEN_MAX) {
        note_fault(devices, YK_FAULT_KEYBOARD_FAILED, path, "too many input devices",
                   "unplug some, or set driver.devices");
    } else if (!devices->is_reading) {
        count(devices, &info);
    } else if (grab(devices, path, fd, file.st_ino, &info)) {
        return;
    }
    close(fd);
}

static void examine_all(struct yk_input_devices *devices)
{
    DIR *folder = has_list(devices) ? NULL : yk_sysfs_list("%s", yk_input_folder);
    struct yk_input_inventory *inventory = &devices->inventory;
    char path[PATH_MAX];

    for (size_t i = 0; i < devices->settings->device_count; i++) {
        examine(devices, devices->settings->devices[i]);
    }
    for (const char *name; (name = yk_sysfs_next(&folder)) != NULL;) {
        if (strncmp(name, "event", strlen("event")) == 0) {
            snprintf(path, sizeof path, "%s/%s", yk_input_folder, name);
            examine(devices, path);
        }
    }
    if (!has_list(devices) && inventory->keyboards == 0) {
        note_fault(devices, YK_FAULT_NO_KEYBOARD, yk_input_folder, "no keyboard found",
                   "plug one in");
    }
    if (inventory->fault == YK_FAULT_NONE) {
        snprintf(inventory->detail, sizeof inventory->detail, "%zu input device%s, encrypted",
                 inventory->count, inventory->count == 1 ? "" : "s");
    }
}

static void on_folder_changed(uv_poll_t *poll, int status, int events)
{
    struct yk_input_devices *devices = poll->data;
    char changes[4096];

    (void)status;
    (void)events;
    if (read(devices->watch, changes, sizeof changes) > 0 && devices->is_reading) {
        yk_input_devices_scan(devices);
    }
}

/* Without the watch, the next scan finds a new device. The folder exists only while it has one. */
static void watch_folder(struct yk_input_devices *devices)
{
    if (!yk_handle_is_open(&devices->poll)) {
        devices->watch = inotify_init1(IN_CLOEXEC);
        if (devices->watch < 0) {
            return;
        }
        if (yk_poll_open(devices->env->loop, &devices->poll, devices->watch, devices,
                         on_folder_changed) != 0) {
            close(devices->watch);
            return;
        }
    }
    /* udev grants access after the kernel has created the device. */
    (void)inotify_add_watch(devices->watch, yk_input_folder, IN_CREATE | IN_ATTRIB);
}

/* Closes the devices that are gone or no longer wanted, and counts the others. */
static void prune(struct yk_input_devices *devices)
{
    devices->inventory = (struct yk_input_inventory){0};
    for (size_t i = 0; i < YK_INPUT_OPEN_MAX; i++) {
        struct yk_evdev *device = devices->slots[i].device;

        if (device != NULL && (device->is_gone || !devices->is_reading)) {
            devices->slots[i].device = NULL;
            yk_evdev_close(device);
        } else if (device != NULL) {
            count(devices, &device->info);
        }
    }
}

void yk_input_devices_scan(struct yk_input_devices *devices)
{
    size_t before;

    devices->is_reading = true;
    if (!has_list(devices)) {
        watch_folder(devices);
    }
    do { /* a keyboard's media keys may be listed before it */
        prune(devices);
        before = devices->inventory.count;
        examine_all(devices);
    } while (devices->inventory.count > before);
}

void yk_input_devices_set_leds(struct yk_input_devices *devices, uint8_t leds)
{
    for (size_t i = 0; leds != devices->leds && i < YK_INPUT_OPEN_MAX; i++) {
        if (devices->slots[i].device != NULL) {
            yk_evdev_set_leds(devices->slots[i].device, leds);
        }
    }
    devices->leds = leds;
}

void yk_input_devices_release(struct yk_input_devices *devices)
{
    devices->is_reading = false;
    prune(devices);
}

void yk_input_devices_close(struct yk_input_devices *devices)
{
    yk_input_devices_release(devices);
    if (yk_handle_is_open(&devices->poll)) {
        yk_handle_close(&devices->poll);
        close(devices->watch);
    }
}

struct yk_input_inventory yk_input_devices_survey(const struct yk_input_desk_settings *settings)
{
    struct yk_input_devices devices = {.settings = settings};

    examine_all(&devices);
    return devices.inventory;
}
