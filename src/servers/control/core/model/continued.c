#include "control/core/model/continued.h"

#include "control/core/model/boxes.h"
#include "control/core/model/hosts.h"
#include "control/core/model/notes.h"

/* A reset gives a box a new ID, so one with the old ID has the old disk. */
void yk_continued_review(struct yk_control *control)
{
    const json_t *record = yk_record(control, YK_CONTINUED, YK_CONTINUED_RECORD);
    const char *id = yk_text_of(record, "old_box");
    const struct yk_device *screen = yk_device_find(control, id);
    char cause[YK_REFUSAL_MAX / 2] = "";

    if (screen == NULL && json_object_get(control->notes, YK_NOTE_OLD_BOX) == NULL) {
        return;
    }
    if (screen != NULL && !yk_text_is(id, yk_text_of(record, "box")) &&
        yk_device_is_live(control, screen)) {
        const char *address = yk_host_of(control, id);

        yk_append(cause, sizeof cause, "",
                  "the old first box, %s at %s, is back, so two control servers may run the "
                  "schedules",
                  id, address != NULL ? address : "an unknown address");
    }
    yk_note_advise(control, YK_NOTE_OLD_BOX, cause,
                   "disconnect it, and write the image to its disk before you use it again. That "
                   "erases its uploads, so first download them from its own web UI");
}
