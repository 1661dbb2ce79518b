/* line_messages.h - the error texts of the line protocol. Control systems match whole replies, so
 * these keep the wording of release 0.1.0 when the API's messages change. */
#pragma once

#define YK_LINE_MESSAGE_MAX 4096

/* Writes the line protocol's text for an API message (NULL is empty), and returns `out`. */
const char *yk_line_message(char out[YK_LINE_MESSAGE_MAX], const char *message);
