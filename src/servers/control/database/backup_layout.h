/* backup_layout.h - the members of a downloaded backup (docs/reference/backups.md#the-archive). */
#pragma once

#include <jansson.h>

#include "tar/tar.h"

#define YK_BACKUP_FORMAT "yoke-backup"
#define YK_BACKUP_CONTENTS "contents.json"
#define YK_BACKUP_DATABASE "control.db.sealed"

constexpr int YK_BACKUP_VERSION = 1;

struct yk_backup_members {
    json_t *database; /* a string with the sealed one; NULL: it has none */
    json_t *files;    /* as their sources list them, with `source` and `source_id` */
    json_t *missing;  /* the names of sources that could not be listed */
};

/* Returns a new list of the parts of the tar file. Each is a string with its bytes, or one of
 * `files`, which get their `path`. No part is empty. */
json_t *yk_backup_lay_out(const struct yk_tar_table *tar, const struct yk_backup_members *contents,
                          int64_t time_ms);
json_int_t yk_backup_part_size(const json_t *part);

/* Adds the next piece of one of `files`, a string, to that file's checksum. */
void yk_backup_sum_piece(json_t *file, const json_t *piece);
/* Returns a new string with the bytes that follow the tar file. Its size depends only on the number
 * of `files`. They are no member, because the pages of 0.11.0 refuse one after the last upload. */
json_t *yk_backup_checksums(const json_t *files);
