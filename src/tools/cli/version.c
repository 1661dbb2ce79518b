/* version: prints the versions of yoke and its libraries and, when a key is given, the key's
 * fingerprint to compare. */
#include <dlfcn.h>
#include <jansson.h>
#include <openssl/crypto.h>
#include <stdio.h>
#include <string.h>

#include "base/build.h"
#include "cli/writer.h"
#include "command/access.h"
#include "command/print.h"
#include "command/verbs.h"

/* Reads the fingerprint of the key that the command line names; "": it names none. */
static bool read_fingerprint(const struct yk_options *options, char out[YK_FINGERPRINT_SIZE],
                             struct yk_refusal *why)
{
    struct yk_access access;
    bool good;

    out[0] = '\0';
    if (options->config == NULL && options->psk_file == NULL) {
        return true;
    }
    good = yk_access_read(&access, options, why);
    if (good) {
        memcpy(out, access.auth.key.fingerprint, YK_FINGERPRINT_SIZE);
    }
    yk_auth_fini(&access.auth);
    return good;
}

/* Returns the version of libuv, which only the agent uses. The tools are not linked with it:
 * loading it would be a twentieth of the time that `yoke pair` takes. */
static const char *agents_libuv(void)
{
    void *library = dlopen("libuv.so.1", RTLD_NOW);
    const char *(*ask)(void) = NULL;

    if (library != NULL) {
        *(void **)&ask = dlsym(library, "uv_version_string");
    }
    return ask != NULL ? ask() : "missing";
}

static int run_version(const struct yk_options *options)
{
    char key[YK_FINGERPRINT_SIZE];
    const struct yk_part parts[] = {
        {"yoke", YK_VERSION},
        {"commit", yk_build_commit},
        {"libuv", agents_libuv()},
        {"jansson", jansson_version_str()},
        {"libcrypto", OpenSSL_version(OPENSSL_VERSION_STRING)},
        {"key", key},
    };
    struct yk_refusal why;

    if (!read_fingerprint(options, key, &why)) {
        yk_print_error("%s", why.text);
        return (int)why.exit;
    }
    yk_writer(options->json)->version(stdout, parts, sizeof parts / sizeof parts[0]);
    return YK_EXIT_OK;
}

const struct yk_verb yk_verb_version = {
    .name = "version",
    .words = "",
    .takes = YK_TAKES_JSON | YK_TAKES_SITE,
    .summary = "show versions and the key fingerprint",
    .about = "Prints the version of yoke, the commit it was built from, and the versions of\n"
             "its libraries. With --config or --psk-file, also prints the key fingerprint for\n"
             "comparison with other hosts.\n",
    .exit_statuses = "  0   success\n"
                     "  64  invalid command line\n"
                     "  70  cannot write to standard output\n"
                     "  77  the key file has unsafe permissions or ownership\n"
                     "  78  invalid configuration or key\n",
    .run = run_version,
};
