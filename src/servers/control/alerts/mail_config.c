#include "control/alerts/mail_config.h"

#include <arpa/inet.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"
#include "base/members.h"
#include "base/name.h"
#include "base/owner.h"
#include "base/redact.h"

#define PLACE "alerts.mail"
#define HOST_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
#define MAILBOX_CHARACTERS HOST_CHARACTERS "!#$%&'*+/=?^`{|}~"
#define STARTTLS_PORT 587
#define IMPLICIT_TLS_PORT 465
#define TIMEOUT_DEFAULT_S 20
#define TIMEOUT_MAX_S 300
#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define PASSWORD_REMEDY \
    "store the password in a file in /etc/yoke-control, with owner yoke-control and mode 0600"

/* Copies a string without its outer blanks; "" if it is no string or does not fit. */
static void copy_trimmed(char *out, size_t capacity, const json_t *value)
{
    size_t size = 0;
    const char *text = yk_name_trim(json_is_string(value) ? json_string_value(value) : "", &size);

    snprintf(out, capacity, "%.*s", size < capacity ? (int)size : 0, text);
}

/* True for words of these characters, with single dots between them. */
static bool is_dotted(const char *text, size_t size, const char *characters)
{
    return size > 0 && strspn(text, characters) == size && text[0] != '.' &&
           text[size - 1] != '.' && memmem(text, size, "..", 2) == NULL;
}

static bool read_address(char out[YK_MAIL_ADDRESS_MAX + 1], const json_t *value, const char *member,
                         struct yk_refusal *why)
{
    copy_trimmed(out, YK_MAIL_ADDRESS_MAX + 1, value);

    const char *at = strchr(out, '@');

    return (at != NULL && is_dotted(out, (size_t)(at - out), MAILBOX_CHARACTERS) &&
            is_dotted(at + 1, strlen(at + 1), HOST_CHARACTERS)) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".%s: %s is not one mail address; write it in ASCII and without a name, "
                           "such as %s",
                     member, YK_SHOWN(value),
                     strcmp(member, "to") == 0 ? "[\"owner@example.com\", \"av@example.com\"]"
                                               : "\"yoke@example.com\"");
}

static bool read_addresses(struct yk_mail_account *account, const json_t *mail,
                           struct yk_refusal *why)
{
    const json_t *from = json_object_get(mail, "from");
    const json_t *to = json_object_get(mail, "to");

    if (from == NULL) {
        return yk_member_missing(PLACE, "from", "the sender's address", why);
    }
    if (to == NULL) {
        return yk_member_missing(PLACE, "to", "a list of the recipients' addresses", why);
    }
    account->to_count = json_is_array(to) ? json_array_size(to) : 1;
    if (account->to_count == 0 || account->to_count > YK_MAIL_RECIPIENTS_MAX) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE ".to: has %zu addresses; list 1 to %d, or use a mailing list",
                         account->to_count, YK_MAIL_RECIPIENTS_MAX);
    }
    for (size_t i = 0; i < account->to_count; i++) {
        if (!read_address(account->to[i], json_is_array(to) ? json_array_get(to, i) : to, "to",
                          why)) {
            return false;
        }
    }
    return read_address(account->from, from, "from", why);
}

static bool read_host(struct yk_mail_account *account, const json_t *value, struct yk_refusal *why)
{
    char *host = account->host;
    struct in6_addr address;

    if (value == NULL) {
        return yk_member_missing(PLACE, "host", "the mail server's host name", why);
    }
    copy_trimmed(host, sizeof account->host, value);
    return (host[0] != 0 && host[strspn(host, HOST_CHARACTERS)] == 0) ||
           inet_pton(AF_INET6, host, &address) == 1 ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".host: %s is not a host name or IP address; omit any scheme or "
                           "brackets, and give the port in " PLACE ".port",
                     YK_REDACTED(json_is_string(value) && yk_may_hold_password(host)
                                     ? host
                                     : YK_SHOWN(value)));
}

/* Port and kind of TLS are each other's default. */
static bool read_connection(struct yk_mail_account *account, const json_t *mail,
                            struct yk_refusal *why)
{
    const json_t *tls = json_object_get(mail, "tls");
    const char *kind = json_is_string(tls) ? json_string_value(tls) : "";
    bool is_implicit = strcasecmp(kind, "implicit") == 0;
    json_int_t port = is_implicit ? IMPLICIT_TLS_PORT : STARTTLS_PORT;
    json_int_t timeout_s = TIMEOUT_DEFAULT_S;

    if (tls != NULL && !is_implicit && strcasecmp(kind, "starttls") != 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE ".tls: %s is not supported; use \"starttls\" (usually port 587) or "
                               "\"implicit\" (port 465, often called SSL/TLS)",
                         YK_SHOWN(tls));
    }
    if (!yk_member_integer(mail, PLACE, "port", 1, UINT16_MAX, &port, why) ||
        !yk_member_integer(mail, PLACE, "timeout_s", 1, TIMEOUT_MAX_S, &timeout_s, why)) {
        return false;
    }
    account->port = (unsigned)port;
    account->timeout_s = (unsigned)timeout_s;
    account->is_tls_implicit = tls != NULL ? is_implicit : port == IMPLICIT_TLS_PORT;
    return true;
}

static bool is_one_line(const char *text, size_t size)
{
    return size > 0 && strcspn(text, "\r\n") == size;
}

/* The service reads a copy of its configuration, so that file's directory is of no use. The value
 * is not repeated, as it may be the password itself. */
static bool read_path(const json_t *mail, const char *member, const char **out,
                      struct yk_refusal *why)
{
    const json_t *value = json_object_get(mail, member);

    *out = json_string_value(value);
    return value == NULL || (*out != NULL && (*out)[0] == '/' && strlen(*out) < PATH_MAX) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".%s: must be an absolute path; put the file in /etc/yoke-control, "
                           "which the service can read",
                     member);
}

/* A user may lack the password, because a change of the server clears it. */
static bool read_page_login(struct yk_mail_config *config, const json_t *mail,
                            struct yk_refusal *why)
{
    const json_t *password = json_object_get(mail, "password");

    config->password = json_string_value(password);
    if (password != NULL &&
        (config->password == NULL || json_string_length(password) >= YK_MAIL_PASSWORD_SIZE ||
         !is_one_line(config->password, json_string_length(password)))) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE ".password: must be one line of 1 to %d bytes; enter it again",
                         YK_MAIL_PASSWORD_SIZE - 1);
    }
    return yk_member_string(mail, PLACE, "user", YK_MAIL_ADDRESS_MAX, &config->account.user, why) &&
           (password == NULL || config->account.user != NULL ||
            yk_member_missing(PLACE, "user", "it, or omit the password", why));
}

static bool read_login(struct yk_mail_config *config, const json_t *mail, struct yk_refusal *why)
{
    const char **user = &config->account.user;

    if (!yk_member_string(mail, PLACE, "user", YK_MAIL_ADDRESS_MAX, user, why) ||
        !read_path(mail, "password_file", &config->password_file, why)) {
        return false;
    }
    return (*user == NULL) == (config->password_file == NULL) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ": user and password_file must be set together; add the missing one");
}

static bool read_account(struct yk_mail_account *account, const json_t *mail,
                         struct yk_refusal *why)
{
    return read_host(account, json_object_get(mail, "host"), why) &&
           read_connection(account, mail, why) && read_addresses(account, mail, why);
}

bool yk_mail_config_read(struct yk_mail_config *config, const json_t *mail,
                         enum yk_mail_origin origin, struct yk_refusal *why)
{
    static const char *const known[] = {"host", "port", "tls",     "user",     "password_file",
                                        "from", "to",   "ca_file", "timeout_s"};

    if (!json_is_object(mail)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE ": expected an object; write {\"host\": \"...\", \"from\": \"...\", "
                               "\"to\": [\"...\"]}");
    }
    if (origin == YK_MAIL_FROM_PAGE) { /* the API has checked the names of its members */
        return read_account(&config->account, mail, why) && read_page_login(config, mail, why);
    }
    if (json_object_get(mail, "password") != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         PLACE ".password: not supported; " PASSWORD_REMEDY ", and set " PLACE
                               ".password_file");
    }
    return yk_members_check(mail, PLACE, known, sizeof known / sizeof *known, why) &&
           read_account(&config->account, mail, why) && read_login(config, mail, why) &&
           read_path(mail, "ca_file", &config->account.ca_file, why);
}

json_t *yk_mail_config_view(const struct yk_mail_config *config)
{
    const struct yk_mail_account *account = &config->account;
    json_t *to = json_array();

    for (size_t i = 0; i < account->to_count; i++) {
        json_array_append_new(to, json_string(account->to[i]));
    }
    return json_pack("{s:s, s:i, s:s, s:s?, s:b, s:s, s:o}", "host", account->host, "port",
                     (int)account->port, "tls", account->is_tls_implicit ? "implicit" : "starttls",
                     "user", account->user, "has_password",
                     config->password != NULL || config->password_file != NULL, "from",
                     account->from, "to", to);
}

static bool read_password(const char *path, char out[YK_MAIL_PASSWORD_SIZE], struct yk_refusal *why)
{
    char cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size = 0;

    if (!yk_file_read(path, true, (uint8_t *)out, YK_MAIL_PASSWORD_SIZE - 1, &size, &facts,
                      cause)) {
        return yk_refuse(why, YK_EXIT_CONFIG, PLACE ".password_file: %.300s: %s; " PASSWORD_REMEDY,
                         path, cause);
    }
    if (!yk_file_is_safe(path, &facts, S_IRWXG | S_IRWXO, cause)) {
        return yk_refuse(why, YK_EXIT_UNSAFE, PLACE ".password_file: %.300s: %s", path, cause);
    }
    while (size > 0 && (out[size - 1] == '\n' || out[size - 1] == '\r')) {
        size--;
    }
    out[size] = 0;
    if (strncmp(out, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)) == 0) {
        size -= strlen(BYTE_ORDER_MARK);
        memmove(out, out + strlen(BYTE_ORDER_MARK), size + 1);
    }
    return is_one_line(out, size) ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     PLACE ".password_file: %.300s: is empty or is not one line of text; store "
                           "only the password there",
                     path);
}

bool yk_mail_password_read(const struct yk_mail_config *config, char out[YK_MAIL_PASSWORD_SIZE],
                           struct yk_refusal *why)
{
    bool good = true;

    snprintf(out, YK_MAIL_PASSWORD_SIZE, "%s", config->password != NULL ? config->password : "");
    if (config->password_file != NULL) {
        yk_owner_begin();
        good = read_password(config->password_file, out, why);
        yk_owner_end();
    } else if (config->account.user != NULL && config->password == NULL) {
        good = yk_refuse(why, YK_EXIT_CONFIG,
                         "the mail password is missing; enter it in Settings > Alerts");
    }
    return good;
}
