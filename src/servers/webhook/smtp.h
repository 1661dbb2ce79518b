/* smtp.h - submits one mail over TLS, and explains what the server refuses. */
#pragma once

#include "webhook/webhook.h"

/* See `mail` in struct yk_webhook_table. */
void yk_smtp_send(const struct yk_mail_account *account, const char *password, const char *text,
                  const struct yk_send_terms *terms, struct yk_send_result *result);
