/* yoke-add: the program that `yoke add` runs. */
#include <signal.h>

#include "base/descriptors.h"
#include "command/verbs.h"
#include "setup/setup.h"

int main(int argc, char **argv)
{
    struct yk_verb verb = yk_verb_add;

    verb.run = yk_add;
    yk_descriptors_fill();
    yk_signals_unblock();
    signal(SIGPIPE, SIG_IGN); /* a closed pipe must not end it half way */
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
