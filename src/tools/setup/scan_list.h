/* scan_list.h - gives the devices that a scan found IDs and names that an import accepts, and
 * prints them. */
#pragma once

#include <stdio.h>

#include "setup/inventory.h"

struct yk_scan_row {
    struct yk_probe *probe;
    struct yk_id id;
    char name[YK_NAME_BYTES_MAX + 1]; /* "" if the device has none that is unique */
    bool is_added;                    /* it has a node on this host */
};

/* Fills in the rows, whose `probe` is set. A device that has a node keeps that node's ID and name.
 * Transmitters that share a channel get that as a problem. */
void yk_scan_list_name(struct yk_scan_row *rows, size_t count, struct yk_inventory *inventory);

void yk_scan_list_write_csv(FILE *out, const struct yk_scan_row *rows, size_t count);
/* One object per line, on standard output. */
void yk_scan_list_print_json(const struct yk_scan_row *rows, size_t count);
