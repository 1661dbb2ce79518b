#include "display/pjlink_session.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "display/tcp.h"

#define HEADER_SIZE (sizeof "%1POWR" - 1)

static const char *after_prefix(const char *line, const char *prefix)
{
    return strncasecmp(line, prefix, strlen(prefix)) == 0 ? line + strlen(prefix) : NULL;
}

static bool fail_connection(struct yk_pjlink_session *session, const char *step)
{
    return yk_display_fail(&session->worker->result, YK_FAULT_DISPLAY_UNREACHABLE,
                           "projector %s: %s: %s; check its network cable and address, and that "
                           "PJLink and network standby are enabled",
                           session->name, step, strerror(errno));
}

void yk_pjlink_disconnect(struct yk_pjlink_session *session)
{
    yk_display_disconnect(&session->fd);
    session->proof[0] = 0;
}

/* ---- lines; these functions set errno */

static bool send_line(const struct yk_pjlink_session *session, const char *command)
{
    char line[YK_PJLINK_PROOF_MAX + YK_PJLINK_LINE_MAX];
    int size = snprintf(line, sizeof line, "%s%s\r", session->proof, command);

    return send(session->fd, line, (size_t)size, MSG_NOSIGNAL) == size;
}

/* Lines end with CR. Some projectors add LF or NUL. */
static bool receive_line(struct yk_pjlink_session *session, yk_time until)
{
    size_t size = 0;
    uint8_t byte = 0;

    while (yk_display_receive(session->worker, session->fd, &byte, until)) {
        if (byte != '\r' && byte != '\n' && byte != 0) {
            session->line[size++] = (char)byte;
        }
        if (size == YK_PJLINK_LINE_MAX || (size > 0 && (byte == '\r' || byte == '\n'))) {
            session->line[size] = 0;
            return true;
        }
    }
    return false;
}

/* ---- login */

/* `nonce` is NULL for MD5, whose challenge is in the greeting. */
static bool prove(struct yk_pjlink_session *session, const char *challenge, const uint8_t *nonce)
{
    struct yk_display_result *result = &session->worker->result;
    char password[YK_PJLINK_PASSWORD_MAX + 1];
    uint8_t ours[YK_PJLINK_NONCE_SIZE];
    struct yk_refusal why;
    bool good;

    memcpy(password, session->password, sizeof password);
    if (password[0] == 0 && !yk_pjlink_password_read(password, session->password_file, result)) {
        return false;
    }
    if (nonce == NULL) {
        good = yk_pjlink_prove_md5(session->proof, challenge, password) ||
               yk_display_fail(result, YK_FAULT_DISPLAY_CONTROL_FAILED,
                               "projector %s requires MD5, which OpenSSL does not offer on this "
                               "host; enable OpenSSL's default provider",
                               session->name);
    } else if ((good = yk_random(ours, sizeof ours, &why))) {
        yk_pjlink_prove_sha256(session->proof, nonce, ours, password);
    } else {
        yk_display_fail(result, YK_FAULT_DISPLAY_CONTROL_FAILED, "%.400s", why.text);
    }
    explicit_bzero(password, sizeof password);
    return good;
}

/* Older projectors respond to the question with an error, an echo, silence or by disconnecting. */
static bool offers_sha256(struct yk_pjlink_session *session, uint8_t nonce[YK_PJLINK_NONCE_SIZE])
{
    const char *text;

    return send_line(session, "PJLINK 2") &&
           receive_line(session, yk_now() + YK_DISPLAY_ANSWER_LIMIT) &&
           (text = after_prefix(session->line, "PJLINK 2 ")) != NULL &&
           yk_pjlink_nonce_parse(nonce, text);
}

/* Sets `challenge` to NULL if the projector has no password. */
static bool greet(struct yk_pjlink_session *session, const char **challenge)
{
    struct yk_display_result *result = &session->worker->result;

    if (!yk_display_connect(session->worker, &session->at, &session->fd)) {
        return fail_connection(session, "cannot connect");
    }
    if (!receive_line(session, yk_now() + YK_DISPLAY_ANSWER_LIMIT)) {
        return fail_connection(session, "no greeting (another controller may be connected)");
    }
    *challenge = after_prefix(session->line, "PJLINK 1 ");
    if (*challenge == NULL) {
        return after_prefix(session->line, "PJLINK 0") != NULL ||
               yk_display_fail(
                   result, YK_FAULT_DISPLAY_UNREACHABLE,
                   "%s does not speak PJLink: it sent \"%.40s\"; check display.host and "
                   "display.port",
                   session->name, session->line);
    }
    return session->password[0] != 0 || session->password_file[0] != 0 ||
           yk_display_fail(result, YK_FAULT_DISPLAY_PASSWORD,
                           "projector %s requires a password; store it in a file with mode 0600 "
                           "and set display.password_file",
                           session->name);
}

static bool pause_after_disconnecting(struct yk_pjlink_session *session)
{
    session->proof[0] = 0;
    return yk_display_pause(session->worker, &session->fd);
}

static bool log_in(struct yk_pjlink_session *session)
{
    uint8_t nonce[YK_PJLINK_NONCE_SIZE];
    const char *challenge = NULL;

    if (!greet(session, &challenge)) {
        return false;
    }
    if (challenge != NULL && !session->lacks_sha256) {
        if (offers_sha256(session, nonce)) {
            return prove(session, NULL, nonce);
        }
        session->lacks_sha256 = true;
        if (!pause_after_disconnecting(session) || !greet(session, &challenge)) {
            return false;
        }
    }
    return challenge == NULL || prove(session, challenge, NULL);
}

/* ---- commands */

/* Skips lines that a projector sends on its own. NULL and errno on failure; EACCES: the password. */
static const char *exchange(struct yk_pjlink_session *session, const char *command)
{
    const char *value = session->line + HEADER_SIZE + 1;
    bool is_query = command[strlen(command) - 1] == '?';
    yk_time until = yk_now() + YK_DISPLAY_ANSWER_LIMIT;

    if (!send_line(session, command)) {
        return NULL;
    }
    while (receive_line(session, until)) {
        if (after_prefix(session->line, "PJLINK ERRA") != NULL) {
            errno = EACCES;
            return NULL;
        }
        if (strncasecmp(session->line, command, HEADER_SIZE) == 0 &&
            session->line[HEADER_SIZE] == '=' &&
            (after_prefix(value, "ERR") != NULL || is_query == (strcasecmp(value, "OK") != 0))) {
            session->proof[0] = 0;
            return value;
        }
    }
    return NULL;
}

const char *yk_pjlink_ask(struct yk_pjlink_session *session, const char *command)
{
    bool is_connected = session->fd >= 0;
    const char *value = is_connected ? exchange(session, command) : NULL;

    /* Some projectors disconnect after each command. */
    if (!is_connected || (value == NULL && (errno == ECONNRESET || errno == EPIPE))) {
        if ((is_connected && !pause_after_disconnecting(session)) || !log_in(session)) {
            return NULL;
        }
        value = exchange(session, command);
    }
    if (value == NULL && (errno == EACCES || (errno == ECONNRESET && session->proof[0] != 0))) {
        session->lacks_sha256 = false; /* its security setting may have changed */
        yk_display_fail(&session->worker->result, YK_FAULT_DISPLAY_PASSWORD,
                        "projector %s rejects the password; store its PJLink password in "
                        "display.password_file",
                        session->name);
    } else if (value == NULL) {
        fail_connection(session, "no response");
    }
    return value;
}
