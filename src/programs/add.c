/* yoke-add: the program that `yoke add` runs. */
#include <string.h>

#include "base/redact.h"
#include "command/tool.h"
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
    hide_urls(argc, argv);
    return yk_tool_main(&yk_verb_add, run, argc, argv);
}
