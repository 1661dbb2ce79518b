#include "control/core/model/hosts.h"

#include "core/wire/scanner.h"
#include "diagnosis/location.h"

#define HOSTS "hosts"

const char *yk_host_of(const struct yk_control *control, const char *id)
{
    return yk_text_of(yk_record(control, HOSTS, id), "address");
}

static void save_host(struct yk_control *control, const struct yk_device *device)
{
    const uint8_t *ip = device->host;
    const char *id = yk_device_id(device);
    char address[sizeof "255.255.255.255"] = "";

    yk_append(address, sizeof address, "", "%u.%u.%u.%u", ip[0], ip[1], ip[2], ip[3]);
    if (!yk_text_is(address, yk_host_of(control, id))) {
        json_object_set_new(yk_records(control, HOSTS), id, json_pack("{s:s}", "address", address));
        yk_record_save(control, HOSTS, id);
    }
}

void yk_host_note(struct yk_control *control, struct yk_device *device, const struct yk_peer *peer)
{
    const uint8_t *ip = yk_peer_host(peer);

    if (ip[0] != 0 && memcmp(ip, device->host, sizeof device->host) != 0) {
        memcpy(device->host, ip, sizeof device->host);
        save_host(control, device);
    }
}

static void read_host(struct yk_device *device, const char *address)
{
    struct yk_slice text = yk_slice_of(address);

    if (!yk_scan_ipv4(&text, device->host)) {
        memset(device->host, 0, sizeof device->host);
    }
}

void yk_hosts_loaded(struct yk_control *control)
{
    const char *id = NULL;
    json_t *record = NULL;
    void *next = NULL;

    json_object_foreach_safe (yk_records(control, HOSTS), next, id, record) {
        struct yk_device *device = yk_device_find(control, id);

        if (device == NULL) {
            yk_record_drop(control, HOSTS, id);
        } else if (device->host[0] == 0) {
            read_host(device, yk_text_of(record, "address"));
        } else { /* it was heard while the store was unavailable */
            save_host(control, device);
        }
    }
}

void yk_host_forget(struct yk_control *control, struct yk_device *device)
{
    memset(device->host, 0, sizeof device->host);
    yk_record_drop(control, HOSTS, yk_device_id(device));
}

bool yk_is_removed(const struct yk_control *control, const char *id)
{
    return yk_flag_of(yk_record(control, HOSTS, id), "removed");
}

void yk_host_set_removed(struct yk_control *control, const struct yk_device *device,
                         bool is_removed)
{
    const char *id = yk_device_id(device);
    json_t *record = json_pack("{s:s*, s:o*}", "address", yk_host_of(control, id), "removed",
                               is_removed ? json_true() : NULL);

    json_object_set_new(yk_records(control, HOSTS), id, record);
    yk_record_save(control, HOSTS, id);
}

bool yk_lacks_other_hosts(const struct yk_control *control)
{
    const struct yk_peers *peers = &control->observer.site.peers;
    const struct yk_peer *first = yk_peers_next_live(peers, nullptr), *peer = first;

    while (peer != nullptr && (peer == first || yk_same_host(peer, first))) {
        peer = yk_peers_next_live(peers, peer);
    }
    return peer == nullptr;
}

struct yk_refused yk_control_why_unheard(const struct yk_control *control, const struct yk_id *id)
{
    const struct yk_device *device = yk_device_find(control, id->text);

    return yk_site_why_unheard(&control->observer.site, id, device != NULL ? device->host : NULL,
                               control->now);
}

bool yk_host_explain_key(const struct yk_control *control, const struct yk_id *id,
                         struct yk_trouble *trouble)
{
    struct yk_refused refused = yk_control_why_unheard(control, id);

    if (refused.why != YK_REFUSED_KEY || yk_peers_is_live(&control->observer.site.peers, id)) {
        return false;
    }
    yk_refused_describe(trouble, &control->observer.site, &refused);
    return true;
}
