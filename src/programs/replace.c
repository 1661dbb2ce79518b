/* yoke-replace: the program that `yoke replace` runs. */
#include "command/tool.h"
#include "command/verbs.h"
#include "setup/setup.h"

int main(int argc, char **argv)
{
    return yk_tool_main(&yk_verb_replace, yk_replace, argc, argv);
}
