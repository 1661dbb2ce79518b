/* binder_journal.h - saves which devices a producer holds, so that it knows them after a
 * restart: the busids that it took from their drivers or added to usbip-host's table during this
 * boot. */
#pragma once

#include "drivers/usbip/source/binder.h"

#define YK_USBIP_BINDER_JOURNAL_MAX (16 * 1024) /* bytes of the journal's text */

/* Returns the held devices as text, which the caller frees; NULL without memory. */
char *yk_usbip_binder_encode(const struct yk_usbip_binder *binder, const char *node_id,
                             const char *boot_id);

/* Reads such a text into an empty binder. A journal of another boot counts as empty, because a
 * reboot returns all devices. False and `why` when it is invalid or belongs to another node;
 * `path` is used in the message. */
bool yk_usbip_binder_decode(struct yk_usbip_binder *binder, struct yk_slice text, const char *path,
                            const char *node_id, const char *boot_id, struct yk_refusal *why);

/* The same for the file; a missing file is an empty journal. Blocks, so it is for the start
 * only. */
bool yk_usbip_binder_load(struct yk_usbip_binder *binder, const char *path, const char *node_id,
                          const char *boot_id, struct yk_refusal *why);
