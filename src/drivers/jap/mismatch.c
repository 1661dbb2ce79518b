#include "drivers/jap/mismatch.h"

#include <assert.h>
#include <stdio.h>

#define RESCAN "if addresses have changed, import a new \"yoke scan\""
#define ASSIGN "if it is the right device, assign it with \"yoke replace\""

struct yk_identity yk_jap_identity_of(const struct yk_jap_device *device)
{
    enum yk_role role = device->kind == YK_JAP_ENCODER   ? YK_ROLE_PRODUCER
                        : device->kind == YK_JAP_DECODER ? YK_ROLE_CONSUMER
                                                         : YK_ROLE_NONE;

    return (struct yk_identity){role, device->parsed_mac};
}

static const char *or_none(const char *text)
{
    return text[0] != '\0' ? text : "(none)";
}

const char *yk_jap_explain_mismatch(char out[YK_REPORT_DETAIL_MAX], enum yk_role role,
                                    const struct yk_jap_device *device,
                                    const struct yk_identity_result *result)
{
    const char *mac = YK_MAC_TEXT(device->parsed_mac), *expected = YK_MAC_TEXT(result->expected);
    bool is_screen = role == YK_ROLE_CONSUMER;

    assert(!yk_identity_allows_commands(result->verdict));
    switch (result->verdict) {
    case YK_IDENTITY_FOREIGN:
        snprintf(out, YK_REPORT_DETAIL_MAX,
                 "is the device of %s (MAC %s), so it gets no commands; " RESCAN,
                 result->owner.text, mac);
        break;
    case YK_IDENTITY_WRONG_KIND:
        snprintf(
            out, YK_REPORT_DETAIL_MAX, "is %s (mode %.40s, model %.40s), but %s; check driver.host",
            is_screen ? "an encoder" : "a decoder", or_none(device->mode), or_none(device->model),
            is_screen ? "a screen needs a decoder" : "a source needs an encoder");
        break;
    case YK_IDENTITY_UNKNOWN_KIND:
        snprintf(out, YK_REPORT_DETAIL_MAX,
                 "is neither a decoder nor an encoder (mode %.40s, model %.40s); " ASSIGN,
                 or_none(device->mode), or_none(device->model));
        break;
    case YK_IDENTITY_NO_MAC:
        snprintf(out, YK_REPORT_DETAIL_MAX,
                 "reports no MAC address, but this node's device has %s; " ASSIGN, expected);
        break;
    case YK_IDENTITY_OWN_IS_TAKEN:
        snprintf(out, YK_REPORT_DETAIL_MAX,
                 "is an unknown device (MAC %s), and %s uses this node's own; " RESCAN, mac,
                 result->owner.text);
        break;
    case YK_IDENTITY_UNDECIDED:
    case YK_IDENTITY_OWN:
    case YK_IDENTITY_SPARE:
        snprintf(out, YK_REPORT_DETAIL_MAX,
                 "is an unknown device (MAC %s); it will replace %s unless another node has it",
                 mac, expected);
        break;
    }
    return out;
}
