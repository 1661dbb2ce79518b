#include "control/restore/salvage.h"

#include "base/clock.h"
#include "box/link/restore_files.h"
#include "control/core/model/boxes.h"
#include "control/core/model/recovery.h"
#include "control/database/damage.h"
#include "control/restore/automatic.h"

#define ATTEMPTS 3 /* SQLite reports a failed read as damage */

/* Returns an SQLite result code. */
static int verify(enum yk_database_part part)
{
    int code = SQLITE_CORRUPT;

    for (int i = 0; i < ATTEMPTS && code != SQLITE_OK; i++) {
        code = yk_database_verify_file(YK_RESTORE_DATABASE, part);
    }
    return code;
}

/* A log that cannot be read to its end comes from the backup. */
static bool rebuild(struct yk_archive *kept, bool with_log)
{
    struct yk_refusal ignored;

    if (!yk_archive_open(kept, YK_RESTORE_STAGED, &ignored) || /* creates it */
        !yk_archive_import_records(kept, YK_RESTORE_DATABASE)) {
        return false;
    }
    if (with_log && !yk_archive_import_log(kept, YK_RESTORE_DATABASE)) {
        struct yk_archive automatic = yk_automatic_open();

        yk_archive_import_log(kept, automatic.store.path);
        json_decref(automatic.records);
    }
    json_decref(kept->records);
    return yk_archive_open(kept, YK_RESTORE_STAGED, &ignored);
}

/* Such a record loads, but no copy can be sealed with it. */
static bool has_damaged_key(const struct yk_archive *kept)
{
    return json_object_size(yk_archive_record(kept, YK_RECOVERY, YK_RECOVERY_CODE)) > 0 &&
           yk_archive_sealing_key(kept).hex[0] == '\0';
}

/* The server should restart even if this cannot be saved. */
static void record_repair(struct yk_archive *kept, bool was_intact)
{
    kept->store.now.wall_ms = yk_wall_now() / (int64_t)YK_MS;

    json_t *job = json_pack("{s:{s:{s:{s:I, s:b}}}}", "records", YK_REPAIRS, YK_REPAIR_RECORD,
                            "time_ms", (json_int_t)kept->store.now.wall_ms, "intact", was_intact);

    yk_store_do(&kept->store, job, &(struct yk_refusal){0});
    json_decref(job);
}

enum yk_salvage yk_salvage(const struct yk_restore_order *order, struct yk_refusal *why)
{
    struct yk_archive kept = {0};
    int code = verify(YK_DATABASE_RECORDS);

    /* If they have passed the trial, it is more likely that the disk has failed again. */
    if (yk_database_is_damage(code) && !order->has_stopped) {
        return YK_SALVAGE_LOST;
    }

    bool is_intact = code == SQLITE_OK && verify(YK_DATABASE_WHOLE) == SQLITE_OK &&
                     yk_archive_open(&kept, YK_RESTORE_DATABASE, why);
    enum yk_salvage result = YK_SALVAGE_KEPT;

    if (code != SQLITE_OK || (!is_intact && !rebuild(&kept, order->has_stopped))) {
        yk_refuse(why, YK_EXIT_CANNOT_MAKE,
                  "The box cannot repair its database, because the disk is full or failing. Switch "
                  "it off and on. If this persists, continue the site on another box.");
        result = YK_SALVAGE_FAILED;
    } else if (has_damaged_key(&kept)) {
        yk_staging_clear();
        result = YK_SALVAGE_LOST;
    } else if (order->has_stopped) {
        record_repair(&kept, is_intact);
    }
    json_decref(kept.records);
    return result;
}
