#include "control/core/alerts/alert_survey.h"

#include "control/core/model/device_status.h"
#include "diagnosis/location.h"

const char *yk_host_of(const struct yk_control *control, const char *id)
{
    return yk_text_of(yk_record(control, YK_HOSTS, id), "address");
}

static void remember_host(struct yk_control *control, const struct yk_peer *peer)
{
    const uint8_t *ip = yk_peer_host(peer);
    const char *id = peer->entry.id.text;
    char address[sizeof "255.255.255.255"] = "";

    yk_append(address, sizeof address, "", "%u.%u.%u.%u", ip[0], ip[1], ip[2], ip[3]);
    if (ip[0] != 0 && !yk_text_is(address, yk_host_of(control, id))) {
        json_object_set_new(yk_records(control, YK_HOSTS), id,
                            json_pack("{s:s}", "address", address));
        yk_record_save(control, YK_HOSTS, id);
    }
}

static void forget_removed_hosts(struct yk_control *control)
{
    const char *id = NULL;
    json_t *record = NULL;
    void *next = NULL;

    json_object_foreach_safe (yk_records(control, YK_HOSTS), next, id, record) {
        if (yk_device_find(control, id) == NULL) {
            yk_record_drop(control, YK_HOSTS, id);
        }
    }
}

bool yk_host_is_up(struct yk_control *control, const char *address, json_int_t network)
{
    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        if (yk_text_is(yk_host_of(control, yk_device_id(*at)), address) &&
            (*at)->place.network == network && yk_device_is_live(control, *at)) {
            return true;
        }
    }
    return false;
}

static void add_whereabouts(struct yk_control *control, json_t *finding,
                            const struct yk_device *device, enum yk_fault fault)
{
    if (!yk_is_cut_off(fault)) {
        json_object_set_new(finding, "host",
                            json_string(yk_host_of(control, yk_device_id(device))));
    } else {
        json_object_set_new(finding, "cut_off", json_true());
        json_object_set_new(finding, "subnet",
                            yk_text_value(YK_SUBNET_TEXT(device->traits.address)));
    }
    if (fault != YK_FAULT_RELAY_DOWN) {
        json_object_set_new(finding, "network", json_integer(device->place.network));
    }
}

static void add_finding(struct yk_control *control, json_t *findings,
                        const struct yk_device *device, const struct yk_node_verdict *verdict)
{
    const struct yk_fault_info *info = yk_fault_info(verdict->fault);
    bool is_own = yk_id_equal(&verdict->node, &device->entry.id);
    bool is_problem = yk_verdict_is_problem(verdict);
    json_t *finding = yk_object_in(findings, verdict->node.text);

    if (json_object_size(finding) == 0) {
        json_object_update_new(finding, json_pack("{s:[], s:b}", "screens", "excused", true));
    }
    /* The node's own verdict is more exact than what its screens conclude. */
    if (is_own || json_object_get(finding, "code") == NULL) {
        json_object_update_new(finding, json_pack("{s:s, s:s, s:s}", "code", info->code, "detail",
                                                  info->detail, "remedy", info->remedy));
    }
    if (is_own && !yk_device_is_live(control, device)) {
        add_whereabouts(control, finding, device, verdict->fault);
    }
    if (is_problem) {
        json_object_del(finding, "excused");
    }
    if (is_problem && device->role == YK_ROLE_CONSUMER) {
        json_array_append_new(json_object_get(finding, "screens"),
                              json_string(yk_device_id(device)));
    }
}

json_t *yk_alert_survey(struct yk_control *control)
{
    json_t *findings = json_object();

    forget_removed_hosts(control);
    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &(*at)->entry.id);
        struct yk_node_verdict verdict = yk_device_verdict(control, *at);

        if (peer != NULL) {
            remember_host(control, peer);
        }
        if (verdict.fault != YK_FAULT_NONE) {
            add_finding(control, findings, *at, &verdict);
        }
    }
    return findings;
}
