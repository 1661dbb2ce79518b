/* tar.h - writes the headers of a tar file, and finds its members: the functions of the module
 * yoke-tar.so (ADR 13). */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define YK_TAR_MODULE "tar"

constexpr size_t YK_TAR_BLOCK = 512;                   /* a member's data is padded to this */
constexpr size_t YK_TAR_END = 2 * YK_TAR_BLOCK;        /* the zeros that end a file */
constexpr size_t YK_TAR_HEADER_MAX = 8 * YK_TAR_BLOCK; /* for a path of up to 2 KiB */

/* A regular file in a tar file. */
struct yk_tar_member {
    const char *path; /* UTF-8 */
    int64_t size;
    int64_t offset; /* of its data; 0: not found */
};

enum yk_tar_file { YK_TAR_WHOLE, YK_TAR_CUT, YK_TAR_OTHER };

struct yk_tar_table {
    /* Returns the size of the header. Dates end at 2038-01-19. Aborts without memory. */
    size_t (*write_header)(char out[YK_TAR_HEADER_MAX], struct yk_tar_member member,
                           int64_t time_s);
    /* Sets size and offset of those `members` that the file has. It unpacks nothing. YK_TAR_CUT is
     * also the result for a damaged header after the first. */
    enum yk_tar_file (*find)(int fd, struct yk_tar_member *members, size_t count);
};
