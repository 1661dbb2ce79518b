#include "control/core/boxes/sealed_copies.h"

#include "control/core/boxes/box_lock.h"
#include "control/core/model/devices.h"
#include "control/core/model/record_types.h"
#include "control/core/model/recovery.h"
#include "core/wire/times.h"

#define DELAY (30 * YK_SECOND)          /* from an edit to its copy, which takes later ones along */
#define SWITCH_DELAY (3000 * YK_SECOND) /* leaves time for retries within the hour */
#define LEAP_MAX (INT64_C(1) << 32)     /* of the counter, on one box's word */

/* True if one of these settings has changed since the last call. A tile ends with its pairing, and
 * keeps its stamp then. */
static bool update_setup(struct yk_device *device, yk_setting_set keys)
{
    json_int_t old = device->setup;

    device->setup = yk_tile_is_set(device->position.tile);
    YK_EACH_SETTING (key, keys) {
        const uint64_t *stamp = &device->setting_state.confirmed.stamps[key];

        device->setup =
            yk_checksum(device->setup, (struct yk_slice){(const uint8_t *)stamp, sizeof *stamp});
    }
    return device->setup != old;
}

void yk_sealed_copies_schedule(struct yk_control *control, json_t *records)
{
    struct yk_sealing *sealing = &control->sealing;
    const char *table = NULL, *key = NULL;
    json_t *keys = NULL, *record = NULL;

    json_object_foreach (records, table, keys) {
        const struct yk_record_type *type = yk_record_type_of(table);

        json_object_foreach (keys, key, record) {
            struct yk_device *device = type->is_device ? yk_device_find(control, key) : NULL;

            if (!type->is_routine || (device != NULL && update_setup(device, type->edits))) {
                sealing->due_at = yk_earlier(sealing->due_at, control->now + DELAY);
            } else if (type->is_device) {
                sealing->refresh_at = yk_earlier(sealing->refresh_at, control->now + SWITCH_DELAY);
            }
        }
    }
}

void yk_sealed_copies_saved(struct yk_control *control, json_t *records)
{
    struct yk_sealing *sealing = &control->sealing;
    const json_t *sealed =
        json_object_get(json_object_get(records, YK_RECOVERY_COPY), YK_RECOVERY_SEALED);

    if (sealed != NULL) {
        sealing->counter = yk_integer_of(sealed, "counter");
        yk_box_errand_want(control, &yk_keep_errand, NULL);
        yk_box_errand_want(control, &yk_lock_errand, NULL);
    }
    /* A repair must not bring back revoked access. */
    if (json_object_get(records, YK_RECOVERY) != NULL ||
        json_object_get(records, "accounts") != NULL) {
        sealing->due_at = control->now;
    }
    yk_sealed_copies_schedule(control, records);
}

void yk_sealed_copies_advance(struct yk_control *control)
{
    struct yk_sealing *sealing = &control->sealing;

    if (!control->is_stopping && yk_recovery_state(control) != YK_RECOVERY_NONE &&
        yk_control_is_due(control, yk_earlier(sealing->due_at, sealing->refresh_at))) {
        yk_recovery_begin_copy(control);
    }
}

/* ---- the errand */

static json_t *holder_of(struct yk_control *control, const struct yk_box_job *job)
{
    return yk_object_in(yk_records(control, YK_RECOVERY_HOLDERS), job->request.box);
}

static bool prepare(struct yk_control *control, struct yk_box_job *job)
{
    job->request.verb = YK_BOX_KEEP;
    json_object_set_new(holder_of(control, job), "asked", json_integer(control->sealing.counter));
    return control->sealing.counter != 0;
}

/* A higher counter does no harm, so the claim needs no proof. It is bounded, and counts once for
 * each box in each run, so that no box can exhaust the counter or keep the server sealing. */
static void pass_claim(struct yk_sealing *sealing, json_int_t claimed, yk_time now)
{
    if (claimed >= sealing->counter && claimed > sealing->highest_seen) {
        sealing->highest_seen =
            claimed - sealing->counter < LEAP_MAX ? claimed : sealing->counter + LEAP_MAX;
        sealing->due_at = now;
    }
}

static void ended(struct yk_control *control, const struct yk_box_job *job,
                  enum yk_errand_outcome outcome, const struct yk_box_reply *reply)
{
    json_t *holder = holder_of(control, job);

    if (outcome == YK_ERRAND_DONE) {
        if (yk_integer_of(holder, "held") == 0) {
            pass_claim(&control->sealing, yk_integer_of(reply->result, "previous"), control->now);
        }
        json_object_set(holder, "held", json_object_get(holder, "asked"));
        json_object_set(holder, "runs_control",
                        json_boolean(yk_flag_of(reply->result, "runs_control")));
    }
    json_object_set_new(holder, "problem",
                        yk_text_value(outcome != YK_ERRAND_DONE ? reply->error : NULL));
    json_object_set(holder, "is_unable", json_boolean(outcome == YK_ERRAND_REFUSED));
    yk_record_show(control, YK_BOX_DISCOVERY, YK_BOX_DISCOVERY_RECORD);
}

const struct yk_box_errand yk_keep_errand = {prepare, ended};
