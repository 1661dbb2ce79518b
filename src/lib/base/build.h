/* build.h - the version of the sources that this program was built from. */
#pragma once

#include <stdint.h>

/* The commit, followed by "-dirty" if the sources were changed; "unknown" if neither
 * git nor the file COMMIT gave one. Programs are linked with commit.o, which defines
 * both; tests do not need it. */
extern const char yk_build_commit[];
/* The time of that commit, or of the build if that was earlier, in Unix seconds; 0: unknown. A
 * clock that shows an earlier time is wrong. */
extern const int64_t yk_build_time;
