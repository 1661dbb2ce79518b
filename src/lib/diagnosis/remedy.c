#include "diagnosis/remedy.h"

#include <stdio.h>
#include <string.h>

#define PLACEHOLDER "@ID"

const char *yk_remedy_choose(enum yk_fault fault, bool is_on_box)
{
    const struct yk_fault_info *info = yk_fault_info(fault);

    return is_on_box && info->box_remedy[0] != '\0' ? info->box_remedy : info->remedy;
}

struct yk_remedy yk_remedy_fill(const char *general, const char *id, bool is_appliance)
{
    const char *agent = is_appliance ? strstr(general, "yoke-agent" PLACEHOLDER) : NULL;
    const char *at = strstr(general, PLACEHOLDER);
    struct yk_remedy remedy;

    if (at == NULL) {
        snprintf(remedy.text, sizeof remedy.text, "%s", general);
    } else if (agent != NULL) {
        snprintf(remedy.text, sizeof remedy.text, "%.*syoke-appliances or yoke-agent@%s%s",
                 (int)(agent - general), general, id, at + strlen(PLACEHOLDER));
    } else {
        snprintf(remedy.text, sizeof remedy.text, "%.*s@%s%s", (int)(at - general), general, id,
                 at + strlen(PLACEHOLDER));
    }
    return remedy;
}

struct yk_remedy yk_peer_remedy(const struct yk_peer *peer, enum yk_fault fault)
{
    return yk_remedy_fill(yk_fault_info(fault)->remedy, peer->entry.id.text,
                          yk_is_appliance(&peer->traits));
}
