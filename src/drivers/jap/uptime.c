#include "drivers/jap/uptime.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DIGITS "0123456789"
#define DIGITS_MAX 9

static bool read_number(const char **text, uint64_t *number)
{
    size_t size = strspn(*text, DIGITS);

    if (size == 0 || size > DIGITS_MAX) {
        return false;
    }
    *number = strtoul(*text, NULL, 10);
    *text += size;
    return true;
}

/* Reads a word such as "days", "min" or "h". Returns its seconds, or 0. */
static uint32_t read_unit(const char **text)
{
    static const struct {
        const char *word;
        uint32_t seconds;
    } units[] = {{"weeks", 604800}, {"days", 86400}, {"hours", 3600}, {"hrs", 3600},
                 {"minutes", 60},   {"mins", 60},    {"seconds", 1},  {"secs", 1}};
    const char *word = *text + strspn(*text, " ");
    size_t size = 0;

    while (isalpha((unsigned char)word[size])) {
        size++;
    }
    *text = word + size;
    for (size_t i = 0; size > 0 && i < sizeof units / sizeof *units; i++) {
        if (strncasecmp(word, units[i].word, size) == 0) {
            return units[i].seconds;
        }
    }
    return 0;
}

/* Reads "3:04", "3:04:05" or "2 days". */
static bool read_part(const char **text, uint64_t *seconds)
{
    uint64_t number;
    uint32_t unit = 3600;

    if (!read_number(text, &number)) {
        return false;
    }
    if (**text != ':') {
        unit = read_unit(text);
    }
    *seconds = number * unit;
    while (unit > 1 && **text == ':') {
        ++*text;
        if (!read_number(text, &number) || number >= 60) {
            return false;
        }
        unit /= 60;
        *seconds += number * unit;
    }
    return unit != 0;
}

static uint32_t of_seconds(double seconds)
{
    return seconds >= 0 && seconds < YK_JAP_UPTIME_UNKNOWN ? (uint32_t)seconds
                                                           : YK_JAP_UPTIME_UNKNOWN;
}

static uint32_t of_text(const char *text)
{
    uint64_t total = 0, seconds;

    text += strspn(text, " ");
    if (isdigit((unsigned char)text[0]) && text[strspn(text, DIGITS ".")] == '\0') {
        return of_seconds((double)strtoull(text, NULL, 10));
    }
    text += strncmp(text, "up ", strlen("up ")) == 0 ? strlen("up ") : 0;
    do {
        text += strspn(text, " ,");
        if (!read_part(&text, &seconds) || (total += seconds) >= YK_JAP_UPTIME_UNKNOWN) {
            return YK_JAP_UPTIME_UNKNOWN;
        }
    } while (text[strspn(text, " ,\n")] != '\0');
    return (uint32_t)total;
}

uint32_t yk_jap_uptime_read(const json_t *value)
{
    if (json_is_number(value)) {
        return of_seconds(json_number_value(value));
    }
    return json_is_string(value) ? of_text(json_string_value(value)) : YK_JAP_UPTIME_UNKNOWN;
}
