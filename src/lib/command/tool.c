#include "command/tool.h"

#include <signal.h>
#include <string.h>

#include "base/descriptors.h"
#include "base/redact.h"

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

int yk_tool_main(const struct yk_verb *verb, int (*run)(const struct yk_options *), int argc,
                 char **argv)
{
    struct yk_verb runnable = *verb;

    hide_urls(argc, argv);
    runnable.run = run;
    yk_descriptors_fill();
    yk_signals_unblock();
    signal(SIGPIPE, SIG_IGN);
    return yk_verb_main(&runnable, argc - 1, argv + 1);
}
