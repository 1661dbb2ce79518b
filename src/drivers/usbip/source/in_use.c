#include "drivers/usbip/source/in_use.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/interface.h"
#include "base/sysfs.h"
#include "drivers/usbip/mounts.h"

#define SHOWN_PATH_MAX 48
#define LOWER_PREFIX "lower_"
#define NESTING_MAX 8 /* of stacked interfaces: the kernel's MAX_NEST_DEV */

/* ---- disks */

/* Shortens a path for a message, and replaces everything but printable ASCII. */
static const char *show_path(char out[SHOWN_PATH_MAX + 1], const char *path)
{
    size_t size = strnlen(path, SHOWN_PATH_MAX);

    for (size_t i = 0; i < size; i++) {
        out[i] = path[i];
        if ((unsigned char)path[i] < ' ' || (unsigned char)path[i] > '~') {
            out[i] = '?';
        }
    }
    out[size] = 0;
    if (path[size] != 0) {
        memset(out + size - strlen("..."), '.', strlen("..."));
    }
    return out;
}

/* Returns the block device of a swap partition or file. A file on btrfs, or in a folder that the
 * sandbox hides, is not recognised here, but its file system is mounted. */
static const struct yk_usbip_block *find_swap_block(const struct yk_usbip_blocks *blocks,
                                                    const char *area)
{
    const struct yk_usbip_block *block = yk_usbip_blocks_named(blocks, area);
    struct stat facts;

    if (block == NULL && stat(area, &facts) == 0 && S_ISREG(facts.st_mode)) {
        block = yk_usbip_blocks_numbered(blocks, facts.st_dev);
    }
    return block;
}

static bool is_swap(const struct yk_usbip_blocks *blocks, const char *proc,
                    char why[YK_USBIP_USE_MAX])
{
    const struct yk_usbip_block *block = NULL;
    char line[PATH_MAX], shown[SHOWN_PATH_MAX + 1];
    FILE *list;

    snprintf(line, sizeof line, "%s/swaps", proc);
    list = fopen(line, "re");
    if (list == NULL) {
        return false; /* a kernel without swap */
    }
    while (block == NULL && fgets(line, sizeof line, list) != NULL) {
        line[strcspn(line, " \t\n")] = 0;
        yk_usbip_path_unescape(line);
        block = line[0] == '/' ? find_swap_block(blocks, line) : NULL;
    }
    fclose(list);
    if (block != NULL) {
        snprintf(why, YK_USBIP_USE_MAX, "%s is used as swap; run swapoff %s", block->name,
                 show_path(shown, line));
    }
    return block != NULL;
}

static void describe_mount(void *owner, const struct yk_usbip_mount *mount)
{
    char *why = owner, shown[SHOWN_PATH_MAX + 1];

    if (why[0] == 0) {
        snprintf(why, YK_USBIP_USE_MAX, "%s is mounted at %s; unmount it", mount->block->name,
                 show_path(shown, mount->path));
    }
}

/* The kernel refuses an exclusive open of a block device that is mounted in any namespace. A volume
 * group or array that is merely active does not count, because udev activates those unasked. */
static bool is_claimed(const struct yk_usbip_blocks *blocks, const char *dev,
                       char why[YK_USBIP_USE_MAX])
{
    for (size_t i = 0; i < blocks->count; i++) {
        const struct yk_usbip_block *block = &blocks->items[i];
        char node[PATH_MAX];
        int fd;

        if (block->is_stacked_on) {
            continue;
        }
        snprintf(node, sizeof node, "%s/%s", dev, block->name);
        fd = open(node, O_RDONLY | O_EXCL | O_NONBLOCK | O_CLOEXEC);
        if (fd >= 0) {
            close(fd);
        } else if (errno == EBUSY) {
            snprintf(why, YK_USBIP_USE_MAX,
                     "%s is mounted in a container, or held by another program; release it there",
                     block->name);
            return true;
        }
    }
    return false;
}

static bool has_used_disk(const char *busid, const struct yk_usbip_paths *paths,
                          char why[YK_USBIP_USE_MAX])
{
    struct yk_usbip_blocks blocks;

    yk_usbip_blocks_find(&blocks, busid, paths);
    if (blocks.count == 0) {
        return false;
    }
    if (is_swap(&blocks, paths->proc, why) ||
        yk_usbip_mounts_each(&blocks, paths, why, describe_mount) > 0 ||
        is_claimed(&blocks, paths->dev, why)) {
        return true;
    }
    if (blocks.is_incomplete) {
        snprintf(why, YK_USBIP_USE_MAX,
                 "it has more than %d partitions and volumes, too many to check; deactivate some",
                 YK_USBIP_BLOCKS_MAX);
    }
    return blocks.is_incomplete;
}

/* ---- the control interface */

/* Finds the kernel's name of the control interface. One that is given by name counts even while it
 * is down. */
static bool name_interface(char name[IF_NAMESIZE], const char *interface, const uint8_t group[4])
{
    struct in_addr address;
    int index;

    if (yk_interface_for_group(interface, group, &index, &address)) {
        return if_indextoname((unsigned)index, name) != NULL;
    }
    return snprintf(name, IF_NAMESIZE, "%s", interface) < IF_NAMESIZE;
}

/* True when the interface belongs to the resolved `device`, or is a VLAN, bridge or bond on top of
 * one that does. */
/* NOLINTNEXTLINE(misc-no-recursion): bounded by NESTING_MAX */
static bool runs_over(const char *name, const char *device, const char *sys, unsigned depth)
{
    char path[PATH_MAX];
    bool found =
        yk_sysfs_resolve(path, "%s/class/net/%s", sys, name) && yk_sysfs_is_below(path, device);
    DIR *entries = depth < NESTING_MAX ? yk_sysfs_list("%s", path) : NULL;

    for (const char *entry; (entry = yk_sysfs_next(&entries)) != NULL;) {
        found = found || (strncmp(entry, LOWER_PREFIX, strlen(LOWER_PREFIX)) == 0 &&
                          runs_over(entry + strlen(LOWER_PREFIX), device, sys, depth + 1));
    }
    return found;
}

bool yk_usbip_is_in_use(const char *busid, const char *interface, const uint8_t group[4],
                        const struct yk_usbip_paths *paths, char why[YK_USBIP_USE_MAX])
{
    char device[PATH_MAX], name[IF_NAMESIZE];

    why[0] = 0;
    if (yk_sysfs_resolve(device, "%s/%s", paths->devices, busid) &&
        name_interface(name, interface, group) && runs_over(name, device, paths->sys, 0)) {
        snprintf(why, YK_USBIP_USE_MAX,
                 "it carries the control interface %s; move the control network to another adapter",
                 name);
        return true;
    }
    return has_used_disk(busid, paths, why);
}
