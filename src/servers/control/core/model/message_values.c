#include "control/core/model/message_values.h"

#include <stdio.h>

#include "base/members.h"

#define REFUSE(flaw, ...) (yk_append((flaw)->detail, YK_REFUSAL_MAX, "", __VA_ARGS__), false)

json_t *yk_message_value(const struct yk_message *message)
{
    return json_pack("{s:s, s:s, s:I}", "text", message->text, "style",
                     yk_message_style_name(message->style), "end", (json_int_t)message->end);
}

static bool read_text(struct yk_message_order *order, const json_t *text,
                      struct yk_message_flaw *flaw)
{
    char problem[YK_MESSAGE_PROBLEM_MAX];

    if (!json_is_string(text)) {
        return REFUSE(flaw, "expected a text, an object with \"text\", or null");
    }
    return yk_message_order_text(order, json_string_value(text), problem) ||
           REFUSE(flaw, "%s", problem);
}

static bool read_end(struct yk_message_order *order, const json_t *value,
                     struct yk_message_flaw *flaw)
{
    order->message.end = json_integer_value(value);
    return (order->message.end > 0 && order->message.end <= YK_MESSAGE_END_MAX) ||
           REFUSE(flaw, "invalid value %s; expected a Unix time in whole seconds", YK_SHOWN(value));
}

static bool read_option(struct yk_message_order *order, const char *name, const json_t *value,
                        struct yk_message_flaw *flaw)
{
    enum yk_message_option option = yk_message_option_find(name);
    const char *text = json_is_string(value) ? json_string_value(value) : "";
    char seconds[32];

    if (option == YK_MESSAGE_OPTION_END) {
        return REFUSE(flaw, "unknown member; valid members: text, style, for, until, end");
    }
    if (option == YK_MESSAGE_FOR && json_is_integer(value)) {
        snprintf(seconds, sizeof seconds, "%" JSON_INTEGER_FORMAT "s", json_integer_value(value));
        text = seconds;
    }
    return yk_message_order_option(order, option, text) ||
           REFUSE(flaw, "invalid value %s; expected %s", YK_SHOWN(value),
                  yk_message_option_values(option));
}

bool yk_message_order_read(struct yk_message_order *order, const json_t *value,
                           struct yk_message_flaw *flaw)
{
    json_t *object = (json_t *)(uintptr_t)value, *member; /* the loop changes nothing */
    const char *name;

    *order = (struct yk_message_order){0};
    strcpy(flaw->member, "message");
    flaw->detail[0] = 0;
    if (json_is_null(value) || yk_text_is(json_string_value(value), "")) {
        return true;
    }
    if (!read_text(order, json_is_object(value) ? json_object_get(value, "text") : value, flaw)) {
        return false;
    }
    json_object_foreach (object, name, member) {
        if (!yk_text_is(name, "text") &&
            !(yk_text_is(name, "end") ? read_end(order, member, flaw)
                                      : read_option(order, name, member, flaw))) {
            yk_append(flaw->member, sizeof flaw->member, ".", "%s",
                      strlen(name) <= YK_ID_MAX ? name : "...");
            return false;
        }
    }
    return (order->seconds != 0) + order->has_until + (order->message.end != 0) <= 1 ||
           REFUSE(flaw, "has more than one end; use one of \"for\", \"until\" and \"end\"");
}

json_t *yk_message_order_value(const struct yk_message_order *order)
{
    return json_pack(
        "{s:s, s:s, s:o}", "text", order->message.text, "style",
        yk_message_style_name(order->message.style), order->has_until ? "until" : "for",
        order->has_until ? json_sprintf("%02d:%02d", order->until / 60, order->until % 60)
                         : json_integer(yk_message_order_seconds(order)));
}

static int64_t zone_offset(const void *zone, int64_t unix_s)
{
    return (yk_zone_local(zone, unix_s * 1000) - unix_s / 60) * 60;
}

struct yk_message yk_message_order_run(const struct yk_message_order *order,
                                       const struct yk_zone *zone, int64_t unix_ms)
{
    if (order->message.text[0] == '\0' || order->message.end != 0) {
        return order->message;
    }
    return yk_message_from_order(order, unix_ms, zone_offset, zone);
}
