#include "box/web_ui.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include "box/wired.h"

#define CERTIFICATE_FILE "/etc/yoke-control/page.crt"

bool yk_web_ui_name(char out[YK_HOSTNAME_MAX + 1])
{
    BIO *file = BIO_new_file(CERTIFICATE_FILE, "re");
    X509 *leaf = file != NULL ? PEM_read_bio_X509(file, NULL, NULL, (char[]){0}) : NULL;
    bool good =
        yk_hostname_local(out) && leaf != NULL && X509_check_host(leaf, out, 0, 0, NULL) == 1;

    X509_free(leaf);
    BIO_free(file);
    ERR_clear_error();
    return good;
}

const char *yk_web_ui_host(const char *asked, const char *otherwise)
{
    char name[YK_HOSTNAME_MAX + 1];
    bool is_ours = asked != NULL && (yk_wired_is_local(asked) ||
                                     (yk_web_ui_name(name) && yk_hostname_equal(asked, name)));

    return is_ours ? asked : otherwise;
}
