#include "webhook/smtp.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "webhook/reason.h"
#include "webhook/socket_guard.h"
#include "webhook/transfer.h"

#define SERVER_SIZE (YK_HOSTNAME_MAX + sizeof "[]:65535")
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-."

enum stage { GREETING, HELLO, STARTTLS, LOGIN, SENDER, RECIPIENT, MESSAGE, QUIT, STAGES };

static const struct {
    const char *command; /* that begins the stage */
    const char *refused, *remedy;
} stages[STAGES] = {
    [GREETING] = {NULL, "the connection", "check that it accepts mail from this host"},
    [HELLO] = {"EHLO ", "this host", "check that it accepts mail from this host"},
    [STARTTLS] = {"STARTTLS\r", "STARTTLS", "check alerts.mail.port and alerts.mail.tls"},
    [LOGIN] = {"AUTH ", "the login",
               "check alerts.mail.user and the password; many providers require an app password"},
    [SENDER] = {"MAIL FROM:", "the sender", "check alerts.mail.from and alerts.mail.user"},
    [RECIPIENT] = {"RCPT TO:", "the recipient", "check alerts.mail.to and alerts.mail.user"},
    [MESSAGE] = {"DATA\r", "the message", "check alerts.mail.from and the server's filters"},
    [QUIT] = {"QUIT\r", NULL, NULL},
};

struct session {
    const struct yk_mail_account *account;
    char server[SERVER_SIZE];
    const char *unsent; /* the rest of the mail */
    bool is_restricted; /* only the code of a reply is kept */

    enum stage stage;
    size_t recipients;      /* that were named so far */
    char credentials[1024]; /* the last line of the login, in base64 */
    bool is_in_reply;       /* more lines of a reply follow */

    /* The last refusal, if `reply` has a text. */
    enum stage refused_stage;
    size_t refused_recipient, refused_count;
    struct yk_webhook_reason reply;
};

/* ---- following the dialogue */

static void on_command(struct session *session, const char *line, size_t size)
{
    for (enum stage stage = HELLO; stage < STAGES; stage++) {
        size_t length = strlen(stages[stage].command);

        if (size >= length && memcmp(line, stages[stage].command, length) == 0) {
            session->stage = stage;
            session->recipients += stage == RECIPIENT;
        }
    }
    if (session->stage == LOGIN) {
        snprintf(session->credentials, sizeof session->credentials, "%.*s", (int)size, line);
    }
}

static void on_reply(struct session *session, const char *line, size_t size)
{
    const size_t code = strlen("550");

    if (size <= code || (line[0] != '4' && line[0] != '5') || session->stage == QUIT) {
        return;
    }
    if (!session->is_in_reply) {
        session->reply = (struct yk_webhook_reason){0};
        session->refused_stage = session->stage;
        session->refused_recipient = session->recipients - 1;
        session->refused_count += session->stage == RECIPIENT;
        yk_reason_add(&session->reply, line,
                      isdigit((unsigned char)line[1]) && isdigit((unsigned char)line[2]) ? code
                                                                                         : 1);
    }
    if (!session->is_restricted) {
        yk_reason_add(&session->reply, " ", 1);
        yk_reason_add(&session->reply, line + code + 1, size - code - 1);
    }
    session->is_in_reply = line[code] == '-';
}

/* Only this callback shows which command a reply belongs to. */
// NOLINTNEXTLINE(readability-non-const-parameter): libcurl defines the type
static int trace(CURL *curl, curl_infotype type, char *data, size_t size, void *session)
{
    (void)curl;
    if (type == CURLINFO_HEADER_OUT) {
        on_command(session, data, size);
    } else if (type == CURLINFO_HEADER_IN) {
        on_reply(session, data, size);
    }
    return 0;
}

static size_t supply(char *out, size_t size, size_t count, void *context)
{
    struct session *session = context;
    size_t length = strnlen(session->unsent, size * count);

    memcpy(out, session->unsent, length);
    session->unsent += length;
    return length;
}

/* ---- results */

static void explain_refusal(const struct session *session, struct yk_send_result *result)
{
    char *out = result->problem;
    size_t size = sizeof result->problem;
    enum stage stage = session->refused_stage;
    char quoted[YK_REASON_QUOTED_SIZE];

    result->is_permanent = session->reply.text[0] == '5';
    result->is_unreachable = session->reply.text[0] == '4'; /* SMTP expects retries for days */
    yk_append(out, size, "", "the mail server %s rejected %s", session->server,
              stages[stage].refused);
    if (stage == RECIPIENT && session->refused_recipient < session->account->to_count) {
        yk_append(out, size, " ", "%s", session->account->to[session->refused_recipient]);
        if (session->refused_count > 1) {
            yk_append(out, size, " ", "and %zu more", session->refused_count - 1);
        }
    }
    yk_append(out, size, "", "%s; %s%s", yk_reason_quote(quoted, &session->reply),
              result->is_partial ? "it accepted the others; " : "",
              result->is_permanent ? stages[stage].remedy : "if that lasts, ask its operator");
}

static const char *remedy_for(CURLcode code)
{
    switch (code) {
    case CURLE_PEER_FAILED_VERIFICATION:
        return "check that its certificate is for alerts.mail.host, and this host's clock; for a "
               "private CA, set alerts.mail.ca_file";
    case CURLE_SSL_CACERT_BADFILE:
        return "check that alerts.mail.ca_file is a PEM file that the service can read, such as "
               "one in /etc/yoke-control";
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_WEIRD_SERVER_REPLY:
        return "check alerts.mail.port and alerts.mail.tls";
    default:
        return "check alerts.mail.host, alerts.mail.port and the network";
    }
}

static void explain_failure(const struct session *session, CURLcode code,
                            struct yk_send_result *result)
{
    char *out = result->problem;
    size_t size = sizeof result->problem;

    result->is_unreachable = yk_transfer_is_unreachable(code);
    result->is_unsent = result->is_unreachable && session->stage < LOGIN;
    if (code == CURLE_OPERATION_TIMEDOUT) {
        yk_append(out, size, "", "the mail server %s did not respond within %u s; %s",
                  session->server, session->account->timeout_s,
                  session->stage == GREETING
                      ? "check alerts.mail.port, alerts.mail.tls and the firewall"
                      : "check the server, or raise alerts.mail.timeout_s");
    } else if (code == CURLE_USE_SSL_FAILED) {
        yk_append(out, size, "",
                  "the mail server %s does not offer STARTTLS, and mail is never sent unencrypted; "
                  "check alerts.mail.port and alerts.mail.tls",
                  session->server);
    } else if (code == CURLE_LOGIN_DENIED) {
        yk_append(out, size, "",
                  "the mail server %s offers no login with a password (PLAIN or LOGIN); enable "
                  "that for the account, or use another server",
                  session->server);
    } else {
        yk_append(out, size, "", "cannot send mail through %s: %s; %s", session->server,
                  curl_easy_strerror(code), remedy_for(code));
    }
}

static void explain(struct session *session, const char *password, CURLcode code,
                    struct yk_send_result *result)
{
    bool has_refused_some =
        session->refused_stage == RECIPIENT && session->refused_count < session->account->to_count;

    yk_reason_hide(&session->reply, session->credentials, strcspn(session->credentials, "\r\n"));
    yk_reason_hide(&session->reply, password, strlen(password));
    result->is_partial = code == CURLE_OK && has_refused_some;
    if (code == CURLE_OK && !has_refused_some) {
        yk_append(result->receipt, sizeof result->receipt, "",
                  "test alert accepted by the mail server; check the inbox and the spam folder");
    } else if (result->is_partial || (session->reply.text[0] != 0 && !has_refused_some)) {
        explain_refusal(session, result);
    } else {
        explain_failure(session, code, result);
    }
}

/* ---- sending */

static void configure(CURL *curl, struct session *session, const char *password,
                      struct curl_slist *recipients)
{
    const struct yk_mail_account *account = session->account;

    curl_easy_setopt(curl, CURLOPT_USE_SSL, (long)CURLUSESSL_ALL);
    if (account->ca_file != NULL) {
        curl_easy_setopt(curl, CURLOPT_CAINFO, account->ca_file);
        curl_easy_setopt(curl, CURLOPT_CAPATH, NULL);
    }
    if (account->user != NULL) {
        curl_easy_setopt(curl, CURLOPT_USERNAME, account->user);
        curl_easy_setopt(curl, CURLOPT_PASSWORD, password);
        /* libcurl would prefer Kerberos or NTLM where a server offers them. */
        curl_easy_setopt(curl, CURLOPT_LOGIN_OPTIONS, "AUTH=PLAIN;AUTH=LOGIN");
    }
    curl_easy_setopt(curl, CURLOPT_MAIL_FROM, account->from);
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT, recipients);
    curl_easy_setopt(curl, CURLOPT_MAIL_RCPT_ALLLOWFAILS, 1L); /* the spelling of libcurl 7 */
    curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
    curl_easy_setopt(curl, CURLOPT_READFUNCTION, supply);
    curl_easy_setopt(curl, CURLOPT_READDATA, session);
    curl_easy_setopt(curl, CURLOPT_DEBUGFUNCTION, trace);
    curl_easy_setopt(curl, CURLOPT_DEBUGDATA, session);
    curl_easy_setopt(curl, CURLOPT_VERBOSE, 1L);
}

/* NULL: out of memory. */
static struct curl_slist *list_recipients(const struct yk_mail_account *account)
{
    struct curl_slist *list = curl_slist_append(NULL, account->to[0]);

    for (size_t i = 1; list != NULL && i < account->to_count; i++) {
        if (curl_slist_append(list, account->to[i]) == NULL) {
            curl_slist_free_all(list);
            list = NULL;
        }
    }
    return list;
}

/* The URL's path is the name for EHLO. Without one, libcurl sends the host's short name, which
 * strict servers refuse (RFC 5321, 4.1.4). DNS is not asked, because that has no time limit. */
static void append_own_name(char *url, size_t size, const struct yk_mail_account *account)
{
    char own[HOST_NAME_MAX + 1] = "";
    const char *domain = strchr(account->from, '@') + 1;

    if (gethostname(own, sizeof own) != 0 || !isalnum((unsigned char)own[0]) ||
        own[strspn(own, NAME_CHARACTERS)] != 0) {
        yk_append(url, size, "/", "yoke.%s", domain);
    } else if (strchr(own, '.') == NULL) {
        yk_append(url, size, "/", "%s.%s", own, domain);
    } else {
        yk_append(url, size, "/", "%s", own);
    }
}

void yk_smtp_send(const struct yk_mail_account *account, const char *password, const char *text,
                  const struct yk_send_terms *terms, struct yk_send_result *result)
{
    struct session session = {
        .account = account, .unsent = text, .is_restricted = terms->is_restricted};
    struct yk_transfer transfer = {.terms = terms};
    bool is_ipv6 = strchr(account->host, ':') != NULL;
    char url[sizeof "smtps:///" + SERVER_SIZE + HOST_NAME_MAX + YK_MAIL_ADDRESS_MAX];

    snprintf(session.server, sizeof session.server, "%s%s%s:%hu", is_ipv6 ? "[" : "", account->host,
             is_ipv6 ? "]" : "", (unsigned short)account->port);
    snprintf(url, sizeof url, "%s://%s", account->is_tls_implicit ? "smtps" : "smtp",
             session.server);
    append_own_name(url, sizeof url, account);

    CURL *curl = yk_transfer_new(&transfer, url, "smtp,smtps", account->timeout_s);
    struct curl_slist *recipients = list_recipients(account);
    CURLcode code = CURLE_OUT_OF_MEMORY;
    struct yk_socket_guard guard;

    if (curl != NULL && recipients != NULL &&
        yk_socket_guard_start(&guard, curl, account->timeout_s, terms->is_cancelled)) {
        configure(curl, &session, password, recipients);
        code = curl_easy_perform(curl);
        yk_socket_guard_end(&guard);
        code = code != CURLE_OK && guard.has_fired ? CURLE_OPERATION_TIMEDOUT : code;
    }
    curl_easy_cleanup(curl);
    curl_slist_free_all(recipients);
    if (!yk_transfer_explain_refusal(&transfer, "the mail server", true, result)) {
        explain(&session, password, code, result);
    }
    explicit_bzero(&session, sizeof session);
}
