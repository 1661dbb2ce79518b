/* tls.h - the TLS context for the broker. libmosquitto is given an address, so that it never blocks
 * on DNS. This context verifies the configured name instead, and keeps the cause of a failure. */
#pragma once

#include <openssl/types.h>
#include <stdbool.h>

#include "base/refusal.h"

/* What went wrong in a handshake; zeroed: nothing. The texts are static. */
struct yk_tls_trace {
    const char *host;        /* set by the caller, for SNI */
    const char *certificate; /* why it was rejected */
    const char *protocol;
    int error; /* errno */
};

bool yk_tls_is_address(const char *host);
/* `ca_file` NULL: the system's authorities. Returns NULL and fills `why` on failure. */
SSL_CTX *yk_tls_new(const char *host, const char *ca_file, struct yk_refusal *why);
/* Clears `trace`, and records the next handshake in it. `host` is borrowed. */
void yk_tls_follow(SSL_CTX *tls, const char *host, struct yk_tls_trace *trace);
