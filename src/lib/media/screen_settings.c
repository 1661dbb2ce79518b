#include "media/screen_settings.h"

#include "base/members.h"
#include "media/audio_output.h"

#define JSON_PATH "driver"
#define LOGO_PATH_MAX 1024
#define BLANK_AFTER_MAX 1440 /* minutes */

/* Leaves `output` unchanged if the member is invalid. */
static bool read_audio_output(const json_t *driver, const char **output, struct yk_refusal *why)
{
    const char *value = NULL;

    if (!yk_member_string(driver, JSON_PATH, "audio_output", YK_AUDIO_OUTPUT_MAX - 1, &value,
                          why) ||
        (value != NULL &&
         !yk_audio_output_check(value, JSON_PATH ".audio_output", YK_EXIT_CONFIG, why))) {
        return false;
    }
    *output = value;
    return true;
}

struct yk_screen_settings yk_screen_settings_read(const json_t *driver)
{
    json_int_t minutes = json_integer_value(json_object_get(driver, "blank_after"));
    const char *audio_output = NULL;
    struct yk_refusal ignored;

    (void)read_audio_output(driver, &audio_output, &ignored);
    return (struct yk_screen_settings){
        .has_words = !json_is_false(json_object_get(driver, "words")),
        .logo = json_string_value(json_object_get(driver, "logo")),
        .blank_after = minutes > 0 && minutes <= BLANK_AFTER_MAX ? (unsigned)minutes : 0,
        .audio_output = audio_output,
    };
}

bool yk_screen_settings_check(const json_t *driver, bool has_screen, struct yk_refusal *why)
{
    static const char *const names[] = {"words", "logo", "blank_after", "audio_output"};
    const json_t *words = json_object_get(driver, "words");
    json_int_t minutes = 0;
    const char *logo = NULL, *audio_output = NULL;

    for (size_t i = 0; i < sizeof names / sizeof *names && !has_screen; i++) {
        if (json_object_get(driver, names[i]) != NULL) {
            return yk_refuse(
                why, YK_EXIT_CONFIG,
                JSON_PATH
                ".%s: only applies to the built-in player; add \"player\": \"screen\" or remove it",
                names[i]);
        }
    }
    if (words != NULL && !json_is_boolean(words)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH
                         ".words: %s is not a boolean; use false to disable on-screen messages",
                         YK_SHOWN(words));
    }
    if (!yk_member_string(driver, JSON_PATH, "logo", LOGO_PATH_MAX, &logo, why)) {
        return false;
    }
    if (logo != NULL && logo[0] != '/') {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         JSON_PATH ".logo: %s is a relative path; use an absolute path",
                         YK_SHOWN(json_object_get(driver, "logo")));
    }
    return yk_member_integer(driver, JSON_PATH, "blank_after", 1, BLANK_AFTER_MAX, &minutes, why) &&
           read_audio_output(driver, &audio_output, why);
}
