/* isolate.h - the first step of a forked child that must not reach what its parent has open. */
#pragma once

#include <sys/types.h>

#define YK_CHILD_CHANNEL 3

/* Moves `channel` to YK_CHILD_CHANNEL, and drops all other descriptors. The process then dies with
 * `parent`, dumps no core, and can allocate `memory_max` bytes. Exits on an error. */
void yk_child_isolate(pid_t parent, int channel, size_t memory_max);
