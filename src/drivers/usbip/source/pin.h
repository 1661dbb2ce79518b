/* pin.h - keeps the kernel's structures of a bound device and its hub allocated after an unplug.
 * usbip-host follows its pointers to both when the device's entry is removed from its table
 * (ADR 18). An open node below /dev/bus/usb holds a reference, and claims no interface.
 *
 * Both functions may wait for the hub: call them in a thread. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "drivers/usbip/places.h"

/* All zeros: nothing is pinned. */
struct yk_usbip_pin {
    bool is_held;
    int device, hub;
};

/* Replaces `pin` with one of the device at `busid`. False, and nothing is pinned, unless that
 * device has this device number and both nodes can be opened. */
bool yk_usbip_pin_hold(struct yk_usbip_pin *pin, const char *busid, uint32_t devnum,
                       const struct yk_usbip_paths *paths);
void yk_usbip_pin_release(struct yk_usbip_pin *pin);
