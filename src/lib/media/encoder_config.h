/* encoder_config.h - validates "driver.source" and the members that describe it, for the agent and
 * for "yoke add". In errors, `place` names the member or the option. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"
#include "media/encoder_members.h"

#define YK_SOURCE_FORMS                                                                         \
    "test, desktop, share, capture:/dev/video0, page:URL, file:/PATH, or an rtsp(s), rtmp(s), " \
    "srt or http(s) URL"

/* Resets `settings`, and sets its kind and source. */
bool yk_encoder_config_source(struct yk_encoder_settings *settings, const char *source,
                              const char *place, struct yk_refusal *why);
/* Sets the member `name`, such as "size". If `settings` has a kind, the member must apply to it. */
bool yk_encoder_config_member(struct yk_encoder_settings *settings, const char *name,
                              const json_t *value, const char *place, struct yk_refusal *why);
/* Reads all of them from the object "driver". The kind is NULL when it has no source. */
bool yk_encoder_config_read(struct yk_encoder_settings *settings, const json_t *driver,
                            struct yk_refusal *why);
/* Refuses low delay if `driver` records no sound. */
bool yk_encoder_config_check_sound(const json_t *driver, const char *place, struct yk_refusal *why);
/* Refuses a URL with {channel} if `driver` names no first channel. */
bool yk_encoder_config_check_channel(const struct yk_encoder_settings *settings,
                                     const json_t *driver, const char *place,
                                     struct yk_refusal *why);
