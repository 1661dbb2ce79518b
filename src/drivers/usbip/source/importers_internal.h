/* importers_internal.h - shared by importers.c and importers_keys.c. */
#pragma once

#include "drivers/usbip/source/importers.h"

/* One update. */
struct yk_usbip_survey {
    struct yk_usbip_importers *importers;
    struct yk_usbip_binder *binder;
    yk_time now;
    size_t used;        /* devices that are imported */
    size_t added;       /* connections that are new */
    bool is_incomplete; /* there are more than YK_USBIP_CONNECTIONS_MAX */
    bool has_waiting_port, has_active_port;
};

bool yk_usbip_may_have(const struct yk_usbip_survey *survey,
                       const struct yk_usbip_connection *connection,
                       const struct yk_usbip_item *item);
/* True when the port's last announcement accounts for the item's import. A connection from its
 * address counts once it has lasted `least`. */
bool yk_usbip_port_explains(const struct yk_usbip_survey *survey, const struct yk_driver_port *port,
                            size_t item, yk_time least);
/* Sets each import's `trust`, and ends those that have lost it. */
void yk_usbip_check_keys(struct yk_usbip_survey *survey);
