#include "core/wire/message.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "core/wire/json.h"

static const char *const style_names[YK_MESSAGE_STYLE_END] = {"banner", "full"};

const char *yk_message_style_name(enum yk_message_style style)
{
    assert(style < YK_MESSAGE_STYLE_END);
    return style_names[style];
}

enum yk_message_style yk_message_style_find(struct yk_slice name)
{
    enum yk_message_style style = 0;

    while (style < YK_MESSAGE_STYLE_END && !yk_slice_equal(name, yk_slice_of(style_names[style]))) {
        style++;
    }
    return style;
}

bool yk_text_is_one_line(struct yk_slice text, size_t *points)
{
    if (!yk_utf8_valid(text, points)) {
        return false;
    }
    for (size_t i = 0; i < text.size; i++) {
        /* In valid UTF-8 a byte follows 0xc2; together they may be a C1 control character. */
        if (text.data[i] < ' ' || text.data[i] == 0x7f ||
            (text.data[i] == 0xc2 && text.data[i + 1] < 0xa0)) {
            return false;
        }
    }
    return true;
}

bool yk_message_set_text(struct yk_message *message, struct yk_slice text)
{
    size_t points;

    if (text.size == 0 || text.size > YK_MESSAGE_TEXT_MAX || !yk_text_is_one_line(text, &points) ||
        yk_json_string_size(text) - 2 - text.size > YK_MESSAGE_ESCAPES_MAX) {
        return false;
    }
    memset(message->text, 0, sizeof message->text);
    memcpy(message->text, text.data, text.size);
    return true;
}

/* Removes a field and its colon from `rest`. Without a colon, nothing remains. */
static struct yk_slice next_field(struct yk_slice *rest)
{
    struct yk_slice field = {rest->data, 0};

    while (field.size < rest->size && field.data[field.size] != ':') {
        field.size++;
    }

    size_t taken = field.size + (field.size < rest->size);

    *rest = (struct yk_slice){rest->data + taken, rest->size - taken};
    return field;
}

static bool parse_end(struct yk_slice digits, int64_t *end)
{
    *end = 0;
    for (size_t i = 0; i < digits.size; i++) {
        if (digits.data[i] < '0' || digits.data[i] > '9') {
            return false;
        }
        *end = *end * 10 + (digits.data[i] - '0');
        if (*end == 0 || *end > YK_MESSAGE_END_MAX) {
            return false;
        }
    }
    return *end != 0;
}

bool yk_message_parse(struct yk_slice value, struct yk_message *message)
{
    message->style = yk_message_style_find(next_field(&value));
    return message->style != YK_MESSAGE_STYLE_END && parse_end(next_field(&value), &message->end) &&
           yk_message_set_text(message, value);
}

void yk_message_format(char *out, size_t capacity, const struct yk_message *message)
{
    snprintf(out, capacity, "%s:%" PRId64 ":%s", yk_message_style_name(message->style),
             message->end, message->text);
}

bool yk_message_is_up(const struct yk_message *message, int64_t unix_ms)
{
    return message->text[0] != '\0' && unix_ms < message->end * 1000;
}
