/* box_settings - reads any bytes as yoke.txt. */
#include <stdlib.h>
#include <string.h>

#include "box/settings.h"
#include "fuzz/fuzz.h"

static bool has_only(const char *text, const char *characters)
{
    return text[strspn(text, characters)] == '\0';
}

static void check_erasing(const struct yk_box_settings *settings, const uint8_t *data, size_t size)
{
    struct yk_box_settings after;
    struct yk_refusal why;
    uint8_t *copy = malloc(size);

    FUZZ_CHECK(copy != NULL, "there is memory");
    memcpy(copy, data, size);
    yk_box_settings_erase_code(settings, copy, size);
    yk_box_settings_parse(&after, copy, size, &why);
    FUZZ_CHECK(after.code.text[0] == '\0' || after.code_begin > settings->code_end,
               "the code's line is gone");
    FUZZ_CHECK(strcmp(after.address, settings->address) == 0 &&
                   strcmp(after.gateway, settings->gateway) == 0 &&
                   strcmp(after.dns, settings->dns) == 0 &&
                   strcmp(after.ssh_key, settings->ssh_key) == 0,
               "erasing the code keeps the other settings");
    free(copy);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct yk_box_settings settings;
    struct yk_refusal why = {.text = ""};

    FUZZ_CHECK(yk_box_settings_parse(&settings, data, size, &why) ||
                   strncmp(why.text, "yoke.txt", 8) == 0,
               "a refusal names the file");
    FUZZ_CHECK(has_only(settings.address, "0123456789./") &&
                   has_only(settings.gateway, "0123456789.") &&
                   has_only(settings.dns, "0123456789. ") &&
                   strpbrk(settings.ssh_key, "\r\n\",") == NULL &&
                   strpbrk(settings.ntp, "\r\n\"\\") == NULL &&
                   strpbrk(settings.update_key, "\r\n -") == NULL,
               "no value can add a line or an option to a configuration");
    if (settings.code.text[0] != '\0') {
        FUZZ_CHECK(strlen(settings.code.text) == YK_BOX_CODE_LENGTH, "a code is whole");
        check_erasing(&settings, data, size);
    }
    return 0;
}
