/* usb_host.h - fits a USB source to this host: its other sources, its usbipd, and the devices
 * that it depends on. */
#pragma once

#include "setup/draft.h"

/* Writes the transport and a free TCP port into the draft. False and `why` if the source conflicts
 * with the host. Does nothing for other kinds of nodes. */
bool yk_usb_host_fit(struct yk_draft *draft, const struct yk_options *options,
                     const struct yk_network *network, bool has_key, struct yk_refusal *why);

/* Warns on standard error if the draft is a USB source without encryption. */
void yk_usb_host_warn_plain(const struct yk_draft *draft);
