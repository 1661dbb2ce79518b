/* yoke-scan: the program that `yoke scan` runs. */
#include <signal.h>

#include "base/descriptors.h"
#include "command/verbs.h"
#include "setup/setup.h"

int main(int argc, char **argv)
{
    struct yk_verb verb = yk_verb_scan;

    verb.run = yk_scan;
    yk_descriptors_fill();
    yk_signals_unblock();
    signal(SIGPIPE, SIG_IGN); /* a write to a closed pipe then fails and is reported */
    return yk_verb_main(&verb, argc - 1, argv + 1);
}
