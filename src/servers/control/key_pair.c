#include "control/key_pair.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdlib.h>

#include "base/file.h"
#include "control/configuration.h"

#define RENEWAL_DAYS 60
#define AUTHORITY_NAME "/CN=yoke control authority "

void yk_key_pair_free(struct yk_key_pair *pair)
{
    X509_free(pair->certificate);
    EVP_PKEY_free(pair->key);
    *pair = (struct yk_key_pair){NULL, NULL};
}

enum yk_pem_cause yk_pem_refuse(const char *path, const char *cause, struct yk_refusal *why)
{
    int error = errno;

    yk_refuse(why, YK_EXIT_CONFIG, "%s: %s", path, cause);
    if (error == ENOENT || error == ENOTDIR || error == ELOOP || error == EINVAL) {
        return YK_PEM_UNUSABLE;
    }
    return error == EACCES ? YK_PEM_DENIED : YK_PEM_UNREADABLE;
}

enum yk_pem_cause yk_pem_read(char out[YK_PEM_MAX], const char *path, struct yk_refusal *why)
{
    char cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;

    if (yk_file_read(path, true, (uint8_t *)out, YK_PEM_MAX - 1, &size, &facts, cause)) {
        out[size] = 0;
        return YK_PEM_GOOD;
    }
    return yk_pem_refuse(path, cause, why);
}

time_t yk_x509_time(const ASN1_TIME *time)
{
    struct tm parts = {0};

    ASN1_TIME_to_tm(time, &parts);
    return timegm(&parts);
}

X509 *yk_certificate_parse(const char *pem)
{
    BIO *in = BIO_new_mem_buf(pem, -1);
    X509 *leaf = PEM_read_bio_X509(in, NULL, NULL, (char[]){0});

    BIO_free(in);
    return leaf;
}

EVP_PKEY *yk_key_parse(const char *pem)
{
    BIO *in = BIO_new_mem_buf(pem, -1);
    EVP_PKEY *key = PEM_read_bio_PrivateKey(in, NULL, NULL, (char[]){0});

    BIO_free(in);
    return key;
}

enum yk_maker yk_certificate_maker(const char *pem)
{
    char issuer[sizeof AUTHORITY_NAME + 64] = "";
    X509 *leaf = yk_certificate_parse(pem);

    if (leaf == NULL) {
        return YK_MAKER_UNKNOWN;
    }
    X509_NAME_oneline(X509_get_issuer_name(leaf), issuer, sizeof issuer);
    X509_free(leaf);
    return strncmp(issuer, AUTHORITY_NAME, strlen(AUTHORITY_NAME)) == 0 ? YK_MAKER_BUILT_IN
                                                                        : YK_MAKER_FOREIGN;
}

enum yk_pem_cause yk_key_pair_read(struct yk_key_pair *pair, struct yk_certificate *texts,
                                   const char *path, const char *key_path, struct yk_refusal *why)
{
    enum yk_pem_cause cause = yk_pem_read(texts->chain, path, why);
    STACK_OF(X509_INFO) * rest;
    BIO *chain;
    bool is_whole;

    texts->maker = cause == YK_PEM_GOOD ? yk_certificate_maker(texts->chain) : YK_MAKER_UNKNOWN;
    cause = cause == YK_PEM_GOOD ? yk_pem_read(texts->key, key_path, why) : cause;
    if (cause != YK_PEM_GOOD) {
        return cause;
    }
    chain = BIO_new_mem_buf(texts->chain, -1);
    pair->certificate = PEM_read_bio_X509(chain, NULL, NULL, (char[]){0});
    pair->key = yk_key_parse(texts->key);
    rest = PEM_X509_INFO_read_bio(chain, NULL, NULL, (char[]){0});
    is_whole = rest != NULL;
    sk_X509_INFO_pop_free(rest, X509_INFO_free);
    BIO_free(chain);
    if (!is_whole || pair->certificate == NULL || pair->key == NULL ||
        X509_check_private_key(pair->certificate, pair->key) != 1) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "%s, %s: expected a PEM certificate and its unencrypted private key", path,
                  key_path);
        return YK_PEM_UNUSABLE;
    }
    texts->begins = yk_x509_time(X509_get0_notBefore(pair->certificate));
    texts->ends = yk_x509_time(X509_get0_notAfter(pair->certificate));
    return YK_PEM_GOOD;
}

const char *yk_x509_date(char out[32], time_t time)
{
    strftime(out, 32, "%F", gmtime_r(&time, &(struct tm){0}));
    return out;
}

bool yk_x509_has_unfit_dates(const X509 *certificate)
{
    return time(NULL) < yk_x509_time(X509_get0_notBefore(certificate)) ||
           yk_x509_time(X509_get0_notAfter(certificate)) - time(NULL) <
               (time_t)RENEWAL_DAYS * YK_DAY_S;
}

uint64_t yk_x509_draw_serial(void)
{
    return (uint64_t)arc4random() << 31 | arc4random();
}

bool yk_key_pair_make(struct yk_key_pair *pair, const struct yk_key_pair *issuer, int days,
                      const char *const *extensions, struct yk_refusal *why)
{
    X509 *made = pair->certificate = X509_new();
    uint64_t serial = yk_x509_draw_serial();
    X509V3_CTX context;
    char name[64];
    bool good;

    snprintf(name, sizeof name, "yoke control %s %08x", pair == issuer ? "authority" : "page",
             (uint32_t)serial);
    pair->key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    good = made != NULL && pair->key != NULL && X509_set_version(made, X509_VERSION_3) &&
           ASN1_INTEGER_set_uint64(X509_get_serialNumber(made), serial) &&
           X509_time_adj_ex(X509_getm_notBefore(made), -1, 0, NULL) != NULL &&
           X509_time_adj_ex(X509_getm_notAfter(made), days - 1, 0, NULL) != NULL &&
           X509_NAME_add_entry_by_txt(X509_get_subject_name(made), "CN", MBSTRING_ASC,
                                      (const uint8_t *)name, -1, -1, 0) &&
           X509_set_issuer_name(made, X509_get_subject_name(issuer->certificate)) &&
           X509_set_pubkey(made, pair->key);
    X509V3_set_ctx(&context, issuer->certificate, made, NULL, NULL, 0);
    for (; good && *extensions != NULL; extensions += 2) {
        X509_EXTENSION *extension = X509V3_EXT_conf(NULL, &context, extensions[0], extensions[1]);

        good = extension != NULL && X509_add_ext(made, extension, -1);
        X509_EXTENSION_free(extension);
    }
    return (good && X509_sign(made, issuer->key, EVP_sha256()) > 0) ||
           yk_refuse(why, YK_EXIT_INTERNAL,
                     "OpenSSL failed to create the certificate; check http.names");
}
