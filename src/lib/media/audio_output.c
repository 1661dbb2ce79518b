#include "media/audio_output.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "base/escape.h"

#define MPV_PREFIX "alsa/"
#define SHOWN_MAX 64

bool yk_audio_output_check(const char *value, const char *place, enum yk_exit exit,
                           struct yk_refusal *why)
{
    const char *device = yk_audio_output_device(value);
    bool is_valid = isalnum((unsigned char)device[0]) && strlen(value) < YK_AUDIO_OUTPUT_MAX;
    char shown[YK_ESCAPED_MAX(SHOWN_MAX)];

    for (; is_valid && *device != '\0'; device++) {
        is_valid = *device > ' ' && *device <= '~';
    }
    yk_escape(shown, sizeof shown, value, strnlen(value, SHOWN_MAX));
    return is_valid ||
           yk_refuse(why, exit,
                     "%s: \"%s\" is not an audio output; use " YK_AUDIO_OUTPUT_TV
                     " for the connected TV, or a name from \"aplay -L\", such as default",
                     place, shown);
}

bool yk_audio_output_is_tv(const char *value)
{
    return strcasecmp(value, YK_AUDIO_OUTPUT_TV) == 0;
}

const char *yk_audio_output_device(const char *value)
{
    return strncmp(value, MPV_PREFIX, strlen(MPV_PREFIX)) == 0 ? value + strlen(MPV_PREFIX) : value;
}
