#include "drivers/usbip/port/disk_care.h"

#include <errno.h>
#include <fcntl.h>
#include <scsi/sg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/sysfs.h"
#include "drivers/usbip/port/errand.h"

static constexpr unsigned TIMEOUT_S = 1000; /* longer than a connection survives in silence */
static constexpr size_t SECTOR_MAX = 4096;

struct care {
    const char *busid;
    const struct yk_usbip_blocks *blocks;
    struct yk_usbip_disk_state before, now;
    const struct yk_usbip_paths *paths;
};

/* A partition has no such counter. */
static uint64_t count_timeouts(const char *name, const struct yk_usbip_paths *paths)
{
    char text[32];

    (void)yk_sysfs_line(text, sizeof text, "%s/class/block/%s/device/iotmo_cnt", paths->sys, name);
    return strtoull(text, nullptr, 16);
}

struct yk_usbip_disk_state yk_usbip_disk_state(const struct yk_usbip_blocks *blocks,
                                               enum yk_usbip_disk_use use,
                                               const struct yk_usbip_paths *paths)
{
    struct yk_usbip_disk_state state = {.count = blocks->own_count, .use = use};

    for (size_t i = 0; i < blocks->own_count; i++) {
        state.timeouts += count_timeouts(blocks->items[i].name, paths);
    }
    return state;
}

bool yk_usbip_disk_state_equal(struct yk_usbip_disk_state a, struct yk_usbip_disk_state b)
{
    return a.count == b.count && a.timeouts == b.timeouts && a.use == b.use;
}

/* Linux takes a removable disk that does not answer for an empty card reader, and reads nothing. A
 * real one answers TEST UNIT READY, if only to say that it is empty. */
static bool is_mute(int fd)
{
    unsigned char test_unit_ready[6] = {};
    sg_io_hdr_t request = {.interface_id = 'S',
                           .dxfer_direction = SG_DXFER_NONE,
                           .cmd_len = sizeof test_unit_ready,
                           .cmdp = test_unit_ready,
                           .timeout = TIMEOUT_S * 1000};

    return ioctl(fd, SG_IO, &request) == 0 && request.host_status != 0;
}

/* ENXIO is a disk that SCSI has set offline. */
static bool has_failed(const char *name, const struct yk_usbip_paths *paths)
{
    alignas(SECTOR_MAX) char sector[SECTOR_MAX];
    char path[PATH_MAX];

    snprintf(path, sizeof path, "%s/%s", paths->dev, name);

    int fd = open(path, O_RDONLY | O_DIRECT | O_NONBLOCK);

    if (fd < 0 || read(fd, sector, sizeof sector) < 0) {
        return errno == EIO || errno == ENXIO;
    }
    return is_mute(fd);
}

static bool may_have_lost_files(const struct care *care, const char *name)
{
    char removable[8];

    (void)yk_sysfs_line(removable, sizeof removable, "%s/class/block/%s/removable",
                        care->paths->sys, name);
    return removable[0] == '1' && care->before.use == YK_USBIP_DISK_WRITABLE &&
           care->now.timeouts > care->before.timeouts;
}

/* The quirk's file takes the device's lock, which a reset holds. */
static struct yk_usbip_finding run(const void *context)
{
    const struct care *care = context;
    struct yk_usbip_finding finding = {};
    char timeout[16];

    snprintf(timeout, sizeof timeout, "%u", TIMEOUT_S);
    (void)yk_sysfs_write("1", "%s/%s/avoid_reset_quirk", care->paths->devices, care->busid);
    for (size_t i = 0; i < care->blocks->own_count; i++) {
        const char *name = care->blocks->items[i].name;

        (void)yk_sysfs_write(timeout, "%s/class/block/%s/device/timeout", care->paths->sys, name);
        (void)yk_sysfs_write(care->now.use == YK_USBIP_DISK_UNMOUNTED ? "-1" : "0",
                             "%s/class/block/%s/events_poll_msecs", care->paths->sys,
                             name); /* -1 is the host's default */
        /* The read comes first: it waits for the network, so the flush can save what is left. */
        if (count_timeouts(name, care->paths) > 0 &&
            (has_failed(name, care->paths) || may_have_lost_files(care, name))) {
            finding.error = EIO;
        }
    }
    return finding;
}

int yk_usbip_disk_care_start(const char *busid, const struct yk_usbip_blocks *blocks,
                             struct yk_usbip_disk_state before, struct yk_usbip_disk_state now,
                             const struct yk_usbip_paths *paths)
{
    return yk_usbip_errand_start(run, &(struct care){busid, blocks, before, now, paths});
}
