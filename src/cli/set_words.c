#include "cli/set_words.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/name.h"
#include "base/nearest.h"
#include "cli/names.h"

#define WORD_MAX 16 /* bytes of a key, or of a value that is not a name */

/* Other common ways to write a value. */
static const struct {
    enum yk_setting key;
    const char *written, *meant;
} synonyms[] = {
    {YK_SETTING_MUTE, "true", "on"},      {YK_SETTING_MUTE, "false", "off"},
    {YK_SETTING_MUTE, "yes", "on"},       {YK_SETTING_MUTE, "no", "off"},
    {YK_SETTING_MUTE, "1", "on"},         {YK_SETTING_MUTE, "0", "off"},
    {YK_SETTING_POWER, "standby", "off"},
};

/* A text that is too long for `out` stays invalid, because no valid word fills it. */
static const char *lower_case(char out[WORD_MAX], const char *text, size_t size)
{
    snprintf(out, WORD_MAX, "%.*s", (int)size, text);
    for (char *at = out; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    return size < WORD_MAX ? out : "?";
}

static bool refuse_key(const char *word, const char *key, struct yk_refusal *why)
{
    const char *names[YK_SETTING_END], *nearest;
    char list[YK_SETTING_END * WORD_MAX] = "";

    for (enum yk_setting known = 0; known < YK_SETTING_END; known++) {
        names[known] = yk_setting_name(known);
        yk_append(list, sizeof list, ", ", "%s", names[known]);
    }
    nearest = yk_nearest(key, names, YK_SETTING_END);
    if (nearest != NULL) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: unknown setting; did you mean %s?", word,
                         nearest);
    }
    return yk_refuse(why, YK_EXIT_USAGE, "%s: unknown setting; use one of %s", word, list);
}

static bool read_name(struct yk_settings *values, const char *text, struct yk_refusal *why)
{
    const char *problem = yk_name_problem(text);
    struct yk_slice name;

    name.data = (const uint8_t *)yk_name_trim(text, &name.size);
    if (problem != NULL || !yk_setting_parse(values, YK_SETTING_NAME, name)) {
        return yk_refuse(why, YK_EXIT_USAGE, "name=%s: %s; use %s", text,
                         problem != NULL ? problem : "invalid name",
                         yk_setting_values(YK_SETTING_NAME));
    }
    return true;
}

static bool read_simple(struct yk_settings *values, enum yk_setting key, const char *text,
                        struct yk_refusal *why)
{
    size_t size = strlen(text);
    char buffer[WORD_MAX];
    const char *value;

    size -= key == YK_SETTING_VOLUME && size > 1 && text[size - 1] == '%';
    value = lower_case(buffer, text, size);
    for (size_t i = 0; i < sizeof synonyms / sizeof *synonyms; i++) {
        if (synonyms[i].key == key && strcmp(value, synonyms[i].written) == 0) {
            value = synonyms[i].meant;
        }
    }
    return yk_setting_parse(values, key, yk_slice_of(value)) ||
           yk_refuse(why, YK_EXIT_USAGE, "%s=%s: invalid value; use %s", yk_setting_name(key), text,
                     yk_setting_values(key));
}

static bool read_assignment(struct yk_set_words *read, const char *word, struct yk_refusal *why)
{
    const char *value = strchr(word, '=') + 1;
    char buffer[WORD_MAX];
    const char *name = lower_case(buffer, word, (size_t)(value - 1 - word));
    enum yk_setting key = yk_setting_find(yk_slice_of(name));

    if (key == YK_SETTING_END) {
        return refuse_key(word, name, why);
    }
    if (yk_setting_in(read->keys, key)) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: %s is given twice; remove one", word, name);
    }
    read->keys |= YK_SETTING_BIT(key);
    if (value[0] == '\0') {
        return true;
    }
    if (key == YK_SETTING_FALLBACK) {
        read->fallback = value;
        return yk_names_check(value, why);
    }
    return key == YK_SETTING_NAME ? read_name(&read->values, value, why)
                                  : read_simple(&read->values, key, value, why);
}

static bool is_key(const char *word, size_t size)
{
    char buffer[WORD_MAX];

    return yk_setting_find(yk_slice_of(lower_case(buffer, word, size))) != YK_SETTING_END;
}

static bool read_word(struct yk_set_words *read, const char *word, bool is_first,
                      struct yk_refusal *why)
{
    size_t key_size = strcspn(word, "=");
    bool has_equals = word[key_size] != '\0';

    if (has_equals && is_first && is_key(word, key_size)) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: the screens come first, as in: yoke set 'bar-*' %s", word, word);
    }
    if (has_equals && !is_first) { /* the first may be a name that contains "=" */
        return read_assignment(read, word, why);
    }
    if (read->keys != 0) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "%s: expected KEY=VALUE; put the screens first, and quote a value that "
                         "contains spaces",
                         word);
    }
    if (!is_first && is_key(word, key_size)) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: write a setting as %s=VALUE, without spaces",
                         word, word);
    }
    read->nodes[read->node_count++] = word;
    return yk_names_check(word, why);
}

bool yk_set_words_read(struct yk_set_words *read, const char *const *words, size_t count,
                       struct yk_refusal *why)
{
    memset(read, 0, sizeof *read);
    for (size_t i = 0; i < count; i++) {
        if (!read_word(read, words[i], i == 0, why)) {
            return false;
        }
    }
    return true;
}
