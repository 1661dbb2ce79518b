#include "tar/tar.h"

#include <archive.h>
#include <archive_entry.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/module.h"

/* A later date needs a pax header, and the pages expect none before a backup's first member. */
constexpr int64_t LATEST_S = INT32_MAX - 1;

static size_t write_header(char out[YK_TAR_HEADER_MAX], struct yk_tar_member member, int64_t time_s)
{
    /* Without this locale, libarchive warns, and declares the path to be binary. */
    locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    locale_t before = uselocale(utf8);
    struct archive *tar = archive_write_new();
    struct archive_entry *entry = archive_entry_new();
    size_t size = 0;

    if (tar == nullptr || entry == nullptr) {
        abort();
    }
    archive_entry_set_pathname(entry, member.path);
    archive_entry_set_size(entry, member.size);
    archive_entry_set_mode(entry, AE_IFREG | 0600);
    archive_entry_set_mtime(entry, (time_t)MIN(time_s, LATEST_S), 0);
    if (archive_write_set_format_pax_restricted(tar) != ARCHIVE_OK ||
        archive_write_set_bytes_per_block(tar, 0) != ARCHIVE_OK ||
        archive_write_open_memory(tar, out, YK_TAR_HEADER_MAX, &size) != ARCHIVE_OK ||
        archive_write_header(tar, entry) < ARCHIVE_WARN) {
        abort();
    }

    size_t header_size = size;

    archive_write_free(tar); /* tries to add the data as zeros, and stops when `out` is full */
    archive_entry_free(entry);
    uselocale(before);
    if (utf8 != nullptr) {
        freelocale(utf8);
    }
    return header_size;
}

static enum yk_tar_file find(int fd, struct yk_tar_member *members, size_t count)
{
    struct archive *tar = archive_read_new();
    struct archive_entry *entry = nullptr;
    enum yk_tar_file file = YK_TAR_OTHER;

    if (tar == nullptr || archive_read_support_format_tar(tar) != ARCHIVE_OK) {
        abort();
    }

    int code = archive_read_open_fd(tar, fd, YK_TAR_BLOCK);

    while (code == ARCHIVE_OK || code == ARCHIVE_WARN) { /* a warning is about a path's encoding */
        code = archive_read_next_header(tar, &entry);
        if (code != ARCHIVE_OK && code != ARCHIVE_WARN) {
            break;
        }

        const char *path = archive_entry_pathname(entry);

        file = YK_TAR_CUT;
        for (struct yk_tar_member *at = members; at < members + count; at++) {
            if (at->offset == 0 && path != nullptr && strcmp(path, at->path) == 0 &&
                archive_entry_filetype(entry) == AE_IFREG) {
                at->offset = archive_filter_bytes(tar, 0);
                at->size = archive_entry_size(entry);
            }
        }
    }
    /* Libarchive also accepts a file that just ends. */
    if (code == ARCHIVE_EOF &&
        archive_filter_bytes(tar, 0) - archive_read_header_position(tar) >= (int64_t)YK_TAR_END) {
        file = YK_TAR_WHOLE;
    }
    archive_read_free(tar);
    return file;
}

static const struct yk_tar_table table = {.write_header = write_header, .find = find};
YK_MODULE(table);
