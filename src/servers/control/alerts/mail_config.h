/* mail_config.h - the member `alerts.mail` of the configuration, and its password file. */
#pragma once

#include <jansson.h>

#include "base/refusal.h"
#include "webhook/webhook.h"

#define YK_MAIL_PASSWORD_SIZE 256

/* The web UI gives the password itself, and cannot name files of the host. */
enum yk_mail_origin { YK_MAIL_FROM_FILE, YK_MAIL_FROM_PAGE };

/* Its pointers are borrowed from the document that it was read from. */
struct yk_mail_config {
    struct yk_mail_account account;
    const char *password_file, *password; /* at most one of them, and only with a user */
};

/* `config` must be zeroed. */
bool yk_mail_config_read(struct yk_mail_config *config, const json_t *mail,
                         enum yk_mail_origin origin, struct yk_refusal *why);
/* Returns a new object without secrets. */
json_t *yk_mail_config_view(const struct yk_mail_config *config);
/* Writes "" if there is no login. The caller erases `out`, also after a failure. */
bool yk_mail_password_read(const struct yk_mail_config *config, char out[YK_MAIL_PASSWORD_SIZE],
                           struct yk_refusal *why);
