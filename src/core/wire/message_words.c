#include "core/wire/message_words.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "core/wire/json.h"

static const struct {
    const char *name, *values;
} options[YK_MESSAGE_OPTION_END] = {
    [YK_MESSAGE_FOR] = {"for", "a duration from 1s to 30d, such as 90s, 10m or 1h30m"},
    [YK_MESSAGE_STYLE] = {"style", "banner or full"},
    [YK_MESSAGE_UNTIL] = {"until", "a time of day from 00:00 to 24:00, such as 23:30"},
};

const char *yk_message_option_name(enum yk_message_option option)
{
    assert(option < YK_MESSAGE_OPTION_END);
    return options[option].name;
}

const char *yk_message_option_values(enum yk_message_option option)
{
    assert(option < YK_MESSAGE_OPTION_END);
    return options[option].values;
}

enum yk_message_option yk_message_option_find(const char *name)
{
    enum yk_message_option option = 0;

    while (option < YK_MESSAGE_OPTION_END &&
           !yk_slice_equal(yk_slice_of(name), yk_slice_of(options[option].name))) {
        option++;
    }
    return option;
}

/* Reads up to `most` digits, and returns how many there were. */
static unsigned read_digits(const char **text, unsigned most, uint32_t *number)
{
    unsigned count = 0;

    for (*number = 0; count < most && **text >= '0' && **text <= '9'; count++) {
        *number = *number * 10 + (uint32_t)(*(*text)++ - '0');
    }
    return count;
}

/* Returns the unit's seconds; 0: there is none. */
static uint32_t read_unit(const char **text)
{
    static const struct {
        const char *name;
        uint32_t seconds;
    } units[] = {{"s", 1}, {"min", 60}, {"m", 60}, {"h", 3600}, {"d", 24 * 3600}};
    size_t left = strlen(*text);

    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        size_t size = strlen(units[i].name);

        if (size <= left && memcmp(*text, units[i].name, size) == 0) {
            *text += size;
            return units[i].seconds;
        }
    }
    return 0;
}

static bool read_duration(struct yk_message_order *order, const char *text)
{
    uint64_t sum = 0;

    while (*text != '\0') {
        uint32_t number, unit = read_digits(&text, 9, &number) > 0 ? read_unit(&text) : 0;

        sum += (uint64_t)number * unit;
        if (unit == 0 || sum > YK_MESSAGE_SECONDS_MAX) {
            return false;
        }
    }
    order->seconds = sum > 0 ? (uint32_t)sum : order->seconds;
    return sum > 0;
}

static bool read_time_of_day(struct yk_message_order *order, const char *text)
{
    uint32_t hour, minute;

    if (read_digits(&text, 2, &hour) == 0 || *text++ != ':' || read_digits(&text, 2, &minute) < 2 ||
        *text != '\0' || minute > 59 || hour * 60 + minute > 24 * 60) {
        return false;
    }
    order->has_until = true;
    order->until = (uint16_t)(hour % 24 * 60 + minute);
    return true;
}

bool yk_message_order_option(struct yk_message_order *order, enum yk_message_option option,
                             const char *value)
{
    enum yk_message_style style = yk_message_style_find(yk_slice_of(value));

    if (option != YK_MESSAGE_STYLE) {
        return (option == YK_MESSAGE_FOR ? read_duration : read_time_of_day)(order, value);
    }
    order->message.style = style != YK_MESSAGE_STYLE_END ? style : order->message.style;
    return style != YK_MESSAGE_STYLE_END;
}

bool yk_message_order_text(struct yk_message_order *order, const char *text,
                           char problem[YK_MESSAGE_PROBLEM_MAX])
{
    struct yk_slice trimmed;
    size_t points;

    while (*text == ' ') {
        text++;
    }
    trimmed = yk_slice_of(text);
    while (trimmed.size > 0 && text[trimmed.size - 1] == ' ') {
        trimmed.size--;
    }
    if (yk_message_set_text(&order->message, trimmed)) {
        return true;
    }
    if (trimmed.size > YK_MESSAGE_TEXT_MAX) {
        snprintf(problem, YK_MESSAGE_PROBLEM_MAX,
                 "the text has %zu bytes; shorten it to %d (letters outside A to Z take 2 to 4)",
                 trimmed.size, YK_MESSAGE_TEXT_MAX);
    } else if (trimmed.size == 0) {
        snprintf(problem, YK_MESSAGE_PROBLEM_MAX,
                 "the text is blank; write at least one character");
    } else if (!yk_text_is_one_line(trimmed, &points)) {
        snprintf(problem, YK_MESSAGE_PROBLEM_MAX,
                 "the text has a line break, a control character or invalid UTF-8; write one line");
    } else {
        snprintf(problem, YK_MESSAGE_PROBLEM_MAX,
                 "the text has %zu quotation marks and backslashes; use at most %d",
                 yk_json_string_size(trimmed) - 2 - trimmed.size, YK_MESSAGE_ESCAPES_MAX);
    }
    return false;
}

uint32_t yk_message_order_seconds(const struct yk_message_order *order)
{
    return order->seconds != 0 ? order->seconds : YK_MESSAGE_SECONDS_DEFAULT;
}

/* The first time after `unix_s` at which a clock with this offset shows the minute of the day. */
static int64_t next_minute(unsigned minute, int64_t unix_s, int64_t offset_s)
{
    const int64_t day_s = 24 * 3600;
    int64_t ahead_s = ((int64_t)minute * 60 - offset_s - unix_s - 1) % day_s;

    return unix_s + 1 + (ahead_s + day_s) % day_s;
}

/* Assumes that the clocks change at most once a day. */
static int64_t next_local_minute(unsigned minute, int64_t unix_s, yk_utc_offset *offset,
                                 const void *zone)
{
    int64_t old_s = offset(zone, unix_s), due = next_minute(minute, unix_s, old_s);
    int64_t new_s = offset(zone, due), before = unix_s, change = due;

    if (new_s == old_s) {
        return due;
    }
    while (change - before > 1) {
        int64_t middle = before + (change - before) / 2;

        *(offset(zone, middle) == old_s ? &before : &change) = middle;
    }
    return due + old_s < change + new_s ? change : next_minute(minute, before, new_s);
}

struct yk_message yk_message_from_order(const struct yk_message_order *order, int64_t unix_ms,
                                        yk_utc_offset *offset, const void *zone)
{
    struct yk_message message = order->message;

    assert(message.text[0] != '\0');
    message.end = order->has_until ? next_local_minute(order->until, unix_ms / 1000, offset, zone)
                                   : (unix_ms + 999) / 1000 + yk_message_order_seconds(order);
    return message;
}
