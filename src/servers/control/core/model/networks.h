/* networks.h - which networks hear each other, as their relays state it
 * (docs/spec/extensions.md#network). A screen cannot play a source whose announcements it does not
 * receive. */
#pragma once

#include "control/core/model/devices.h"
#include "core/wire/network_event.h"

#define YK_STATED_NETWORKS_MAX 128 /* a further one replaces the one that was stated longest ago */
#define YK_NETWORK_STATEMENT_LIFE (10 * YK_SECOND)

struct yk_stated_network {
    struct yk_stated_network *next;
    uint16_t number; /* see struct yk_address */
    struct yk_id name;
    struct yk_relay_filter filter;
    yk_time stated_at; /* its last event, or its return after a cut */
    yk_time heard_at;  /* its last frame */
};

/* Handles every accepted frame. */
void yk_stated_networks_receive(struct yk_control *control, const struct yk_frame *frame,
                                uint16_t number);
void yk_stated_networks_free(struct yk_control *control);

/* A new string that says why the source's stream or announcements cannot reach the screen's
 * network; NULL if they can, or may. */
json_t *yk_network_refusal(const struct yk_control *control, const struct yk_device *screen,
                           const struct yk_device *source);
/* Adds `network_name` and `receives_from` to a view, where they apply. */
void yk_hearing_view(const struct yk_control *control, const struct yk_device *device,
                     json_t *view);
