/* usbip.h - the driver "usbip": shares USB devices over the network with the Linux kernel's
 * USB/IP. A producer exports devices, a consumer imports them. */
#pragma once

#include "drivers/driver.h"

extern const struct yk_driver_ops yk_driver_usbip_producer;
extern const struct yk_driver_ops yk_driver_usbip_consumer;

/* Ending a tool, waiting for its record, and freeing a port. */
#define YK_USBIP_STOP_LIMIT_MS 9000
/* A port's flush and detach, for which a source waits before it stops. With the limit above and the
 * agent's own 2 s, the sum is below the unit's TimeoutStopSec. */
#define YK_USBIP_WITHDRAW_MS 35000

/* Returns zeroed memory for the `self` of a driver, or NULL and `why`: also when the node does not
 * carry USB. */
void *yk_usbip_new(size_t size, const struct yk_driver_facts *site, struct yk_refusal *why);
/* Copies the member "journal_file", or the default next to the state file. */
bool yk_usbip_journal_path(char *out, size_t capacity, const json_t *config,
                           const struct yk_driver_facts *site, struct yk_refusal *why);
