#include "control/core/model/outages.h"

#include "control/core/model/device_status.h"
#include "control/core/model/hosts.h"

struct yk_suspect yk_device_suspect(const struct yk_device *device, enum yk_fault fault)
{
    struct yk_suspect suspect = {.fault = fault, .network = device->place.network};

    memcpy(suspect.host, device->host, sizeof suspect.host);
    return suspect;
}

struct yk_problem_label yk_control_problem_group(const struct yk_control *control,
                                                 const struct yk_node_verdict *verdict)
{
    const struct yk_device *device = yk_table_find(&control->devices, &verdict->node);
    struct yk_problem_group group;

    if (device != NULL) {
        group = yk_problem_group_of(verdict, yk_device_suspect(device, device->outage));
    } else if (verdict->is_inherited) { /* no event would report a change of this source's group */
        group = yk_problem_group_of(verdict, (struct yk_suspect){0});
    } else { /* a removed node, which only Monitoring lists */
        group = yk_problem_group_in(&control->observer.site.peers, verdict);
    }
    return yk_problem_group_opaque(&group, &control->problem_secret);
}

/* The saved address also covers the nodes that were not heard since the start. */
static enum yk_fault find_outage(const struct yk_control *control, const struct yk_device *device)
{
    if (yk_device_is_live(control, device)) {
        return YK_FAULT_NONE;
    }
    return yk_outage_of(&control->observer.site.peers,
                        yk_device_suspect(device, yk_device_verdict(control, device).fault));
}

static void set_outage(struct yk_control *control, struct yk_device *device, enum yk_fault outage)
{
    const struct yk_peers *peers = &control->observer.site.peers;
    const struct yk_peer *peer = NULL;

    if (outage == device->outage) {
        return;
    }
    device->outage = outage;
    yk_record_show(control, "devices", yk_device_id(device));
    while (device->role == YK_ROLE_PRODUCER && (peer = yk_peers_next(peers, peer)) != NULL) {
        if (yk_id_equal(&peer->pairing.producer, &device->entry.id)) {
            yk_record_show(control, "devices", peer->entry.id.text);
        }
    }
}

/* Reviews the devices that are affected when a node at this place comes or goes: those on its host,
 * and all relayed ones if it is the first or the last of its network. */
static void review_near(struct yk_control *control, uint16_t network, const uint8_t host[4])
{
    const struct yk_census *census = &control->observer.site.peers.census;
    bool is_wide = network != YK_OWN_NETWORK && yk_census_count(census, network).live <= 1;

    for (struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        if ((is_wide && at->place.network != YK_OWN_NETWORK) ||
            (at->place.network == network && memcmp(at->host, host, sizeof at->host) == 0)) {
            set_outage(control, at, find_outage(control, at));
        }
    }
}

void yk_outages_note_place(struct yk_control *control, struct yk_device *device,
                           const struct yk_peer *peer)
{
    struct yk_suspect before = yk_device_suspect(device, YK_FAULT_NONE);

    yk_device_note_place(control, device, peer);
    if (device->place.network != before.network) { /* the old address may have been its relay's */
        yk_host_forget(control, device);
    }
    if (yk_host_note(control, device, peer) || device->place.network != before.network) {
        review_near(control, before.network, before.host);
        review_near(control, device->place.network, device->host);
    }
}

void yk_outages_observed(struct yk_control *control)
{
    for (size_t i = 0; i < control->observer.change_count; i++) {
        const struct yk_change *change = &control->observer.changes[i];
        bool is_presence = change->kind == YK_CHANGE_NODE_NEW ||
                           change->kind == YK_CHANGE_NODE_GONE || change->kind == YK_CHANGE_LOST ||
                           change->kind == YK_CHANGE_RETURNED;
        const struct yk_device *device =
            is_presence ? yk_table_find(&control->devices, &change->id) : NULL;

        if (device != NULL) {
            review_near(control, device->place.network, device->host);
        }
    }
}

void yk_outages_loaded(struct yk_control *control)
{
    yk_hosts_loaded(control);
    for (struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        set_outage(control, at, find_outage(control, at));
    }
}

void yk_outages_forget(struct yk_control *control, struct yk_device *device)
{
    set_outage(control, device, YK_FAULT_NONE);
    yk_host_forget(control, device);
}
