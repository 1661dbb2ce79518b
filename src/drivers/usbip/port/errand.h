/* errand.h - runs a function that may block in the kernel in a process of its own. A thread that
 * waits for a device would prevent the agent from exiting. */
#pragma once

#include <stdbool.h>

/* Calls `run` in a new process that has none of our descriptors. `run` returns 0 or an errno.
 * Returns the errand, which is a descriptor, or -1 and errno. Closing it abandons the process. */
int yk_usbip_errand_start(int (*run)(const void *context), const void *context);

/* Never blocks. When the errand has ended, closes it, sets it to -1, stores the result in `error`
 * and returns true. */
bool yk_usbip_errand_collect(int *errand, int *error);
