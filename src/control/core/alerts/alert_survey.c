#include "control/core/alerts/alert_survey.h"

#include "control/core/model/device_status.h"
#include "control/core/model/hosts.h"
#include "control/core/model/outages.h"
#include "diagnosis/location.h"

/* Unlike in lists, the offline nodes of one host are one alert even if other nodes there are
 * online. So are the nodes that cannot save, since they share a disk. */
static void set_group(struct yk_control *control, json_t *finding,
                      const struct yk_node_verdict *verdict)
{
    const struct yk_device *device = yk_table_find(&control->devices, &verdict->node);
    struct yk_suspect suspect = {.fault = YK_FAULT_NONE};

    if (device != NULL &&
        (!yk_device_is_live(control, device) || verdict->fault == YK_FAULT_STATE_NOT_SAVED)) {
        enum yk_fault fault = yk_device_verdict(control, device).fault;

        suspect = yk_device_suspect(device, yk_is_cut_off(fault) ? fault : YK_FAULT_HOST_DOWN);
    }

    struct yk_problem_group group = yk_problem_group_of(verdict, suspect);

    json_object_set_new(finding, "group", json_string(yk_problem_group_key(&group).text));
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
        set_group(control, finding, verdict);
    }
    /* The node's own verdict is more exact than what its screens conclude. */
    if (is_own || json_object_get(finding, "code") == NULL) {
        json_object_update_new(finding, json_pack("{s:s, s:s, s:s}", "code", info->code, "detail",
                                                  info->detail, "remedy", info->remedy));
    }
    if (is_own && !yk_device_is_live(control, device) &&
        verdict->fault != YK_FAULT_STATE_NOT_SAVED) { /* then its host is up */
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

    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        struct yk_node_verdict verdict = yk_device_verdict(control, *at);

        if (verdict.fault != YK_FAULT_NONE && !yk_is_removed(control, verdict.node.text)) {
            add_finding(control, findings, *at, &verdict);
        }
    }
    return findings;
}
