/* Defaults for programs that are linked without commit.o. With it, the linker
 * does not need this file. */
#include "base/build.h"

__attribute__((weak)) const char yk_build_commit[] = "unknown";
__attribute__((weak)) const int64_t yk_build_time = 0;
