/* fullest_settings.h - every setting at its longest in JSON. */
#pragma once

#include <check.h>

#include "core/wire/settings.h"

#define FULLEST_4(text) text text text text
#define FULLEST_ID FULLEST_4(FULLEST_4("xxxx"))
#define FULLEST_ESCAPES FULLEST_4("\"\"\"\"\"\\\\\\\\\\")
#define FULLEST_TEXT FULLEST_ESCAPES FULLEST_4("123456789-123456789-123456789-")
#define FULLEST_MESSAGE "banner:99999999999:" FULLEST_TEXT

static inline struct yk_settings fullest_settings(void)
{
    static const char *const values[YK_SETTING_END] = {
        [YK_SETTING_BEZEL] = "250,250",
        [YK_SETTING_CAPTIONS] = "off",
        [YK_SETTING_FALLBACK] = FULLEST_ID,
        [YK_SETTING_MESSAGE] = FULLEST_MESSAGE,
        [YK_SETTING_MODE] = "16384x16384i@999",
        [YK_SETTING_MUTE] = "off",
        [YK_SETTING_NAME] = FULLEST_4(FULLEST_4(FULLEST_4("\xf0\x9f\x93\xba"))),
        [YK_SETTING_POWER] = "auto",
        [YK_SETTING_ROTATE] = "270",
        [YK_SETTING_TILE] = "16x16:16,16@9223372036854775807.ffffffff",
        [YK_SETTING_TV_CHANNEL] = "99999.999",
        [YK_SETTING_VOLUME] = "100",
    };
    struct yk_settings settings = {0};

    for (enum yk_setting key = 0; key < YK_SETTING_END; key++) {
        ck_assert(yk_setting_parse(&settings, key, yk_slice_of(values[key])));
        settings.stamps[key] = YK_STAMP_MAX;
    }
    return settings;
}
