/* usbip_rig.h - the usbip consumer on a simulated host, which is a folder. A thread acts as a
 * kernel with four ports, and a script as the tool "usbip". tests/lab tests with real kernels. */
#pragma once

#include "driver_rig.h"
#include "drivers/usbip/places.h"
#include "drivers/usbip/usbip.h"

#define USBIP_MEDIA "{\"busids\":[\"1-1\"],\"host\":\"127.77.0.1\",\"port\":3240}"
#define USBIP_PAIR "{\"busids\":[\"1-1\",\"1-2\"],\"host\":\"127.77.0.1\",\"port\":3240}"

/* Creates the host with all ports free and the tool in mode "ok". */
void usbip_make_host(void);
/* The same in two steps, so that a test can fork between them: processor emulators cannot fork a
 * process with threads. */
void usbip_make_places(void);
void usbip_start_kernel(void);
/* Sets what the tool does: "ok"; "busy"; "unrecorded": imports and fails; "nothing": succeeds
 * without an import; "noise": prints a mebibyte and fails; "hang". */
void usbip_set_mode(const char *mode);
/* Sets the busids that the producer lists, separated by blanks. */
void usbip_set_list(const char *busids);
/* Returns the tool's command lines so far, one per line. */
const char *usbip_calls(void);
/* The state that the kernel prints for a port; and freeing a port, as the producer does when it
 * releases the device. */
unsigned usbip_port_state(unsigned port);
void usbip_drop(unsigned port);

/* The paths of the host; a test may change them before it opens the driver. */
extern struct yk_usbip_paths usbip_host;

/* Opens the driver on this host; its journal is the file "journal". */
void usbip_open(struct driver_rig *rig);
void usbip_close(struct driver_rig *rig);
/* Polls until `part` is in the log. */
void usbip_wait_log(struct driver_rig *rig, const char *part);
void usbip_expect_detail(const struct driver_rig *rig, const char *part);
/* Polls until `status` is reported; fails when it is not in time. */
void usbip_poll_until(struct driver_rig *rig, enum yk_report status);
