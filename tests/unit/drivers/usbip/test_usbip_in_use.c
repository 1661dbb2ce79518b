/* Tests which USB devices a host depends on, with a simulated sysfs and procfs. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "drivers/usbip/mounts.h"
#include "drivers/usbip/source/in_use.h"
#include "lib/suite.h"
#include "unit/files.h"

/* A hub at 1-2 has a stick with two partitions at 1-2.1 and a network adapter at 1-2.10. The
 * device numbers are from the range for local use, so that no real node has them. */
static const char host[] =
    "block() { mkdir -p $1/holders; echo $2 >$1/dev; ln -s $PWD/$1 sys/class/block/; }\n"
    "net() { mkdir -p $1; ln -s $PWD/$1 sys/class/net/; }\n"
    "mounted() { printf '30 1 %s / %s rw shared:1 - %s %s rw\\n' $2 $3 $4 $5 >>proc/$1/mountinfo; "
    "}\n"
    "mkdir -p usb proc/self proc/1 sys/class/block sys/class/net 1-2/1-2.1 1-2/1-2.10\n"
    "ln -s $PWD/1-2 $PWD/1-2/* usb/\n"
    "block 1-2/1-2.1/ykb 60:16; block 1-2/1-2.1/ykb/ykb1 60:17; block 1-2/1-2.1/ykb/ykb2 60:18\n"
    "block pci/yka 60:0; mounted self 60:0 / ext4 /dev/yka; mounted 1 60:0 / ext4 /dev/yka\n"
    "net 1-2/1-2.10/ykusb0; net pci/yketh0\n";

static struct yk_usbip_paths paths;

static void make_host(const char *script)
{
    static char devices[512], sys[512], proc[512], dev[512];
    char command[4096];

    snprintf(devices, sizeof devices, "%s", files_path("usb"));
    snprintf(sys, sizeof sys, "%s", files_path("sys"));
    snprintf(proc, sizeof proc, "%s", files_path("proc"));
    snprintf(dev, sizeof dev, "%s", files_path("dev"));
    paths = (struct yk_usbip_paths){.devices = devices, .sys = sys, .proc = proc, .dev = dev};
    snprintf(command, sizeof command, "set -e; cd '%s'; rm -rf usb sys proc pci 1-2 v\n%s%s",
             files_path("."), host, script);
    // NOLINTNEXTLINE(bugprone-command-processor): the script is the test's own
    ck_assert_int_eq(system(command), 0);
}

static const char *use_of(const char *busid, const char *interface)
{
    static char why[YK_USBIP_USE_MAX];
    bool is_used = yk_usbip_is_in_use(busid, interface, (uint8_t[]){239, 1, 2, 3}, &paths, why);

    ck_assert(is_used == (why[0] != 0));
    return why;
}

START_TEST(a_disk_is_in_use_through_any_stack)
{
    static const char *const cases[][2] = {
        {"", ""},
        {"mounted self 60:18 '/media/my\\040stick' vfat /dev/ykb2",
         "ykb2 is mounted at /media/my stick; unmount it"},
        {"mounted self 60:16 '/a\\012b' vfat /dev/root", "ykb is mounted at /a?b; unmount it"},
        {"mounted 1 60:17 /home/a ext4 /dev/ykb1", "ykb1 is mounted at /home/a; unmount it"},
        {"mounted self 0:51 /b btrfs /dev/ykb1", "ykb1 is mounted at /b; unmount it"},
        {"block pci/ykc 60:32; mounted self 0:51 /b btrfs /dev/ykc\n"
         "mkdir -p sys/fs/btrfs/u/devices/ykc sys/fs/btrfs/u/devices/ykb2",
         "ykc is mounted at /b; unmount it"},
        {"block v/ykmd 61:0; block v/ykmd/ykmdp1 61:1; block v/ykdm 62:0\n"
         "touch sys/class/block/ykb2/holders/ykmd sys/class/block/ykmdp1/holders/ykdm\n"
         "mounted self 62:0 /data xfs /dev/mapper/data",
         "ykdm is mounted at /data; unmount it"},
        {"block v/ykdm 62:0; touch sys/class/block/ykb2/holders/ykdm", ""},
        {"block v/ykloop 63:0; mkdir v/ykloop/loop; echo /dev/ykb1 >v/ykloop/loop/backing_file\n"
         "mounted self 63:0 /l ext4 /dev/ykloop",
         "ykloop is mounted at /l; unmount it"},
        {"printf 'Filename Type\\n/dev/yka partition\\n/dev/ykb2\\tpartition\\n' >proc/swaps",
         "ykb2 is used as swap; run swapoff /dev/ykb2"},
        {"printf 'rubbish\\n - \\n1 - a b\\n\\n' >>proc/self/mountinfo", ""},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        make_host(cases[i][0]);
        ck_assert_str_eq(use_of("1-2.1", "yketh0"), cases[i][1]);
        ck_assert_str_eq(use_of("1-2", "yketh0"), cases[i][1]);
        ck_assert_str_eq(use_of("1-2.10", "yketh0"), "");
        ck_assert_str_eq(use_of("1-3", "yketh0"), "");
    }
}
END_TEST

START_TEST(a_swap_file_counts_for_its_disk)
{
    make_host("touch file; echo $PWD/file file >proc/swaps\n"
              "d=$(find file -printf %D)\n"
              "echo $((d >> 8 & 4095)):$((d & 255 | d >> 12 & ~255)) >sys/class/block/ykb1/dev");
    ck_assert_ptr_nonnull(strstr(use_of("1-2.1", "yketh0"), "ykb1 is used as swap; run swapoff /"));
}
END_TEST

START_TEST(an_adapter_is_in_use_below_the_control_interface)
{
    make_host("net v/ykbond; net v/ykvlan; net v/ykbr; net v/ykother\n"
              "touch v/ykbond/lower_yketh0 v/ykbond/lower_ykusb0 v/ykvlan/lower_ykbond\n"
              "touch v/ykbr/lower_ykvlan v/ykother/lower_yketh0");
    ck_assert_str_eq(use_of("1-2.10", "ykusb0"),
                     "it carries the control interface ykusb0; move the "
                     "control network to another adapter");
    ck_assert_ptr_nonnull(strstr(use_of("1-2.10", "ykbr"), "control interface ykbr;"));
    ck_assert_str_eq(use_of("1-2.10", "ykother"), "");
    ck_assert_str_eq(use_of("1-2.1", "ykbr"), "");
}
END_TEST

START_TEST(the_control_interface_may_be_given_by_address)
{
    make_host("net 1-2/1-2.10/lo");
    ck_assert_ptr_nonnull(strstr(use_of("1-2.10", "127.0.0.1"), "control interface lo;"));
}
END_TEST

static void list_mount(void *owner, const struct yk_usbip_mount *mount)
{
    char *list = owner;

    snprintf(list + strlen(list), 64, "%s %s%s;", mount->block->name, mount->path,
             mount->is_hidden ? " hidden" : "");
}

START_TEST(each_file_system_is_listed_once_and_visibly_if_possible)
{
    static struct yk_usbip_blocks blocks;
    char list[512] = "";

    make_host("mounted 1 60:17 /home/a vfat /dev/ykb1; mounted 1 60:18 /home/b vfat /dev/ykb2\n"
              "mounted self 60:18 /b vfat /dev/ykb2; mounted self 60:18 /again vfat /dev/ykb2");
    yk_usbip_blocks_find(&blocks, "1-2.1", &paths);
    ck_assert_uint_eq(blocks.count, 3);
    ck_assert_uint_eq(yk_usbip_mounts_each(&blocks, &paths, list, list_mount), 2);
    ck_assert_str_eq(list, "ykb2 /b;ykb1 /home/a hidden;");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_disk_is_in_use_through_any_stack,
        a_swap_file_counts_for_its_disk,
        an_adapter_is_in_use_below_the_control_interface,
        the_control_interface_may_be_given_by_address,
        each_file_system_is_listed_once_and_visibly_if_possible,
        NULL,
    };

    return suite_main("usbip in use", tests);
}
