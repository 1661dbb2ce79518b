/* mail_message.h - writes a message of the queue as a mail (RFC 5322, 2045 and 2047). */
#pragma once

#include <jansson.h>

#include "webhook/webhook.h"

/* Returns headers and body in ASCII, which the caller frees. The same message always gives the same
 * mail, so that a reader can recognize a repeated one. */
char *yk_mail_compose(const struct yk_mail_account *account, const json_t *message);
