#include "control/core/boxes/box_calls.h"

#include <stdlib.h>

#include "base/zone_json.h"
#include "control/core/boxes/box_lock.h"
#include "control/core/boxes/box_queue.h"
#include "control/core/boxes/box_replacement.h"
#include "control/core/model/hosts.h"
#include "control/core/schedules/calendar.h"
#include "control/core/switching/replacing.h"

#define REVIEW_INTERVAL (500 * YK_MS)
#define ASK_INTERVAL (20 * YK_SECOND) /* for a node that its box has not listed */

static bool read_piece_query(struct yk_call *call, json_t *arguments)
{
    const char *text = yk_text_of(arguments, "offset");
    const char *wait = yk_text_of(arguments, "wait");
    json_int_t offset = yk_count_from(text);

    if (offset < 0) {
        return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "offset",
                                    "invalid value \"%s\"; expected the number of bytes that "
                                    "%s",
                                    text != NULL ? text : "",
                                    call->verb == YK_BOX_PUT ? "the box has received"
                                                             : "you already have");
    }
    if (wait != NULL && !yk_text_is(wait, "0") && !yk_text_is(wait, "1")) {
        return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "wait",
                                    "invalid value \"%s\"; expected 0 or 1", wait);
    }
    json_object_del(arguments, "wait"); /* is for the queue */
    json_object_set_new(arguments, "offset", json_integer(offset));
    return true;
}

/* The caller may have had no permission yet when its piece began. */
static bool check_piece(struct yk_call *call)
{
    return call->verb != YK_BOX_PUT || call->piece != NULL ||
           yk_call_refuse(call, YK_ERROR_WAIT, "the piece was not read; send it again");
}

/* True if another host in the box's network has this device. */
static bool is_foreign(const struct yk_control *control, const char *box,
                       const struct yk_device *device)
{
    const struct yk_device *own = yk_box_device(control, box, NULL);
    const char *id = yk_device_id(device), *owner = yk_box_of(control, id);

    return !yk_is_removed(control, id) &&
           (own == NULL || own->place.network == device->place.network) &&
           !(owner != NULL ? yk_text_is(owner, box)
                           : yk_text_is(yk_host_of(control, id), yk_box_address(control, box)));
}

/* The box refuses the appliances of hosts that it hears. Only this server remembers the others. */
static bool check_import(struct yk_call *call)
{
    struct yk_control *control = call->control;
    const json_t *rows = json_object_get(call->body, "appliances");
    struct yk_device **devices = yk_devices_in_order(control);

    for (size_t i = 0; i < json_array_size(rows); i++) {
        const char *host = yk_text_of(json_array_get(rows, i), "host");
        struct yk_device **at = devices;

        if (yk_flag_of(json_array_get(rows, i), "force")) {
            continue;
        }
        while (*at != NULL && !(yk_text_is((*at)->traits.device, host) && host[0] != 0 &&
                                is_foreign(control, call->name, *at))) {
            at++;
        }
        if (*at != NULL) {
            const char *owner = yk_box_of(control, yk_device_id(*at));
            json_t *text = json_sprintf(
                "%s is already %s on %s; remove it there first, or take it over if that host is "
                "off and will not return",
                host, yk_device_name(*at),
                owner != NULL ? yk_box_name(control, owner) : "another host");

            yk_call_refuse_with(call, YK_ERROR_BOX_REFUSED,
                                json_pack("{s:s, s:o, s:o}", "reason", "conflict", "text", text,
                                          "field", json_sprintf("appliances.%zu", i)));
            return false;
        }
    }
    return true;
}

void yk_forward_to_box(struct yk_call *call)
{
    if (!yk_text_is(yk_box_of(call->control, call->name), call->name)) {
        yk_call_refuse(call, YK_ERROR_UNKNOWN,
                       "%s: no adopted box has this ID; adopt it under Devices", call->name);
        return;
    }

    json_t *arguments = json_copy(call->body);

    if (call->item[0] != 0) {
        json_object_set_new(arguments, call->verb == YK_BOX_PUT ? "file" : "node",
                            json_string(call->item));
    }
    if (yk_box_is_content(call->verb)) {
        json_object_set_new(arguments, "node", json_string(YK_BOX_UPDATE_NODE));
    }
    if (call->verb == YK_BOX_PUT ? read_piece_query(call, arguments) && check_piece(call)
                                 : call->verb != YK_BOX_IMPORT || check_import(call)) {
        yk_box_queue_add(call, call->name, json_incref(arguments));
    }
    json_decref(arguments);
}

static bool add_until(struct yk_call *call, json_t *arguments)
{
    const char *text = yk_text_of(arguments, "last_day");
    int64_t day = text != NULL ? yk_date_parse(text) : 0;

    if (day < 0) {
        return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "last_day",
                                    "invalid date \"%s\"; expected one such as 2026-12-31", text);
    }
    if (text != NULL) {
        int64_t end_ms = yk_zone_instant(call->control->zone, (day + 1) * YK_DAY_MINUTES);

        json_object_set_new(arguments, "until", json_integer(end_ms / 1000));
    }
    return true;
}

/* Makes an `edit` that depends on the site's time zone a `times`. */
static bool add_zone(struct yk_call *call, json_t *arguments)
{
    if (json_object_get(arguments, "first_day") == NULL &&
        json_object_get(arguments, "days") == NULL && json_object_get(arguments, "hours") == NULL) {
        return true;
    }
    call->verb = YK_BOX_TIMES;
    yk_zone_write(arguments, call->control->zone);
    return call->control->zone->count > 0 ||
           yk_call_refuse(
               call, YK_ERROR_SYNTAX,
               "the site's time zone \"%s\" is unknown; an admin can choose another under Settings",
               call->control->zone->name);
}

static bool check_content(struct yk_call *call)
{
    if (yk_manages_content(&call->rights, call->name)) {
        return check_piece(call);
    }
    if (yk_is_site_admin(&call->rights)) {
        return yk_call_refuse(call, YK_ERROR_UNKNOWN,
                              "%s: no source of images and videos on a box has this ID; add one "
                              "under Devices",
                              call->name);
    }
    return yk_call_refuse(call, YK_ERROR_FORBIDDEN,
                          "%s may not manage the content of %s; ask an admin for permission",
                          call->rights.account, call->name);
}

void yk_forward_to_source(struct yk_call *call)
{
    json_t *arguments = json_copy(call->body);
    bool has_offset = call->verb == YK_BOX_PUT || call->verb == YK_BOX_DOWNLOAD;

    json_object_del(arguments, "v"); /* only makes a thumbnail's URL unique */
    json_object_update_new(arguments, json_pack("{s:s, s:s*}", "node", call->name, "file",
                                                call->item[0] != 0 ? call->item : NULL));
    if (call->verb == YK_BOX_DOWNLOAD) {
        json_object_update_missing_new(arguments, json_pack("{s:s}", "offset", "0"));
    }
    if (check_content(call) && (!has_offset || read_piece_query(call, arguments)) &&
        add_until(call, arguments) && add_zone(call, arguments)) {
        yk_box_queue_add(call, yk_box_of(call->control, call->name), json_incref(arguments));
    }
    json_decref(arguments);
}

static void answer_returned(struct yk_call *call, json_t *result)
{
    (void)result;
    yk_box_errand_want(call->control, &yk_lock_errand, call->name);
    yk_call_answer(call, "box", NULL);
}

/* Never automatic: a box that was replaced or removed may be stolen, and must get no new key. */
void yk_post_box_return(struct yk_call *call)
{
    struct yk_control *control = call->control;

    if (!yk_box_has_returned(control, call->name)) {
        yk_call_refuse(call, YK_ERROR_UNKNOWN,
                       "%s: no former box with this ID is online; check its power and network",
                       call->name);
        return;
    }
    if (control->key_rotation != NULL) {
        yk_call_refuse(call, YK_ERROR_WAIT,
                       "the site key is being replaced; try again when that has finished");
        return;
    }
    yk_call_put(call, YK_BOXES, call->name,
                json_pack("{s:s, s:s?, s:b}", "name", yk_box_name(control, call->name), "address",
                          yk_host_of(control, call->name), "adopted", true));
    yk_box_lock_suspect(control, yk_call_edit(call, YK_BOXES, call->name));
    call->row = yk_row_new(control, call->who, "adoption");
    json_object_set_new(call->row, "summary", json_sprintf("adopted %s again", call->name));
    call->then = answer_returned;
}

/* ---- the core's own calls */

static void on_removed(struct yk_call *call, json_t *result)
{
    (void)result;
    yk_hand_over_finish(call);
}

static struct yk_call *remove_device(struct yk_control *control, const struct yk_device *device)
{
    const json_t *record = yk_record(control, YK_BOX_NODES, yk_device_id(device));
    struct yk_call *call = yk_allocate(sizeof *call);

    *call = (struct yk_call){.control = control,
                             .who = json_incref(json_object_get(record, "deleted")),
                             .rights = yk_rights_of(control, YK_CONTROL_ROOT),
                             .then = on_removed};
    yk_append(call->name, sizeof call->name, "", "%s", yk_device_id(device));
    if (yk_hand_over(call, device, NULL)) {
        return call;
    }
    yk_call_free(call);
    return NULL;
}

/* Returns a new object that maps the address of each adopted box to its ID. */
static json_t *boxes_by_address(const struct yk_control *control)
{
    json_t *list = yk_boxes_adopted(control), *boxes = json_object();

    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *box = json_array_get(list, i);

        json_object_set(boxes, yk_text_of(box, "address"), json_object_get(box, "id"));
    }
    json_decref(list);
    return boxes;
}

struct yk_call *yk_box_nodes_review(struct yk_control *control)
{
    struct yk_call *call = NULL;

    if (control->boxes_revision == control->revision || control->is_stopping ||
        json_object_size(yk_records(control, YK_BOXES)) == 0 ||
        !yk_control_is_due(control, control->boxes_review_at)) {
        return NULL;
    }
    control->boxes_revision = control->revision;
    control->boxes_review_at = control->now + REVIEW_INTERVAL;
    call = yk_replacement_review(control);

    json_t *boxes = NULL; /* by address; most reviews do not need it */

    for (struct yk_device *at = yk_table_oldest(&control->devices); at != NULL && call == NULL;
         at = yk_table_next(&control->devices, at)) {
        const char *id = yk_device_id(at);
        const char *box = yk_box_of(control, id);
        bool is_live = yk_device_is_live(control, at);

        /* A node that was added in a shell. Its box may never list it, so it is asked only once. */
        if (is_live && box == NULL && at->ask_box_at == 0) {
            boxes = boxes != NULL ? boxes : boxes_by_address(control);
            box = json_string_value(json_object_get(boxes, yk_host_of(control, id)));
        }
        if (!is_live && yk_box_node_is_deleted(control, id)) {
            control->boxes_revision = 0;
            call = remove_device(control, at);
        } else if (is_live && box != NULL && !yk_text_is(box, id) &&
                   yk_record(control, YK_BOX_NODES, id) == NULL) {
            control->boxes_revision = 0;
            if (control->now >= at->ask_box_at && yk_box_queue_is_idle(control, box)) {
                at->ask_box_at = control->now + ASK_INTERVAL;
                yk_box_queue_add(&(struct yk_call){.control = control, .verb = YK_BOX_DESCRIBE},
                                 box, json_object());
            }
        }
    }
    json_decref(boxes);
    return call;
}
