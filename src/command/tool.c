#include "command/tool.h"

#include <signal.h>

#include "base/descriptors.h"

int yk_tool_main(const struct yk_verb *verb, int (*run)(const struct yk_options *), int argc,
                 char **argv)
{
    struct yk_verb runnable = *verb;

    runnable.run = run;
    yk_descriptors_fill();
    yk_signals_unblock();
    signal(SIGPIPE, SIG_IGN);
    return yk_verb_main(&runnable, argc - 1, argv + 1);
}
