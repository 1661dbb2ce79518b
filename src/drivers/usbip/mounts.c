#include "drivers/usbip/mounts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/sysfs.h"

#define DEV_PREFIX "/dev/"

/* ---- block devices */

static const struct yk_usbip_block *find_block(const struct yk_usbip_blocks *blocks,
                                               const char *name)
{
    for (size_t i = 0; i < blocks->count; i++) {
        if (strcmp(blocks->items[i].name, name) == 0) {
            return &blocks->items[i];
        }
    }
    return NULL;
}

const struct yk_usbip_block *yk_usbip_blocks_numbered(const struct yk_usbip_blocks *blocks,
                                                      dev_t number)
{
    for (size_t i = 0; i < blocks->count; i++) {
        if (blocks->items[i].number == number) {
            return &blocks->items[i];
        }
    }
    return NULL;
}

const struct yk_usbip_block *yk_usbip_blocks_named(const struct yk_usbip_blocks *blocks,
                                                   const char *node)
{
    struct stat facts;

    if (strncmp(node, DEV_PREFIX, strlen(DEV_PREFIX)) != 0) {
        return NULL;
    }
    if (stat(node, &facts) == 0 && S_ISBLK(facts.st_mode)) {
        return yk_usbip_blocks_numbered(blocks, facts.st_rdev);
    }
    return find_block(blocks, node + strlen(DEV_PREFIX));
}

/* Parses "8:17". */
static dev_t parse_number(const char *text)
{
    char *colon;
    unsigned long high = strtoul(text, &colon, 10);

    return *colon == ':' ? makedev((unsigned)high, (unsigned)strtoul(colon + 1, NULL, 10)) : 0;
}

static void add_block(struct yk_usbip_blocks *blocks, const char *name, const char *sys)
{
    struct yk_usbip_block *block = &blocks->items[blocks->count];
    char text[32];

    if (find_block(blocks, name) != NULL ||
        !yk_sysfs_line(text, sizeof text, "%s/class/block/%s/dev", sys, name)) {
        return;
    }
    if (blocks->count == YK_USBIP_BLOCKS_MAX || strlen(name) > YK_USBIP_BLOCK_NAME_MAX) {
        blocks->is_incomplete = true;
        return;
    }
    blocks->count++;
    *block = (struct yk_usbip_block){.number = parse_number(text)};
    memcpy(block->name, name, strlen(name) + 1);
}

/* Adds the block devices that sysfs has below the resolved `folder`. */
static void add_below(struct yk_usbip_blocks *blocks, const char *folder, const char *sys)
{
    DIR *all = yk_sysfs_list("%s/class/block", sys);
    char path[PATH_MAX];

    for (const char *name; (name = yk_sysfs_next(&all)) != NULL;) {
        if (yk_sysfs_resolve(path, "%s/class/block/%s", sys, name) &&
            yk_sysfs_is_below(path, folder)) {
            add_block(blocks, name, sys);
        }
    }
}

/* Adds the block devices that a folder lists, and returns true when it lists any. */
static bool add_listed(struct yk_usbip_blocks *blocks, DIR *folder, const char *sys)
{
    bool any = false;

    for (const char *name; (name = yk_sysfs_next(&folder)) != NULL;) {
        add_block(blocks, name, sys);
        any = true;
    }
    return any;
}

/* Adds the partitions of a block device, and whatever has claimed it or them. */
static void add_upper(struct yk_usbip_blocks *blocks, struct yk_usbip_block *block, const char *sys)
{
    DIR *entries = yk_sysfs_list("%s/class/block/%s", sys, block->name);

    block->is_stacked_on =
        add_listed(blocks, yk_sysfs_list("%s/class/block/%s/holders", sys, block->name), sys);
    for (const char *name; (name = yk_sysfs_next(&entries)) != NULL;) {
        if (strncmp(name, block->name, strlen(block->name)) == 0) {
            add_block(blocks, name, sys);
            block->has_partitions = true;
            block->is_stacked_on |=
                add_listed(blocks, yk_sysfs_list("%s/class/block/%s/holders", sys, name), sys);
        }
    }
}

/* A loop device is not listed as a holder of the device that backs it. */
static void add_loops(struct yk_usbip_blocks *blocks, const char *sys)
{
    DIR *all = yk_sysfs_list("%s/class/block", sys);
    char backing[PATH_MAX];

    for (const char *name; (name = yk_sysfs_next(&all)) != NULL;) {
        if (yk_sysfs_line(backing, sizeof backing, "%s/class/block/%s/loop/backing_file", sys,
                          name) &&
            yk_usbip_blocks_named(blocks, backing) != NULL) {
            add_block(blocks, name, sys);
        }
    }
}

/* The mount of a btrfs file system names only one of its members. */
static void add_btrfs_members(struct yk_usbip_blocks *blocks, const char *sys)
{
    DIR *all = yk_sysfs_list("%s/fs/btrfs", sys);

    for (const char *uuid; (uuid = yk_sysfs_next(&all)) != NULL;) {
        DIR *members = yk_sysfs_list("%s/fs/btrfs/%s/devices", sys, uuid);
        bool is_ours = false;

        for (const char *name; (name = yk_sysfs_next(&members)) != NULL;) {
            is_ours = is_ours || find_block(blocks, name) != NULL;
        }
        if (is_ours) {
            add_listed(blocks, yk_sysfs_list("%s/fs/btrfs/%s/devices", sys, uuid), sys);
        }
    }
}

static bool has_foreign_member(const struct yk_usbip_blocks *blocks, const char *sys)
{
    bool found = false;

    for (size_t i = blocks->own_count; i < blocks->count; i++) {
        DIR *members = yk_sysfs_list("%s/class/block/%s/slaves", sys, blocks->items[i].name);

        for (const char *name; (name = yk_sysfs_next(&members)) != nullptr;) {
            found |= find_block(blocks, name) == nullptr;
        }
    }
    return found;
}

void yk_usbip_blocks_find(struct yk_usbip_blocks *blocks, const char *busid,
                          const struct yk_usbip_paths *paths)
{
    char device[PATH_MAX];
    size_t done = 0;

    blocks->count = blocks->own_count = 0;
    blocks->is_incomplete = blocks->is_shared = false;
    if (busid[0] == 0 || !yk_sysfs_resolve(device, "%s/%s", paths->devices, busid)) {
        return;
    }
    add_below(blocks, device, paths->sys);
    blocks->own_count = blocks->count;
    while (done < blocks->count) {
        while (done < blocks->count) {
            add_upper(blocks, &blocks->items[done++], paths->sys);
        }
        add_loops(blocks, paths->sys);
    }
    add_btrfs_members(blocks, paths->sys);
    blocks->is_shared = blocks->count > done || has_foreign_member(blocks, paths->sys);
}

/* ---- mounts */

void yk_usbip_path_unescape(char *path)
{
    char *out = path;

    for (const char *in = path; *in != 0; in++) {
        if (in[0] == '\\' && strspn(in + 1, "01234567") >= 3) {
            *out++ = (char)((in[1] - '0') << 6 | (in[2] - '0') << 3 | (in[3] - '0'));
            in += 3;
        } else {
            *out++ = *in;
        }
    }
    *out = 0;
}

/* Parses "36 35 8:17 / /mnt rw master:1 - vfat /dev/sdb1 rw". False unless it is of `blocks`. */
static bool parse_mount(struct yk_usbip_mount *mount, char *line,
                        const struct yk_usbip_blocks *blocks)
{
    enum { NUMBER = 2, MOUNT_POINT = 4, FIELDS };
    char *fields[FIELDS], *rest = strstr(line, " - "), *source;
    dev_t number;

    if (rest == NULL) {
        return false;
    }
    rest += strlen(" - ");
    strsep(&rest, " "); /* the type */
    source = strsep(&rest, " ");
    for (size_t i = 0; i < FIELDS; i++) {
        fields[i] = strsep(&line, " ");
    }
    if (source == NULL || fields[MOUNT_POINT] == NULL) {
        return false;
    }
    yk_usbip_path_unescape(fields[MOUNT_POINT]);
    yk_usbip_path_unescape(source);
    mount->path = fields[MOUNT_POINT];
    mount->id = strtoull(fields[0], nullptr, 10);
    mount->is_writable = rest != nullptr && strncmp(rest, "rw", strlen("rw")) == 0;
    number = parse_number(fields[NUMBER]);
    /* btrfs and FUSE have anonymous numbers. */
    mount->block = major(number) == 0 ? yk_usbip_blocks_named(blocks, source)
                                      : yk_usbip_blocks_numbered(blocks, number);
    return mount->block != NULL;
}

size_t yk_usbip_mounts_each(const struct yk_usbip_blocks *blocks,
                            const struct yk_usbip_paths *paths, void *owner,
                            void (*found)(void *owner, const struct yk_usbip_mount *mount))
{
    static const char *const processes[] = {"self", "1"};
    bool is_reported[YK_USBIP_BLOCKS_MAX] = {false};
    char path[PATH_MAX], *line = NULL;
    size_t capacity = 0, count = 0;

    for (size_t i = 0; i < sizeof processes / sizeof *processes && blocks->count > 0; i++) {
        struct yk_usbip_mount mount = {.is_hidden = i > 0};
        FILE *list;

        snprintf(path, sizeof path, "%s/%s/mountinfo", paths->proc, processes[i]);
        list = fopen(path, "re");
        if (list == NULL) {
            continue;
        }
        while (getline(&line, &capacity, list) > 0) {
            if (parse_mount(&mount, line, blocks) && !is_reported[mount.block - blocks->items]) {
                is_reported[mount.block - blocks->items] = true;
                found(owner, &mount);
                count++;
            }
        }
        fclose(list);
    }
    free(line);
    return count;
}
