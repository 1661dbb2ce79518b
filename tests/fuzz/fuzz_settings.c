/* settings - reads any text as the detail of a `set` event. */
#include "core/wire/settings.h"
#include "fuzz/fuzz.h"

static void check_values(const struct yk_settings *settings)
{
    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        struct yk_settings parsed = *settings;
        char text[YK_SETTING_TEXT_MAX];

        FUZZ_CHECK(settings->stamps[key] <= YK_STAMP_MAX, "a stamp is within bounds");
        FUZZ_CHECK(settings->stamps[key] != 0 || !yk_setting_in(settings->has_value, key),
                   "a value has a stamp");
        FUZZ_CHECK(
            yk_setting_parse(&parsed, key, yk_slice_of(yk_setting_format(settings, key, text))) &&
                yk_setting_compare(&parsed, settings, key) == 0,
            "a value is valid, and round-trips as text");
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct yk_settings settings, again;
    struct yk_id screen, same;
    uint8_t detail[YK_FRAME_MAX];

    if (!yk_set_event_read((struct yk_slice){data, size}, &screen, &settings)) {
        return 0;
    }
    check_values(&settings);
    size = yk_set_event_write(&screen, &settings, detail);
    FUZZ_CHECK(yk_set_event_read((struct yk_slice){detail, size}, &same, &again) &&
                   yk_id_equal(&screen, &same) && yk_settings_newer(&settings, &again) == 0 &&
                   yk_settings_newer(&again, &settings) == 0,
               "an event round-trips");
    return 0;
}
