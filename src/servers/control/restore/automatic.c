#include "control/restore/automatic.h"

#include "base/file.h"
#include "box/link/restore_files.h"

struct yk_archive yk_automatic_open(void)
{
    static glob_t found; /* the result points into it */
    struct yk_archive newest = {.store.path = "", .time_ms = -1};

    yk_file_glob_guarded(YK_RESTORE_DATABASE ".{backup,previous}-[1-9]", &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        struct yk_archive archive;

        if (yk_archive_open(&archive, found.gl_pathv[i], &(struct yk_refusal){0}) &&
            yk_archive_has_owner(&archive) && archive.time_ms > newest.time_ms) {
            json_decref(newest.records);
            newest = archive;
        } else {
            json_decref(archive.records);
        }
    }
    return newest;
}

bool yk_automatic_merge(const struct yk_archive *automatic, struct yk_archive *copy,
                        struct yk_refusal *why)
{
    const char *from = automatic->store.path, *to = copy->store.path;

    /* Nothing of this site may get into a copy that a stranger has offered. */
    if (!yk_box_proof_matches(yk_archive_secret(copy).hex, yk_archive_secret(automatic).hex)) {
        return true;
    }
    if (yk_archive_is_newer(automatic, copy) && !yk_archive_import_records(copy, from)) {
        return yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                         "This box's disk is full or failing. Use another box.");
    }
    yk_archive_import_log(copy, from); /* the site also works without its log */
    json_decref(copy->records);
    return yk_archive_open(copy, to, why);
}
