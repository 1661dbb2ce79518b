#include "diagnosis/remedy.h"

#include <stdio.h>
#include <string.h>

#include "media/web.h"

#define PLACEHOLDER "@ID"

const struct yk_fault_info *yk_fault_words(enum yk_fault fault, bool is_page)
{
    static const struct {
        enum yk_fault fault;
        struct yk_fault_info words;
    } pages[] = {
        {YK_FAULT_LOGIN_REFUSED,
         {.label = "Login refused",
          "the web page shows a login form, or refuses access",
          YK_WEB_LOGIN_REMEDY,
          ""}},
        {YK_FAULT_SERVER_UNREACHABLE,
         {.label = "Source offline",
          "the web page's server is unreachable",
          "check the server's power, network and address, and " YK_WEB_NAME_REMEDY,
          ""}},
        {YK_FAULT_SERVER_STALLED,
         {.label = "Source offline",
          "the web page does not finish loading",
          YK_WEB_CHECK_PAGE,
          ""}},
        {YK_FAULT_SERVER_ERROR,
         {.label = "Server error",
          "the web page's server returns an error, or its certificate is not trusted",
          "check the address, the server and its certificate",
          "check the address and the server; to trust a certificate, change the source and press "
          "Try"}},
    };

    for (size_t i = 0; is_page && i < sizeof pages / sizeof *pages; i++) {
        if (pages[i].fault == fault) {
            return &pages[i].words;
        }
    }
    return yk_fault_info(fault);
}

const char *yk_remedy_choose(enum yk_fault fault, bool is_on_box)
{
    return yk_remedy_of(yk_fault_info(fault), is_on_box);
}

const char *yk_remedy_of(const struct yk_fault_info *info, bool is_on_box)
{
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
                          peer->traits.device[0] != '\0');
}
