/* controller.h - tells whether this host can act as a USB device. */
#pragma once

#include <glob.h>
#include <stdbool.h>
#include <stddef.h>

static inline bool yk_gadget_has_controller(void)
{
    glob_t found = {0};
    bool has_one = glob("/sys/class/udc/*", 0, NULL, &found) == 0;

    globfree(&found);
    return has_one;
}
