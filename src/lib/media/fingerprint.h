/* fingerprint.h - the SHA-256 fingerprint of a TLS certificate, as 64 lower-case hex digits. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#define YK_TLS_FINGERPRINT_SIZE 65 /* bytes, terminated */

/* Also accepts upper case, colons and spaces, and a label such as "sha256 Fingerprint=". */
bool yk_fingerprint_parse(char out[YK_TLS_FINGERPRINT_SIZE], const char *text);
/* Of a certificate in DER form. */
void yk_fingerprint_of(char out[YK_TLS_FINGERPRINT_SIZE], const unsigned char *der, size_t size);
/* Of the first certificate in a PEM or DER file. False if the file holds none or cannot be read. */
bool yk_fingerprint_of_file(char out[YK_TLS_FINGERPRINT_SIZE], const char *path);
