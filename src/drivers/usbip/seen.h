/* seen.h - scans the imports of this host: the kernel's ports, their records and their local
 * devices. It reads a few small files that need no disk, so it may be called from the loop. */
#pragma once

#include <sys/stat.h>

#include "drivers/usbip/places.h"
#include "drivers/usbip/record.h"
#include "drivers/usbip/status.h"

/* Ports that are in use or have a record; a host with more is refused. */
#define YK_USBIP_PORTS_MAX 256
#define YK_USBIP_NUMBER_MAX 4095 /* highest port number; a kernel can have 3840 ports */
#define YK_USBIP_CAUSE_MAX 256
#define YK_USBIP_BOOT_ID_MAX 36

/* Identifies one version of a record file. Each attach creates a new one, even on the same port. */
struct yk_usbip_stamp {
    uint64_t inode; /* 0: no file */
    int64_t mtime_ns;
};

/* A port that is not free, or has a record. */
struct yk_usbip_port {
    struct yk_usbip_status status;
    uint32_t devnum;  /* of the local device; 0: not present */
    bool has_hid;     /* one of its interfaces is of the class HID */
    bool may_suspend; /* its power/control is "auto" */
    struct yk_usbip_stamp stamp;
    bool has_target; /* the record is complete */
    struct yk_usbip_target target;
};

enum yk_usbip_state_seen {
    YK_USBIP_ABSENT = 1, /* vhci-hcd is not loaded, so there are no imports */
    YK_USBIP_UNCLEAR,    /* the ports cannot be read; `cause` has the reason and the remedy */
    YK_USBIP_CLEAR
};

struct yk_usbip_seen {
    enum yk_usbip_state_seen readiness;
    char cause[YK_USBIP_CAUSE_MAX];
    bool may_attach; /* this process may attach */
    bool may_record; /* the tool can write the record */
    size_t count;
    struct yk_usbip_port ports[YK_USBIP_PORTS_MAX]; /* sorted by number */
};

void yk_usbip_scan(struct yk_usbip_seen *seen, const struct yk_usbip_paths *paths);

/* Returns the port with this number, or NULL when it is free and has no record. */
const struct yk_usbip_port *yk_usbip_seen_port(const struct yk_usbip_seen *seen, unsigned number);

struct yk_usbip_stamp yk_usbip_stamp_of(const struct stat *record);
bool yk_usbip_stamp_equal(const struct yk_usbip_stamp *a, const struct yk_usbip_stamp *b);

/* Reads this host's boot id. False and `cause` when it cannot be read. */
bool yk_usbip_boot_id(char out[YK_USBIP_BOOT_ID_MAX + 1], const struct yk_usbip_paths *paths,
                      char cause[YK_USBIP_CAUSE_MAX]);
