/* Runs the USB driver's journal code without a USB/IP kernel.
 *
 *   journals consumer|producer NODE        prints a journal with an entry in every stage
 *   journals consumer|producer NODE FILE   loads a journal and prints every saved field
 *
 * tests/upgrade/record defines WITHOUT_TERMS for the releases before 0.11.0.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "drivers/usbip/port/journal.h"
#include "drivers/usbip/source/binder_journal.h"

#define BOOT_ID "00000000-1111-4222-8333-444444444444"

static const char *const stages[] = {[YK_USBIP_INTENT] = "intent",
                                     [YK_USBIP_MADE] = "made",
                                     [YK_USBIP_HELD] = "held",
                                     [YK_USBIP_SUSPECT] = "suspect"};
static const char *const holds[] = {
    [YK_USBIP_NOT_OURS] = "not-ours", [YK_USBIP_TAKING] = "taking", [YK_USBIP_BOUND] = "bound"};

static const struct yk_usbip_journal imports = {
    .count = 4,
    .entries = {{.stage = YK_USBIP_HELD,
                 .target = {"10.77.0.9", 3240, 1, "1-1"},
                 .port = 1,
                 .stamp = {4294967301, 1790000000123456789},
#ifndef WITHOUT_TERMS
                 .terms = {{.text = "kvm", .size = 3}, "0a1b2c3d", true},
                 .origin = {.interface = "eth0", .address = {0x02004d0a}},
#endif
                 .devid = 65538,
                 .devnum = 7},
                {.stage = YK_USBIP_MADE,
                 .target = {"kvm.example", 3241, 2, "1-2.3"},
                 .port = 2,
                 .stamp = {502, 1790000001000000001}},
                {.stage = YK_USBIP_SUSPECT,
                 .target = {"10.77.0.9", 3240, 3, "2-1"},
                 .port = 9,
                 .stamp = {503, 1790000002000000002}},
                {.stage = YK_USBIP_INTENT, .target = {"10.77.0.9", 3240, 4, "2-2"}}},
#ifndef WITHOUT_TERMS
    .loss = "writes to /mnt/stick were lost",
#endif
    .before_count = 2,
    .before = {{1, true, {4294967301, 1790000000123456789}}, {3, false, {504, 5}}},
};

static const struct yk_usbip_binder bindings = {
#ifndef WITHOUT_TERMS
    .is_encrypted = true,
    .keys = {"0a1b2c3d", "4e5f6a7b"},
#endif
    .count = 3,
    .items = {{.busid = "1-1", .hold = YK_USBIP_BOUND, .entered = true, .devnum = 2},
              {.busid = "1-2.3", .hold = YK_USBIP_TAKING, .devnum = 3},
              {.busid = "2-1", .hold = YK_USBIP_NOT_OURS, .entered = true, .devnum = 4}},
};

static bool print_imports(const char *node, const char *path, struct yk_refusal *why)
{
    static struct yk_usbip_journal journal;

    if (!yk_usbip_journal_load(&journal, path, node, BOOT_ID, why)) {
        return false;
    }
    for (size_t i = 0; i < journal.count; i++) {
        const struct yk_usbip_entry *entry = &journal.entries[i];

        printf("%s %s:%d mark=%d busid=%s port=%u inode=%" PRIu64 " mtime=%" PRId64
               " devid=%" PRIu32 " devnum=%" PRIu32 "\n",
               stages[entry->stage], entry->target.host, entry->target.port, entry->target.mark,
               entry->target.busid, entry->port, entry->stamp.inode, entry->stamp.mtime_ns,
               entry->devid, entry->devnum);
#ifndef WITHOUT_TERMS
        if (entry->terms.source.size > 0) {
            printf("terms source=%s key=%s encrypted=%d interface=%s address=%08" PRIx32 "\n",
                   entry->terms.source.text, entry->terms.key, entry->terms.is_encrypted,
                   entry->origin.interface, entry->origin.address.s_addr);
        }
#endif
    }
    for (size_t i = 0; i < journal.before_count; i++) {
        const struct yk_usbip_before *before = &journal.before[i];

        printf("before port=%u used=%d inode=%" PRIu64 " mtime=%" PRId64 "\n", before->port,
               before->in_use, before->stamp.inode, before->stamp.mtime_ns);
    }
#ifndef WITHOUT_TERMS
    if (journal.loss[0] != 0) {
        printf("loss %s\n", journal.loss);
    }
#endif
    return true;
}

static bool print_bindings(const char *node, const char *path, struct yk_refusal *why)
{
    static struct yk_usbip_binder binder;

    if (!yk_usbip_binder_load(&binder, path, node, BOOT_ID, why)) {
        return false;
    }
    for (size_t i = 0; i < binder.count; i++) {
        const struct yk_usbip_item *item = &binder.items[i];

        printf("%s busid=%s entered=%d devnum=%" PRIu32 "\n", holds[item->hold], item->busid,
               item->entered, item->devnum);
    }
#ifndef WITHOUT_TERMS
    if (binder.keys[0][0] != 0) {
        printf("terms encrypted=%d keys=%s,%s\n", binder.is_encrypted, binder.keys[0],
               binder.keys[1]);
    }
#endif
    return true;
}

static bool print_sample(bool is_consumer, const char *node)
{
    char *text = is_consumer ? yk_usbip_journal_encode(&imports, node, BOOT_ID)
                             : yk_usbip_binder_encode(&bindings, node, BOOT_ID);
    bool ok = text != NULL && fputs(text, stdout) >= 0;

    free(text);
    return ok;
}

int main(int argc, char **argv)
{
    bool is_consumer = argc > 1 && strcmp(argv[1], "consumer") == 0;
    struct yk_refusal why;

    if (argc < 3 || argc > 4 || (!is_consumer && strcmp(argv[1], "producer") != 0)) {
        fputs("usage: journals consumer|producer NODE [FILE]\n", stderr);
        return YK_EXIT_USAGE;
    }
    if (argc == 3) {
        return print_sample(is_consumer, argv[2]) ? YK_EXIT_OK : YK_EXIT_INTERNAL;
    }
    if (!(is_consumer ? print_imports : print_bindings)(argv[2], argv[3], &why)) {
        fprintf(stderr, "%s\n", why.text);
        return YK_EXIT_CONFIG;
    }
    return YK_EXIT_OK;
}
