#include "setup/offer_note.h"

#include "cli/control/client.h"
#include "command/print.h"

void yk_offer_note_print(json_t *sources, const char *subject)
{
    json_t *body = json_pack("{s:o, s:b}", "devices", sources, "dry", true);
    json_t *response = yk_client_ask("PUT", "/devices", body, &(struct yk_refusal){});

    if (response == nullptr) {
        yk_print(
            stdout,
            "note: if the site has accounts limited to rooms, offer %s to them in the Devices tab",
            subject);
    } else if (json_is_true(json_object_get(response, "withheld"))) {
        yk_print(
            stdout,
            "note: accounts limited to rooms cannot use %s until you offer it in the Devices tab",
            subject);
    }
    json_decref(response);
}
