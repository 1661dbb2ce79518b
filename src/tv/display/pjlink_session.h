/* pjlink_session.h - a PJLink connection: greeting, password, commands. It blocks, and runs in a
 * worker's thread. Failures go to the worker's result. */
#pragma once

#include <limits.h>

#include "display/pjlink_auth.h"
#include "display/worker.h"

#define YK_PJLINK_LINE_MAX 136 /* of a response: header and at most 128 bytes */

struct yk_pjlink_session {
    struct yk_display_worker *worker;
    struct yk_endpoint at;
    char name[YK_ENDPOINT_TEXT_MAX];
    char password_file[PATH_MAX];              /* "": none */
    char password[YK_PJLINK_PASSWORD_MAX + 1]; /* "": from the file, at each login */
    bool lacks_sha256;                         /* remembered, so that it is not asked again */
    int fd;                                    /* -1: not connected */
    char proof[YK_PJLINK_PROOF_MAX];           /* "": sent, or not needed */
    char line[YK_PJLINK_LINE_MAX + 1];         /* the last one received */
};

/* Sends a command such as "%1POWR ?", connecting first if necessary. Returns the response's value,
 * which may be "ERR1" to "ERR4" and is valid until the next call, or NULL after a failure. */
const char *yk_pjlink_ask(struct yk_pjlink_session *session, const char *command);
void yk_pjlink_disconnect(struct yk_pjlink_session *session);
