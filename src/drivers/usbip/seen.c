#include "drivers/usbip/seen.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/file.h"

#define PAGE_MAX 8192         /* bytes of a file in sysfs; the kernel prints at most one page */
#define STATUS_FILES_MAX 128  /* the most controllers that a kernel can have */
#define RECORDS_SCAN_MAX 8192 /* the most entries read from the folder of records */
#define NS_PER_S UINT64_C(1000000000)

/* The state of a scan. */
struct scan {
    struct yk_usbip_seen *seen;
    const struct yk_usbip_paths *paths;
    unsigned lines; /* ports read from the status files so far */
};

__attribute__((format(printf, 2, 3))) static bool be_unclear(struct yk_usbip_seen *seen,
                                                             const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(seen->cause, sizeof seen->cause, format, arguments);
    va_end(arguments);
    seen->readiness = YK_USBIP_UNCLEAR;
    return false;
}

/* Reads the whole file "FOLDER/NAME"; false with errno and `cause`. */
static bool read_in(const char *folder, const char *name, char *out, size_t capacity, size_t *size,
                    struct stat *facts, char cause[YK_CAUSE_MAX])
{
    char path[PATH_MAX];

    if (snprintf(path, sizeof path, "%s/%s", folder, name) >= (int)sizeof path) {
        snprintf(cause, YK_CAUSE_MAX, "exceeds the path length limit");
        errno = ENAMETOOLONG;
        return false;
    }
    return yk_file_read(path, false, (uint8_t *)out, capacity, size, facts, cause);
}

static bool read_number(const char *folder, const char *name, unsigned *value,
                        char cause[YK_CAUSE_MAX])
{
    char text[32] = "", end;
    struct stat facts;
    size_t size;

    if (!read_in(folder, name, text, sizeof text - 1, &size, &facts, cause)) {
        return false;
    }
    if (sscanf(text, "%9u%c", value, &end) != 2 || end != '\n') {
        snprintf(cause, YK_CAUSE_MAX, "does not contain a number");
        errno = EINVAL;
        return false;
    }
    return true;
}

/* ---- ports */

/* Returns the port's element in the list, which is created if needed; NULL when the list is
 * full. */
static struct yk_usbip_port *get_port(struct yk_usbip_seen *seen, unsigned number)
{
    size_t at = seen->count;

    while (at > 0 && seen->ports[at - 1].status.number > number) {
        at--;
    }
    if (at > 0 && seen->ports[at - 1].status.number == number) {
        return &seen->ports[at - 1];
    }
    if (seen->count == YK_USBIP_PORTS_MAX) {
        be_unclear(seen, "more than %d ports are in use or have records; detach some",
                   YK_USBIP_PORTS_MAX);
        return NULL;
    }
    memmove(&seen->ports[at + 1], &seen->ports[at], (seen->count - at) * sizeof seen->ports[0]);
    memset(&seen->ports[at], 0, sizeof seen->ports[at]);
    seen->ports[at].status.number = number;
    seen->ports[at].status.state = YK_USBIP_FREE;
    seen->count++;
    return &seen->ports[at];
}

static bool has_text(const char *folder, const char *name, const char *expected)
{
    char text[32], cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;

    return read_in(folder, name, text, sizeof text, &size, &facts, cause) &&
           yk_slice_equal((struct yk_slice){(const uint8_t *)text, size}, yk_slice_of(expected));
}

/* A device has a folder such as "3-1:1.0" for each interface. */
static bool has_hid_interface(const char *folder)
{
    DIR *directory = opendir(folder);
    const struct dirent *entry;
    bool found = false;

    if (directory == NULL) {
        return false;
    }
    while (!found && (entry = readdir(directory)) != NULL) {
        char name[NAME_MAX + sizeof "/bInterfaceClass"];

        snprintf(name, sizeof name, "%s/bInterfaceClass", entry->d_name);
        found = strchr(entry->d_name, ':') != NULL && has_text(folder, name, "03\n");
    }
    closedir(directory);
    return found;
}

static void find_device(struct scan *scan, struct yk_usbip_port *port)
{
    char folder[PATH_MAX], cause[YK_CAUSE_MAX];
    unsigned devnum;

    if (port->status.state != YK_USBIP_IN_USE || port->status.local[0] == 0 ||
        snprintf(folder, sizeof folder, "%s/%s", scan->paths->devices, port->status.local) >=
            (int)sizeof folder) {
        return;
    }
    if (read_number(folder, "devnum", &devnum, cause)) {
        port->devnum = devnum;
        port->has_hid = has_hid_interface(folder);
        port->may_suspend = has_text(folder, "power/control", "auto\n");
    }
}

static bool handle_status(void *owner, const struct yk_usbip_status *status)
{
    struct scan *scan = owner;
    struct yk_usbip_port *port;

    scan->lines++;
    if (status->number > YK_USBIP_NUMBER_MAX) {
        return false;
    }
    if (status->state == YK_USBIP_FREE) {
        return true;
    }
    port = get_port(scan->seen, status->number);
    if (port == NULL) {
        return false;
    }
    port->status = *status;
    find_device(scan, port);
    return true;
}

static bool read_controller(struct scan *scan, unsigned controller)
{
    struct yk_usbip_seen *seen = scan->seen;
    char name[32] = "status", text[PAGE_MAX], cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size, wrong;

    if (controller > 0) {
        snprintf(name, sizeof name, "status.%u", controller);
    }
    if (!read_in(scan->paths->vhci, name, text, sizeof text, &size, &facts, cause)) {
        return be_unclear(seen, "%s/%s %s; reload vhci-hcd", scan->paths->vhci, name, cause);
    }
    wrong =
        yk_usbip_status_parse((struct yk_slice){(const uint8_t *)text, size}, scan, handle_status);
    if (wrong > 0 && seen->readiness != YK_USBIP_UNCLEAR) {
        be_unclear(seen, "%s/%s: cannot parse line %zu; report this with your kernel version",
                   scan->paths->vhci, name, wrong);
    }
    return wrong == 0;
}

static bool may_write(const char *folder, const char *name)
{
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/%s", folder, name);
    return faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) == 0;
}

/* The tool creates the folder when it is missing. */
static bool may_record(const char *folder)
{
    char above[PATH_MAX];

    if (faccessat(AT_FDCWD, folder, W_OK, AT_EACCESS) == 0) {
        return true;
    }
    return errno == ENOENT && yk_file_directory(folder, above, sizeof above) &&
           faccessat(AT_FDCWD, above, W_OK, AT_EACCESS) == 0;
}

/* True while the module is being loaded. Its files exist before its data: reading "status" then
 * crashes the reader inside the kernel, with a lock held (seen with 6.1.194). */
static bool is_half_loaded(const struct yk_usbip_paths *paths)
{
    char text[32], cause[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;

    return read_in(paths->vhci_module, "initstate", text, sizeof text, &size, &facts, cause) &&
           !yk_slice_equal((struct yk_slice){(const uint8_t *)text, size}, yk_slice_of("live\n"));
}

static bool read_controllers(struct scan *scan)
{
    struct yk_usbip_seen *seen = scan->seen;
    char cause[YK_CAUSE_MAX];
    bool half_loaded = is_half_loaded(scan->paths);
    unsigned ports;

    if (half_loaded || !read_number(scan->paths->vhci, "nports", &ports, cause)) {
        if (half_loaded || errno == ENOENT) {
            seen->readiness = YK_USBIP_ABSENT;
            snprintf(seen->cause, sizeof seen->cause,
                     "the kernel module vhci-hcd is not loaded; run \"modprobe vhci-hcd\", and add "
                     "it to /etc/modules-load.d to load it at boot");
            return false;
        }
        return be_unclear(seen, "%s/nports %s; reload vhci-hcd", scan->paths->vhci, cause);
    }
    seen->may_attach = may_write(scan->paths->vhci, "attach");
    seen->may_record = may_record(scan->paths->records);
    for (unsigned i = 0; i < STATUS_FILES_MAX && scan->lines < ports; i++) {
        unsigned before = scan->lines;

        if (!read_controller(scan, i)) {
            return false;
        }
        if (scan->lines == before) {
            break;
        }
    }
    return scan->lines == ports ||
           be_unclear(seen,
                      "%s: %u ports are listed, expected %u; report this with your kernel version",
                      scan->paths->vhci, scan->lines, ports);
}

/* ---- records */

/* Accepts "port15", but not "port015". */
static bool parse_record_name(const char *name, unsigned *number)
{
    char again[16];

    if (sscanf(name, "port%9u", number) != 1 || *number > YK_USBIP_NUMBER_MAX) {
        return false;
    }
    snprintf(again, sizeof again, "port%u", *number);
    return strcmp(name, again) == 0;
}

/* A record that disappears while it is read counts as missing. */
static bool read_record(struct scan *scan, const char *name, unsigned number)
{
    char text[YK_USBIP_RECORD_MAX + 1], cause[YK_CAUSE_MAX];
    struct yk_usbip_port *port;
    struct stat facts;
    size_t size = 0;
    bool whole;

    whole = read_in(scan->paths->records, name, text, sizeof text, &size, &facts, cause);
    if (!whole && errno != EINVAL) {
        return errno == ENOENT ||
               be_unclear(scan->seen, "%s/%s %s; run as root", scan->paths->records, name, cause);
    }
    port = get_port(scan->seen, number);
    if (port == NULL) {
        return false;
    }
    if (whole) {
        port->stamp = yk_usbip_stamp_of(&facts);
        port->has_target =
            yk_usbip_record_parse(&port->target, (struct yk_slice){(const uint8_t *)text, size});
    }
    return true;
}

static bool read_records(struct scan *scan)
{
    const char *folder = scan->paths->records;
    DIR *directory = opendir(folder);
    unsigned number, looked = 0;
    bool ok = true;

    if (directory == NULL) {
        if (errno == ENOENT) {
            return true;
        }
        return be_unclear(scan->seen,
                          errno == ENOTDIR
                              ? "%s: %s; remove that file: usbip needs a directory there"
                              : "%s: %s; run as root",
                          folder, strerror(errno));
    }
    for (struct dirent *entry = readdir(directory); entry != NULL && ok;
         entry = readdir(directory)) {
        ok = ++looked <= RECORDS_SCAN_MAX ||
             be_unclear(scan->seen,
                        "%s: more than %d entries; remove files that are not usbip records", folder,
                        RECORDS_SCAN_MAX);
        if (ok && parse_record_name(entry->d_name, &number)) {
            ok = read_record(scan, entry->d_name, number);
        }
    }
    closedir(directory);
    return ok;
}

void yk_usbip_scan(struct yk_usbip_seen *seen, const struct yk_usbip_paths *paths)
{
    struct scan scan = {.seen = seen, .paths = paths};

    seen->readiness = YK_USBIP_CLEAR;
    seen->cause[0] = 0;
    seen->may_attach = seen->may_record = false;
    seen->count = 0;
    /* Records first: an import made between the two reads then appears as a port without a
     * record, not as a record of a free port. */
    if (!read_records(&scan) || !read_controllers(&scan)) {
        seen->count = 0;
    }
}

const struct yk_usbip_port *yk_usbip_seen_port(const struct yk_usbip_seen *seen, unsigned number)
{
    for (size_t i = 0; i < seen->count; i++) {
        if (seen->ports[i].status.number == number) {
            return &seen->ports[i];
        }
    }
    return NULL;
}

/* A file can have any time. Times are only compared, so very large ones may wrap to fit the
 * journal. */
struct yk_usbip_stamp yk_usbip_stamp_of(const struct stat *record)
{
    uint64_t mtime_ns =
        (uint64_t)record->st_mtim.tv_sec * NS_PER_S + (uint64_t)record->st_mtim.tv_nsec;

    return (struct yk_usbip_stamp){record->st_ino, (int64_t)(mtime_ns & INT64_MAX)};
}

bool yk_usbip_stamp_equal(const struct yk_usbip_stamp *a, const struct yk_usbip_stamp *b)
{
    return a->inode == b->inode && a->mtime_ns == b->mtime_ns;
}

bool yk_usbip_boot_id(char out[YK_USBIP_BOOT_ID_MAX + 1], const struct yk_usbip_paths *paths,
                      char cause[YK_USBIP_CAUSE_MAX])
{
    char text[YK_USBIP_BOOT_ID_MAX + 2], why[YK_CAUSE_MAX];
    struct stat facts;
    size_t size;

    if (!yk_file_read(paths->boot_id, true, (uint8_t *)text, sizeof text, &size, &facts, why)) {
        snprintf(cause, YK_USBIP_CAUSE_MAX, "%s %s; mount /proc", paths->boot_id, why);
        return false;
    }
    if (size != YK_USBIP_BOOT_ID_MAX + 1 || memchr(text, 0, size) != NULL) {
        snprintf(cause, YK_USBIP_CAUSE_MAX, "%s does not contain a boot ID; mount /proc",
                 paths->boot_id);
        return false;
    }
    memcpy(out, text, YK_USBIP_BOOT_ID_MAX);
    out[YK_USBIP_BOOT_ID_MAX] = 0;
    return true;
}
