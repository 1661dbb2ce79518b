/* webhook.h - sends a message by HTTP or SMTP: the functions of the module yoke-webhook.so
 * (ADR 54, ADR 68). */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>

#include "base/address_class.h"
#include "base/hostname.h"

#define YK_WEBHOOK_MODULE "webhook"
#define YK_WEBHOOK_TIMEOUT_S 10
#define YK_MAIL_ADDRESS_MAX 254
#define YK_MAIL_RECIPIENTS_MAX 16

struct yk_webhook_request {
    char *url;
    char *body;
    const char *headers[2]; /* whole lines; NULL after the last */
};

struct yk_mail_account {
    char host[YK_HOSTNAME_MAX + 1]; /* a name, or an address without brackets */
    unsigned port;
    bool is_tls_implicit; /* otherwise STARTTLS is required */
    unsigned timeout_s;
    const char *ca_file; /* NULL: the host's authorities */
    const char *user;    /* NULL: no login */
    char from[YK_MAIL_ADDRESS_MAX + 1];
    char to[YK_MAIL_RECIPIENTS_MAX][YK_MAIL_ADDRESS_MAX + 1];
    size_t to_count;
};

/* Its texts are one line each, and never contain a part of the URL or the password. */
struct yk_send_result {
    char problem[960];   /* "": it was accepted */
    char receipt[320];   /* for a test that was accepted: what is known about its delivery */
    long status;         /* of HTTP; 0: none */
    bool is_permanent;   /* the same request would fail again */
    bool is_unreachable; /* no connection, no response in time, or a reported outage */
    bool is_unsent;      /* unreachable, before any part of the message or a login was sent */
    bool is_partial;     /* in spite of the problem, some recipients have it */
};

struct yk_send_terms {
    atomic_bool *is_cancelled;
    /* For a destination from the web UI: it connects only to ordinary addresses, uses no proxy, and
     * its result repeats nothing of the response but a status code. */
    bool is_restricted;
    struct yk_appliances appliances;
};

/* Each function blocks until its time limit at most, and for a second after `is_cancelled` is set.
 * `result` must be zeroed. */
struct yk_webhook_table {
    void (*post)(const struct yk_webhook_request *request, const struct yk_send_terms *terms,
                 struct yk_send_result *result);
    /* Sends a GET. */
    void (*heartbeat)(const char *url, const struct yk_send_terms *terms,
                      struct yk_send_result *result);
    /* `text` has headers and body, with CRLF. */
    void (*mail)(const struct yk_mail_account *account, const char *password, const char *text,
                 const struct yk_send_terms *terms, struct yk_send_result *result);
};
