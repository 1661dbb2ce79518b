/* message.h - a text that a screen shows until a given time (docs/spec/extensions.md#messages). */
#pragma once

#include "core/wire/types.h"

#define YK_MESSAGE_TEXT_MAX 160 /* bytes of UTF-8 */
/* Quotation marks and backslashes take two bytes in JSON. With more of them, a screen with the
 * longest name and IDs could not announce its message. */
#define YK_MESSAGE_ESCAPES_MAX 40
#define YK_MESSAGE_END_MAX INT64_C(99999999999)
#define YK_MESSAGE_SECONDS_MAX (30 * 24 * 3600) /* the longest duration */

enum yk_message_style { YK_MESSAGE_BANNER, YK_MESSAGE_FULL, YK_MESSAGE_STYLE_END };

/* A zeroed struct is no message. */
struct yk_message {
    int64_t end; /* Unix time in seconds, by its author's clock */
    enum yk_message_style style;
    char text[YK_MESSAGE_TEXT_MAX + 1];
};

const char *yk_message_style_name(enum yk_message_style style);
/* YK_MESSAGE_STYLE_END when no style has this name. */
enum yk_message_style yk_message_style_find(struct yk_slice name);

/* False, and nothing is changed, unless `text` is one line of UTF-8 within the limits above. */
YK_MUST_USE bool yk_message_set_text(struct yk_message *message, struct yk_slice text);

/* The value of the setting: "banner:1796000600:Last orders". */
YK_MUST_USE bool yk_message_parse(struct yk_slice value, struct yk_message *message);
void yk_message_format(char *out, size_t capacity, const struct yk_message *message);

/* True when there is a message, and it has not ended at this time. */
bool yk_message_is_up(const struct yk_message *message, int64_t unix_ms);

/* True for valid UTF-8 without control characters. `points` gets the number of code points. */
bool yk_text_is_one_line(struct yk_slice text, size_t *points);
