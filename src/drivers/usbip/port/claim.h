/* claim.h - decides whether a port has the import that the journal names. Everything must agree:
 * port, state, devid, devnum, and the content and identity of the record. */
#pragma once

#include "drivers/usbip/port/journal.h"

enum yk_usbip_claim {
    YK_USBIP_OURS = 1, /* proven to be ours, and its device is present */
    YK_USBIP_COMING,   /* proven by port and record; the device has not appeared yet (MADE) */
    YK_USBIP_LOST,     /* was proven in this run; its local device is missing now (HELD) */
    YK_USBIP_GONE,     /* the port is free */
    YK_USBIP_OTHERS,   /* the port has another import */
    YK_USBIP_DOUBTFUL  /* neither OURS nor OTHERS can be proven */
};

/* Compares an entry in stage MADE or HELD with its port; `port` is NULL when it is free and has
 * no record. */
enum yk_usbip_claim yk_usbip_claim(const struct yk_usbip_entry *entry,
                                   const struct yk_usbip_port *port);

/* Returns the port that the intended attach has created, or NULL. Such a port is in use and has
 * a new record with the target and our mark. */
const struct yk_usbip_port *yk_usbip_created_port(const struct yk_usbip_journal *journal,
                                                  const struct yk_usbip_entry *intent,
                                                  const struct yk_usbip_seen *seen);

/* Returns the next port, starting at index `*at`, that the intended attach may have created
 * without proof: it came into use since, has no new complete record, and is in no entry. Sets
 * `*at` to the index after it. */
const struct yk_usbip_port *yk_usbip_suspect(const struct yk_usbip_journal *journal,
                                             const struct yk_usbip_seen *seen, size_t *at);

/* Stores the state of all ports in the journal, for comparison after the attach. */
void yk_usbip_note_before(struct yk_usbip_journal *journal, const struct yk_usbip_seen *seen);
