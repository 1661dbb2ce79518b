#include "control/previews/preview_config.h"

#include <arpa/inet.h>
#include <string.h>

#include "base/members.h"

#define SECONDS_DEFAULT 10
#define SECONDS_MIN 2
#define SECONDS_MAX 60

/* The interface need not exist yet. */
static bool is_interface_name(const char *name)
{
    struct in_addr address;

    for (const unsigned char *at = (const unsigned char *)name; *at != 0; at++) {
        if (*at <= ' ' || *at >= 0x7f || *at == '/' || *at == ':') {
            return false;
        }
    }
    return inet_pton(AF_INET, name, &address) != 1;
}

bool yk_preview_config_read(struct yk_preview_config *config, const json_t *previews,
                            struct yk_refusal *why)
{
    static const char *const known[] = {"seconds", "interface"};
    json_int_t seconds = SECONDS_DEFAULT;
    const char *interface = "";

    *config = (struct yk_preview_config){.is_off = json_is_false(previews),
                                         .is_expected = previews != NULL,
                                         .seconds = SECONDS_DEFAULT};
    if (previews == NULL || json_is_boolean(previews)) {
        return true;
    }
    if (!json_is_object(previews)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "previews: invalid value %s; write false, or an object such as "
                         "{\"seconds\": 10}",
                         YK_SHOWN(previews));
    }
    if (!yk_members_check(previews, "previews", known, sizeof known / sizeof *known, why) ||
        !yk_member_integer(previews, "previews", "seconds", SECONDS_MIN, SECONDS_MAX, &seconds,
                           why) ||
        !yk_member_string(previews, "previews", "interface", IF_NAMESIZE - 1, &interface, why)) {
        return false;
    }
    config->seconds = (unsigned)seconds;
    strcpy(config->interface, interface);
    return is_interface_name(interface) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "previews.interface: %s is not an interface name; use one from \"ip link\", "
                     "such as \"eth1\"",
                     YK_SHOWN(json_object_get(previews, "interface")));
}
