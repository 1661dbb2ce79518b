/* errand.h - runs a function that may block in the kernel in a process of its own. A thread that
 * waits for a device would prevent the agent from exiting. */
#pragma once

#include <stdbool.h>

#define YK_USBIP_MOUNT_TEXT_MAX 96

struct yk_usbip_finding {
    int error;              /* 0 or an errno */
    bool is_made_read_only; /* a flush has succeeded, and left a file system read-only */
    char in_use[YK_USBIP_MOUNT_TEXT_MAX]; /* with EBUSY: the mount point or device, escaped */
};

/* Calls `run` in a new process that has none of our descriptors. Returns the errand, which is a
 * descriptor, or -1 and errno. Closing it cancels and abandons the process. */
int yk_usbip_errand_start(struct yk_usbip_finding (*run)(const void *context), const void *context);

/* Asks the errand to change nothing more. It must still be collected. */
void yk_usbip_errand_cancel(int errand);
/* For `run`. It is also true when the agent has ended. */
bool yk_usbip_errand_is_cancelled(void);

/* Never blocks. When the errand has ended, closes it, sets it to -1, stores what `run` has returned
 * and returns true. */
bool yk_usbip_errand_collect(int *errand, struct yk_usbip_finding *finding);
