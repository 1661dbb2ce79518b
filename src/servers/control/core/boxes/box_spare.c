#include "control/core/boxes/box_spare.h"

#include "box/link/form.def"
#include "control/core/boxes/box_queue.h"
#include "control/core/model/box_nodes.h"
#include "control/core/model/logins.h"

#define INHERITED(name, type, min, max, types, try, add, change, spare, ...) (spare) ? #name : "",

json_t *yk_box_spare_settings(const struct yk_control *control, const char *gone, const char *spare)
{
    static const char *const fields[] = {YK_BOX_FIELDS(INHERITED)};
    const json_t *export = json_object_get(yk_record(control, YK_BOX_NODES, gone), "export");
    json_t *arguments = NULL;

    if (!yk_text_is(yk_text_of(export, "type"), "appliance") ||
        !yk_text_is(yk_text_of(yk_record(control, YK_BOX_NODES, spare), "type"), "appliance")) {
        return NULL;
    }
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        json_t *value = json_object_get(export, fields[i]);

        if (value != NULL && !json_is_null(value) && !json_is_false(value) &&
            !yk_text_is(json_string_value(value), "none")) {
            arguments = arguments != NULL ? arguments : json_pack("{s:s}", "node", spare);
            json_object_set(arguments, fields[i], value);
        }
    }
    json_object_update(arguments, yk_logins_of(control, gone, export));
    return arguments;
}

void yk_box_spare_send(struct yk_call *call)
{
    const char *box = yk_box_of(call->control, call->name);

    if (call->box_change != NULL && box != NULL && !call->control->is_stopping) {
        struct yk_call change = {.control = call->control, .who = call->who, .verb = YK_BOX_CHANGE};

        yk_append(change.name, sizeof change.name, "", "%s", box);
        yk_box_queue_add(&change, box, json_incref(call->box_change));
    }
}
