/* invite: prints what another host needs to join this site. */
#include <stdio.h>
#include <string.h>

#include "cli/invitation.h"
#include "command/print.h"
#include "command/verbs.h"
#include "config/guard.h"

static bool make_token(struct yk_token *token, const struct yk_access *access,
                       const struct yk_options *options, struct yk_refusal *why)
{
    if (access->open) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "invite: this host has no site key; run this on a host in the site and "
                         "\"yoke join\" here, or create a site with \"yoke add\"");
    }
    if (access->auth.next.set) {
        return yk_refuse(
            why, YK_EXIT_NOT_YET,
            "invite: key rotation is in progress (psk_file_next); finish it before adding hosts");
    }
    return yk_invitation_fill(token, access, options->psk_file, why);
}

static int run_invite(const struct yk_options *options)
{
    struct yk_token token = {.key_size = 0};
    struct yk_access access;
    struct yk_refusal why;
    char text[YK_TOKEN_MAX];
    bool good;

    yk_guard_process();
    good = yk_access_read(&access, options, &why) && make_token(&token, &access, options, &why);
    if (good) {
        yk_token_write(&token, text);
        yk_print_error("this token contains the site key %s: anyone who has it can switch every "
                       "screen; run \"yoke join\" on the new host and paste it there",
                       access.auth.key.fingerprint);
        puts(text);
        explicit_bzero(text, sizeof text);
    } else {
        yk_print_error("%s", why.text);
    }
    explicit_bzero(&token, sizeof token);
    yk_auth_fini(&access.auth);
    return good ? YK_EXIT_OK : (int)why.exit;
}

const struct yk_verb yk_verb_invite = {
    .name = "invite",
    .words = "",
    .takes = YK_TAKES_SITE,
    .summary = "print a token for adding a host to the site",
    .about = "Prints a one-line token for \"yoke join\" on another host. It contains the site\n"
             "key, the network settings and a checksum. Keep it secret: anyone who has it can\n"
             "switch every screen. It is valid until the key is changed.\n",
    .exit_statuses = "  0   success\n"
                     "  64  invalid command line\n"
                     "  70  internal error, or cannot write to standard output\n"
                     "  75  key rotation is in progress\n"
                     "  77  a configuration or key file has unsafe permissions or ownership\n"
                     "  78  no site key, or a configuration, key or network error\n",
    .run = run_invite,
};
