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

#define PROMPT "Paste the line that \"yoke invite\" prints (it is the key, and is not shown): "

/* A token that was broken into several words is put together again. */
static bool read_text(const struct yk_options *options, char text[YK_TOKEN_MAX],
                      struct yk_refusal *why)
{
    text[0] = '\0';
    for (size_t i = 0; i < options->word_count; i++) {
        yk_append(text, YK_TOKEN_MAX, "", "%s", options->words[i]);
    }
    if (options->word_count == 0 && !yk_secret_read(text, YK_TOKEN_MAX, PROMPT, why)) {
        return false;
    }
    return text[strspn(text, " \t\r\n")] != '\0' ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "token: nothing was given; \"yoke invite\" on a host of the site prints it");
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
            "join: no interface of this host is in the network of the one that invites, "
            "%s/%u; plug it in there, or name the right one with --interface (\"ip -br "
            "address\" lists them)",
            text, token->prefix);
    }
    return yk_network_set_interface(network, name, "interface", why);
}

static bool join(const struct yk_options *options, struct yk_site_file *site,
                 struct yk_refusal *why)
{
    struct yk_token token;
    char text[YK_TOKEN_MAX];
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
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "%s: is there already, with another network.interface; change it there",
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
        yk_print_error("the key is in " YK_SITE_FOLDER
                       "/site.psk now: who reads it can switch every "
                       "screen");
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
    .summary = "take this host into a site that \"yoke invite\" names",
    .about =
        "Writes /etc/yoke/site.json and the site's key from the line that \"yoke invite\" prints "
        "on\n"
        "a host of the site. All agents and tools of this host use them from then on. Without\n"
        "TOKEN the line is read from standard input, and a terminal does not show it: so it stays\n"
        "out of the shell's history, which is better, for it is the key. Nothing that is there is\n"
        "overwritten.\n",
    .exit_statuses = "  0   done, or done before\n"
                     "  64  the command line or the token is wrong\n"
                     "  70  internal fault, or standard output cannot be written\n"
                     "  73  this host is in another site, or a file cannot be made\n"
                     "  77  a configuration or key file is not safe from others\n"
                     "  78  a node of this host would change, or the network is not here\n",
    .run = run_join,
};
