#include "drivers/usbip/places.h"

static const struct yk_usbip_paths host = {
    /* The first controller's files control all of them. */
    .vhci = "/sys/devices/platform/vhci_hcd.0",
    .vhci_module = "/sys/module/vhci_hcd",
    .devices = "/sys/bus/usb/devices",
    .host_driver = "/sys/bus/usb/drivers/usbip-host",
    .records = "/var/run/vhci_hcd",
    .boot_id = "/proc/sys/kernel/random/boot_id",
    .tcp = "/proc/net/tcp",
    .sys = "/sys",
    .proc = "/proc",
    .dev = "/dev",
    .lock = "/run/yoke-usbip.lock",
    .tool = "usbip",
    .daemon = "usbipd",
};
const struct yk_usbip_paths *yk_usbip_paths = &host;
