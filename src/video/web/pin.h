/* pin.h - TLS for a source that trusts one certificate (ADR 92). The proxy checks the server's
 * certificate itself, and presents the browser with one that exists only in this process. */
#pragma once

#include <openssl/ssl.h>

#include "media/fingerprint.h"

#define YK_PIN_KEY_HASH_SIZE 45 /* SHA-256 in base64, terminated */

/* Prepares yk_pin_relay. Writes the hash of the public key that the browser must accept. */
bool yk_pin_init(char key_hash[YK_PIN_KEY_HASH_SIZE]);
/* Accepts any certificate, and writes its fingerprint. NULL if the handshake fails. */
SSL *yk_pin_connect(int server, const char *host, char fingerprint[YK_TLS_FINGERPRINT_SIZE]);
/* Answers the browser's handshake, and relays until either side closes. */
void yk_pin_relay(int browser, SSL *server);
