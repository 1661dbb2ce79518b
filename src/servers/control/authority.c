#include "control/authority.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <string.h>

#include "base/file.h"
#include "command/print.h"
#include "control/web_address.h"

#define FILE_NAME "/authority.crt"

static X509 *read_authority(const struct yk_web_config *config)
{
    char folder[YK_PATH_MAX];
    char path[YK_PATH_MAX + sizeof FILE_NAME];
    char cause[YK_CAUSE_MAX];
    char pem[YK_PEM_MAX] = "";
    struct stat facts;
    size_t size = 0;

    if (!yk_file_directory(config->certificate, folder, sizeof folder) ||
        snprintf(path, sizeof path, "%s" FILE_NAME, folder) < 0 ||
        !yk_file_read(path, true, (uint8_t *)pem, sizeof pem - 1, &size, &facts, cause)) {
        return NULL;
    }
    return yk_certificate_parse(pem);
}

void yk_authority_load(char out[YK_PEM_MAX], const struct yk_web_config *config,
                       const struct yk_certificate *served)
{
    X509 *authority = read_authority(config);
    X509 *leaf = yk_certificate_parse(served->chain);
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

/* In the form that the web UI and tablets show. */
static void print_fingerprint(const char *pem)
{
    X509 *authority = yk_certificate_parse(pem);
    uint8_t digest[EVP_MAX_MD_SIZE];
    char text[3 * EVP_MAX_MD_SIZE] = "";
    unsigned size = 0;

    X509_digest(authority, EVP_sha256(), digest, &size);
    for (unsigned i = 0; i < size; i++) {
        yk_append(text, sizeof text, " ", "%02X", digest[i]);
    }
    puts("Check that its SHA-256 fingerprint is");
    yk_print(stdout, "  %s", text);
    X509_free(authority);
}

void yk_authority_print_steps(const struct yk_web_config *config,
                              const struct yk_certificate *served)
{
    char pem[YK_PEM_MAX];
    char host[YK_HOST_MAX + 1];

    yk_authority_load(pem, config, served);
    if (pem[0] == 0 || config->has_proxy) {
        return;
    }
    puts("\nBrowsers warn until they trust the server's CA certificate. On each device, download");
    yk_print(stdout, "  http://%s:%u" FILE_NAME, yk_web_host(host, config), config->listen.port);
    puts("  iPad:    install the profile in Settings; then turn it on in\n"
         "           General > About > Certificate Trust Settings\n"
         "  Android: search Settings for \"CA certificate\", and choose the file\n"
         "  laptop:  import it as an authority in the browser's certificate settings");
    print_fingerprint(pem);
}
