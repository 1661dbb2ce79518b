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
