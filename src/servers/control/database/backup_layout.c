#include "control/database/backup_layout.h"

#include <endian.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "base/name.h"
#include "control/core/model/values.h"
#include "core/wire/json.h"

static const char zeros[YK_TAR_END];

struct layout {
    const struct yk_tar_table *tar;
    int64_t time_s;
    json_t *parts;
};

json_int_t yk_backup_part_size(const json_t *part)
{
    return json_is_string(part) ? (json_int_t)json_string_length(part)
                                : yk_integer_of(part, "bytes");
}

static void add_bytes(const struct layout *layout, const char *bytes, size_t size)
{
    if (size > 0) {
        json_array_append_new(layout->parts, json_stringn_nocheck(bytes, size));
    }
}

static void add_member(const struct layout *layout, const char *path, json_t *data)
{
    struct yk_tar_member member = {.path = path, .size = yk_backup_part_size(data)};
    char header[YK_TAR_HEADER_MAX];

    add_bytes(layout, header, layout->tar->write_header(header, member, layout->time_s));
    if (member.size > 0) {
        json_array_append(layout->parts, data);
    }
    add_bytes(layout, zeros, (size_t)(-(uint64_t)member.size % YK_TAR_BLOCK));
}

/* Writes one visible component of a path, without the characters that Windows forbids. */
static void make_safe(char *out, size_t capacity, const char *name)
{
    yk_utf8_copy(out, capacity, yk_slice_of(name != nullptr && name[0] != '\0' ? name : "_"));
    for (char *at = out; *at != '\0'; at++) {
        if ((unsigned char)*at < ' ' || strchr("\\/:*?\"<>|", *at) != nullptr ||
            (at == out && *at == '.')) {
            *at = '_';
        }
    }
}

/* A file whose path looks like one that is `taken` goes into a numbered folder. */
static void choose_path(json_t *file, json_t *taken)
{
    constexpr size_t NUMBER_MAX = sizeof " (4294967295)" - 1;
    char source[NAME_MAX - NUMBER_MAX + 1], name[NAME_MAX + 1], path[3 * NAME_MAX];

    make_safe(source, sizeof source, yk_text_of(file, "source"));
    make_safe(name, sizeof name, yk_text_of(file, "name"));
    snprintf(path, sizeof path, "uploads/%s/%s", source, name);

    char *key = yk_name_fold(path);

    for (unsigned number = 2; json_object_get(taken, key) != nullptr; number++) {
        snprintf(path, sizeof path, "uploads/%s (%u)/%s", source, number, name);
        free(key);
        key = yk_name_fold(path);
    }
    json_object_set_nocheck(taken, key, json_true());
    json_object_set_new(file, "path", yk_text_value(path));
    free(key);
}

json_t *yk_backup_lay_out(const struct yk_tar_table *tar, const struct yk_backup_members *contents,
                          int64_t time_ms)
{
    struct layout layout = {.tar = tar, .time_s = time_ms / 1000, .parts = json_array()};
    json_t *taken = json_object(), *file = nullptr;
    size_t i = 0;

    json_array_foreach (contents->files, i, file) {
        choose_path(file, taken);
    }

    json_t *list =
        json_pack("{s:s, s:i, s:s, s:I, s:b, s:s, s:O, s:O}", "format", YK_BACKUP_FORMAT, "v",
                  YK_BACKUP_VERSION, "release", YK_VERSION, "time_ms", (json_int_t)time_ms,
                  "database", contents->database != nullptr, "checksums", "crc32", "missing",
                  contents->missing, "files", contents->files);
    char *text = json_dumps(list, JSON_INDENT(1));
    json_t *data = json_string(text);

    add_member(&layout, YK_BACKUP_CONTENTS, data);
    if (contents->database != nullptr) {
        add_member(&layout, YK_BACKUP_DATABASE, contents->database);
    }
    json_array_foreach (contents->files, i, file) {
        add_member(&layout, yk_text_of(file, "path"), file);
    }
    add_bytes(&layout, zeros, sizeof zeros);
    free(text);
    json_decref(data);
    json_decref(list);
    json_decref(taken);
    return layout.parts;
}

void yk_backup_sum_piece(json_t *file, const json_t *piece)
{
    uLong sum = crc32_z((uLong)yk_integer_of(file, "crc32"),
                        (const Bytef *)json_string_value(piece), json_string_length(piece));

    json_object_set_new(file, "crc32", json_integer((json_int_t)sum));
}

/* The last sum covers the others, so that damage to them condemns no intact upload. */
json_t *yk_backup_checksums(const json_t *files)
{
    const size_t count = json_array_size(files);
    uint32_t *sums = yk_allocate((count + 1) * sizeof *sums);

    for (size_t i = 0; i < count; i++) {
        sums[i] = htobe32((uint32_t)yk_integer_of(json_array_get(files, i), "crc32"));
    }
    sums[count] = htobe32((uint32_t)crc32_z(0, (const Bytef *)sums, count * sizeof *sums));

    json_t *bytes = json_stringn_nocheck((const char *)sums, (count + 1) * sizeof *sums);

    free(sums);
    return bytes;
}
