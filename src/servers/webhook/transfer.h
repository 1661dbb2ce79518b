/* transfer.h - what HTTP and SMTP transfers have in common. */
#pragma once

#include <curl/curl.h>

#include "webhook/webhook.h"

/* Zeroed, except `terms`. */
struct yk_transfer {
    const struct yk_send_terms *terms;
    enum yk_address_class refused; /* of the last address that was not allowed */
    bool has_allowed;              /* another address was */
};

/* Returns a new handle that gives up after `timeout_s`, and keeps to the terms; NULL: out of memory.
 * `transfer` must outlive it. */
CURL *yk_transfer_new(struct yk_transfer *transfer, const char *url, const char *protocols,
                      unsigned timeout_s);
/* True if there was no connection, or no response in time. */
bool yk_transfer_is_unreachable(CURLcode code);
/* If the terms allowed none of the addresses, writes that as the result and returns true. `subject`
 * is like "the webhook"; `is_configurable`: control.json can set it instead. */
bool yk_transfer_explain_refusal(const struct yk_transfer *transfer, const char *subject,
                                 bool is_configurable, struct yk_send_result *result);
