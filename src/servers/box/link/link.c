#include "box/link/link.h"

#include <assert.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>
#include <poll.h>
#include <pthread.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/connect.h"

#define CODE_IDENTITY "code:" /* followed by the salt in hex */
#define KEY_IDENTITY "key"
#define COPY_IDENTITY "copy"
#define CIPHERS "TLS_AES_128_GCM_SHA256:TLS_CHACHA20_POLY1305_SHA256" /* the faster on PCs first */
#define SALT_BYTES 16
#define READ_AHEAD_BYTES 131072
#define SCRYPT_N 32768
#define SCRYPT_R 8
#define SCRYPT_MEMORY_MAX (UINT64_C(64) * 1024 * 1024)

/* ---- secrets */

static bool read_hex(uint8_t *bytes, size_t size, const char *hex)
{
    size_t count = 0;

    return OPENSSL_hexstr2buf_ex(bytes, size, &count, hex, '\0') == 1 && count == size;
}

/* Only one runs at a time, so strangers can take at most one core and 32 MiB. */
static bool stretch(uint8_t psk[YK_BOX_KEY_BYTES], const struct yk_box_code *code,
                    const uint8_t salt[SALT_BYTES])
{
    static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

    assert(strlen(code->text) == YK_BOX_CODE_LENGTH);
    pthread_mutex_lock(&mutex);

    int result = EVP_PBE_scrypt(code->text, YK_BOX_CODE_LENGTH, salt, SALT_BYTES, SCRYPT_N,
                                SCRYPT_R, 1, SCRYPT_MEMORY_MAX, psk, YK_BOX_KEY_BYTES);

    pthread_mutex_unlock(&mutex);
    return result == 1;
}

bool yk_box_secret_from_code(struct yk_box_secret *secret, const struct yk_box_code *code,
                             struct yk_refusal *why)
{
    uint8_t salt[SALT_BYTES];

    if (!yk_random(salt, sizeof salt, why)) {
        return false;
    }
    *secret = (struct yk_box_secret){.identity = CODE_IDENTITY};
    yk_hex(secret->identity + strlen(CODE_IDENTITY), salt, sizeof salt);
    return stretch(secret->psk, code, salt) ||
           yk_refuse(why, YK_EXIT_NOT_YET, "code: scrypt failed; free 32 MiB of memory");
}

void yk_box_secret_from_key(struct yk_box_secret *secret, const struct yk_box_key *key)
{
    assert(yk_box_key_is_valid(key->hex));
    *secret = (struct yk_box_secret){.identity = KEY_IDENTITY};
    read_hex(secret->psk, sizeof secret->psk, key->hex);
}

void yk_box_secret_for_copy(struct yk_box_secret *secret, const struct yk_box_key *psk)
{
    yk_box_secret_from_key(secret, psk);
    memcpy(secret->identity, COPY_IDENTITY, sizeof COPY_IDENTITY);
}

static unsigned offer_secret(SSL *tls, const char *hint, char *identity, unsigned identity_max,
                             unsigned char *psk, unsigned psk_max)
{
    const struct yk_box_secret *secret = SSL_get_app_data(tls);

    (void)hint;
    assert(identity_max >= sizeof secret->identity && psk_max >= sizeof secret->psk);
    memcpy(identity, secret->identity, sizeof secret->identity);
    memcpy(psk, secret->psk, sizeof secret->psk);
    return sizeof secret->psk;
}

/* Returns the code or key that `identity` names, or NULL. */
static const char *find_proof(const struct yk_box_session *session, const char *identity,
                              uint8_t psk[YK_BOX_KEY_BYTES])
{
    uint8_t salt[SALT_BYTES];

    if (strcmp(identity, KEY_IDENTITY) == 0) {
        return read_hex(psk, YK_BOX_KEY_BYTES, session->key.hex) ? session->key.hex : NULL;
    }
    if (strcmp(identity, COPY_IDENTITY) == 0) {
        return read_hex(psk, YK_BOX_KEY_BYTES, session->copy_psk.hex) ? session->copy_psk.hex
                                                                      : NULL;
    }
    return strncmp(identity, CODE_IDENTITY, strlen(CODE_IDENTITY)) == 0 &&
                   session->code.text[0] != '\0' &&
                   read_hex(salt, sizeof salt, identity + strlen(CODE_IDENTITY)) &&
                   stretch(psk, &session->code, salt)
               ? session->code.text
               : NULL;
}

/* A client may offer several identities, and repeats them after a HelloRetryRequest. Only the first
 * known one counts, so `proof` is the secret that the handshake checks, and a connection costs one
 * scrypt at most. */
static unsigned find_secret(SSL *tls, const char *identity, unsigned char *psk, unsigned psk_max)
{
    struct yk_box_session *session = SSL_get_app_data(tls);
    struct yk_box_secret *secret = &session->secret;

    assert(psk_max >= sizeof secret->psk);
    if (identity == NULL || strlen(identity) >= sizeof secret->identity) {
        return 0;
    }
    if (session->proof == NULL) {
        session->proof = find_proof(session, identity, secret->psk);
        memcpy(secret->identity, identity, strlen(identity) + 1);
    }
    if (session->proof == NULL || strcmp(identity, secret->identity) != 0) {
        return 0;
    }
    memcpy(psk, secret->psk, sizeof secret->psk);
    return sizeof secret->psk;
}

/* ---- TLS */

/* The box has no certificate, and the control server trusts no authority, so only the secret can
 * complete a handshake. OpenSSL's defaults require a key exchange and refuse early data. */
static SSL *open_tls(int fd, bool is_box, const void *owner)
{
    SSL_CTX *context = SSL_CTX_new(TLS_method());
    SSL *tls = context != NULL ? SSL_new(context) : NULL;

    SSL_CTX_free(context);
    if (tls == NULL || SSL_set_min_proto_version(tls, TLS1_3_VERSION) != 1 ||
        SSL_set_ciphersuites(tls, CIPHERS) != 1 || SSL_set1_groups_list(tls, "X25519") != 1 ||
        SSL_set_num_tickets(tls, 0) != 1 || SSL_set_fd(tls, fd) != 1 ||
        SSL_set_app_data(tls, owner) != 1) {
        SSL_free(tls);
        return NULL;
    }
    if (is_box) {
        SSL_set_psk_server_callback(tls, find_secret);
        SSL_set_accept_state(tls);
    } else {
        SSL_set_psk_client_callback(tls, offer_secret);
        SSL_set_verify(tls, SSL_VERIFY_PEER, NULL);
        SSL_set_connect_state(tls);
    }
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    SSL_set_read_ahead(tls, 1);
    SSL_set_default_read_buffer_len(tls, READ_AHEAD_BYTES);
    ERR_clear_error();
    return tls;
}

static bool wait_for(int fd, short events, yk_time deadline)
{
    struct pollfd watched = {.fd = fd, .events = events};
    yk_time now = yk_now();

    return now < deadline &&
           TEMP_FAILURE_RETRY(poll(&watched, 1, (int)((deadline - now) / YK_MS) + 1)) == 1;
}

/* True when the call that returned `result` should be repeated. */
static bool should_retry(SSL *tls, int result, yk_time deadline)
{
    int error = SSL_get_error(tls, result);

    return (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) &&
           wait_for(SSL_get_fd(tls), error == SSL_ERROR_WANT_READ ? POLLIN : POLLOUT, deadline);
}

static ssize_t read_stream(void *owner, char *bytes, size_t size)
{
    struct yk_box_stream *stream = owner;
    int result = 0;

    while ((result = SSL_read(stream->tls, bytes, (int)size)) <= 0 &&
           should_retry(stream->tls, result, stream->deadline)) {}
    return result > 0 ? result : -1;
}

/* The cork lets the kernel send several records at a time. */
static ssize_t write_stream(void *owner, const char *bytes, size_t size)
{
    struct yk_box_stream *stream = owner;
    int result = 0;

    setsockopt(SSL_get_fd(stream->tls), IPPROTO_TCP, TCP_CORK, &(int){1}, sizeof(int));
    while ((result = SSL_write(stream->tls, bytes, (int)size)) <= 0 &&
           should_retry(stream->tls, result, stream->deadline)) {}
    setsockopt(SSL_get_fd(stream->tls), IPPROTO_TCP, TCP_CORK, &(int){0}, sizeof(int));
    return result > 0 ? result : 0;
}

/* A stream cannot seek, so it is opened again when the direction changes. */
static bool open_stream(struct yk_box_stream *stream, const char *mode, yk_time limit)
{
    if (stream->file != NULL) {
        fclose(stream->file);
    }
    stream->deadline = yk_now() + limit;
    stream->file = fopencookie(stream, mode,
                               (cookie_io_functions_t){.read = read_stream, .write = write_stream});
    return stream->file != NULL &&
           setvbuf(stream->file, stream->buffer, _IOFBF, sizeof stream->buffer) == 0;
}

static void close_stream(struct yk_box_stream *stream)
{
    if (stream->file != NULL) {
        fclose(stream->file);
    }
    SSL_free(stream->tls);
    explicit_bzero(stream, sizeof *stream);
}

static bool shake_hands(SSL *tls, yk_time deadline)
{
    int result = 0;

    while ((result = SSL_do_handshake(tls)) != 1 && should_retry(tls, result, deadline)) {}
    return result == 1 && SSL_session_reused(tls) == 1; /* "reused": the secret was used */
}

/* ---- the control server's end */

static enum yk_box_outcome fail(struct yk_box_reply *reply, enum yk_box_outcome outcome,
                                const char *cause)
{
    *reply = (struct yk_box_reply){0};
    snprintf(reply->error, sizeof reply->error, "%s", cause);
    return outcome;
}

static enum yk_box_outcome explain_handshake(struct yk_box_reply *reply)
{
    unsigned long error = ERR_peek_last_error();
    int reason = ERR_GET_REASON(error);

    if (error == 0 || ERR_SYSTEM_ERROR(error) || reason == SSL_R_UNEXPECTED_EOF_WHILE_READING) {
        return fail(reply, YK_BOX_INTERRUPTED, "no response to the TLS handshake");
    }
    /* OpenSSL adds this offset to the number of an alert that the peer has sent. */
    return reason >= SSL_AD_REASON_OFFSET
               ? fail(reply, YK_BOX_WRONG_SECRET, "it has another code or key")
               : fail(reply, YK_BOX_UNPROVEN, "it did not prove that it knows the code or key");
}

static enum yk_box_outcome exchange(struct yk_box_stream *stream,
                                    const struct yk_box_request *request,
                                    struct yk_box_reply *reply)
{
    yk_time deadline = yk_now() + YK_BOX_HANDSHAKE_LIMIT;
    yk_time limit =
        yk_box_is_management(request->verb) ? YK_BOX_MANAGEMENT_LIMIT : YK_BOX_REPLY_LIMIT;

    if (!shake_hands(stream->tls, deadline)) {
        return explain_handshake(reply);
    }
    if (!open_stream(stream, "w", YK_BOX_TRANSFER_LIMIT) ||
        !yk_box_request_send(stream->file, request) ||
        !open_stream(stream, "r", request->verb == YK_BOX_HELLO ? deadline - yk_now() : limit) ||
        !yk_box_reply_receive(stream->file, request->verb, reply)) {
        return fail(reply, YK_BOX_INTERRUPTED, "the connection ended before its reply");
    }
    if (reply->error[0] == '\0' && request->verb == YK_BOX_HELLO && reply->box[0] == '\0') {
        return fail(reply, YK_BOX_REFUSED, "reply: \"box\" is missing");
    }
    return reply->error[0] == '\0' ? YK_BOX_DONE : YK_BOX_REFUSED;
}

/* Returns 0 or an errno. */
static int finish_connecting(int fd)
{
    int error = ETIMEDOUT;

    if (wait_for(fd, POLLOUT, yk_now() + YK_BOX_CONNECT_LIMIT)) {
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
    }
    return error;
}

/* A box that has lost power or its address must not hold up later requests for a reply's limit. */
static void limit_silence(int fd, void *unused)
{
    (void)unused;
    yk_connection_limit_silence(fd, YK_BOX_SILENCE_LIMIT_S);
}

enum yk_box_outcome yk_box_call(struct in_addr address, const struct yk_box_secret *secret,
                                const struct yk_box_request *request, struct yk_box_reply *reply)
{
    const struct sockaddr_in peer = {
        .sin_family = AF_INET, .sin_port = htons(YK_BOX_PORT), .sin_addr = address};
    int fd = yk_connect(&peer, limit_silence, NULL);
    int error = fd < 0 ? errno : finish_connecting(fd);
    struct yk_box_stream stream = {.tls = error == 0 ? open_tls(fd, false, secret) : NULL};
    enum yk_box_outcome outcome =
        stream.tls != NULL ? exchange(&stream, request, reply)
                           : fail(reply, YK_BOX_UNREACHABLE, strerror(error != 0 ? error : ENOMEM));

    close_stream(&stream);
    if (fd >= 0) {
        close(fd);
    }
    return outcome;
}

/* ---- the box's end */

bool yk_box_session_begin(struct yk_box_session *session)
{
    struct yk_box_stream *stream = &session->stream;

    session->proof = NULL;
    *stream = (struct yk_box_stream){.tls = open_tls(session->fd, true, session)};
    return stream->tls != NULL && shake_hands(stream->tls, yk_now() + YK_BOX_HANDSHAKE_LIMIT) &&
           open_stream(stream, "r", YK_BOX_TRANSFER_LIMIT);
}

void yk_box_session_end(struct yk_box_session *session, const struct yk_box_reply *reply)
{
    struct yk_box_stream *stream = &session->stream;

    if (reply != NULL && open_stream(stream, "w", YK_BOX_TRANSFER_LIMIT) &&
        yk_box_reply_send(stream->file, reply)) {
        SSL_shutdown(stream->tls);
    }
    close_stream(stream);
}
