/* join: takes this host into the site that another host invites it to. */
#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#include "cli/secret.h"
#include "cli/token.h"
#include "command/access.h"
#include "command/print.h"
#include "command/verbs.h"
#include "config/guard.h"
#include "config/site_file.h"

#define PROMPT "Paste the token from \"yoke invite\" (input is hidden): "

/* A token that was broken into several words is put together again. */
static bool read_text(const struct yk_options *options, char text[YK_TOKEN_PASTED_MAX],
                      struct yk_refusal *why)
{
    text[0] = '\0';
    for (size_t i = 0; i < options->word_count; i++) {
        yk_append(text, YK_TOKEN_PASTED_MAX, "", "%s", options->words[i]);
    }
    if (options->word_count == 0 &&
        !yk_secret_read_wrapped(text, YK_TOKEN_PASTED_MAX, PROMPT, yk_token_is_partial, why)) {
        return false;
    }
    return text[strspn(text, " \t\r\n")] != '\0' ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "token: no input; run \"yoke invite\" on a host in the site to get one");
}

/* The interface that was named, else the one in the network of the host that invites. */
static bool choose_interface(const struct yk_options *options, const struct yk_token *token,
                             struct yk_network *network, struct yk_refusal *why)
{
    char text[INET_ADDRSTRLEN], name[IF_NAMESIZE];
    struct in_addr address;
    int ifindex;

    if (options->interface_given) {
        memcpy(network->interface, options->network.interface, sizeof network->interface);
        return yk_interface_find(network->interface, &ifindex, &address, why);
    }
    if (token->prefix == 0) {
        return true;
    }
    memcpy(&address, token->address, sizeof address);
    if (!yk_interface_in(address, token->prefix, name)) {
        inet_ntop(AF_INET, &address, text, sizeof text);
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "join: no local interface is on the inviting host's network, %s/%u; connect this host "
            "to it, or select an interface with --interface (see \"ip -br address\")",
            text, token->prefix);
    }
    return yk_network_set_interface(network, name, "interface", why);
}

static bool join(const struct yk_options *options, struct yk_site_file *site,
                 struct yk_refusal *why)
{
    struct yk_token token;
    char text[YK_TOKEN_PASTED_MAX];
    bool good = yk_site_file_check(site->folder, why) && read_text(options, text, why) &&
                yk_token_read(&token, text, why);

    if (good) {
        memcpy(site->network.group, token.group, sizeof token.group);
        site->network.port = token.port;
        good = choose_interface(options, &token, &site->network, why) &&
               yk_site_file_write(site, (struct yk_slice){token.key, token.key_size}, why);
    }
    explicit_bzero(&token, sizeof token);
    explicit_bzero(text, sizeof text);
    if (good && options->interface_given &&
        strcmp(site->network.interface, options->network.interface) != 0) {
        return yk_refuse(
            why, YK_EXIT_CANNOT_MAKE,
            "%s: already exists with a different network.interface; edit the file to change it",
            YK_SITE_FILE);
    }
    return good;
}

static int run_join(const struct yk_options *options)
{
    struct yk_site_file site = {.folder = YK_SITE_FOLDER, .network = YK_NETWORK_DEFAULT};
    struct yk_refusal why;

    yk_guard_process();
    if (!join(options, &site, &why)) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    yk_print(stdout, "%s: key %s, %s", site.was_there ? "joined already" : "joined",
             site.fingerprint, yk_access_network(&site.network));
    if (!site.was_there) {
        yk_print_error("key saved to " YK_SITE_FOLDER
                       "/site.psk; anyone who can read it can switch every screen");
    }
    return YK_EXIT_OK;
}

const struct yk_verb yk_verb_join = {
    .name = "join",
    .words = "[TOKEN]",
    .word_values = {YK_VALUE_TEXT},
    .repeats = true,
    .needs_none = true,
    .takes = YK_TAKES_INTERFACE,
    .summary = "add this host to an existing site",
    .about = "Creates /etc/yoke/site.json and the site key from a token printed by\n"
             "\"yoke invite\". All agents and commands on this host then use them. Existing\n"
             "files are never overwritten.\n"
             "\n"
             "Without TOKEN, the token is read from standard input without echo. This is\n"
             "recommended because it keeps the key out of the shell history.\n",
    .exit_statuses = "  0   success, or already joined\n"
                     "  64  invalid command line or token\n"
                     "  70  internal error, or cannot write to standard output\n"
                     "  73  this host belongs to another site, or a file cannot be created\n"
                     "  77  a configuration or key file has unsafe permissions or ownership\n"
                     "  78  joining would affect an existing node, or the network was not found\n",
    .run = run_join,
};
