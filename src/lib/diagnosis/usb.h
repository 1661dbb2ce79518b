/* usb.h - what the announcements of other nodes say about a USB port. No I/O, no clock. */
#pragma once

#include "core/site/peers.h"

/* True for a live port that cannot release a disk yet. */
bool yk_usb_keeps_disk(const struct yk_peer *port);
/* For a live port that waits for its source: the other port that most likely has the devices. That
 * is one that keeps the source's disk, or else a paired one: an active one, else a live one, else
 * one that timed out. NULL: there is none. */
const struct yk_peer *yk_usb_holder(const struct yk_peers *peers, const struct yk_peer *port);
/* Returns the fault that explains a port's `own` fault better, or that fault. `source` may be NULL. */
enum yk_fault yk_usb_fault(const struct yk_peers *peers, const struct yk_peer *port,
                           const struct yk_peer *source, enum yk_fault own);
/* True for a USB source that works, but has no device in its sockets. `source` may be NULL. */
bool yk_usb_is_empty(const struct yk_peer *source);
/* True for a USB source in error that still offers some devices. `source` may be NULL. */
bool yk_usb_is_partial(const struct yk_peer *source);

/* "USB port" or "screen", by the kind of `peer`, which may be NULL. */
const char *yk_consumer_noun(const struct yk_peer *peer);
size_t yk_usb_count(const struct yk_peer *const *peers, size_t count);
#define YK_CONSUMERS_TEXT_MAX 80
/* Writes "1 screen", "2 USB ports" or "2 screens and 1 USB port". `ports` is a part of `count`. */
const char *yk_consumers_text(char out[YK_CONSUMERS_TEXT_MAX], size_t count, size_t ports);
