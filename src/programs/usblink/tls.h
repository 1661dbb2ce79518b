/* tls.h - TLS 1.3 with a pre-shared key on the link's network socket. A function that fails, or
 * finds that the agent has given up, exits with an enum yk_link_end. */
#pragma once

#include <openssl/ssl.h>

#include "drivers/link/link_wire.h"

/* Prepares the connection without reading from it. `setup` is borrowed until the handshake ends. */
SSL *yk_link_tls_new(struct yk_link_setup *setup);
void yk_link_tls_handshake(SSL *tls);
/* These transfer exactly `size` bytes. */
void yk_link_tls_send(SSL *tls, const uint8_t *bytes, size_t size);
void yk_link_tls_receive(SSL *tls, uint8_t *bytes, size_t size);
/* For a call of OpenSSL that returned `result` without progress: the poll event that it needs. */
short yk_link_tls_wanted(SSL *tls, int result);
