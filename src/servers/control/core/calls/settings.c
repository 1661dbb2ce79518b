/* The calls that set what people say of a screen or a source: name, number, follows, successor. */
#include "control/core/access/name_check.h"
#include "control/core/access/names.h"
#include "control/core/boxes/box_spare.h"
#include "control/core/calls/handlers.h"
#include "control/core/calls/tv_channels.h"
#include "control/core/model/desks.h"
#include "control/core/model/offers.h"
#include "control/core/schedules/deferrals.h"
#include "control/core/schedules/lost_screens.h"
#include "control/core/switching/colours.h"
#include "control/core/switching/name_sync.h"
#include "control/core/switching/replacing.h"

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

/* Permission to preview one device is not permission for the next, which may be a desktop. */
static bool hand_over(struct yk_call *call, const struct yk_device *gone,
                      const struct yk_device *device)
{
    if (!yk_hand_over(call, gone, device)) {
        return false;
    }
    yk_lost_screens_hand_over(call, yk_device_id(gone), yk_device_id(device));
    yk_deferrals_hand_over(call, yk_device_id(gone), yk_device_id(device));
    if (yk_flag_of(gone->settings, "preview")) {
        set(call, device, "preview", NULL);
    }
    return true;
}

static bool replace(struct yk_call *call, const struct yk_device *device, const char *word)
{
    const struct yk_device *gone = yk_call_device(call, word, device->role);

    if (gone != NULL && call->refusal == NULL) { /* else an heir, which has its settings already */
        call->box_change =
            yk_box_spare_settings(call->control, yk_device_id(gone), yk_device_id(device));
    }
    return gone != NULL && yk_call_check(call, call->body, "replaces:s name:sn note:sn place:in") &&
           (gone != device ||
            yk_call_refuse(call, YK_ERROR_SYNTAX,
                           "%s cannot replace itself; specify the offline device", word)) &&
           (gone->kind == device->kind ||
            yk_call_refuse(call, YK_ERROR_KIND_MISMATCH,
                           "%s: the replacement must be of the same kind (HDMI or USB)", word)) &&
           hand_over(call, gone, device);
}

/* ---- numbers */

static bool set_number(struct yk_call *call, const struct yk_device *device, json_t *value)
{
    const struct yk_device *holder = find_other(call, device, "number", value);
    json_int_t number;

    if (json_is_null(value)) {
        return yk_call_check(call, call->body, "number:in") && yk_hand_over(call, device, NULL);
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

/* A USB source can belong to either role. An ID comes before a name, and a source before a screen. */
static enum yk_role owner_role(const struct yk_call *call, const struct yk_device *device,
                               const char *word)
{
    const struct yk_device *found = yk_device_find(call->control, word);

    for (int pass = 0; pass < 2 && found == NULL && device->role == YK_ROLE_PRODUCER; pass++) {
        json_t *problem = NULL;

        found = yk_name_device(&call->rights, word, pass == 0 ? YK_ROLE_PRODUCER : YK_ROLE_CONSUMER,
                               &problem);
        json_decref(problem);
    }
    return found != NULL && yk_sees_device(&call->rights, found) ? found->role : YK_ROLE_PRODUCER;
}

/* A port takes one source, so the node that had this link before loses it. */
static bool assign_owner(struct yk_call *call, const struct yk_device *device,
                         const struct yk_device *owner, const json_t *id)
{
    const struct yk_device *holder =
        owner->role == device->role ? find_other(call, device, "belongs", id)
                                    : yk_desk_part(call->control, owner, yk_usb_class_of(device));

    if (device->kind != YK_KIND_USB || owner->kind != YK_KIND_HDMI ||
        (device->role == YK_ROLE_CONSUMER && owner->role == YK_ROLE_CONSUMER)) {
        return yk_call_refuse(call, YK_ERROR_KIND_MISMATCH,
                              "%s cannot be linked to %s; link a USB source to a screen or a video "
                              "source, or a USB port to a video source",
                              yk_device_id(device), yk_device_id(owner));
    }
    if (owner->role != device->role && !yk_desk_fits(device, owner)) {
        return yk_call_refuse(call, YK_ERROR_KIND_MISMATCH,
                              "%s cannot be linked to %s; link an input node to the %s with the "
                              "same ID, without \"-input\"",
                              yk_device_id(device), yk_device_id(owner), yk_role_word(owner->role));
    }
    if (holder != NULL && holder != device) {
        set(call, holder, "belongs", NULL);
    }
    return true;
}

static bool set_link(struct yk_call *call, const struct yk_device *device, const char *member)
{
    bool follows = yk_text_is(member, "follows");
    const char *word = yk_text_of(call->body, member), *opposite = follows ? "belongs" : "follows";
    const struct yk_device *other =
        word != NULL
            ? yk_call_device(call, word, follows ? device->role : owner_role(call, device, word))
            : NULL;
    json_t *id = yk_text_value(yk_device_id(other));

    if (other != NULL || !follows) { /* a port's link ends */
        yk_keep_computer_withheld(call, device);
    }
    set(call, device, member, id);
    if (other == NULL) {
        return word == NULL;
    }
    if (yk_text_of(call->body, opposite) != NULL) {
        return yk_call_refuse(
            call, YK_ERROR_SYNTAX,
            "%s: \"follows\" cannot be combined with \"belongs\"; set one of them",
            yk_device_id(device));
    }
    set(call, device, opposite, NULL);
    return follows ? check_follows(call, device, other) : assign_owner(call, device, other, id);
}

/* ---- the calls */

/* A form that sends the stored name again has not renamed anything. */
static bool set_name(struct yk_call *call, const struct yk_device *device, const char *text)
{
    json_t *name = NULL, *stored;

    if (text != NULL && text[0] != 0 && (name = yk_check_device_name(call, device, text)) == NULL) {
        return false;
    }
    stored = json_object_get(yk_call_edit(call, "settings", yk_device_id(device)), "name");
    if (name != stored && !json_equal(name, stored)) {
        yk_name_give(call, device, json_string_value(name));
    }
    json_decref(name);
    return true;
}

static bool set_member(struct yk_call *call, const struct yk_device *device, const char *member,
                       json_t *value)
{
    const char *text = json_string_value(value);

    if (yk_text_is(member, "number")) {
        return set_number(call, device, value);
    }
    if (yk_text_is(member, "everywhere")) {
        if (json_is_true(value)) {
            yk_choose_all_rooms(call, device);
        } else {
            yk_offered_set(yk_call_edit(call, "settings", yk_device_id(device)),
                           YK_OFFERED_IN_ITS_ROOMS);
        }
        return true;
    }
    if (yk_text_is(member, "follows") || yk_text_is(member, "belongs")) {
        return set_link(call, device, member);
    }
    if (yk_text_is(member, "preview") && device->kind != YK_KIND_HDMI) {
        return yk_call_refuse(call, YK_ERROR_KIND_MISMATCH, "%s: only HDMI sources have previews",
                              yk_device_id(device));
    }
    if (yk_text_is(member, "favourites")) {
        json_t *kept = yk_keep_favourites(call, value);

        set(call, device, member, kept);
        return kept != NULL;
    }
    if (yk_text_is(member, "name")) {
        return set_name(call, device, text);
    }
    set(call, device, member, yk_text_is(text, "") ? NULL : json_incref(value));
    return yk_text_is(text, "") || yk_call_check_text(call, member, text, NOTE_MAX);
}

static void after_put(struct yk_call *call, json_t *result)
{
    struct yk_device *device = yk_device_find(call->control, call->name);

    yk_hand_over_finish(call);
    yk_box_spare_send(call);
    if (device != NULL) {
        yk_name_sync(call->control, device);
    }
    yk_answer_record(call, result);
}

static enum yk_rank rank_needed(json_t *body)
{
    const char *only =
        json_object_size(body) == 1 ? json_object_iter_key(json_object_iter(body)) : NULL;

    return yk_text_is(only, "note")         ? YK_RANK_STAFF
           : yk_text_is(only, "favourites") ? YK_RANK_OPERATOR
                                            : YK_RANK_ADMIN;
}

/* Nothing else will know the name of a device that is gone. `successor` is NULL for a removal. */
static void name_in_row(struct yk_call *call, const struct yk_device *gone,
                        const struct yk_device *successor)
{
    const char *name = yk_device_name(gone);
    const char *other = successor != NULL ? yk_device_name(successor) : name;
    bool names_successor = !yk_text_is(other, name) && !yk_text_is(other, yk_device_id(successor));

    json_object_set_new(call->row, "summary",
                        json_sprintf("%s %s %s%s%s", successor != NULL ? "replaced" : "removed",
                                     yk_role_word(gone->role), name,
                                     names_successor ? " with " : "",
                                     names_successor ? other : ""));
}

/* For its older rows, once it is gone. */
static json_t *describe_device(const struct yk_device *device)
{
    return json_pack("{s:s, s:s, s:s?}", "id", yk_device_id(device), "name", yk_device_name(device),
                     "room", device->role == YK_ROLE_CONSUMER ? device->room : NULL);
}

static void put_device(struct yk_call *call, enum yk_role role)
{
    const struct yk_device *device = yk_call_device(call, call->name, role);
    const char *replaced = yk_text_of(call->body, "replaces"), *member;
    json_t *value;

    if (device == NULL || !yk_call_check_rank(call, rank_needed(call->body)) ||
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
    if (json_object_get(call->body, "name") != NULL) {
        json_object_set_new(
            call->row, "renamed",
            json_pack("{s:s, s:s?}", "from", yk_device_name(device), "to",
                      yk_text_of(yk_call_edit(call, "settings", yk_device_id(device)), "name")));
    }
    json_object_set_new(
        call->row, "device",
        describe_device(replaced != NULL ? yk_call_device(call, replaced, role) : device));
    if (replaced != NULL) {
        name_in_row(call, yk_call_device(call, replaced, role), device);
    } else if (json_is_null(json_object_get(call->body, "number"))) {
        name_in_row(call, device, NULL);
    }
    call->then = after_put;
}

void yk_put_screen(struct yk_call *call)
{
    put_device(call, YK_ROLE_CONSUMER);
}

void yk_put_source(struct yk_call *call)
{
    put_device(call, YK_ROLE_PRODUCER);
}
