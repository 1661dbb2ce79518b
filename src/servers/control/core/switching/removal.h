/* removal.h - nodes that "yoke remove" has removed from their host. Such a device has no fault. It
 * keeps its number, room and presets, because its ID may return: as a new node, or as the original
 * of a copied card. */
#pragma once

#include "control/core/model/devices.h"

/* Handles a `removed` event. */
void yk_removal_receive(struct yk_control *control, const struct yk_frame *frame,
                        struct yk_address from);
/* Call with each announcement, before anything else is taken from it. */
void yk_removal_announced(struct yk_control *control, struct yk_device *device,
                          const struct yk_peer *peer);
