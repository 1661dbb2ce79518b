#include "drivers/usbip/missing.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include "base/file.h"

#define LINE_MAX_ 256

static bool is_there(const char *path)
{
    return access(path, F_OK) == 0;
}

void yk_usbip_missing_text(const struct yk_usbip_paths *paths, enum yk_role role, bool needs_tool,
                           void (*note)(const char *line))
{
    bool consumes = role == YK_ROLE_CONSUMER;
    const char *module = consumes ? "vhci-hcd" : "usbip-host";
    const char *folder = consumes ? paths->vhci : paths->host_driver;
    bool all = true;
    char line[LINE_MAX_];

    if (!is_there(folder)) {
        snprintf(line, sizeof line,
                 "usbip: missing: kernel module %s; run modprobe %s, and add it to "
                 "/etc/modules-load.d/yoke.conf",
                 module, module);
        note(line);
        all = false;
    }
    if (needs_tool && !yk_file_is_program(paths->tool)) {
        snprintf(line, sizeof line, "usbip: missing: program %s; run apt install usbip",
                 paths->tool);
        note(line);
        all = false;
    }
    if (geteuid() != 0) {
        note("usbip: missing: root privileges; run the agent as root");
        all = false;
    } else if (access(folder, W_OK) != 0 && errno == EROFS) {
        note("usbip: missing: a writable /sys; run the agent outside a container");
        all = false;
    }
    if (all) {
        note("usbip: kernel module and root privileges are available");
    }
}
