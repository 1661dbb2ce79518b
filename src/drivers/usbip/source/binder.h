/* binder.h - binds the configured devices to usbip-host, and returns them to their own drivers.
 * From what is wanted, what sysfs shows and what was done before, it decides one step at a time.
 * It has no I/O and no clock; producer.c reads sysfs and performs the steps. */
#pragma once

#include "core/wire/auth.h"
#include "drivers/link/busid.h"
#include "drivers/usbip/media.h"
#include "drivers/usbip/source/in_use.h"

#define YK_USBIP_TABLE_MAX 16 /* busids that the table of usbip-host holds */
/* Includes what a previous configuration left. */
#define YK_USBIP_HELD_MAX (2 * YK_USBIP_BUSIDS_MAX)
#define YK_USBIP_ITEMS_MAX (YK_USBIP_HELD_MAX + YK_USBIP_BUSIDS_MAX)
#define YK_USBIP_SERIAL_MAX 126 /* bytes of a serial number that are compared */
#define YK_USBIP_DRIVER_MAX 32
#define YK_USBIP_HOST_DRIVER "usbip-host"
/* An import without traffic or pairing for so long has lost its importer. */
#define YK_USBIP_QUIET (10 * YK_SECOND)
#define YK_USBIP_RECHECK (2 * YK_SECOND) /* pause between checks of a device that the host uses */

enum yk_usbip_export_status {
    YK_USBIP_EXPORT_FREE = 1,
    YK_USBIP_EXPORT_USED,
    YK_USBIP_EXPORT_BROKEN
};

/* What sysfs shows about one busid. */
struct yk_usbip_device {
    bool present, hub;
    bool unsettled; /* it is being reset; the other members are still the old ones */
    bool imported;  /* this host imports it itself, through vhci_hcd */
    bool in_table;
    char driver[YK_USBIP_DRIVER_MAX]; /* "": none */
    unsigned status;                  /* usbip_status while bound to usbip-host; 0: not known */
    uint16_t vendor, product;
    char serial[YK_USBIP_SERIAL_MAX + 1]; /* "": none */
    uint32_t devnum;                      /* changes each time the device is plugged in */
    uint32_t urbs;                        /* number of transfers so far */
};

/* The device that is expected at a busid. A busid names only a port. */
struct yk_usbip_identity {
    bool has_id;
    uint16_t vendor, product;
    char serial[YK_USBIP_SERIAL_MAX + 1]; /* "": any */
};

enum yk_usbip_hold {
    YK_USBIP_NOT_OURS = 0,
    YK_USBIP_TAKING, /* taken from its driver by us, and not bound to usbip-host */
    YK_USBIP_BOUND   /* bound to usbip-host by us */
};

enum yk_usbip_step {
    YK_USBIP_REST = 0,     /* nothing to do, or nothing possible */
    YK_USBIP_SAVE_JOURNAL, /* save the journal; every other step waits until it is durable */
    YK_USBIP_ACQUIRE,      /* unbind it from its own driver */
    /* Add it to usbip-host's table; only a device that was bound can be removed. */
    YK_USBIP_ENTER,
    YK_USBIP_BIND,   /* bind it to usbip-host */
    YK_USBIP_UNBIND, /* unbind it from usbip-host */
    YK_USBIP_REMOVE, /* remove it from the table and return it to its own driver */
    YK_USBIP_RETURN  /* return it to its own driver, and leave it in the table */
};

struct yk_usbip_item {
    char busid[YK_USBIP_BUSID_MAX + 1];
    bool wanted;
    struct yk_usbip_identity identity;
    /* Saved in the journal. */
    enum yk_usbip_hold hold;
    bool entered;    /* we added it to the table */
    uint32_t devnum; /* of the held device */
    /* Not saved. */
    struct yk_usbip_device seen;
    enum yk_usbip_step failed; /* the step that failed in this attempt; REST: none */
    int error;                 /* its errno */
    uint32_t probed;           /* devnum of the last device bound to usbip-host; 0: not known */
    uint32_t pinned;           /* devnum of the device that producer.c has pinned; 0: none */
    uint32_t let_go;           /* devnum of a device that somebody else unbound; 0: none */
    uint32_t urbs;             /* number of transfers at the last scan */
    yk_time quiet_since;
    bool quiet;                 /* imported, without traffic and pairing for YK_USBIP_QUIET */
    bool abandoned;             /* its import is to be ended (importers.h) */
    bool lingers;               /* a disk that is not selected waits for its port */
    uint32_t last_bound;        /* devnum of the last device that we bound here; 0: none */
    char use[YK_USBIP_USE_MAX]; /* why ACQUIRE left it to the host; "": it did not */
    yk_time recheck_at;         /* when ACQUIRE is tried again; 0: not scheduled */
};

struct yk_usbip_binder {
    bool on;      /* true: bind the wanted devices; false: return all devices */
    bool reclaim; /* unbind quiet devices to free them */
    bool loaded;  /* usbip-host is loaded */
    bool dirty;   /* the journal's file differs from the items */
    bool looked;  /* there was a scan already */
    /* Saving the journal failed in this attempt: devices are returned, but none are taken. */
    bool unwritable;
    /* Saved: what the present imports may have been opened with (import_keys.h). */
    bool is_encrypted;
    char keys[2][YK_FINGERPRINT_SIZE];
    bool is_inherited; /* these are the previous run's */
    size_t table_used;
    size_t count;
    struct yk_usbip_item items[YK_USBIP_ITEMS_MAX];
};

/* Adds a configured device, or marks it as wanted when it came from the journal. False when
 * there is no room. */
bool yk_usbip_binder_want(struct yk_usbip_binder *binder, const char *busid,
                          const struct yk_usbip_identity *identity);
/* Returns the item of a socket; NULL: there is none. */
struct yk_usbip_item *yk_usbip_binder_find(struct yk_usbip_binder *binder, const char *busid);
/* Starts a new attempt; failed steps are tried again. `on`: see struct yk_usbip_binder. */
void yk_usbip_binder_begin(struct yk_usbip_binder *binder, bool on);
/* Updates the items after yk_usbip_binder_scan has set `loaded`, `table_used` and `seen`.
 * `paired`: a live consumer announces a pairing with this producer. */
void yk_usbip_binder_see(struct yk_usbip_binder *binder, bool paired, yk_time now);
/* Returns the next step and sets `item` to the device concerned. */
enum yk_usbip_step yk_usbip_binder_next(struct yk_usbip_binder *binder,
                                        struct yk_usbip_item **item);
/* Records the result of a step, an errno or 0. Scan again before the next step. */
void yk_usbip_binder_done(struct yk_usbip_binder *binder, struct yk_usbip_item *item,
                          enum yk_usbip_step step, int error);

/* True while a device is being reset, as after each import. Scan again a moment later before
 * drawing conclusions. */
bool yk_usbip_binder_is_unsettled(const struct yk_usbip_binder *binder);

/* True when the device has this identity, and can be exported. */
bool yk_usbip_device_is(const struct yk_usbip_device *seen,
                        const struct yk_usbip_identity *identity);
bool yk_usbip_item_is_bound(const struct yk_usbip_item *item);
/* True when the configured device is at this busid, and can be exported. */
bool yk_usbip_item_is_right(const struct yk_usbip_item *item);
/* True when no device is held any more. */
bool yk_usbip_binder_is_empty(const struct yk_usbip_binder *binder);

/* Returns true when a wanted item has a problem; `text` then describes it and its remedy. */
bool yk_usbip_item_problem(const struct yk_usbip_binder *binder, const struct yk_usbip_item *item,
                           char *text, size_t capacity);
