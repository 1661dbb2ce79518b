/* message_values.h - messages in the JSON of the API and the store. A message that was sent is
 * {text, style, end}. An order, as in a request or preset, is a text, or {text, style, for, until}. */
#pragma once

#include "base/refusal.h"
#include "base/zone.h"
#include "control/core/model/values.h"
#include "core/wire/message_words.h"

struct yk_message_flaw {
    char member[sizeof "message." + YK_ID_MAX]; /* such as "message.style" */
    char detail[YK_REFUSAL_MAX];
};

/* Returns a new object. */
json_t *yk_message_value(const struct yk_message *message);
/* Reads an order, or a message with its end; then `order->message.end` is not 0. Null and "" give a
 * zeroed order. False and `flaw` when it is not valid. */
bool yk_message_order_read(struct yk_message_order *order, const json_t *value,
                           struct yk_message_flaw *flaw);
/* Returns the new object that a preset stores. */
json_t *yk_message_order_value(const struct yk_message_order *order);
/* The message of an order that is given at this time. */
struct yk_message yk_message_order_run(const struct yk_message_order *order,
                                       const struct yk_zone *zone, int64_t unix_ms);
