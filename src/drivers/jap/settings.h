/* settings.h - reads the configuration's "driver" object of type jap. */
#pragma once

#include <arpa/inet.h>
#include <jansson.h>

#include "base/refusal.h"
#include "core/wire/protocol.h"
#include "core/wire/types.h"
#include "media/jap.h"

#define YK_JAP_PORT 80

struct yk_jap_settings {
    char host[INET_ADDRSTRLEN]; /* an IPv4 address, so that switching needs no name resolution */
    uint16_t port;
    uint16_t park_channel; /* used by consumers */
    uint8_t hdmi_input;    /* the TV's input that a decoder is plugged into; 0: never select one */
    enum yk_jap_mode mode;
    bool selects_before_off;
    bool has_volume;  /* yoke sets the volume of the decoder's analog output */
    bool has_walls;   /* yoke sets the decoder's video wall layout */
    bool has_preview; /* yoke keeps the encoder's image pull running */
};

bool yk_jap_settings_parse(struct yk_jap_settings *settings, const json_t *config,
                           enum yk_role role, struct yk_refusal *why);
