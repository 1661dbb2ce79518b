/* webhook.h - posts JSON to a URL: the functions of the module yoke-webhook.so (ADR 54). */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>

#define YK_WEBHOOK_MODULE "webhook"
#define YK_WEBHOOK_TIMEOUT_S 10

struct yk_webhook_result {
    char problem[256]; /* "": it was delivered. Never contains a part of the URL. */
    bool is_permanent; /* the same request would fail again */
};

struct yk_webhook_table {
    /* Blocks for YK_WEBHOOK_TIMEOUT_S at most, and for a second after `is_cancelled` is set. */
    void (*post)(const char *url, const char *json, atomic_bool *is_cancelled,
                 struct yk_webhook_result *result);
};
