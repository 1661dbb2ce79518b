/* The calls that set what people say of a screen or a source: name, number, follows, successor. */
#include "control/core/colours.h"
#include "control/core/handlers.h"
#include "control/core/name_check.h"
#include "control/core/names.h"

#define NOTE_MAX 200 /* characters */

/* Sets a member of a device's settings, and owns `value`; null removes it. */
static void set(struct yk_call *call, const struct yk_device *device, const char *member,
                json_t *value)
{
    json_t *settings = yk_call_edit(call, "settings", yk_device_id(device));

    if (value == NULL || json_is_null(value)) {
        json_object_del(settings, member);
    } else {
        json_object_set_new(settings, member, value);
    }
}

/* Another device of this role whose settings have this value; NULL: there is none. */
static struct yk_device *find_other(struct yk_call *call, const struct yk_device *device,
                                    const char *member, const json_t *value)
{
    struct yk_device **at = yk_devices_in_order(call->control);

    while (*at != NULL && (*at == device || (*at)->role != device->role ||
                           !json_equal(json_object_get((*at)->settings, member), value))) {
        at++;
    }
    return *at;
}

/* ---- a device that is gone */

/* Returns the new lines of a salvo. A screen's own lines go, or it would be there twice. */
static json_t *hand_over_lines(const json_t *lines, const struct yk_device *gone,
                               const char *successor)
{
    json_t *made = json_array(), *line;
    size_t i;

    json_array_foreach (lines, i, line) {
        if (!yk_text_is(yk_text_of(line, "screen"), successor)) {
            line = json_copy(line);
            json_array_append_new(made, line);
            if (yk_text_is(yk_text_of(line, yk_role_word(gone->role)), yk_device_id(gone))) {
                json_object_set_new(line, yk_role_word(gone->role), json_string(successor));
            }
        }
    }
    return made;
}

static void hand_over_lists(struct yk_call *call, const struct yk_device *gone,
                            const char *successor)
{
    const char *id = yk_device_id(gone), *word = yk_role_word(gone->role), *name;
    const char *members = gone->role == YK_ROLE_CONSUMER ? "screens" : "sources";
    json_t *record, *line;
    size_t i;

    json_object_foreach (yk_records(call->control, "rooms"), name, record) {
        const json_t *ids = json_object_get(record, members);

        if (yk_list_has(ids, id) || yk_list_has(ids, successor)) {
            json_object_set_new(yk_call_edit(call, "rooms", name), members,
                                yk_list_replace(ids, id, successor));
        }
    }
    json_object_foreach (yk_records(call->control, "salvos"), name, record) {
        json_array_foreach (json_object_get(record, "lines"), i, line) {
            if (successor != NULL && yk_text_is(yk_text_of(line, word), id)) {
                json_object_set_new(
                    yk_call_edit(call, "salvos", name), "lines",
                    hand_over_lines(json_object_get(record, "lines"), gone, successor));
                break;
            }
        }
    }
}

/* Forgets a device. `successor` gets its place instead of its own; NULL: nobody does. */
static bool hand_over(struct yk_call *call, const struct yk_device *gone, const char *successor)
{
    const char *id = yk_device_id(gone),
               *link = gone->role == YK_ROLE_CONSUMER ? "follows" : "belongs";

    if (yk_device_is_live(call->control, gone) || call->control->now < call->control->heard_at) {
        return yk_call_refuse(
            call, YK_ERROR_SYNTAX,
            "%s may still be online; turn it off and wait until it is shown as offline", id);
    }
    hand_over_lists(call, gone, successor);
    for (struct yk_device **at = yk_devices_in_order(call->control); *at != NULL; at++) {
        const char *linked = yk_text_of((*at)->settings, link);

        if (yk_text_is(linked, id) || yk_text_is(linked, successor)) {
            set(call, *at, link, yk_text_is(linked, id) ? yk_text_value(successor) : NULL);
        }
    }
    if (successor != NULL) {
        yk_call_put(call, "settings", successor,
                    json_deep_copy(yk_call_edit(call, "settings", id)));
        if (yk_record(call->control, "locks", id) != NULL) {
            yk_call_put(call, "locks", successor,
                        json_deep_copy(yk_record(call->control, "locks", id)));
        }
    }
    yk_call_put(call, "settings", id, NULL);
    yk_call_put(call, "locks", id, NULL);
    yk_call_put(call, "devices", id, NULL);
    return true;
}

static bool replace(struct yk_call *call, const struct yk_device *device, const char *word)
{
    const struct yk_device *gone = yk_call_device(call, word, device->role);

    return gone != NULL && yk_call_check(call, call->body, "replaces:s name:sn note:sn place:in") &&
           (gone != device ||
            yk_call_refuse(call, YK_ERROR_SYNTAX,
                           "%s cannot replace itself; specify the offline device", word)) &&
           (gone->kind == device->kind ||
            yk_call_refuse(call, YK_ERROR_KIND_MISMATCH,
                           "%s: the replacement must be of the same kind (HDMI or USB)", word)) &&
           hand_over(call, gone, yk_device_id(device));
}

/* ---- numbers */

static bool set_number(struct yk_call *call, const struct yk_device *device, json_t *value)
{
    const struct yk_device *holder = find_other(call, device, "number", value);
    json_int_t number;

    if (json_is_null(value)) {
        return yk_call_check(call, call->body, "number:in") && hand_over(call, device, NULL);
    }
    if (device->kind != YK_KIND_HDMI) {
        return yk_call_refuse(
            call, YK_ERROR_KIND_MISMATCH,
            "%s: only HDMI devices have numbers; set the USB port to follow a screen instead",
            yk_device_id(device));
    }
    if (holder != NULL) {
        set(call, holder, "number", json_incref(json_object_get(device->settings, "number")));
    }
    set(call, device, "number", json_incref(value));
    return yk_call_integer(call, "number", 1, YK_CONTROL_NUMBER_MAX, &number);
}

static void number_role(struct yk_call *call, enum yk_role role)
{
    bool is_used[YK_CONTROL_NUMBER_MAX + 2] = {true};
    json_int_t next = 0;

    for (struct yk_device **at = yk_devices_in_order(call->control); *at != NULL; at++) {
        json_int_t number = yk_integer_of((*at)->settings, "number");

        is_used[(*at)->role == role && number > 0 && number <= YK_CONTROL_NUMBER_MAX ? number : 0] =
            true;
    }
    for (struct yk_device **at = yk_devices_in_order(call->control); *at != NULL; at++) {
        while (is_used[next]) {
            next++;
        }
        if ((*at)->role == role && (*at)->kind == YK_KIND_HDMI &&
            yk_integer_of((*at)->settings, "number") == 0 && next <= YK_CONTROL_NUMBER_MAX) {
            set(call, *at, "number", json_integer(next++));
        }
    }
}

void yk_give_numbers(struct yk_call *call)
{
    number_role(call, YK_ROLE_CONSUMER);
    number_role(call, YK_ROLE_PRODUCER);
    yk_give_colours(call);
}

/* ---- follows and belongs */

static bool check_follows(struct yk_call *call, const struct yk_device *device,
                          const struct yk_device *leader)
{
    json_t *id = json_string(yk_device_id(device));
    bool leads = find_other(call, device, "follows", id) != NULL;

    json_decref(id);
    if (leads || leader == device || yk_text_of(leader->settings, "follows") != NULL) {
        return yk_call_refuse(
            call, YK_ERROR_SYNTAX,
            "%s: followers cannot be chained; set them all to follow the same screen",
            yk_device_id(device));
    }
    return device->kind == YK_KIND_USB || leader->kind == YK_KIND_HDMI ||
           yk_call_refuse(
               call, YK_ERROR_KIND_MISMATCH,
               "%s: a screen cannot follow a USB port; set the port to follow the screen instead",
               yk_device_id(device));
}

static bool set_link(struct yk_call *call, const struct yk_device *device, const char *member)
{
    const char *word = yk_text_of(call->body, member);
    const struct yk_device *other = word != NULL ? yk_call_device(call, word, device->role) : NULL,
                           *holder;
    json_t *id = yk_text_value(yk_device_id(other));

    set(call, device, member, id);
    if (other == NULL) {
        return word == NULL;
    }
    if (device->role == YK_ROLE_CONSUMER) {
        return check_follows(call, device, other);
    }
    if ((holder = find_other(call, device, member, id)) != NULL) { /* a port takes one source */
        set(call, holder, member, NULL);
    }
    return (device->kind == YK_KIND_USB && other->kind == YK_KIND_HDMI) ||
           yk_call_refuse(
               call, YK_ERROR_KIND_MISMATCH,
               "%s: \"belongs\" must be set on a USB source and must name an HDMI source",
               yk_device_id(device));
}

/* ---- the calls */

static bool set_member(struct yk_call *call, const struct yk_device *device, const char *member,
                       json_t *value)
{
    const char *text = json_string_value(value);

    if (yk_text_is(member, "number")) {
        return set_number(call, device, value);
    }
    if (yk_text_is(member, "everywhere")) {
        if (json_is_true(value)) {
            hand_over_lists(call, device, NULL); /* it leaves its rooms */
        }
        set(call, device, "was_in_room", json_is_true(value) ? NULL : json_true());
        return true;
    }
    if (yk_text_is(member, "follows") || yk_text_is(member, "belongs")) {
        return set_link(call, device, member);
    }
    if (yk_text_is(member, "name") && text != NULL && text[0] != 0) {
        json_t *name = yk_check_device_name(call, device, text);

        set(call, device, member, name);
        return name != NULL;
    }
    set(call, device, member, yk_text_is(text, "") ? NULL : json_incref(value));
    return yk_text_is(text, "") || yk_call_check_text(call, member, text, NOTE_MAX);
}

static void put_device(struct yk_call *call, enum yk_role role)
{
    const struct yk_device *device = yk_call_device(call, call->name, role);
    const char *replaced = yk_text_of(call->body, "replaces"), *member;
    bool is_note = json_object_size(call->body) == 1 && json_object_get(call->body, "note") != NULL;
    json_t *value;

    if (device == NULL || (!is_note && !yk_call_check_rank(call, YK_RANK_ADMIN)) ||
        (replaced != NULL && !replace(call, device, replaced))) {
        return;
    }
    json_object_foreach (call->body, member, value) {
        if (!yk_text_is(member, "replaces") && !set_member(call, device, member, value)) {
            return;
        }
    }
    strcpy(call->name, yk_device_id(device));
    yk_keep_edit(call);
}

void yk_put_screen(struct yk_call *call)
{
    put_device(call, YK_ROLE_CONSUMER);
}

void yk_put_source(struct yk_call *call)
{
    put_device(call, YK_ROLE_PRODUCER);
}
