/* yoke-add: the program that `yoke add` runs. */
#include <signal.h>
#include <string.h>

#include "base/descriptors.h"
#include "base/redact.h"
#include "command/verbs.h"
#include "setup/setup.h"

/* Moves URLs to the heap and erases the originals, which ps shows. */
static void hide_urls(int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        bool is_url = strstr(argv[i], "://") != NULL || yk_may_hold_password(argv[i]);
        char *copy = is_url ? strdup(argv[i]) : NULL;

        if (copy != NULL) {
            explicit_bzero(argv[i], strlen(copy));
            argv[i] = copy;
        }
    }
}

static int run(const struct yk_options *options)
{
    return options->csv != NULL ? yk_import(options) : yk_add(options);
}

int main(int argc, char **argv)
{
    struct yk_verb verb = yk_verb_add;

    hide_urls(argc, argv);
    verb.run = run;
    yk_descriptors_fill();
    yk_signals_unblock();
    signal(SIGPIPE, SIG_IGN); /* a closed pipe must not end it half way */
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
