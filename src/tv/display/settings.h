/* settings.h - the "display" member of a node's configuration. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/endpoint.h"
#include "base/refusal.h"
#include "display/signage_protocol.h"

#define YK_CEC_DEVICE "/dev/cec0"
#define YK_CEC_NO_ADDRESS 0xffff
#define YK_PJLINK_PORT 4352
#define YK_DISPLAY_NETWORK_TYPES "pjlink, samsung, lg or sony"

enum yk_display_type {
    YK_DISPLAY_BY_DRIVER, /* no "display": the appliance's CEC, or the player's blanking */
    YK_DISPLAY_BY_CEC,
    YK_DISPLAY_BY_PJLINK,
    YK_DISPLAY_BY_SIGNAGE,
    YK_DISPLAY_BY_COMMAND
};

struct yk_signage_settings {
    const struct yk_signage_protocol *protocol;
    struct yk_endpoint at;
    int id;
    int input; /* its code; YK_SIGNAGE_QUERY: it is left alone */
};

/* Texts and commands are borrowed from the JSON. */
struct yk_display_settings {
    enum yk_display_type type;
    struct {
        const char *device;
        uint16_t address; /* physical; YK_CEC_NO_ADDRESS: from the EDID */
    } cec;
    struct {
        struct yk_endpoint at;
        const char *password_file; /* NULL: none */
        const char *password;      /* instead of the file, to try it before it is saved */
        char input[3];             /* "": the input is left alone */
    } pjlink;
    struct yk_signage_settings signage;
    struct {
        const json_t *on, *off, *status; /* `status` may be NULL */
    } command;
};

/* Whether it is one of YK_DISPLAY_NETWORK_TYPES, which have a "host". */
bool yk_display_type_is_networked(const char *type);
/* `display` is NULL if the configuration has no such member. Does not look at the host. */
bool yk_display_settings_parse(struct yk_display_settings *settings, const json_t *display,
                               struct yk_refusal *why);
