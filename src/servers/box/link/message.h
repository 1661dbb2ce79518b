/* message.h - how a request or reply travels: one line of JSON, then `length` bytes of payload. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define YK_BOX_MESSAGE_MAX ((size_t)1 << 20) /* bytes of the line, and of a reply's payload */
#define YK_BOX_PIECE_MAX ((size_t)4 << 20)   /* bytes of a request's payload */

struct yk_box_payload {
    uint8_t *bytes;
    size_t size;
};

/* Takes `object`. */
bool yk_box_message_send(FILE *out, json_t *object, struct yk_box_payload payload);
/* Returns NULL if the message is malformed, too large or cut off. The caller frees the object and,
 * in any case, the payload. */
json_t *yk_box_message_receive(FILE *in, struct yk_box_payload *payload, size_t payload_max);
