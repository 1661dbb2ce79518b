/* producer_view.h - checks which devices the local usbipd shows to importers, with the request
 * that importers use: `usbip list -r`; and that it is root's. */
#pragma once

#include "drivers/usbip/places.h"
#include "drivers/usbip/source/binder.h"
#include "drivers/usbip/tool.h"

#define YK_USBIP_VIEW_CAUSE_MAX 160

struct yk_usbip_view {
    const struct yk_usbip_paths *paths;
    uint16_t port;
    void *owner;
    void (*seen)(void *owner); /* called after an answer or a timeout */
    const struct yk_usbip_binder *binder;
    struct yk_usbip_tool *tool;          /* NULL: no request in progress */
    uid_t other_listener;                /* a user who listens in usbipd's place; 0: none */
    yk_time asked;                       /* time of the last request; 0: never */
    bool answered;                       /* there was an answer since the last change */
    char cause[YK_USBIP_VIEW_CAUSE_MAX]; /* why usbipd does not answer; "": it answered */
    bool listed[YK_USBIP_ITEMS_MAX];     /* one for each item of the binder */
    bool was_served[YK_USBIP_ITEMS_MAX]; /* it was listed or imported since it was bound */
};

/* Initialises the view. All pointers are borrowed. `seen` is called from the loop. */
void yk_usbip_view_init(struct yk_usbip_view *view, const struct yk_usbip_paths *paths,
                        uint16_t port, const struct yk_usbip_binder *binder, void *owner,
                        void (*seen)(void *owner));
/* Call this after each scan. Looks who listens at the port, forgets devices that are no longer
 * bound, and starts a request when one is due. */
void yk_usbip_view_update(struct yk_usbip_view *view, uv_loop_t *loop, yk_time now);
/* True when the item is listed, or imported: usbipd does not list imported devices. */
bool yk_usbip_view_has(const struct yk_usbip_view *view, size_t item);
/* True when the item may be announced. Before that, a port's check for dead imports would find no
 * usbipd. A later failure of usbipd changes nothing, because the port would detach the device. */
bool yk_usbip_view_has_served(const struct yk_usbip_view *view, size_t item);
/* Cancels a request in progress; `seen` is called when it has ended. */
void yk_usbip_view_stop(struct yk_usbip_view *view);
