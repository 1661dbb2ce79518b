/* media.h - a short text for a producer's media. */
#pragma once

#include "core/wire/json.h"

#define YK_MEDIA_TEXT_MAX (YK_FRAME_MAX + 64)

/* Writes what an installer wants to know of media (canonical JSON): "239.10.0.5:5004", "channel 7
 * (239.10.0.5)" or "10.0.5.3: 1-1.2 1-1.3", depending on the driver. Media of unknown form is
 * copied. The text is not escaped. */
void yk_media_brief(char out[YK_MEDIA_TEXT_MAX], struct yk_slice media);
/* True when the media is a multicast stream (driver igmp). Then fills `group` and `port`. */
bool yk_media_group(struct yk_slice media, uint8_t group[4], uint16_t *port);
/* True for the media of a desk's keyboard and mouse (driver input). */
bool yk_media_is_input(struct yk_slice media);
/* Writes the address that VLC opens. False unless the media are an unencrypted stream. */
bool yk_media_url(char out[YK_MEDIA_TEXT_MAX], struct yk_slice media);
