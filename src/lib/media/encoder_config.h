/* encoder_config.h - validates "driver.source" and the members that describe it, for the agent and
 * for "yoke add". In errors, `place` names the member or the option. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"
#include "media/encoder_settings.h"

#define YK_SOURCE_FORMS                                                                         \
    "test, desktop, capture:/dev/video0, page:URL, file:/PATH, or an rtsp(s), rtmp(s), srt or " \
    "http(s) URL"

/* The members that describe a source: name, the types that it applies to, and the same in words. */
#define YK_ENCODER_MEMBERS(X)                                                           \
    X(size, ALL_TYPES, "")                                                              \
    X(frame_rate, ALL_TYPES, "")                                                        \
    X(kbits_per_s, ALL_TYPES, "")                                                       \
    X(encrypt, ALL_TYPES, "")                                                           \
    X(max_pixels, ~(TYPE(TEST) | TYPE(PAGE)),                                           \
      "a file, a network stream, a capture device or the desktop")                      \
    X(seconds, TYPE(FILE) | TYPE(NETWORK) | TYPE(PAGE),                                 \
      "a web page, a folder (file:/PATH) or a snapshot URL")                            \
    X(cache_mb, TYPE(FILE), "a file or folder (file:/PATH)")                            \
    X(audio, TYPE(CAPTURE) | TYPE(DESKTOP), "a capture device or the desktop")          \
    X(program, TYPE(NETWORK), "a network stream")                                       \
    X(language, TYPE(NETWORK) | TYPE(PAGE), "a network stream or a web page")           \
    X(certificate, TYPE(NETWORK) | TYPE(PAGE), "a network stream or a web page")        \
    X(former_certificate, TYPE(NETWORK) | TYPE(PAGE), "a network stream or a web page") \
    X(first_channel, TYPE(NETWORK), "a network stream")                                 \
    X(zoom, TYPE(PAGE), "a web page")                                                   \
    X(token, TYPE(PAGE), "a web page")                                                  \
    X(allow, TYPE(PAGE), "a web page")                                                  \
    X(time_zone, TYPE(PAGE), "a web page")                                              \
    X(show_as_is, TYPE(PAGE), "a web page")
#define YK_ENCODER_MEMBER_NAME(name, ...) #name,
#define YK_ENCODER_MEMBER_NAMES YK_ENCODER_MEMBERS(YK_ENCODER_MEMBER_NAME)

/* Resets `settings`, and sets its kind and source. */
bool yk_encoder_config_source(struct yk_encoder_settings *settings, const char *source,
                              const char *place, struct yk_refusal *why);
/* Sets the member `name`, such as "size". If `settings` has a kind, the member must apply to it. */
bool yk_encoder_config_member(struct yk_encoder_settings *settings, const char *name,
                              const json_t *value, const char *place, struct yk_refusal *why);
/* Reads all of them from the object "driver". The kind is NULL when it has no source. */
bool yk_encoder_config_read(struct yk_encoder_settings *settings, const json_t *driver,
                            struct yk_refusal *why);
/* Refuses a URL with {channel} if `driver` names no first channel. */
bool yk_encoder_config_check_channel(const struct yk_encoder_settings *settings,
                                     const json_t *driver, const char *place,
                                     struct yk_refusal *why);
