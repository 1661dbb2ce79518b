/* mounts.h - finds the block devices of a USB device, and where they are mounted. Reads only sysfs,
 * procfs and /dev, so a device that hangs does not block it. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "drivers/usbip/places.h"

#define YK_USBIP_BLOCKS_MAX 128
#define YK_USBIP_BLOCK_NAME_MAX 47

struct yk_usbip_block {
    char name[YK_USBIP_BLOCK_NAME_MAX + 1]; /* the kernel's: "sdb1", "dm-0" */
    dev_t number;
    bool is_stacked_on; /* dm, md or bcache has claimed it, or one of its partitions */
    bool has_partitions;
};

struct yk_usbip_blocks {
    size_t count;
    size_t own_count;   /* the first ones are the device's own disks and partitions */
    bool is_incomplete; /* there are more than YK_USBIP_BLOCKS_MAX */
    bool is_shared;     /* a volume or file system on them also uses another device */
    struct yk_usbip_block items[YK_USBIP_BLOCKS_MAX];
};

struct yk_usbip_mount {
    const struct yk_usbip_block *block;
    const char *path; /* the mount point; may contain any byte */
    uint64_t id;      /* as statx reports it */
    bool is_writable; /* the file system, whatever this mount allows */
    /* Listed for process 1 and not for us, so `path` does not lead to it. The agent's sandbox hides
     * what is mounted below /home, /root, /run/user, /tmp and /var/tmp. */
    bool is_hidden;
};

/* Finds the disks and partitions of the device at a local bus ID (for a hub, of all devices behind
 * it), the dm, md, bcache and loop devices on top of them, and the other members of their btrfs
 * file systems. Finds none when the bus ID is empty. */
void yk_usbip_blocks_find(struct yk_usbip_blocks *blocks, const char *busid,
                          const struct yk_usbip_paths *paths);
/* Returns the block device that a node such as "/dev/mapper/data" names; NULL: none of these. */
const struct yk_usbip_block *yk_usbip_blocks_named(const struct yk_usbip_blocks *blocks,
                                                   const char *node);
/* Returns the block device with this number; NULL: none of these. */
const struct yk_usbip_block *yk_usbip_blocks_numbered(const struct yk_usbip_blocks *blocks,
                                                      dev_t number);

/* Calls `found` once for each file system on `blocks` that is mounted in our mount namespace or in
 * that of process 1, with its first mount point. `mount` is valid during the call. Returns the
 * number of calls. */
size_t yk_usbip_mounts_each(const struct yk_usbip_blocks *blocks,
                            const struct yk_usbip_paths *paths, void *owner,
                            void (*found)(void *owner, const struct yk_usbip_mount *mount));

/* Replaces the octal escapes of mountinfo and /proc/swaps ("\040") in place. */
void yk_usbip_path_unescape(char *path);
