/* desks.h - which USB nodes are part of a desk or a computer (docs/reference/switching.md#desks).
 * A screen stands for its desk, and a video source for its computer. */
#pragma once

#include "control/core/model/devices.h"

/* A desk or a computer has at most one node for each, and only nodes of one class are paired. */
enum yk_usb_class { YK_USB_INPUT, YK_USB_DEVICES, YK_USB_CLASSES };

enum yk_usb_class yk_usb_class_of(const struct yk_device *node);
/* True when the node can be part of this desk or computer. An input node's ID allows only one. */
bool yk_desk_fits(const struct yk_device *node, const struct yk_device *owner);

/* The desk of a USB source, or the computer of a port, by a stored link. NULL if it has none, and
 * for NULL. */
const struct yk_device *yk_desk_link(const struct yk_control *control,
                                     const struct yk_device *node);
/* The same, or else by the node's ID. */
const struct yk_device *yk_desk_owner(const struct yk_control *control,
                                      const struct yk_device *node);
/* True when a port is linked to this video source, or has the ID of its input node. Unlike
 * yk_desk_part, the latter holds before the site has a desk. */
bool yk_is_computer(struct yk_control *control, const struct yk_device *source);
/* The source of such a port; NULL for any other device. */
const struct yk_device *yk_port_computer(const struct yk_control *control,
                                         const struct yk_device *port);
/* Publishes that source anew. */
void yk_desk_show_computer(struct yk_control *control, const struct yk_device *port);
/* The reverse of yk_desk_owner. */
const struct yk_device *yk_desk_part(struct yk_control *control, const struct yk_device *owner,
                                     enum yk_usb_class usb_class);
