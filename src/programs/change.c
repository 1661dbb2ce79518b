/* yoke-change: the program that `yoke change` runs. */
#include "command/tool.h"
#include "command/verbs.h"
#include "setup/setup.h"

int main(int argc, char **argv)
{
    return yk_tool_main(&yk_verb_change, yk_change, argc, argv);
}
