#include "control/core/model/outages.h"

#include "control/core/model/device_status.h"
#include "control/core/model/hosts.h"

struct yk_suspect yk_device_suspect(const struct yk_device *device, enum yk_fault fault)
{
    struct yk_suspect suspect = {.fault = fault, .network = device->place.network};

    memcpy(suspect.host, device->host, sizeof suspect.host);
    return suspect;
}

/* The fault of its host or network, or YK_FAULT_NONE. The saved address also covers the nodes that
 * were not heard since the start. */
static enum yk_fault find_outage(const struct yk_control *control, const struct yk_device *device)
{
    if (yk_device_is_live(control, device)) {
        return YK_FAULT_NONE;
    }
    return yk_outage_of(&control->observer.site.peers,
                        yk_device_suspect(device, yk_device_verdict(control, device).fault));
}

struct yk_problem_label yk_control_problem_group(const struct yk_control *control,
                                                 const struct yk_node_verdict *verdict)
{
    const struct yk_device *device = yk_table_find(&control->devices, &verdict->node);
    struct yk_problem_group group;

    if (device != NULL) {
        group =
            yk_problem_group_of(verdict, yk_device_suspect(device, find_outage(control, device)));
    } else if (verdict->is_inherited) { /* a removed source stays a problem of its own */
        group = yk_problem_group_of(verdict, (struct yk_suspect){0});
    } else { /* the agent of a removed appliance, which only Monitoring lists */
        group = yk_problem_group_in(&control->observer.site.peers, verdict);
    }
    return yk_problem_group_opaque(&group, &control->problem_secret);
}

void yk_outages_note_place(struct yk_control *control, struct yk_device *device,
                           const struct yk_peer *peer)
{
    uint16_t network = device->place.network;

    yk_device_note_place(control, device, peer);
    if (device->place.network != network) { /* the old address may have been its relay's */
        yk_host_forget(control, device);
    }
    yk_host_note(control, device, peer);
}
