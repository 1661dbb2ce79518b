#include "core/wire/setting_words.h"

static const struct {
    enum yk_setting key;
    const char *typed, *meant;
} words[] = {
    {YK_SETTING_MUTE, "on", "on"},      {YK_SETTING_MUTE, "off", "off"},
    {YK_SETTING_MUTE, "true", "on"},    {YK_SETTING_MUTE, "false", "off"},
    {YK_SETTING_MUTE, "yes", "on"},     {YK_SETTING_MUTE, "no", "off"},
    {YK_SETTING_MUTE, "1", "on"},       {YK_SETTING_MUTE, "0", "off"},
    {YK_SETTING_POWER, "on", "on"},     {YK_SETTING_POWER, "off", "off"},
    {YK_SETTING_POWER, "auto", "auto"}, {YK_SETTING_POWER, "standby", "off"},
    {YK_SETTING_MODE, "auto", ""},
};

/* Ignores the case of `text`; `word` is in lower case. */
static bool is_word(const char *text, const char *word)
{
    for (; *word != 0; text++, word++) {
        if ((*text >= 'A' && *text <= 'Z' ? *text - 'A' + 'a' : *text) != *word) {
            return false;
        }
    }
    return *text == 0;
}

/* Makes "40" of "40.0", which is how a slider of a home automation system writes it. */
static struct yk_slice without_zero_fraction(struct yk_slice number)
{
    size_t size = number.size;

    while (size > 0 && number.data[size - 1] == '0') {
        size--;
    }
    if (size > 1 && size < number.size && number.data[size - 1] == '.') {
        number.size = size - 1;
    }
    return number;
}

bool yk_setting_parse_typed(struct yk_settings *settings, enum yk_setting key, const char *text)
{
    struct yk_slice value = yk_slice_of(text);
    enum yk_setting like = yk_setting_type(key) == YK_SWITCH_SETTING ? YK_SETTING_MUTE : key;

    if (key == YK_SETTING_VOLUME && value.size > 1 && text[value.size - 1] == '%') {
        value.size--;
    }
    if (yk_setting_type(key) == YK_NUMBER_SETTING) {
        value = without_zero_fraction(value);
    }
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (words[i].key == like && is_word(text, words[i].typed)) {
            value = yk_slice_of(words[i].meant);
        }
    }
    return yk_setting_parse(settings, key, value);
}
