#include "drivers/usbip/source/device_node.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/usbdevice_fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

int yk_usbip_device_open(const char *busid, unsigned long devnum, int flags, const char *dev)
{
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/bus/usb/%03lu/%03lu", dev, strtoul(busid, NULL, 10), devnum);
    return open(path, flags | O_CLOEXEC);
}

int yk_usbip_device_reset(const char *busid, unsigned long devnum, const char *dev)
{
    int device = yk_usbip_device_open(busid, devnum, O_WRONLY, dev);

    if (device < 0) {
        return errno;
    }

    int error = ioctl(device, USBDEVFS_RESET, 0) == 0 ? 0 : errno;

    close(device);
    return error;
}
