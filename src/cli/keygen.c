/* keygen: makes a new site key, and begins the site of this host with it. */
#include <stdio.h>
#include <string.h>

#include "command/print.h"
#include "command/verbs.h"
#include "config/key.h"
#include "config/site_file.h"

/* Checks an interface that is given, since agents would wait for it. */
static bool begin_site(const struct yk_options *options, char fingerprint[YK_FINGERPRINT_SIZE],
                       struct yk_refusal *why)
{
    struct yk_site_file site = {.folder = YK_SITE_FOLDER, .network = YK_NETWORK_DEFAULT};
    struct in_addr address;
    int ifindex;

    if (options->interface_given) {
        memcpy(site.network.interface, options->network.interface, sizeof site.network.interface);
    }
    if (!yk_interface_find(site.network.interface, &ifindex, &address, why) ||
        !yk_site_file_begin(&site, why)) {
        return false;
    }
    memcpy(fingerprint, site.fingerprint, sizeof site.fingerprint);
    return true;
}

static bool make(const struct yk_options *options, char fingerprint[YK_FINGERPRINT_SIZE],
                 struct yk_refusal *why)
{
    if (options->word_count == 0) {
        return begin_site(options, fingerprint, why);
    }
    if (options->word_count > 1 || options->interface_given) {
        return yk_refuse(
            why, YK_EXIT_USAGE,
            "keygen: it takes one FILE and no option, or no FILE; leave out the others");
    }
    return yk_key_generate(options->words[0], fingerprint, why);
}

static int run_keygen(const struct yk_options *options)
{
    char fingerprint[YK_FINGERPRINT_SIZE];
    struct yk_refusal why;

    if (!make(options, fingerprint, &why)) {
        yk_print_error("%s", why.text);
        return why.exit;
    }
    printf("%s\n", fingerprint);
    return YK_EXIT_OK;
}

const struct yk_verb yk_verb_keygen = {
    .name = "keygen",
    .words = "[FILE]",
    .word_values = {YK_VALUE_FILE},
    .repeats = true,
    .needs_none = true,
    .takes = YK_TAKES_INTERFACE,
    .summary = "begin a site: make its key",
    .about =
        "Makes a new random site key, readable by its owner alone, and prints the key's\n"
        "fingerprint, which is no secret. Run it on one host of a site, for all have the same\n"
        "key: the others get it by \"yoke invite\" and \"yoke join\".\n"
        "\n"
        "The key is /etc/yoke/site.psk, and /etc/yoke/site.json names it for all agents and tools "
        "of\n"
        "this host. With FILE only that file is written. Nothing that is there is overwritten.\n",
    .exit_statuses = "  0   done\n"
                     "  64  the command line is wrong\n"
                     "  70  internal fault, or standard output cannot be written\n"
                     "  73  a file is there already, or cannot be made\n"
                     "  77  a configuration is not safe from others\n"
                     "  78  a node of this host would change, or the interface is not here\n",
    .run = run_keygen,
};
