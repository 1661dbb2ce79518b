/* link_port.h - attaches a device of an encrypted source. Like `usbip attach`, it leaves an import
 * and its record (record.h), so everything after the attach is the same for both transports. */
#pragma once

#include "drivers/driver.h"
#include "drivers/link/link.h"
#include "drivers/usbip/outcome.h"
#include "drivers/usbip/places.h"

struct yk_link_port {
    const struct yk_driver_env *env;
    const struct yk_usbip_paths *paths;
    void *owner;
    void (*attached)(void *owner, struct yk_usbip_outcome *outcome);
    struct yk_links links;
    struct yk_link *attaching; /* NULL: no attach is in progress */
    struct yk_usbip_target target;
    uv_timer_t cancel;               /* ends a cancelled attach from the loop */
    char loss[YK_USBIP_OUTCOME_MAX]; /* why a link has failed since the last attach; "": none */
};

/* `env` and `paths` are borrowed. `attached` is called from the loop at the end of each attach. */
void yk_link_port_open(struct yk_link_port *port, const struct yk_driver_env *env,
                       const struct yk_usbip_paths *paths, void *owner,
                       void (*attached)(void *owner, struct yk_usbip_outcome *outcome));
/* False and `outcome` when the attach cannot begin. */
bool yk_link_port_attach(struct yk_link_port *port, const struct yk_usbip_target *target,
                         struct yk_usbip_outcome *outcome);
/* Ends the attach in progress, if there is one; `attached` is called as usual. */
void yk_link_port_cancel(struct yk_link_port *port);
/* `port` must stay valid until the loop has closed its handles. */
void yk_link_port_close(struct yk_link_port *port);
