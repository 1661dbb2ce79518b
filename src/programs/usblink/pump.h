/* pump.h - copies USB/IP traffic between the kernel's socket and the TLS connection. */
#pragma once

#include <openssl/ssl.h>

/* Exits with an enum yk_link_end when either side ends. It does not depend on the agent. */
_Noreturn void yk_link_pump(SSL *tls);
