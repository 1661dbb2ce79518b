/* import_check.h - compares the rows of a spreadsheet with their devices, with each other and with
 * the nodes that exist. No I/O except for warnings. */
#pragma once

#include "setup/inventory.h"
#include "setup/roster.h"

enum yk_import_place {
    YK_IMPORT_INVALID,  /* the row names no usable node */
    YK_IMPORT_NEW,      /* it is added to the appliance folder */
    YK_IMPORT_LOCAL,    /* it has a file on this host */
    YK_IMPORT_ELSEWHERE /* another host runs it, so only its room and number apply */
};

/* What one row means. */
struct yk_import_item {
    const struct yk_roster_row *row;
    enum yk_import_place place;
    const struct yk_known_node *node; /* NULL for a new one */
    enum yk_role role;
    bool is_replaced;          /* the row would undo a replacement, so it is not checked further */
    int channel;               /* from the device, the row or the node; YK_NO_CHANNEL: not known */
    struct yk_identity device; /* at the row's address; zeroed unless it is usable */
    bool is_role_assumed;      /* the device states none */
};

/* Fills one item for each row, and records all errors in `roster`. `probes` has the result for
 * each row's address, and gets the role of a device that states none. Nodes that a row names become excluded in `inventory`. */
void yk_import_check(struct yk_import_item *items, struct yk_setup_roster *roster,
                     struct yk_probe *probes, struct yk_inventory *inventory);

/* Returns the transmitter that uses a channel after the import; NULL: none is known. */
const struct yk_id *yk_import_find_source(const struct yk_import_item *items, size_t count,
                                          const struct yk_inventory *inventory, int channel);
