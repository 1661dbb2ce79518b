/* yoke-control: the program that `yoke control` runs. */
#include <locale.h>
#include <signal.h>
#include <stdlib.h>

#include "base/descriptors.h"
#include "base/file.h"
#include "base/owner.h"
#include "cli/access.h"
#include "cli/print.h"
#include "cli/verbs.h"
#include "control/core/control.h"
#include "control/core/values.h"
#include "control/loop.h"
#include "control/store.h"
#include "shell/guard.h"
#include "shell/log.h"

static bool serve(const struct yk_control_config *config, struct yk_refusal *why)
{
    struct yk_auth *auth = yk_guard_allocate(sizeof *auth);
    bool good;

    if (auth == NULL) {
        return yk_refuse(why, YK_EXIT_INTERNAL, "no memory for the key; free some");
    }
    if (!yk_config_load_keys(&config->shared, auth, yk_access_warn, why)) {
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
    good = yk_control_run(config, auth, why);
    yk_auth_fini(auth);
    return good;
}

static int run(const struct yk_options *options)
{
    static struct yk_control_config config; /* too large for the stack */
    struct yk_refusal why;
    bool good = yk_control_config_load(&config, options->config, &why) &&
                (options->backup != NULL ? yk_store_back_up(config.database, options->backup, &why)
                                         : serve(&config, &why));

    json_decref(config.document);
    if (!good) {
        yk_print_error("%s", why.text);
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
    umask(0077);
    setlocale(LC_CTYPE, "C.UTF-8"); /* names match in either case, in any script */
    json_set_alloc_funcs(yk_allocate,
                         free); /* half a record could be an account without its rooms */
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
