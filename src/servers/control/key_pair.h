/* key_pair.h - reads and creates a certificate with its private key. */
#pragma once

#include <openssl/types.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>
#include <time.h>

#include "base/refusal.h"

#define YK_DAY_S 86400
#define YK_CERTIFICATE_REMEDY "run \"yoke control --make-certificate\" as root"
#define YK_UNREADABLE_REMEDY \
    "try again, and check the disk and the file's permissions if this persists"
#define YK_CERTIFICATE_MANUAL "docs/control/tls-and-proxies.md"
#define YK_PEM_MAX (32 * 1024)

enum yk_maker { YK_MAKER_UNKNOWN, YK_MAKER_BUILT_IN, YK_MAKER_FOREIGN };
/* The refusals have no remedy, because that depends on the file. */
enum yk_pem_cause {
    YK_PEM_GOOD,
    YK_PEM_DENIED,
    YK_PEM_UNREADABLE, /* for another reason; the file may be intact */
    YK_PEM_UNUSABLE    /* it is missing or damaged */
};

struct yk_certificate {
    char chain[YK_PEM_MAX], key[YK_PEM_MAX]; /* PEM */
    time_t begins, ends;
    enum yk_maker maker;
};

struct yk_key_pair {
    X509 *certificate;
    EVP_PKEY *key;
};

/* Returns the first certificate of the text, or NULL. */
X509 *yk_certificate_parse(const char *pem);
/* Returns the first unencrypted private key of the text, or NULL. */
EVP_PKEY *yk_key_parse(const char *pem);
enum yk_maker yk_certificate_maker(const char *pem);
/* True when it is not valid yet, or due for renewal. */
bool yk_x509_has_unfit_dates(const X509 *certificate);
uint64_t yk_x509_draw_serial(void);
time_t yk_x509_time(const ASN1_TIME *time);
#define YK_X509_DATE(time) yk_x509_date((char[32]){0}, time)
const char *yk_x509_date(char out[32], time_t time);

enum yk_pem_cause yk_pem_read(char out[YK_PEM_MAX], const char *path, struct yk_refusal *why);
/* Classifies errno after a failed access to the file. `cause` is that error in words. */
enum yk_pem_cause yk_pem_refuse(const char *path, const char *cause, struct yk_refusal *why);

/* The caller frees `pair` in all cases, and `texts->maker` is always set. */
enum yk_pem_cause yk_key_pair_read(struct yk_key_pair *pair, struct yk_certificate *texts,
                                   const char *path, const char *key_path, struct yk_refusal *why);
/* `extensions` has names and values in turn, up to a NULL. An authority is its own `issuer`. It
 * begins a day early, for the clocks of tablets. */
bool yk_key_pair_make(struct yk_key_pair *pair, const struct yk_key_pair *issuer, int days,
                      const char *const *extensions, struct yk_refusal *why);
void yk_key_pair_free(struct yk_key_pair *pair);
