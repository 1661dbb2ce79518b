/* yoke-relay: the program that `yoke relay` runs. */
#include "relay/relay.h"

#include <signal.h>
#include <sys/resource.h>

#include "base/descriptors.h"
#include "command/print.h"
#include "command/verbs.h"

#define DATA_MAX (48 << 20)

/* libmosquitto allocates whatever length a packet claims, up to 256 MB. If a broker ignores the
 * size limit that the relay requests, that allocation fails and ends the connection. */
static void limit_memory(void)
{
#ifndef __SANITIZE_ADDRESS__
    struct rlimit limit;

    if (getrlimit(RLIMIT_DATA, &limit) == 0 && limit.rlim_cur > DATA_MAX) {
        limit.rlim_cur = DATA_MAX;
        setrlimit(RLIMIT_DATA, &limit);
    }
#endif
}

static int run(const struct yk_options *options)
{
    const char *path = options->config != NULL ? options->config : YK_RELAY_FILE;
    struct yk_refusal why;

    limit_memory();
    if (options->check ? yk_relay_check(path, &why) : yk_relay_serve(path, &why)) {
        return YK_EXIT_OK;
    }
    fflush(stdout);
    yk_print_error("%s", why.text);
    return (int)why.exit;
}

int main(int argc, char **argv)
{
    struct yk_verb verb = yk_verb_relay;

    verb.run = run;
    yk_descriptors_fill();
    yk_signals_unblock();
    signal(SIGPIPE, SIG_IGN);
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
