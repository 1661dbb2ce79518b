/* settings.h - the configuration and the media of the driver `command`. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"
#include "core/wire/protocol.h"

#define YK_SWITCHER_NAME_MAX 64 /* bytes of the name of an input or output */

/* The inputs that have a meaning of their own. */
#define YK_SWITCHER_NONE "none"
#define YK_SWITCHER_OFFLINE "offline"
#define YK_SWITCHER_UNKNOWN "unknown"

/* A source has only `system`, which comes from its media. */
struct yk_switcher_settings {
    struct yk_id system;
    char output[YK_SWITCHER_NAME_MAX + 1];
    char park_input[YK_SWITCHER_NAME_MAX + 1]; /* YK_SWITCHER_NONE unless it is configured */
    bool has_streams;
    json_t *command; /* borrowed from the configuration */
};

struct yk_switcher_media {
    struct yk_id system; /* "none": the input is the URL of a stream */
    char input[YK_SWITCHER_NAME_MAX + 1];
};

/* These check a name. `place` is the member or option that has it. */
bool yk_switcher_check_system(const char *name, const char *place, struct yk_refusal *why);
bool yk_switcher_check_output(const char *name, const char *place, struct yk_refusal *why);
bool yk_switcher_check_input(const char *name, const char *place, struct yk_refusal *why);

/* Reads the member "driver" of a configuration. */
bool yk_switcher_settings_parse(struct yk_switcher_settings *settings, json_t *driver,
                                enum yk_role role, struct yk_refusal *why);
/* Reads the media (canonical JSON) in a source's configuration. */
bool yk_switcher_media_parse(struct yk_switcher_media *media, struct yk_slice json,
                             struct yk_refusal *why);
/* Reads the untrusted media that a source announces, and refuses those that the screen with these
 * settings cannot show. */
bool yk_switcher_media_select(struct yk_switcher_media *media, struct yk_slice json,
                              const struct yk_switcher_settings *screen,
                              const uint8_t control_group[4], struct yk_refusal *why);
