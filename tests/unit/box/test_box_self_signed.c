#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "box/self_signed.h"
#include "lib/suite.h"

START_TEST(the_certificate_meets_apples_rules)
{
    struct yk_self_signed made;
    struct yk_refusal why;

    ck_assert(yk_self_signed_make(&made, "box-7kq2m9", &why));

    BIO *pem = BIO_new_mem_buf(made.certificate, -1);
    X509 *certificate = PEM_read_bio_X509(pem, NULL, NULL, NULL);
    ASN1_TIME *july = ASN1_TIME_new();

    ck_assert_ptr_nonnull(certificate);
    ck_assert_uint_eq(X509_get_extended_key_usage(certificate), XKU_SSL_SERVER);
    ck_assert_int_eq(
        X509_check_host(certificate, "box-7kq2m9", 0, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, NULL),
        1);
    /* Not as a time_t, which has 32 bits in Debian 12's OpenSSL for armhf. */
    ck_assert(ASN1_TIME_set_string_X509(july, "20190701000000Z"));
    ck_assert_int_eq(ASN1_TIME_compare(X509_get0_notBefore(certificate), july), -1);
    ASN1_TIME_free(july);
    X509_free(certificate);
    BIO_free(pem);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_certificate_meets_apples_rules, NULL};

    return suite_main("box self-signed certificate", tests);
}
