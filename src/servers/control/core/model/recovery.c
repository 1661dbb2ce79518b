#include "control/core/model/recovery.h"

#include "control/core/model/box_nodes.h"

#define REMINDER_MS (30 * 24 * 60 * YK_MINUTE_MS)

static const struct {
    const char *name, *notice;
} states[] = {
    [YK_RECOVERY_NONE] = {"none", "this site has no recovery code; make one, in case the password "
                                  "or the first box is lost"},
    [YK_RECOVERY_READY] = {"ready", NULL},
    [YK_RECOVERY_USED] = {"used", "the recovery code has been used; make a new one"},
    [YK_RECOVERY_DISCARDED] = {"discarded", "the recovery code has ended with the keys of the lost "
                                            "box; make a new one"},
};

enum yk_recovery_state yk_recovery_state(const struct yk_control *control)
{
    const json_t *code = yk_record(control, YK_RECOVERY, YK_RECOVERY_CODE);

    return code == NULL                      ? YK_RECOVERY_NONE
           : yk_text_of(code, "key") == NULL ? YK_RECOVERY_DISCARDED
           : yk_flag_of(code, "used")        ? YK_RECOVERY_USED
                                             : YK_RECOVERY_READY;
}

static json_int_t copy_number(const struct yk_control *control, const char *key, const char *member)
{
    return yk_integer_of(yk_record(control, YK_RECOVERY_COPY, key), member);
}

/* A restored database has an old counter. The clock, as a lower bound, then puts it above the copies
 * on boxes that are off; if the clock is wrong, the boxes that respond do. */
void yk_recovery_begin_copy(struct yk_control *control)
{
    struct yk_sealing *sealing = &control->sealing;
    json_int_t now_ms = yk_control_wall_ms(control);
    json_int_t last = copy_number(control, YK_RECOVERY_SEALED, "counter");

    last = sealing->highest_seen > last ? sealing->highest_seen : last;
    json_object_set_new(yk_records(control, YK_RECOVERY_COPY), YK_RECOVERY_SEALED,
                        json_pack("{s:I, s:I}", "counter",
                                  now_ms / 1000 > last ? now_ms / 1000 : last + 1, "time_ms",
                                  now_ms));
    yk_record_save(control, YK_RECOVERY_COPY, YK_RECOVERY_SEALED);
    sealing->due_at = sealing->refresh_at = YK_TIME_NEVER;
}

/* Moves the boxes that hold the newest copy out of `boxes`, and returns how many those are. */
static size_t remove_holders(const struct yk_control *control, json_t *boxes, bool *has_other_disk)
{
    json_int_t counter = copy_number(control, YK_RECOVERY_SEALED, "counter");
    size_t count = 0;

    for (size_t i = json_array_size(boxes); i-- > 0;) {
        json_t *box = json_array_get(boxes, i);
        const json_t *holder = yk_record(control, YK_RECOVERY_HOLDERS, yk_text_of(box, "id"));

        *has_other_disk |= !yk_flag_of(holder, "runs_control") && !yk_flag_of(holder, "is_unable");
        if (holder != NULL && yk_integer_of(holder, "held") == counter) {
            json_array_remove(boxes, i);
            count++;
        } else {
            json_object_set_new(box, "problem", json_pack("s?", yk_text_of(holder, "problem")));
        }
    }
    return count;
}

json_t *yk_recovery_view(const struct yk_control *control)
{
    enum yk_recovery_state state = yk_recovery_state(control);
    bool has_key = state == YK_RECOVERY_READY || state == YK_RECOVERY_USED, has_other_disk = false;
    json_t *missing = yk_boxes_adopted(control);
    bool has_boxes = json_array_size(missing) > 0;
    size_t holders = has_key ? remove_holders(control, missing, &has_other_disk) : 0;
    bool needs_backup = has_key && !has_other_disk;
    const char *notice = states[state].notice;

    if (notice == NULL && needs_backup &&
        yk_control_wall_ms(control) - copy_number(control, YK_RECOVERY_DOWNLOAD, "time_ms") >
            REMINDER_MS) {
        notice = "no other box keeps a copy of this site, so the recovery code cannot replace the "
                 "first box; download a backup";
    }
    return json_pack(
        "{s:s, s:O?, s:i, s:o, s:b, s:b, s:s?}", "state", states[state].name, "made_ms",
        json_object_get(yk_record(control, YK_RECOVERY, YK_RECOVERY_CODE), "made_ms"), "holders",
        (int)holders, "missing", missing, "is_current",
        has_key && json_array_size(missing) == 0 && control->sealing.due_at == YK_TIME_NEVER,
        "needs_backup", needs_backup, "notice", has_boxes ? notice : NULL);
}
