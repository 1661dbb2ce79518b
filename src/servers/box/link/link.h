/* link.h - the connection from the control server to a box: TLS 1.3 with a pre-shared key, for one
 * request and its reply (ADR 77). The functions block, so call them in a thread. The process must
 * ignore SIGPIPE. */
#pragma once

#include <openssl/types.h>

#include "box/link/request.h"

#define YK_BOX_PORT 9757
#define YK_BOX_SERVICE_TYPE "_yoke-box._tcp"     /* a waiting box announces it, under its ID */
#define YK_BOX_ADOPTED_TYPE "_yoke-adopted._tcp" /* and an adopted one this, for a restore */

#define YK_BOX_CONNECT_LIMIT (3 * YK_SECOND)
#define YK_BOX_SILENCE_LIMIT_S 30                 /* of its host, during any request */
#define YK_BOX_HANDSHAKE_LIMIT (15 * YK_SECOND)   /* for the handshake and hello */
#define YK_BOX_REPLY_LIMIT (120 * YK_SECOND)      /* for the other steps of an adoption */
#define YK_BOX_TRANSFER_LIMIT (60 * YK_SECOND)    /* for sending a request or reply */
#define YK_BOX_MANAGEMENT_LIMIT (190 * YK_SECOND) /* longer than root's unit may run */

/* What both ends must know. Several threads may use one at a time. */
struct yk_box_secret {
    char identity[40];
    uint8_t psk[YK_BOX_KEY_BYTES];
};

/* Draws a salt and runs scrypt, which takes 32 MiB and a fraction of a second. Do it once for all
 * connections of an adoption. */
bool yk_box_secret_from_code(struct yk_box_secret *secret, const struct yk_box_code *code,
                             struct yk_refusal *why);
void yk_box_secret_from_key(struct yk_box_secret *secret, const struct yk_box_key *key);
void yk_box_secret_for_copy(struct yk_box_secret *secret, const struct yk_box_key *psk);

enum yk_box_outcome {
    YK_BOX_DONE = 1,
    YK_BOX_UNREACHABLE,  /* no connection */
    YK_BOX_WRONG_SECRET, /* the peer has another code or key, or none */
    YK_BOX_UNPROVEN,     /* it offered a certificate instead, or does not speak TLS */
    YK_BOX_INTERRUPTED,  /* the connection ended or timed out; the request may have been executed */
    YK_BOX_REFUSED       /* the box has replied with an error */
};

/* Sends `request`, but only to a peer that has proved the secret. Unless the outcome is
 * YK_BOX_DONE, `reply->error` has the cause, without the address. Clear the reply to a management request. */
enum yk_box_outcome yk_box_call(struct in_addr address, const struct yk_box_secret *secret,
                                const struct yk_box_request *request, struct yk_box_reply *reply);

/* A TLS connection as a stdio stream. */
struct yk_box_stream {
    SSL *tls;
    FILE *file;
    yk_time deadline;
    char buffer[16384]; /* one TLS record */
};

/* The box's end of one connection. */
struct yk_box_session {
    int fd;                  /* does not block; set by the caller, who also closes it */
    struct yk_box_code code; /* this and `key` are accepted; set by the caller */
    struct yk_box_key key;
    struct yk_box_key copy_psk; /* accepted too, but only for `fetch` */
    const char *proof;          /* after the handshake: points to the text of one of the three */
    struct yk_box_secret secret;
    struct yk_box_stream stream;
};

/* Completes the handshake; the request can then be read from `stream.file`. False if the peer proves no secret. Call yk_box_session_end in any case. */
bool yk_box_session_begin(struct yk_box_session *session);
/* Sends `reply`, unless it is NULL, and frees the session's resources. */
void yk_box_session_end(struct yk_box_session *session, const struct yk_box_reply *reply);
