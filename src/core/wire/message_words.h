/* message_words.h - a message as people order it, on every surface: a text with options. Its end
 * is relative, so the order can be stored and given again. */
#pragma once

#include "core/wire/message.h"

#define YK_MESSAGE_SECONDS_DEFAULT 600
#define YK_MESSAGE_PROBLEM_MAX 128

enum yk_message_option {
    YK_MESSAGE_FOR,
    YK_MESSAGE_STYLE,
    YK_MESSAGE_UNTIL,
    YK_MESSAGE_OPTION_END
};

/* A zeroed struct is no message; with a text, it is a banner for the default duration. */
struct yk_message_order {
    struct yk_message message; /* its end is 0 */
    uint32_t seconds;          /* 0: not given */
    bool has_until;
    uint16_t until; /* minutes after midnight, by the local clock */
};

const char *yk_message_option_name(enum yk_message_option option);
/* YK_MESSAGE_OPTION_END when no option has this name. */
enum yk_message_option yk_message_option_find(const char *name);
/* The valid values, for errors. */
const char *yk_message_option_values(enum yk_message_option option);

/* False, and nothing is changed, when the value is not valid. */
YK_MUST_USE bool yk_message_order_option(struct yk_message_order *order,
                                         enum yk_message_option option, const char *value);
/* Takes the text without the spaces around it. False, with the cause and a remedy in `problem`,
 * when it is not valid. */
YK_MUST_USE bool yk_message_order_text(struct yk_message_order *order, const char *text,
                                       char problem[YK_MESSAGE_PROBLEM_MAX]);
/* The order's duration in seconds, if it has no `until`. */
uint32_t yk_message_order_seconds(const struct yk_message_order *order);

/* The seconds by which the clock of `zone` is ahead of UTC at a time. */
typedef int64_t yk_utc_offset(const void *zone, int64_t unix_s);
/* The message of an order that is given at `unix_ms`. With `until`, it ends when the local clock
 * next shows that time, or skips it. */
struct yk_message yk_message_from_order(const struct yk_message_order *order, int64_t unix_ms,
                                        yk_utc_offset *offset, const void *zone);
