#include "programs/usblink/tls.h"

#include <errno.h>
#include <openssl/err.h>
#include <poll.h>
#include <string.h>
#include <unistd.h>

/* ChaCha20 comes first because it is fast without AES instructions, which small boards lack. */
#define CIPHERS "TLS_CHACHA20_POLY1305_SHA256:TLS_AES_128_GCM_SHA256"
#define READ_BUFFER ((size_t)128 * 1024)

static unsigned offer_key(SSL *tls, const char *hint, char *identity, unsigned identity_max,
                          unsigned char *secret, unsigned secret_max)
{
    const struct yk_link_setup *setup = SSL_get_app_data(tls);
    const struct yk_link_key *key = &setup->keys[0];

    (void)hint;
    if (key->identity[0] == 0 || identity_max < sizeof key->identity ||
        secret_max < sizeof key->secret) {
        return 0;
    }
    memcpy(identity, key->identity, sizeof key->identity);
    memcpy(secret, key->secret, sizeof key->secret);
    return sizeof key->secret;
}

static unsigned find_key(SSL *tls, const char *identity, unsigned char *secret, unsigned secret_max)
{
    const struct yk_link_setup *setup = SSL_get_app_data(tls);

    for (size_t i = 0; identity != NULL && i < sizeof setup->keys / sizeof *setup->keys; i++) {
        const struct yk_link_key *key = &setup->keys[i];

        if (key->identity[0] != 0 && strcmp(identity, key->identity) == 0 &&
            secret_max >= sizeof key->secret) {
            memcpy(secret, key->secret, sizeof key->secret);
            return sizeof key->secret;
        }
    }
    return 0;
}

/* OpenSSL's defaults add the rest: a key exchange is required, and early data is refused. */
static bool configure(SSL_CTX *context, bool is_source)
{
    SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_IGNORE_UNEXPECTED_EOF);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_read_ahead(context, 1);
    SSL_CTX_set_default_read_buffer_len(context, READ_BUFFER);
    if (is_source) { /* it has no certificate, so only a key can complete a handshake */
        SSL_CTX_set_psk_server_callback(context, find_key);
    } else { /* it trusts no authority, so every certificate fails */
        SSL_CTX_set_psk_client_callback(context, offer_key);
        SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    }
    return SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1 &&
           SSL_CTX_set_ciphersuites(context, CIPHERS) == 1 &&
           SSL_CTX_set1_groups_list(context, "X25519") == 1 &&
           SSL_CTX_set_num_tickets(context, 0) == 1;
}

SSL *yk_link_tls_new(struct yk_link_setup *setup)
{
    SSL_CTX *context;
    SSL *tls;

    /* The host's openssl.cnf must not change what is accepted. */
    OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_LOAD_SSL_STRINGS |
                         OPENSSL_INIT_NO_LOAD_CRYPTO_STRINGS,
                     NULL);
    context = SSL_CTX_new(setup->is_source ? TLS_server_method() : TLS_client_method());
    tls = context != NULL && configure(context, setup->is_source) ? SSL_new(context) : NULL;
    if (tls == NULL || SSL_set_fd(tls, YK_LINK_FD_NETWORK) != 1 ||
        SSL_set_app_data(tls, setup) != 1) {
        _exit(YK_LINK_NO_LIBRARY);
    }
    if (setup->is_source) {
        SSL_set_accept_state(tls);
    } else {
        SSL_set_connect_state(tls);
    }
    return tls;
}

static enum yk_link_end handshake_failure(void)
{
    switch (ERR_GET_REASON(ERR_peek_last_error())) {
    case SSL_R_CERTIFICATE_VERIFY_FAILED:
        return YK_LINK_CERTIFICATE;
    case SSL_R_NO_SHARED_CIPHER: /* without a key, the source would need a certificate */
    case SSL_R_NO_SUITABLE_SIGNATURE_ALGORITHM:
    case SSL_R_BINDER_DOES_NOT_VERIFY:
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:
    case SSL_R_SSLV3_ALERT_ILLEGAL_PARAMETER:
    case SSL_R_TLSV1_ALERT_DECRYPT_ERROR:
        return YK_LINK_WRONG_KEY;
    default:
        return YK_LINK_NOT_TLS;
    }
}

short yk_link_tls_wanted(SSL *tls, int result)
{
    int error = errno;

    switch (SSL_get_error(tls, result)) {
    case SSL_ERROR_WANT_READ:
        return POLLIN;
    case SSL_ERROR_WANT_WRITE:
        return POLLOUT;
    case SSL_ERROR_ZERO_RETURN:
        _exit(YK_LINK_PEER_CLOSED);
    case SSL_ERROR_SYSCALL:
        if (error == ECONNREFUSED) {
            _exit(YK_LINK_NOT_LISTENING);
        }
        _exit(error == ETIMEDOUT || error == EHOSTUNREACH || error == ENETUNREACH
                  ? YK_LINK_UNREACHABLE
                  : YK_LINK_PEER_CLOSED);
    default:
        _exit((int)(SSL_is_init_finished(tls) != 0 || SSL_get_app_data(tls) == NULL
                        ? YK_LINK_CORRUPTED
                        : handshake_failure()));
    }
}

/* The agent limits the time: it closes its socket when it gives up. */
static void wait_for_network(SSL *tls, int result)
{
    struct pollfd fds[] = {{.fd = YK_LINK_FD_NETWORK, .events = yk_link_tls_wanted(tls, result)},
                           {.fd = YK_LINK_FD_AGENT}};

    if (poll(fds, 2, -1) > 0 && fds[1].revents != 0) {
        _exit(YK_LINK_RELEASED);
    }
}

void yk_link_tls_handshake(SSL *tls)
{
    int result;

    while ((result = SSL_do_handshake(tls)) != 1) {
        wait_for_network(tls, result);
    }
    if (SSL_session_reused(tls) != 1) { /* so OpenSSL says that the key was used */
        _exit(YK_LINK_CERTIFICATE);
    }
    SSL_set_app_data(tls, NULL);
}

void yk_link_tls_send(SSL *tls, const uint8_t *bytes, size_t size)
{
    for (size_t done = 0, part; done < size; done += part) {
        while (SSL_write_ex(tls, bytes + done, size - done, &part) != 1) {
            wait_for_network(tls, 0);
        }
    }
}

void yk_link_tls_receive(SSL *tls, uint8_t *bytes, size_t size)
{
    for (size_t done = 0, part; done < size; done += part) {
        while (SSL_read_ex(tls, bytes + done, size - done, &part) != 1) {
            wait_for_network(tls, 0);
        }
    }
}
