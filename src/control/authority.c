#include "control/authority.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <string.h>

#include "base/file.h"

#define FILE_NAME "/authority.crt"

static X509 *parse_certificate(const void *pem, size_t size)
{
    BIO *in = BIO_new_mem_buf(pem, (int)size);
    X509 *certificate = in != NULL ? PEM_read_bio_X509(in, NULL, NULL, (char[]){0}) : NULL;

    BIO_free(in);
    return certificate;
}

static X509 *read_authority(const struct yk_web_config *config)
{
    char folder[YK_PATH_MAX];
    char path[YK_PATH_MAX + sizeof FILE_NAME];
    char cause[YK_CAUSE_MAX];
    uint8_t pem[YK_PEM_MAX];
    struct stat facts;
    size_t size = 0;

    if (!yk_file_directory(config->certificate, folder, sizeof folder) ||
        snprintf(path, sizeof path, "%s" FILE_NAME, folder) < 0 ||
        !yk_file_read(path, true, pem, sizeof pem, &size, &facts, cause)) {
        return NULL;
    }
    return parse_certificate(pem, size);
}

void yk_authority_load(char out[YK_PEM_MAX], const struct yk_web_config *config,
                       const struct yk_certificate *served)
{
    X509 *authority = read_authority(config);
    X509 *leaf = parse_certificate(served->chain, strlen(served->chain));
    BIO *pem = BIO_new(BIO_s_mem());
    int size = 0;

    if (authority != NULL && leaf != NULL && pem != NULL &&
        X509_verify(leaf, X509_get0_pubkey(authority)) == 1 &&
        PEM_write_bio_X509(pem, authority) == 1 && BIO_pending(pem) < YK_PEM_MAX) {
        size = BIO_read(pem, out, YK_PEM_MAX - 1);
    }
    out[size > 0 ? size : 0] = 0;
    BIO_free(pem);
    X509_free(leaf);
    X509_free(authority);
    ERR_clear_error();
}
