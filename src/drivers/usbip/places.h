/* places.h - the paths of the kernel's files, the tool's files and the lock that all agents of a
 * host share. Tests replace them. */
#pragma once

struct yk_usbip_paths {
    const char *vhci;        /* folder of the consumer's virtual controllers */
    const char *vhci_module; /* folder of their module; missing when it is built into the kernel */
    const char *devices;     /* has a folder for each USB device of this host */
    const char *host_driver; /* folder of the producer's driver */
    const char *records;     /* folder of the records that `usbip attach` writes */
    const char *boot_id;     /* file with an id that changes at each boot */
    const char *tcp;         /* the kernel's list of TCP sockets; with a 6 after it: of IPv6 */
    const char *sys;         /* mount point of sysfs, for block devices and network interfaces */
    const char *proc;        /* mount point of procfs, for mounts and swap */
    const char *dev;         /* folder of the device nodes */
    const char *lock;        /* locked while a tool runs; the same for all agents of the host */
    const char *tool;        /* usbip; searched in PATH when it has no slash */
    const char *daemon;      /* usbipd; searched in PATH when it has no slash */
};

extern const struct yk_usbip_paths *yk_usbip_paths;
