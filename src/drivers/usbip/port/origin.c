#include "drivers/usbip/port/origin.h"

#include <arpa/inet.h>
#include <string.h>

static bool has_address(const struct yk_interface_addresses *addresses, struct in_addr address)
{
    for (size_t i = 0; i < addresses->count; i++) {
        if (addresses->list[i].s_addr == address.s_addr) {
            return true;
        }
    }
    return false;
}

void yk_usbip_origin_review(struct yk_usbip_origin *origin, const struct yk_usbip_target *target,
                            yk_time now)
{
    struct in_addr source = {inet_addr(target->host)}, address = {0};
    struct yk_interface_addresses present = {0};
    char interface[IF_NAMESIZE] = "";
    int ifindex = 0;

    if (yk_interface_towards(source, &ifindex, &address) &&
        if_indextoname((unsigned)ifindex, interface) != NULL) {
        present = yk_interface_addresses(interface);
    }
    if (origin->interface[0] == 0) {
        *origin = (struct yk_usbip_origin){.address = address, .earlier = present};
        memcpy(origin->interface, interface, sizeof interface);
    } else if (strcmp(interface, origin->interface) != 0 || !has_address(&present, address) ||
               has_address(&present, origin->address) || has_address(&origin->earlier, address) ||
               yk_address_is_link_local(address)) {
        origin->replaced_at = 0;
    } else if (origin->replaced_at == 0) {
        origin->replaced_at = now;
    }
}
