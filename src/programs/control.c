/* yoke-control: the program that `yoke control` runs. */
#include <openssl/crypto.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "base/build.h"
#include "base/descriptors.h"
#include "base/file.h"
#include "base/owner.h"
#include "cli/control/client.h"
#include "command/print.h"
#include "command/verbs.h"
#include "config/guard.h"
#include "control/authority.h"
#include "control/core/control.h"
#include "control/core/model/values.h"
#include "control/database/store.h"
#include "control/local.h"
#include "control/loop.h"
#include "control/restore/on_host.h"
#include "control/restore/restore.h"
#include "control/start/start.h"
#include "control/web.h"
#include "service/log.h"

/* The HTTP server uses a quarter of them. The service has them already. */
static void allow_descriptors(void)
{
    const rlim_t wanted = 4 * YK_SERVER_CONNECTIONS;
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur < wanted) {
        limit.rlim_cur = limit.rlim_max < wanted ? limit.rlim_max : wanted;
        setrlimit(RLIMIT_NOFILE, &limit);
    }
}

static void warn(const char *line)
{
    char text[YK_REFUSAL_MAX] = "";

    yk_append(text, sizeof text, "", "%s", line);
    yk_control_config_name_originals(text);
    yk_print_error("%s", text);
}

static bool serve(const struct yk_control_config *config, struct yk_refusal *why)
{
    struct yk_auth *auth = yk_guard_allocate(sizeof *auth);
    bool good;

    if (auth == NULL) {
        return yk_refuse(why, YK_EXIT_INTERNAL, "cannot load the site key: out of memory");
    }
    if (!yk_web_config_check(&config->web, why) ||
        !yk_config_load_keys(&config->shared, auth, warn, why)) {
        return false;
    }
    yk_log_init(YK_LOG_INFO);
    if (!auth->key.set) {
        yk_log(YK_LOG_WARNING, YK_CONTROL_OPEN);
    }
    /* The service has this folder already. */
    if (strcmp(config->database, YK_DATABASE_USUAL) == 0 && mkdir(YK_DATABASE_FOLDER, 0700) == 0) {
        yk_owner_give(YK_DATABASE_FOLDER);
    }
    allow_descriptors();
    good = yk_control_run(config, auth, why);
    yk_auth_fini(auth);
    return good;
}

static int print_link(const struct yk_options *options)
{
    int status;
    json_t *answer = yk_client_call(options, "POST", "/link", json_object(), &status);
    const char *link = yk_text_of(answer, "link");
    char tunnel[YK_REFUSAL_MAX];

    if (link != NULL) {
        yk_print(stdout, "%s", link);
        yk_print(stdout, "single-use admin sign-in link, valid for one hour");
        if (yk_web_tunnel(tunnel, link)) {
            yk_print(stdout, "%s", tunnel);
        }
    }
    json_decref(answer);
    return status;
}

/* A running server knows how this host's clock compares with the nodes'. */
static bool make_certificate(struct yk_ca_files *ca, const struct yk_options *options,
                             struct yk_refusal *why)
{
    static struct yk_certificate made; /* too large for the stack */

    if (options->renew_certificate && !yk_certificate_is_due(ca)) {
        puts("No built-in certificate is due for renewal.");
        return true;
    }

    json_t *state = yk_client_ask("GET", "/state", NULL, why);
    json_int_t ahead_ms = yk_integer_of(json_object_get(state, "site"), "clock_ahead_ms");

    json_decref(state);
    if (!yk_certificate_check_clock(yk_build_time, ahead_ms, why) ||
        !(options->renew_certificate ? yk_certificate_renew(ca, options->keep_authority, why)
          : options->new_authority   ? yk_certificate_replace_authority(ca, why)
                                     : yk_certificate_make(ca, why)) ||
        !yk_certificate_load(&made, ca->config, why)) {
        return false;
    }
    if (!options->keep_authority) {
        puts("If you changed the configuration, run: systemctl restart yoke-control");
        yk_authority_print_steps(ca->config, &made);
    }
    return true;
}

static bool change_certificate(const struct yk_web_config *web, const struct yk_options *options,
                               struct yk_refusal *why)
{
    struct yk_ca_files ca;

    yk_ca_read(&ca, web);

    bool good = make_certificate(&ca, options, why);

    yk_ca_free(&ca);
    return good;
}

static bool act(const struct yk_control_config *config, const struct yk_options *options,
                struct yk_refusal *why)
{
    if (options->backup != NULL) {
        return yk_store_back_up(config->database, options->backup, why);
    }
    if (options->restore_from != NULL) {
        return yk_local_keep_stopped(why) &&
               yk_restore_on_host(config->database, options->restore_from, options->old_accounts,
                                  why);
    }
    if (options->make_certificate || options->renew_certificate || options->new_authority) {
        return change_certificate(&config->web, options, why);
    }
    return serve(config, why);
}

static int run(const struct yk_options *options)
{
    static struct yk_control_config config; /* too large for the stack */
    struct yk_refusal why;
    int makes = options->make_certificate + options->renew_certificate + options->new_authority;
    bool good;

    if ((options->backup != NULL) + (options->restore_from != NULL) + options->link + makes +
                options->starts + options->restores >
            1 ||
        (options->old_accounts && options->restore_from == NULL) ||
        (options->keep_authority && !options->renew_certificate) ||
        (options->starts ? options->config != NULL : options->web_listen != NULL)) {
        return yk_client_usage("no options, --start [--listen ADDR:PORT], --backup FILE, "
                               "--restore-from FILE [--old-accounts], --link, --make-certificate, "
                               "--renew-certificate [--keep-authority], --new-authority");
    }
    if (options->restores) {
        yk_restore_serve(stdin, stdout);
        return YK_EXIT_OK;
    }
    if (options->link) {
        return print_link(options);
    }
    good = options->starts ? yk_control_start(options->web_listen, yk_build_time, &why)
                           : yk_control_config_load(&config, options->config, &why) &&
                                 act(&config, options, &why);
    json_decref(config.document);
    if (!good) {
        warn(why.text);
    }
    return good ? YK_EXIT_OK : (int)why.exit;
}

int main(int argc, char **argv)
{
    struct yk_verb verb = yk_verb_control;

    verb.run = run;
    yk_descriptors_fill();
    yk_signals_unblock();
    signal(SIGPIPE, SIG_IGN);
    OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL); /* a box's thread may still use it at exit */
    umask(0077);
    json_set_alloc_funcs(yk_allocate,
                         free); /* half a record could be an account without its rooms */
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
