/* device_node.h - opens and resets a device through its node below /dev/bus/usb. */
#pragma once

/* Opens the device's node in the folder `dev`, with the flags of open(). */
int yk_usbip_device_open(const char *busid, unsigned long devnum, int flags, const char *dev);

/* Resets the device and returns 0 or an errno. Waits for the hub: call it in a thread. */
int yk_usbip_device_reset(const char *busid, unsigned long devnum, const char *dev);
