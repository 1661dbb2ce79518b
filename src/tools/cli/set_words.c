#include "cli/set_words.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/name.h"
#include "base/nearest.h"
#include "cli/names.h"
#include "core/wire/setting_words.h"

#define WORD_MAX 16 /* bytes of a key */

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
    size_t count = 0;

    for (enum yk_setting known = 0; known < YK_SETTING_END; known++) {
        if (yk_setting_in(YK_SETTINGS_TYPED, known)) {
            names[count++] = yk_setting_name(known);
            yk_append(list, sizeof list, ", ", "%s", yk_setting_name(known));
        }
    }
    nearest = yk_nearest(key, names, count);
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
    return yk_setting_parse_typed(values, key, text) ||
           yk_refuse(why, YK_EXIT_USAGE, "%s=%s: invalid value; use %s", yk_setting_name(key), text,
                     yk_setting_values(key));
}

static bool read_message(struct yk_set_words *read, const char *text, struct yk_refusal *why)
{
    char problem[YK_MESSAGE_PROBLEM_MAX];

    return yk_message_order_text(&read->message, text, problem) ||
           yk_refuse(why, YK_EXIT_USAGE, "message: %s", problem);
}

static bool read_message_option(struct yk_set_words *read, enum yk_message_option option,
                                const char *word, struct yk_refusal *why)
{
    char value[WORD_MAX];
    const char *typed = strchr(word, '=') + 1;

    if (read->message_options[option] != NULL) {
        return yk_refuse(why, YK_EXIT_USAGE, "%s: %s is given twice; remove one", word,
                         yk_message_option_name(option));
    }
    read->message_options[option] = word;
    return yk_message_order_option(&read->message, option,
                                   lower_case(value, typed, strlen(typed))) ||
           yk_refuse(why, YK_EXIT_USAGE, "%s: invalid value; use %s", word,
                     yk_message_option_values(option));
}

static bool check_message_options(const struct yk_set_words *read, struct yk_refusal *why)
{
    const char *const *words = read->message_options;

    for (enum yk_message_option option = 0; option < YK_MESSAGE_OPTION_END; option++) {
        if (words[option] != NULL && read->message.message.text[0] == '\0') {
            return yk_refuse(why, YK_EXIT_USAGE, "%s: applies to a message; add message=TEXT",
                             words[option]);
        }
    }
    return words[YK_MESSAGE_FOR] == NULL || words[YK_MESSAGE_UNTIL] == NULL ||
           yk_refuse(why, YK_EXIT_USAGE, "%s %s: a message has one end; remove one",
                     words[YK_MESSAGE_FOR], words[YK_MESSAGE_UNTIL]);
}

static bool read_assignment(struct yk_set_words *read, const char *word, struct yk_refusal *why)
{
    const char *value = strchr(word, '=') + 1;
    char buffer[WORD_MAX];
    const char *name = lower_case(buffer, word, (size_t)(value - 1 - word));
    enum yk_setting key = yk_setting_find(yk_slice_of(name));

    if (yk_message_option_find(name) != YK_MESSAGE_OPTION_END) {
        return read_message_option(read, yk_message_option_find(name), word, why);
    }
    if (key == YK_SETTING_TILE) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "%s: a tile belongs to a pairing; use yoke pair with --wall, or without it "
            "for the whole picture",
            word);
    }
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
    if (key == YK_SETTING_MESSAGE) {
        return read_message(read, value, why);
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
    return check_message_options(read, why);
}
