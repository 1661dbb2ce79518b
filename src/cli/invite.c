/* invite: prints what another host needs to join this site. */
#include <stdio.h>
#include <string.h>

#include "cli/token.h"
#include "command/access.h"
#include "command/print.h"
#include "command/verbs.h"
#include "config/guard.h"
#include "config/key.h"

/* Where the host that joins has an interface in the same network, it needs no other name for it. */
static bool read_network(struct yk_token *token, const struct yk_access *access,
                         struct yk_refusal *why)
{
    struct in_addr address = {0}, group;
    int ifindex;

    memcpy(token->group, access->network.group, sizeof token->group);
    memcpy(&group, token->group, sizeof group);
    token->port = access->network.port;
    if (!yk_access_find_interface(access, &ifindex, &address, why)) {
        return false;
    }
    if (ifindex != 0 || yk_interface_towards(group, &ifindex, &address)) {
        memcpy(token->address, &address, sizeof token->address);
        token->prefix = (uint8_t)yk_interface_prefix(address);
    }
    return true;
}

static bool read_key(struct yk_token *token, const struct yk_access *access,
                     const struct yk_options *options, struct yk_refusal *why)
{
    static uint8_t key[YK_KEY_MAX];
    char warning[YK_REFUSAL_MAX];
    size_t size;
    bool good = options->psk_file != NULL
                    ? yk_key_read(options->psk_file, key, &size, warning, why)
                    : yk_key_read_named(access->psk_file, key, &size, warning, why);

    if (good && size > sizeof token->key) {
        good = yk_refuse(
            why, YK_EXIT_CONFIG,
            "key: too long for a token (%zu bytes); copy the key file to the other host", size);
    }
    if (good) {
        memcpy(token->key, key, size);
        token->key_size = size;
    }
    explicit_bzero(key, sizeof key);
    return good;
}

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
    return read_network(token, access, why) && read_key(token, access, options, why);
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
