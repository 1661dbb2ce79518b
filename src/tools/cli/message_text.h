/* message_text.h - messages and the local clock, for the command line. */
#pragma once

#include "core/wire/message_words.h"
#include "core/wire/settings.h"

#define YK_MESSAGE_DESCRIPTION_MAX (YK_MESSAGE_TEXT_MAX + 80)

/* The message of an order that is given at this time, in this host's time zone. */
struct yk_message yk_message_here(const struct yk_message_order *order, int64_t unix_ms);
/* Writes `message="Last orders" (banner until 23:10)`, unescaped, and returns `out`. */
const char *yk_message_describe(char out[YK_MESSAGE_DESCRIPTION_MAX],
                                const struct yk_message *message);
/* Like yk_settings_format, with a message described in this way at the end. */
const char *yk_settings_describe(const struct yk_settings *settings, yk_setting_set keys, char *out,
                                 size_t capacity);
