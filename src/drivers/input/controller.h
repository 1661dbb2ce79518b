/* controller.h - tells whether this host can act as a USB device. */
#pragma once

#include <glob.h>
#include <stdbool.h>
#include <stddef.h>

static inline size_t yk_gadget_controller_count(void)
{
    glob_t found = {0};
    size_t count = glob("/sys/class/udc/*", 0, NULL, &found) == 0 ? found.gl_pathc : 0;

    globfree(&found);
    return count;
}

static inline bool yk_gadget_has_controller(void)
{
    return yk_gadget_controller_count() > 0;
}
