#include "drivers/usbip/source/survey.h"

#include <arpa/inet.h>

#include "drivers/usbip/source/binder_sysfs.h"

bool yk_usbip_may_have(const struct yk_usbip_survey *survey,
                       const struct yk_usbip_connection *connection,
                       const struct yk_usbip_item *item)
{
    const struct yk_usbip_importers *importers = survey->importers;

    for (size_t i = 0; i < importers->count; i++) {
        if (importers->connections[i].item == item) {
            return connection == &importers->connections[i];
        }
    }
    /* Every import begins with transfers, so a connection that came after the last one has none. */
    return connection->item == NULL &&
           connection->since <= importers->imports[item - survey->binder->items].active_at;
}

bool yk_usbip_keeps_disk(const struct yk_usbip_survey *survey, const struct yk_driver_port *port)
{
    return port->keeps.size > 0 &&
           strcmp(port->keeps.text, survey->importers->env->site.node_id) == 0;
}

/* An active port has all devices, even if it connects from another of its addresses. */
bool yk_usbip_port_explains(const struct yk_usbip_survey *survey, const struct yk_driver_port *port,
                            size_t item, yk_time least)
{
    const struct yk_usbip_importers *importers = survey->importers;
    const struct yk_usbip_item *device = &survey->binder->items[item];
    char address[INET_ADDRSTRLEN];

    if (port->announced_at < importers->imports[item].began_at) {
        return false;
    }
    inet_ntop(AF_INET, port->address, address, sizeof address);
    for (size_t i = 0; i < importers->count; i++) {
        const struct yk_usbip_connection *connection = &importers->connections[i];

        if (strcmp(connection->socket.peer, address) == 0 &&
            survey->now - connection->since >= least &&
            yk_usbip_may_have(survey, connection, device)) {
            return true;
        }
    }
    return (port->is_paired && port->state == YK_STATE_ACTIVE) ||
           (yk_usbip_keeps_disk(survey, port) &&
            yk_usbip_may_be_disk(device->busid, importers->paths->devices));
}
