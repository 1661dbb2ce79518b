/* device_place.h - which network a device is in. It is stored, so that a control server that
 * starts while a network is cut off still knows that network's devices. */
#pragma once

#include "control/core/model/devices.h"

/* Adds the members to a stored record, and reads them. */
void yk_device_place_write(const struct yk_device *device, json_t *record);
void yk_device_place_read(struct yk_control *control, struct yk_device *device,
                          const json_t *record);
/* Adds `network`, `subnet` and `routed` to a view, where they apply. */
void yk_device_place_view(const struct yk_device *device, json_t *view);
/* The fault of a device that was not heard since the start. */
enum yk_fault yk_device_unheard_fault(const struct yk_control *control,
                                      const struct yk_device *device);
