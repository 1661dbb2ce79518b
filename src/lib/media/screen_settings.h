/* screen_settings.h - the members of "driver" that only apply to yoke's player. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/refusal.h"

struct yk_screen_settings {
    bool has_words;
    const char *logo;         /* points into the JSON object; NULL: none */
    unsigned blank_after;     /* minutes; 0: never */
    const char *audio_output; /* media/audio_output.h; points into the JSON object; NULL: unset */
};

/* Uses the default for a value of the wrong type or range: the agent reports those, and the screen
 * still starts. `driver` may be NULL. */
struct yk_screen_settings yk_screen_settings_read(const json_t *driver);
/* False and `why` when a setting is invalid, or is given although yoke-screen is not the player. */
bool yk_screen_settings_check(const json_t *driver, bool has_screen, struct yk_refusal *why);
