/* v4l2_edid.h - gives an HDMI bridge an EDID. Without one, the connected device sees no display. */
#pragma once

#include "encoder/capture/v4l2.h"

/* Loads an EDID if the input takes one and has none. It offers 720p50/60, 1080p24/25/30 and stereo
 * audio, which all fit through two CSI-2 lanes. Returns 0 or a libav error. */
int yk_v4l2_provide_edid(const struct yk_v4l2 *device, bool prefers_1080p);
