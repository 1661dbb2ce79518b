/* tool.h - the start of a program that consists of one verb. */
#pragma once

#include "command/options.h"

/* Prepares descriptors and signals, and runs `verb` with `run`. A write to a closed pipe fails and
 * is reported, instead of ending the program half way. Returns the exit status. */
int yk_tool_main(const struct yk_verb *verb, int (*run)(const struct yk_options *), int argc,
                 char **argv);
