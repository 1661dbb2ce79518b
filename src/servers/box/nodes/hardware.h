/* hardware.h - the devices that a request may name. Each function returns a new array of
 * {id, name}. */
#pragma once

#include <jansson.h>

#define YK_BOX_CAPTURE_PREFIX "capture:/dev/" /* a capture device's ID completes it */

json_t *yk_box_capture_devices(void);
json_t *yk_box_sound_inputs(void);
json_t *yk_box_sound_outputs(void);
json_t *yk_box_usb_devices(void);
