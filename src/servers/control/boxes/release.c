#include "control/boxes/release.h"

#include <string.h>

#include "control/core/model/box_nodes.h"

#define FIRST_ENCRYPTING "0.10.0"

static bool needs_default_encryption(const struct yk_box_request *request)
{
    const json_t *encrypt = json_object_get(request->arguments, "encrypt");
    const json_t *export = json_object_get(request->arguments, "export");

    switch (request->verb) {
    case YK_BOX_ADD:
        return yk_box_type_is_video(yk_text_of(request->arguments, "type"));
    case YK_BOX_RECREATE:
        return yk_box_type_is_video(yk_text_of(export, "type"));
    case YK_BOX_CHANGE: /* an old box takes the default for plain, and cannot store plain */
        return json_is_null(encrypt) || json_is_false(encrypt);
    default:
        return false;
    }
}

enum yk_box_outcome yk_box_call_checked(struct in_addr address, const struct yk_box_secret *secret,
                                        const struct yk_box_request *request,
                                        struct yk_box_reply *reply)
{
    if (needs_default_encryption(request)) {
        const struct yk_box_request hello = {.verb = YK_BOX_HELLO};
        enum yk_box_outcome outcome = yk_box_call(address, secret, &hello, reply);

        if (outcome != YK_BOX_DONE) { /* the request itself was not sent */
            return outcome == YK_BOX_INTERRUPTED ? YK_BOX_UNREACHABLE : outcome;
        }
        if (strverscmp(reply->version, FIRST_ENCRYPTING) < 0) {
            yk_box_fail(reply, YK_BOX_OUTDATED, nullptr,
                        "the box runs yoke %s, which by default lets anyone on the network watch "
                        "its sources; update the box first",
                        reply->version);
            return YK_BOX_REFUSED;
        }
    }
    return yk_box_call(address, secret, request, reply);
}
