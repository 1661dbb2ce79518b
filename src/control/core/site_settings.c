#include "control/core/site_settings.h"

#include <string.h>

#include "control/core/handlers.h"

#define TABLE "sites"
#define KEY "settings" /* of the table's only record */

json_t *yk_site_settings(const struct yk_control *control)
{
    json_t *settings = json_copy(control->site);

    json_object_update(settings, yk_record(control, TABLE, KEY));
    return settings;
}

void yk_put_site(struct yk_call *call)
{
    json_t *record = yk_call_edit(call, TABLE, KEY);
    json_t *name = json_object_get(call->body, "name");

    if (json_is_null(name) || yk_text_is(json_string_value(name), "")) {
        json_object_del(record, "name");
    } else if (!yk_call_check_text(call, "name", json_string_value(name), YK_NAME_MAX)) {
        return;
    } else if (name != NULL) {
        json_object_set(record, "name", name);
    }
    call->table = TABLE;
    memcpy(call->name, KEY, sizeof KEY);
    yk_keep_edit(call);
    json_object_set_new(call->row, "action", json_string("updated")); /* also the first time */
}
