#include "box/self_signed.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>

#define FINGERPRINT_BYTES 12 /* too many to forge, and few enough to compare */

static bool add_extension(X509 *certificate, int kind, const char *value)
{
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, NULL, kind, value);
    bool good = extension != NULL && X509_add_ext(certificate, extension, -1);

    X509_EXTENSION_free(extension);
    return good;
}

/* The box's clock may be years off, so the dates do not depend on it. Apple requires both
 * extensions, and allows more than 825 days only from a start before July 2019. */
static bool fill(X509 *certificate, EVP_PKEY *key, const char *name)
{
    X509_NAME *subject = X509_get_subject_name(certificate);
    char alternative[128];

    snprintf(alternative, sizeof alternative, "DNS:%s", name);
    return X509_set_version(certificate, X509_VERSION_3) &&
           ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate),
                                   (uint64_t)arc4random() << 31 | arc4random()) &&
           ASN1_TIME_set_string_X509(X509_getm_notBefore(certificate), "20190101000000Z") &&
           ASN1_TIME_set_string_X509(X509_getm_notAfter(certificate), "20991231000000Z") &&
           X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC, (const uint8_t *)name, -1, -1,
                                      0) &&
           X509_set_issuer_name(certificate, subject) && X509_set_pubkey(certificate, key) &&
           add_extension(certificate, NID_ext_key_usage, "serverAuth") &&
           add_extension(certificate, NID_subject_alt_name, alternative) &&
           X509_sign(certificate, key, EVP_sha256()) > 0;
}

static bool write_texts(struct yk_self_signed *made, const X509 *certificate, const EVP_PKEY *key)
{
    BIO *pem = BIO_new(BIO_s_mem());
    uint8_t digest[EVP_MAX_MD_SIZE];
    bool good = pem != NULL && PEM_write_bio_X509(pem, certificate) &&
                BIO_read(pem, made->certificate, sizeof made->certificate - 1) > 0 &&
                PEM_write_bio_PrivateKey(pem, key, NULL, NULL, 0, NULL, NULL) &&
                BIO_read(pem, made->key, sizeof made->key - 1) > 0 &&
                X509_digest(certificate, EVP_sha256(), digest, NULL);

    for (size_t i = 0; good && i < FINGERPRINT_BYTES; i++) {
        yk_append(made->fingerprint, sizeof made->fingerprint, ":", "%02X%s", digest[i],
                  i + 1 == FINGERPRINT_BYTES ? "..." : "");
    }
    BIO_free(pem);
    return good;
}

bool yk_self_signed_make(struct yk_self_signed *made, const char *name, struct yk_refusal *why)
{
    EVP_PKEY *key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    X509 *certificate = X509_new();

    *made = (struct yk_self_signed){0};

    bool good = key != NULL && certificate != NULL && fill(certificate, key, name) &&
                write_texts(made, certificate, key);

    X509_free(certificate);
    EVP_PKEY_free(key);
    return good || yk_refuse(why, YK_EXIT_INTERNAL, "OpenSSL failed to create a certificate");
}
