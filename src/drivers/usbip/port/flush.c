#include "drivers/usbip/port/flush.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/fs.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/escape.h"
#include "drivers/usbip/mounts.h"
#include "drivers/usbip/port/errand.h"

struct flush {
    const struct yk_usbip_paths *paths;
    struct yk_usbip_blocks blocks;
};

struct progress {
    int error;       /* the first one */
    bool has_hidden; /* a mount point could not be opened */
};

static void note_result(struct progress *progress, int result)
{
    if (result < 0 && progress->error == 0) {
        progress->error = errno;
    }
}

static void flush_mount(void *owner, const struct yk_usbip_mount *mount)
{
    struct progress *progress = owner;
    int fd = mount->is_hidden ? -1 : open(mount->path, O_RDONLY | O_NONBLOCK);

    if (fd < 0) {
        progress->has_hidden = true;
        return;
    }
    note_result(progress, syncfs(fd));
    close(fd);
}

static void flush_block(struct progress *progress, const char *folder, const char *name)
{
    char path[PATH_MAX];
    int fd;

    snprintf(path, sizeof path, "%s/%s", folder, name);
    fd = open(path, O_RDONLY);
    if (fd < 0) {
        note_result(progress, errno == ENOMEDIUM ? 0 : fd); /* an empty card reader has no data */
        return;
    }
    /* This also reaches a file system that is mounted only in a container. */
    (void)ioctl(fd, BLKFLSBUF, 0);
    note_result(progress, fsync(fd));
    close(fd);
}

static int run(const void *context)
{
    const struct flush *flush = context;
    struct progress progress = {0};

    yk_usbip_mounts_each(&flush->blocks, flush->paths, &progress, flush_mount);
    if (progress.has_hidden || flush->blocks.is_incomplete) {
        sync();
    }
    /* Backwards, so that stacked devices come before the disks below them. */
    for (size_t i = flush->blocks.count; i > 0; i--) {
        flush_block(&progress, flush->paths->dev, flush->blocks.items[i - 1].name);
    }
    return progress.error;
}

static void name_mount(void *owner, const struct yk_usbip_mount *mount)
{
    char *text = owner;

    if (text[0] == 0) {
        yk_escape(text, YK_USBIP_MOUNT_TEXT_MAX, mount->path, strlen(mount->path));
    }
}

int yk_usbip_flush_start(const char *busid, const struct yk_usbip_paths *paths,
                         char mount[YK_USBIP_MOUNT_TEXT_MAX])
{
    struct flush flush = {.paths = paths};

    yk_usbip_blocks_find(&flush.blocks, busid, paths);
    if (flush.blocks.count == 0) {
        errno = mount[0] != 0 ? ENODEV : 0;
        return -1;
    }
    mount[0] = 0;
    yk_usbip_mounts_each(&flush.blocks, paths, mount, name_mount);
    return yk_usbip_errand_start(run, &flush);
}
