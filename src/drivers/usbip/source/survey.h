/* survey.h - one update of the importers, and which connection or port may have which device. */
#pragma once

#include "drivers/usbip/source/importers.h"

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
/* True for a port that has left this source, and keeps one of its disks until that is free. */
bool yk_usbip_keeps_disk(const struct yk_usbip_survey *survey, const struct yk_driver_port *port);
/* True when the port's last announcement accounts for the item's import. A connection from its
 * address counts once it has lasted `least`. */
bool yk_usbip_port_explains(const struct yk_usbip_survey *survey, const struct yk_driver_port *port,
                            size_t item, yk_time least);
