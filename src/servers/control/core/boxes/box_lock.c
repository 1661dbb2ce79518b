#include "control/core/boxes/box_lock.h"

#include <assert.h>

#include "control/core/access/recovery_code.h"
#include "control/core/boxes/adoption.h"
#include "control/core/model/recovery.h"
#include "control/core/model/reminder.h"

#define PREVIOUS "previous"

static bool is_unlocked(const struct yk_control *control, const char *box)
{
    return yk_box_old_secret(control, box).hex[0] != 0;
}

enum yk_lock_progress yk_box_lock_progress(const struct yk_control *control)
{
    enum yk_lock_progress progress = YK_LOCK_DONE;
    json_t *record = NULL;
    const char *box = NULL;

    json_object_foreach (yk_records(control, YK_BOXES), box, record) {
        /* A box without a device cannot be removed, so nothing waits for it. */
        if (is_unlocked(control, box) && yk_box_device(control, box, NULL) != NULL) {
            if (yk_text_of(record, "unlocked") == NULL) {
                return YK_LOCK_RUNNING;
            }
            progress = YK_LOCK_STALLED;
        }
    }
    return progress;
}

bool yk_box_lock_check_idle(struct yk_call *call)
{
    return (call->control->key_rotation == NULL && !yk_adoption_is_running(call->control)) ||
           yk_call_refuse(call, YK_ERROR_WAIT,
                          "a key rotation or an adoption is running; wait until it has finished");
}

static void put_new_secret(struct yk_call *call)
{
    struct yk_auth auth;
    uint8_t digest[YK_DIGEST_SIZE];
    char text[YK_BOX_KEY_SIZE];

    yk_auth_init(&auth, yk_slice_of(call->secret), (struct yk_slice){NULL, 0});
    assert(auth.key.set);
    yk_key_derive(&auth.key, "box secret", digest);
    yk_auth_fini(&auth);
    yk_call_put(call, YK_BOX_SECRETS, YK_BOX_SECRET_RECORD,
                json_pack("{s:s}", "secret", yk_hex(text, digest, sizeof digest)));
    yk_call_put(call, YK_BOX_SECRETS, PREVIOUS,
                json_pack("{s:s}", "secret", yk_boxes_secret(call->control).hex));
}

/* A box that still waits for a key may have saved it, and its reply was lost. So it gets that key
 * first, and never has more than two possible ones. */
static void renew_keys(struct yk_call *call)
{
    struct yk_control *control = call->control;
    json_t *record = NULL;
    const char *box = NULL;

    json_object_foreach (yk_records(control, YK_BOXES), box, record) {
        if (yk_flag_of(record, "adopted") && json_object_get(record, "next_secret") == NULL) {
            json_object_set_new(yk_call_edit(call, YK_BOXES, box),
                                is_unlocked(control, box) ? "next_secret" : "old_secret",
                                json_string(yk_boxes_secret(control).hex));
        }
    }
    put_new_secret(call);
}

/* The secret is not replaced as soon as the admin leaves. That would end all backups, and a copy for
 * the old code would reveal it, so the site could not be recovered until somebody made a code. */
void yk_put_recovery_code(struct yk_call *call)
{
    struct yk_control *control = call->control;
    bool is_exposed = yk_recovery_is_exposed(control);

    if ((is_exposed && !yk_box_lock_check_idle(call)) || !yk_recovery_confirm(call)) {
        return;
    }
    if (is_exposed && yk_boxes_secret(control).hex[0] != 0) {
        renew_keys(call);
    }
    yk_call_put(call, YK_RECOVERY, YK_RECOVERY_EXPOSED, NULL);
    if (is_exposed || yk_recovery_state(control) != YK_RECOVERY_NONE ||
        yk_reminder_has_backup(control)) {
        yk_reminder_outdate_backups(yk_call_edit(call, YK_RECOVERY_COPY, YK_REMINDER),
                                    is_exposed ? YK_DUE_OLD_KEYS : YK_DUE_NEW_CODE);
    }
}

/* The recovery code ends in the same transaction. The lost disk has the sealing key, so one more
 * sealed copy would reveal the new secret. */
bool yk_box_lock_put(struct yk_call *call)
{
    struct yk_control *control = call->control;
    const json_t *continued = yk_record(control, YK_CONTINUED, YK_CONTINUED_RECORD);
    const char *old_box = yk_text_of(continued, "old_box"), *box = NULL;
    struct yk_box_key old = yk_boxes_secret(control);
    json_t *record = NULL;

    if (yk_box_lock_progress(control) != YK_LOCK_DONE) { /* they could have a third key */
        return yk_call_refuse(call, YK_ERROR_IN_USE,
                              "the last replacement of all keys is unfinished; first turn on, "
                              "update or remove the boxes that lack their new key");
    }
    if (old_box != NULL && !yk_text_is(old_box, yk_text_of(continued, "box"))) {
        yk_call_put(call, YK_BOXES, old_box, NULL);
    } else {
        old_box = NULL;
    }
    json_object_foreach (yk_records(control, YK_BOXES), box, record) {
        /* A box without a device cannot be removed, so it gets no key. */
        if (yk_flag_of(record, "adopted") && yk_box_device(control, box, NULL) != NULL &&
            !yk_text_is(box, old_box)) {
            json_object_set_new(yk_call_edit(call, YK_BOXES, box), "old_secret",
                                json_string(old.hex));
        } else if (is_unlocked(control, box) && !yk_text_is(box, old_box)) {
            json_object_del(yk_call_edit(call, YK_BOXES, box), "old_secret");
            json_object_del(yk_call_edit(call, YK_BOXES, box), "next_secret");
        }
    }
    put_new_secret(call);
    yk_call_put(call, YK_KEY_ROTATION, "lost",
                json_pack("{s:I, s:s*}", "time_ms", yk_control_wall_ms(control), "box", old_box));
    yk_recovery_discard(call);
    return true;
}

void yk_box_lock_suspect(const struct yk_control *control, json_t *record)
{
    json_object_set(record, "old_secret",
                    json_object_get(yk_record(control, YK_BOX_SECRETS, PREVIOUS), "secret"));
}

bool yk_is_on_lost_box(const struct yk_control *control, const char *node)
{
    const char *box = yk_text_of(yk_record(control, YK_KEY_ROTATION, "lost"), "box");

    return box != NULL &&
           (strncmp(node, box, strlen(box)) == 0 ||
            yk_text_is(yk_text_of(yk_record(control, YK_BOX_NODES, node), "box"), box));
}

void yk_box_lock_begin(struct yk_control *control)
{
    json_t *record = NULL;
    const char *box = NULL;

    json_object_foreach (yk_records(control, YK_BOXES), box, record) {
        json_object_del(record, "unlocked");
    }
    yk_box_errand_want(control, &yk_lock_errand, NULL);
}

static bool prepare(struct yk_control *control, struct yk_box_job *job)
{
    job->request.verb = YK_BOX_REKEY;
    return is_unlocked(control, job->request.box);
}

static void ended(struct yk_control *control, const struct yk_box_job *job,
                  enum yk_errand_outcome outcome, const struct yk_box_reply *reply)
{
    static const char *const causes[] = {[YK_ERRAND_SILENT] = "offline",
                                         [YK_ERRAND_REFUSED] = "failed"};
    json_t *record = yk_record(control, YK_BOXES, job->request.box);

    (void)reply;
    if (record == NULL || (outcome != YK_ERRAND_DONE &&
                           yk_text_is(yk_text_of(record, "unlocked"), causes[outcome]))) {
        return;
    }
    if (outcome == YK_ERRAND_DONE) {
        json_object_del(record, "old_secret");
        json_object_del(record, "next_secret");
        json_object_del(record, "unlocked");
        if (!yk_text_is(job->secret.hex, yk_boxes_secret(control).hex)) {
            json_object_set_new(record, "old_secret", json_string(job->secret.hex));
            yk_box_errand_want(control, &yk_lock_errand, job->request.box);
        }
    } else {
        json_object_set_new(record, "unlocked", json_string(causes[outcome]));
    }
    yk_record_save(control, YK_BOXES, job->request.box);
    yk_record_show(control, YK_BOX_DISCOVERY, YK_BOX_DISCOVERY_RECORD);
}

const struct yk_box_errand yk_lock_errand = {prepare, ended};
