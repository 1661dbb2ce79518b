/* archive - any bytes as a backup's tar file, and their lines "SOURCE<tab>NAME" as the uploads of a
 * new one. No path leaves its folder, each member is found again, and a cut is noticed. */
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/module.h"
#include "base/name.h"
#include "control/core/model/values.h"
#include "control/database/backup_layout.h"
#include "fuzz/fuzz.h"

#define UPLOADS "uploads/"
#define DATABASE "sealed"

enum { CONTENTS_MEMBER, DATABASE_MEMBER, FIRST_UPLOAD };
constexpr size_t UPLOADS_MAX = 6;

extern const struct yk_module yk_module; /* tar.o is linked, not loaded */

static int fd = -1;

static void start_file(void)
{
    fd = fd >= 0 ? fd : memfd_create("archive", MFD_CLOEXEC);
    FUZZ_CHECK(ftruncate(fd, 0) == 0 && lseek(fd, 0, SEEK_SET) == 0, "there is a file in memory");
}

static void append(const void *bytes, size_t size)
{
    FUZZ_CHECK(write(fd, bytes, size) == (ssize_t)size, "the file takes the bytes");
}

static enum yk_tar_file find(struct yk_tar_member *members, size_t count)
{
    const struct yk_tar_table *tar = yk_module.table;

    FUZZ_CHECK(lseek(fd, 0, SEEK_SET) == 0, "the file can be read again");
    return tar->find(fd, members, count);
}

/* ---- any file */

/* A header gets a valid checksum, which a fuzzer would rarely find. */
static void append_block(const uint8_t *bytes)
{
    enum { SUM_AT = 148, SUM_SIZE = 8, MAGIC_AT = 257 };
    char block[YK_TAR_BLOCK];
    unsigned sum = 0;

    memcpy(block, bytes, sizeof block);
    if (memcmp(block + MAGIC_AT, "ustar", strlen("ustar")) == 0) {
        memset(block + SUM_AT, ' ', SUM_SIZE);
        for (size_t i = 0; i < sizeof block; i++) {
            sum += (uint8_t)block[i];
        }
        snprintf(block + SUM_AT, SUM_SIZE, "%06o", sum & 0777777);
    }
    append(block, sizeof block);
}

static void check_any_file(const uint8_t *data, size_t size)
{
    struct yk_tar_member members[] = {{.path = YK_BACKUP_CONTENTS}, {.path = YK_BACKUP_DATABASE}};
    size_t done = 0;

    start_file();
    for (; size - done >= YK_TAR_BLOCK; done += YK_TAR_BLOCK) {
        append_block(data + done);
    }
    append(data + done, size - done);

    const enum yk_tar_file kind = find(members, FIRST_UPLOAD);

    for (size_t i = 0; i < FIRST_UPLOAD; i++) {
        FUZZ_CHECK(members[i].offset >= 0 && members[i].offset <= (int64_t)size &&
                       members[i].size >= 0,
                   "a member starts within the file");
        FUZZ_CHECK(members[i].offset == 0 || kind != YK_TAR_OTHER, "only a tar file has members");
    }
    FUZZ_CHECK(kind != YK_TAR_WHOLE || size >= YK_TAR_END, "a whole file has its end mark");
}

/* ---- a new backup */

/* The content of an upload is its line. */
static json_t *list_uploads(char *text)
{
    json_t *files = json_array();

    while (text != nullptr && json_array_size(files) < UPLOADS_MAX) {
        char *line = strsep(&text, "\n");
        json_t *content = yk_text_value(line);
        const char *source = strsep(&line, "\t");

        json_array_append_new(files, json_pack("{s:o, s:o, s:I, s:o}", "source",
                                               yk_text_value(source), "name", yk_text_value(line),
                                               "bytes", (json_int_t)json_string_length(content),
                                               "content", content));
    }
    return files;
}

static void write_backup(json_t *files)
{
    const struct yk_backup_members contents = {json_string(DATABASE), files, json_array()};
    json_t *parts = yk_backup_lay_out(yk_module.table, &contents, 1'796'000'000'000);
    const json_t *part = nullptr;
    size_t i = 0;

    start_file();
    json_array_foreach (parts, i, part) {
        FUZZ_CHECK(yk_backup_part_size(part) > 0, "no part is empty");
        append(json_is_string(part) ? json_string_value(part) : yk_text_of(part, "content"),
               (size_t)yk_backup_part_size(part));
    }
    json_decref(parts);
    json_decref(contents.database);
    json_decref(contents.missing);
}

/* Returns what follows it. */
static const char *check_component(const char *start)
{
    size_t size = 0;

    while ((uint8_t)start[size] >= ' ' && strchr("/\\:*?\"<>|", start[size]) == nullptr) {
        size++;
    }
    FUZZ_CHECK(size > 0 && size <= NAME_MAX && start[0] != '.',
               "a part of a path is a visible name that fits a file system");
    return start + size;
}

static void check_path(const char *path)
{
    FUZZ_CHECK(path != nullptr && strncmp(path, UPLOADS, strlen(UPLOADS)) == 0,
               "an upload is in the folder of uploads");

    const char *rest = check_component(path + strlen(UPLOADS));

    FUZZ_CHECK(*rest == '/' && *check_component(rest + 1) == '\0',
               "a path has one folder and one name, without forbidden characters");
}

/* Returns a new text. */
static char *read_member(const struct yk_tar_member *member)
{
    char *text = calloc((size_t)member->size + 1, 1);

    FUZZ_CHECK(text != nullptr && member->offset > 0 &&
                   pread(fd, text, (size_t)member->size, member->offset) == member->size,
               "each member is found again");
    return text;
}

static void check_member(const struct yk_tar_member *member, const char *content)
{
    char *text = read_member(member);

    FUZZ_CHECK(strcmp(text, content != nullptr ? content : "") == 0, "a member is unchanged");
    free(text);
}

static void check_contents(const struct yk_tar_member *member, const json_t *files)
{
    char *text = read_member(member);
    json_t *contents = json_loads(text, 0, nullptr);

    FUZZ_CHECK(json_equal(json_object_get(contents, "files"), files),
               "the list of uploads round-trips");
    json_decref(contents);
    free(text);
}

/* `choice` is how many bytes are lost, so that small inputs cut the end mark. */
static void check_cut(size_t choice)
{
    const off_t size = lseek(fd, 0, SEEK_END);

    FUZZ_CHECK(size > 0 && ftruncate(fd, size - 1 - (off_t)choice % size) == 0,
               "the file can be cut");
    FUZZ_CHECK(find(&(struct yk_tar_member){.path = YK_BACKUP_CONTENTS}, 1) != YK_TAR_WHOLE,
               "a truncated backup is not whole");
}

static void check_backup(json_t *files)
{
    struct yk_tar_member members[FIRST_UPLOAD + UPLOADS_MAX] = {
        [CONTENTS_MEMBER].path = YK_BACKUP_CONTENTS, [DATABASE_MEMBER].path = YK_BACKUP_DATABASE};
    struct yk_tar_member *uploads = members + FIRST_UPLOAD;
    const size_t count = json_array_size(files);

    write_backup(files);
    for (size_t i = 0; i < count; i++) {
        uploads[i].path = yk_text_of(json_array_get(files, i), "path");
        check_path(uploads[i].path);
        for (size_t other = 0; other < i; other++) {
            FUZZ_CHECK(!yk_name_equal(uploads[other].path, uploads[i].path),
                       "no two paths look alike");
        }
    }
    FUZZ_CHECK(find(members, FIRST_UPLOAD + count) == YK_TAR_WHOLE, "a new backup is whole");
    check_contents(&members[CONTENTS_MEMBER], files);
    check_member(&members[DATABASE_MEMBER], DATABASE);
    for (size_t i = 0; i < count; i++) {
        check_member(&uploads[i], yk_text_of(json_array_get(files, i), "content"));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    char *text = strndup((const char *)data, size);
    json_t *files = list_uploads(text);

    check_any_file(data, size);
    check_backup(files);
    check_cut(size);
    json_decref(files);
    free(text);
    return 0;
}
