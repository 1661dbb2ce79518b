#include "control/core/calls/site_settings.h"

#include <string.h>

#include "control/core/calls/handlers.h"
#include "control/core/calls/views.h"

void yk_put_site(struct yk_call *call)
{
    json_t *record = yk_call_edit(call, YK_SITE_TABLE, YK_SITE_RECORD);
    json_t *name = json_object_get(call->body, "name");

    if (json_is_null(name) || yk_text_is(json_string_value(name), "")) {
        json_object_del(record, "name");
    } else if (!yk_call_check_text(call, "name", json_string_value(name), YK_NAME_MAX)) {
        return;
    } else if (name != NULL) {
        json_object_set(record, "name", name);
    }
    call->table = YK_SITE_TABLE;
    memcpy(call->name, YK_SITE_RECORD, sizeof YK_SITE_RECORD);
    yk_keep_edit(call);
    json_object_set_new(call->row, "action", json_string("updated")); /* also the first time */
}
