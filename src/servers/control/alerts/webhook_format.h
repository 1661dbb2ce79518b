/* webhook_format.h - the requests that chat services expect, and what their responses prove. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"
#include "webhook/webhook.h"

enum yk_webhook_service {
    YK_WEBHOOK_UNSET, /* sends what YK_WEBHOOK_JSON does */
    YK_WEBHOOK_JSON,
    YK_WEBHOOK_SLACK,
    YK_WEBHOOK_DISCORD,
    YK_WEBHOOK_TEAMS,
    YK_WEBHOOK_NTFY
};

struct yk_webhook_format {
    enum yk_webhook_service service;
    bool is_text_only; /* the named services ignore it */
};

/* Reads the value of alerts.format, which may be NULL. */
bool yk_webhook_format_read(struct yk_webhook_format *format, const json_t *name, bool is_text_only,
                            struct yk_refusal *why);

/* Returns a new object with the host of the URL, which has no secret. */
json_t *yk_url_view(const char *url);
/* The same with the format. */
json_t *yk_webhook_view(struct yk_webhook_format format, const char *url);

/* `message` is one of the queue, whose `text` has no mentions or links; see yk_chat_text. */
struct yk_webhook_request yk_webhook_request_new(struct yk_webhook_format format, const char *url,
                                                 const json_t *message);
void yk_webhook_request_free(struct yk_webhook_request *request);

/* Writes the receipt, and names the format to set if the URL belongs to a known service. */
void yk_webhook_annotate(struct yk_webhook_format format, const char *url,
                         struct yk_send_result *result);
