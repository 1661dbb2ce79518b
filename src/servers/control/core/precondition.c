#include "control/core/precondition.h"

#include <assert.h>
#include <string.h>

#include "control/core/access/names.h"
#include "control/core/alerts/destinations.h"
#include "control/core/calls/exception_calls.h"
#include "control/core/calls/views.h"
#include "control/core/model/edit_summary.h"
#include "control/core/schedules/exception_dates.h"

/* A destination that is not set has no members. */
static json_t *view_destination(const struct yk_control *control, const char *channel)
{
    json_t *all = yk_destinations_view(control);
    json_t *view = json_object();

    assert(yk_channel_find(channel) != YK_CHANNELS);
    json_object_update(view, json_object_get(all, channel));
    json_decref(all);
    return view;
}

/* Returns a new view of the target, as the caller may read it, or refuses the call. */
static json_t *view_target(struct yk_call *call, const char *route)
{
    int64_t date = 0;

    if (yk_text_is(route, "/site")) {
        return yk_site_settings(call->control);
    }
    if (yk_text_is(route, "/exceptions/#")) {
        return yk_find_exception_date(call, &date) ? yk_exception_view(&call->rights, date) : NULL;
    }
    if (call->table == NULL) {
        return view_destination(call->control, route + strlen("/alerts/"));
    }
    if (yk_text_is(call->table, "devices")) {
        enum yk_role role = yk_text_is(route, "/screens/#") ? YK_ROLE_CONSUMER : YK_ROLE_PRODUCER;
        const struct yk_device *device = yk_call_device(call, call->name, role);

        return device != NULL ? yk_view(&call->rights, call->table, yk_device_id(device)) : NULL;
    }
    if (yk_view_type(&call->rights, call->table, call->name) == NULL) {
        yk_call_refuse(call, YK_ERROR_UNKNOWN,
                       "the %s %s was deleted or renamed in the meantime; check the list",
                       yk_record_noun(call->table), call->name);
        return NULL;
    }
    return yk_view(&call->rights, call->table, call->name);
}

bool yk_precondition_check(struct yk_call *call, const char *route)
{
    if (json_object_get(call->body, "expect") != NULL) {
        call->expected = json_incref(json_object_get(call->body, "expect"));
        yk_call_omit(call, "expect");
    }
    if (call->expected == NULL) {
        return true;
    }

    json_t *view = view_target(call, route);
    const char *member = NULL;
    json_t *expected = NULL;

    if (view == NULL) {
        return false;
    }
    json_object_foreach (call->expected, member, expected) {
        const json_t *actual = json_object_get(view, member);

        if (!json_equal(expected, actual != NULL ? actual : json_null())) {
            json_t *text =
                json_sprintf("%s: changed in the meantime; check it, and save again", member);

            return yk_call_refuse_with(yk_call_about(call, member), YK_ERROR_CHANGED,
                                       json_pack("{s:o, s:o}", "text", text, "current", view));
        }
    }
    json_decref(view);
    return true;
}
