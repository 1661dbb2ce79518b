/* device_id.h - reads the vendor and product ID of a USB device, as people copy it. */
#pragma once

#include <stdint.h>

/* Reads "046d:c31c" (lsusb), "0x046d:0xc31c" (lsusb -v) or "VID_046D&PID_C31C" (Windows), in either
 * case and with any blanks around the numbers. Returns the text after it; NULL: there is no ID. */
const char *yk_usbip_device_id_parse(const char *text, uint16_t *vendor, uint16_t *product);
