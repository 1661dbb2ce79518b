#include "media/fingerprint.h"

#include <ctype.h>
#include <openssl/pem.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "core/wire/types.h"

bool yk_fingerprint_parse(char out[YK_TLS_FINGERPRINT_SIZE], const char *text)
{
    size_t size = 0;

    if (strncasecmp(text, "sha256", strlen("sha256")) == 0) {
        text += strcspn(text, "=:");
        text += *text != '\0';
    }
    for (; *text != '\0'; text++) {
        if (isxdigit((unsigned char)*text) && size < YK_TLS_FINGERPRINT_SIZE - 1) {
            out[size++] = (char)tolower((unsigned char)*text);
        } else if (*text != ':' && *text != ' ') {
            break;
        }
    }
    out[size] = '\0';
    return *text == '\0' && size == YK_TLS_FINGERPRINT_SIZE - 1;
}

void yk_fingerprint_of(char out[YK_TLS_FINGERPRINT_SIZE], const unsigned char *der, size_t size)
{
    unsigned char hash[SHA256_DIGEST_LENGTH];

    out[0] = '\0';
    if (SHA256(der, size, hash) != NULL) {
        yk_hex(out, hash, sizeof hash);
    }
}

bool yk_fingerprint_of_file(char out[YK_TLS_FINGERPRINT_SIZE], const char *path)
{
    unsigned char content[32768], *der = NULL;
    const unsigned char *at = content;
    FILE *file = fopen(path, "re");
    size_t length = file != NULL ? fread(content, 1, sizeof content, file) : 0;
    BIO *text = BIO_new_mem_buf(content, (int)length);
    X509 *certificate = text != NULL ? PEM_read_bio_X509(text, NULL, NULL, NULL) : NULL;
    int size;

    if (certificate == NULL) {
        certificate = d2i_X509(NULL, &at, (long)length);
    }
    size = certificate != NULL ? i2d_X509(certificate, &der) : 0;
    if (size > 0) {
        yk_fingerprint_of(out, der, (size_t)size);
    }
    OPENSSL_free(der);
    X509_free(certificate);
    BIO_free(text);
    if (file != NULL) {
        fclose(file);
    }
    return size > 0;
}
