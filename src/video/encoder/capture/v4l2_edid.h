/* v4l2_edid.h - gives an HDMI bridge an EDID. Without one, the connected device sees no display. */
#pragma once

#include "encoder/capture/v4l2.h"
#include "media/encoder_settings.h"

/* Loads an EDID if the input takes one and has none. It offers 720p50/60, 1080p24/25/30 and stereo
 * audio, which all fit through two CSI-2 lanes. A video device does not tell whether it has more,
 * and would fail to start with a faster signal. Returns 0 or a libav error. */
int yk_v4l2_provide_edid(const struct yk_v4l2 *device, const struct yk_encoder_settings *wanted);
