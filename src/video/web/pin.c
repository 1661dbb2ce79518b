#include "web/pin.h"

#include <openssl/x509v3.h>
#include <poll.h>
#include <sys/socket.h>

#include "media/web.h"

static SSL_CTX *as_server;

bool yk_pin_init(char key_hash[YK_PIN_KEY_HASH_SIZE])
{
    EVP_PKEY *key = EVP_EC_gen("P-256");
    X509 *certificate = X509_new();
    unsigned char *der = NULL, hash[SHA256_DIGEST_LENGTH];
    int size = i2d_PUBKEY(key, &der);

    as_server = SSL_CTX_new(TLS_server_method());

    bool is_ready = size > 0 && certificate != NULL && as_server != NULL &&
                    X509_set_version(certificate, X509_VERSION_3) &&
                    X509_gmtime_adj(X509_getm_notBefore(certificate), 0) &&
                    X509_gmtime_adj(X509_getm_notAfter(certificate), 0) &&
                    X509_set_pubkey(certificate, key) &&
                    X509_sign(certificate, key, EVP_sha256()) &&
                    SSL_CTX_use_cert_and_key(as_server, certificate, key, NULL, true) &&
                    SHA256(der, (size_t)size, hash) &&
                    EVP_EncodeBlock((unsigned char *)key_hash, hash, sizeof hash);

    OPENSSL_free(der);
    X509_free(certificate);
    EVP_PKEY_free(key);
    return is_ready;
}

SSL *yk_pin_connect(int server, const char *host, char fingerprint[YK_TLS_FINGERPRINT_SIZE])
{
    const struct timeval limit = {.tv_sec = YK_WEB_LOAD_SECONDS};
    ASN1_OCTET_STRING *ip = a2i_IPADDRESS(host);
    SSL_CTX *as_client = SSL_CTX_new(TLS_client_method());
    SSL *tls = SSL_new(as_client);
    unsigned char *der = NULL;
    int size;

    if (tls != NULL) { /* Chromium also accepts a server that lacks the extension of RFC 5746 */
        SSL_set_options(tls, SSL_OP_LEGACY_SERVER_CONNECT);
    }
    setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    if (tls != NULL && SSL_set_fd(tls, server) &&
        (ip != NULL || SSL_set_tlsext_host_name(tls, host)) && SSL_connect(tls) == 1 &&
        (size = i2d_X509(SSL_get0_peer_certificate(tls), &der)) > 0) {
        yk_fingerprint_of(fingerprint, der, (size_t)size);
    } else {
        SSL_free(tls);
        tls = NULL;
    }
    SSL_CTX_free(as_client);
    ASN1_OCTET_STRING_free(ip);
    OPENSSL_free(der);
    return tls;
}

/* The buffer holds a whole record, so no data waits where poll cannot see it. */
static bool pass_record(SSL *from, SSL *to)
{
    char buffer[SSL3_RT_MAX_PLAIN_LENGTH];

    SSL_clear_mode(from, SSL_MODE_AUTO_RETRY); /* a record may have no data */

    int size = SSL_read(from, buffer, sizeof buffer);

    return size > 0 ? SSL_write(to, buffer, size) == size
                    : SSL_get_error(from, size) == SSL_ERROR_WANT_READ;
}

void yk_pin_relay(int browser, SSL *server)
{
    struct pollfd ends[] = {{browser, POLLIN, 0}, {SSL_get_fd(server), POLLIN, 0}};
    SSL *tls = SSL_new(as_server);
    bool is_open = tls != NULL && SSL_set_fd(tls, browser) && SSL_accept(tls) == 1;

    while (is_open && poll(ends, 2, -1) > 0) {
        is_open = ends[0].revents != 0 ? pass_record(tls, server) : pass_record(server, tls);
    }
    SSL_free(tls);
}
