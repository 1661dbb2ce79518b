/* yoke-scan: the program that `yoke scan` runs. */
#include "command/tool.h"
#include "command/verbs.h"
#include "setup/setup.h"

int main(int argc, char **argv)
{
    return yk_tool_main(&yk_verb_scan, yk_scan, argc, argv);
}
