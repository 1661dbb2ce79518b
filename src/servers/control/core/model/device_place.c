#include "control/core/model/device_place.h"

#include "diagnosis/location.h"

static bool is_relayed(const struct yk_device *device)
{
    return device->place.network != YK_OWN_NETWORK;
}

void yk_device_place_write(const struct yk_device *device, json_t *record)
{
    if (device->place.is_confined) {
        json_object_set_new(record, "confined", json_true());
    }
    if (is_relayed(device)) {
        json_object_update_new(record, json_pack("{s:i, s:s}", "network", device->place.network,
                                                 "subnet", YK_SUBNET_TEXT(device->traits.address)));
    }
}

void yk_device_place_read(struct yk_control *control, struct yk_device *device,
                          const json_t *record)
{
    const char *subnet = yk_text_of(record, "subnet");

    device->place = (struct yk_place){.network = (uint16_t)yk_integer_of(record, "network"),
                                      .is_confined = yk_flag_of(record, "confined")};
    device->traits.address = yk_host_address_parse(yk_slice_of(subnet));
    if (control->stored_network == YK_OWN_NETWORK) {
        control->stored_network = device->place.network;
    }
    control->has_stored_networks |=
        is_relayed(device) && device->place.network != control->stored_network;
}

void yk_device_place_view(const struct yk_device *device, json_t *view)
{
    if (is_relayed(device)) {
        json_object_update_new(view,
                               json_pack("{s:i, s:o}", "network", device->place.network, "subnet",
                                         yk_text_value(YK_SUBNET_TEXT(device->traits.address))));
    }
    if (device->place.is_confined) {
        json_object_set_new(view, "routed", json_false());
    }
}

enum yk_fault yk_device_unheard_fault(const struct yk_control *control,
                                      const struct yk_device *device)
{
    const struct yk_census *census = &control->observer.site.peers.census;
    struct yk_network_count heard = yk_census_total(census);

    if (!is_relayed(device) || yk_census_is_heard(census, device->place.network)) {
        return YK_FAULT_OFFLINE;
    }
    if (heard.live + heard.lost == 0 && control->has_stored_networks) {
        return YK_FAULT_RELAY_DOWN;
    }
    return yk_census_all_lost(census) ? YK_FAULT_RELAY_DOWN : YK_FAULT_NETWORK_CUT_OFF;
}
