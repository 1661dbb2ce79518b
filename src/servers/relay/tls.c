#include "relay/tls.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

bool yk_tls_is_address(const char *host)
{
    struct in6_addr address;

    return inet_pton(AF_INET, host, &address) == 1 || inet_pton(AF_INET6, host, &address) == 1;
}

static void on_progress(const SSL *ssl, int where, int result)
{
    int error = errno;
    struct yk_tls_trace *trace = SSL_CTX_get_app_data(SSL_get_SSL_CTX(ssl));
    unsigned long code = ERR_peek_error();

    if (where & SSL_CB_HANDSHAKE_START) {
        const char *name = yk_tls_is_address(trace->host) ? NULL : trace->host;

        SSL_set_tlsext_host_name((SSL *)(uintptr_t)ssl, (char *)(uintptr_t)name);
    } else if (!(where & SSL_CB_EXIT) || result > 0 || trace->protocol || trace->error != 0) {
        return; /* only the first failure tells the cause */
    } else if (SSL_get_verify_result(ssl) != X509_V_OK) {
        trace->certificate = X509_verify_cert_error_string(SSL_get_verify_result(ssl));
    } else if (code != 0 && !ERR_SYSTEM_ERROR(code)) {
        trace->protocol = ERR_reason_error_string(code);
    } else if (error != EAGAIN) {
        trace->error = error;
    }
    errno = error;
}

static bool trust(SSL_CTX *tls, const char *ca_file, struct yk_refusal *why)
{
    struct stat facts;

    if (ca_file == NULL) {
        return SSL_CTX_set_default_verify_paths(tls) == 1 ||
               yk_refuse(why, YK_EXIT_CONFIG,
                         "broker: cannot load the system's certificates; set broker.ca_file");
    }
    if (stat(ca_file, &facts) != 0 || faccessat(AT_FDCWD, ca_file, R_OK, AT_EACCESS) != 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "broker.ca_file: %s: %s; copy the certificate of the broker's authority "
                         "there, readable by user yoke",
                         ca_file, strerror(errno));
    }
    /* The file may hold an issuing authority without its root. */
    X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(tls), X509_V_FLAG_PARTIAL_CHAIN);
    return (S_ISREG(facts.st_mode) && SSL_CTX_load_verify_file(tls, ca_file) == 1) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "broker.ca_file: %s: contains no certificate; use PEM format, which begins "
                     "with \"-----BEGIN CERTIFICATE-----\"",
                     ca_file);
}

SSL_CTX *yk_tls_new(const char *host, const char *ca_file, struct yk_refusal *why)
{
    SSL_CTX *tls = SSL_CTX_new(TLS_client_method());

    if (tls == NULL || SSL_CTX_set_min_proto_version(tls, TLS1_2_VERSION) != 1 ||
        (yk_tls_is_address(host)
             ? X509_VERIFY_PARAM_set1_ip_asc(SSL_CTX_get0_param(tls), host)
             : X509_VERIFY_PARAM_set1_host(SSL_CTX_get0_param(tls), host, 0)) != 1) {
        yk_refuse(why, YK_EXIT_INTERNAL, "cannot set up TLS; check OpenSSL's configuration");
    } else if (trust(tls, ca_file, why)) {
        SSL_CTX_set_verify(tls, SSL_VERIFY_PEER, NULL);
        return tls;
    }
    ERR_clear_error();
    SSL_CTX_free(tls);
    return NULL;
}

void yk_tls_follow(SSL_CTX *tls, const char *host, struct yk_tls_trace *trace)
{
    *trace = (struct yk_tls_trace){.host = host};
    ERR_clear_error();
    SSL_CTX_set_app_data(tls, trace);
    SSL_CTX_set_info_callback(tls, on_progress);
}
