#include "control/core/boxes/box_lock.h"

#include <assert.h>

#include "control/core/access/recovery_code.h"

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
        if (is_unlocked(control, box)) {
            if (yk_text_of(record, "unlocked") == NULL) {
                return YK_LOCK_RUNNING;
            }
            progress = YK_LOCK_STALLED;
        }
    }
    return progress;
}

static json_t *new_secret(const struct yk_call *call)
{
    struct yk_auth auth;
    uint8_t digest[YK_DIGEST_SIZE];
    char text[YK_BOX_KEY_SIZE];

    yk_auth_init(&auth, yk_slice_of(call->secret), (struct yk_slice){NULL, 0});
    assert(auth.key.set);
    yk_key_derive(&auth.key, "box secret", digest);
    yk_auth_fini(&auth);
    return json_pack("{s:s}", "secret", yk_hex(text, digest, sizeof digest));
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
        }
    }
    yk_call_put(call, YK_BOX_SECRETS, YK_BOX_SECRET_RECORD, new_secret(call));
    yk_call_put(call, YK_KEY_ROTATION, "lost",
                json_pack("{s:I, s:s*}", "time_ms", yk_control_wall_ms(control), "box", old_box));
    yk_call_put(call, YK_BOX_SECRETS, PREVIOUS, json_pack("{s:s}", "secret", old.hex));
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
        json_object_del(record, "unlocked");
    } else {
        json_object_set_new(record, "unlocked", json_string(causes[outcome]));
    }
    yk_record_save(control, YK_BOXES, job->request.box);
    yk_record_show(control, YK_BOX_DISCOVERY, YK_BOX_DISCOVERY_RECORD);
}

const struct yk_box_errand yk_lock_errand = {prepare, ended};
