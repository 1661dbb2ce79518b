#include "drivers/usbip/source/pin.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/sysfs.h"
#include "drivers/usbip/source/device_node.h"

static unsigned long read_devnum(const char *busid, const char *folder, const char *devices)
{
    char text[16];

    yk_sysfs_line(text, sizeof text, "%s/%s/%s/devnum", devices, busid, folder);
    return strtoul(text, NULL, 10);
}

bool yk_usbip_pin_hold(struct yk_usbip_pin *pin, const char *busid, uint32_t devnum,
                       const struct yk_usbip_paths *paths)
{
    yk_usbip_pin_release(pin);
    pin->hub =
        yk_usbip_device_open(busid, read_devnum(busid, "..", paths->devices), O_RDONLY, paths->dev);
    if (pin->hub < 0) {
        return false;
    }
    pin->device = yk_usbip_device_open(busid, devnum, O_RDONLY, paths->dev);
    if (pin->device < 0) {
        close(pin->hub);
        return false;
    }
    pin->is_held = true;
    if (read_devnum(busid, ".", paths->devices) != devnum) { /* replugged meanwhile */
        yk_usbip_pin_release(pin);
    }
    return pin->is_held;
}

void yk_usbip_pin_release(struct yk_usbip_pin *pin)
{
    if (pin->is_held) {
        close(pin->device);
        close(pin->hub);
    }
    *pin = (struct yk_usbip_pin){0};
}
