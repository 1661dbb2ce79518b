/* yoke-add: the program that `yoke add` runs. */
#include "command/tool.h"
#include "command/verbs.h"
#include "setup/setup.h"

static int run(const struct yk_options *options)
{
    return options->csv != NULL ? yk_import(options) : yk_add(options);
}

int main(int argc, char **argv)
{
    return yk_tool_main(&yk_verb_add, run, argc, argv);
}
