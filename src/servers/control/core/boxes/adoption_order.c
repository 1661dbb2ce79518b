#include "control/core/boxes/adoption_order.h"

#include "control/core/access/name_check.h"
#include "control/core/access/names.h"
#include "control/core/switching/replacing.h"
#include "core/wire/scanner.h"

#define FIRST_MULTICAST_BYTE 224

#define ENTER_NAME "enter a name for the new screen"

static bool read_code(struct yk_adoption_order *order, struct yk_call *call)
{
    const char *text = yk_text_of(call->body, "code");
    struct yk_refusal why;

    if (text == NULL) {
        return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "code",
                                    "missing or not a string; enter the code on the box's TV");
    }
    if (!yk_box_code_parse(&order->code, text, "code", &why)) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX, "%s", why.text);
    }

    const char *unfinished = yk_boxes_find_unfinished(call->control, &order->code);

    yk_append(order->unfinished, sizeof order->unfinished, "", "%s",
              unfinished != NULL ? unfinished : "");
    return true;
}

static bool read_address(struct yk_adoption_order *order, struct yk_call *call, const char *text)
{
    struct yk_slice rest = yk_slice_of(text);
    uint8_t ip[4];

    if (!yk_scan_ipv4(&rest, ip) || rest.size > 0 || ip[0] == 0 || ip[0] >= FIRST_MULTICAST_BYTE) {
        return yk_call_refuse_field(call, YK_ERROR_SYNTAX, "address",
                                    "\"%s\" is not the IPv4 address of a host; enter the "
                                    "address on the box's TV, without a port",
                                    text);
    }
    yk_append(order->address, sizeof order->address, "", "%u.%u.%u.%u", ip[0], ip[1], ip[2], ip[3]);
    return true;
}

/* As with `yoke add --room`, a room that does not exist will be created. */
static bool read_room(struct yk_adoption_order *order, struct yk_call *call, const char *word)
{
    const char *key = yk_call_record(call, "rooms", word);

    if (key == NULL) {
        return false;
    }
    if (yk_record(call->control, "rooms", key) != NULL) {
        yk_append(order->room, sizeof order->room, "", "%s", key);
        return true;
    }

    json_t *refusal = NULL;
    struct yk_call probe = {.control = call->control, .refusal = &refusal};

    if (!yk_check_name(&probe, word, order->room)) {
        yk_call_refuse(call, YK_ERROR_SYNTAX, "room %s", json_string_value(refusal));
        json_decref(refusal);
        return false;
    }
    return yk_check_record_count(call, "rooms", 0);
}

static bool read_replaces(struct yk_adoption_order *order, struct yk_call *call, const char *word)
{
    const struct yk_device *gone = yk_call_device(call, word, YK_ROLE_CONSUMER);

    if (gone == NULL) {
        return false;
    }
    order->replaces = gone->entry.id;
    if (gone->kind != YK_KIND_HDMI) {
        return yk_call_refuse_field(call, YK_ERROR_KIND_MISMATCH, "replaces",
                                    "%s is a USB port; a box can replace only a screen", word);
    }
    if (order->room[0] != 0) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX,
                              "room and replaces: give only one; the box takes over the room of "
                              "the screen that it replaces");
    }
    return yk_check_offline(call, gone);
}

/* The name is checked for the screen that stands where the new one will be. */
static bool read_name(struct yk_adoption_order *order, struct yk_call *call, const char *text)
{
    struct yk_control *control = call->control;
    const struct yk_device *gone = yk_device_find(control, order->replaces.text);
    const struct yk_device *own = yk_device_find(control, order->unfinished);
    /* Rooms are compared by the addresses of their keys. */
    const char *room =
        json_object_iter_key(json_object_iter_at(yk_records(control, "rooms"), order->room));
    const struct yk_device future = {
        .role = YK_ROLE_CONSUMER, .room = room == NULL && order->room[0] != 0 ? order->room : room};

    if (text == NULL && gone == NULL) {
        return yk_call_refuse_with(
            call, YK_ERROR_SYNTAX,
            json_pack("{s:s, s:s}", "text", "name: missing; " ENTER_NAME, "prompt", ENTER_NAME));
    }
    if (text == NULL || (own != NULL && yk_text_is(text, yk_device_name(own)))) {
        yk_append(order->name, sizeof order->name, "", "%s",
                  text != NULL ? text : yk_device_name(gone));
        return true;
    }

    json_t *name = yk_check_device_name(call,
                                        gone != NULL  ? gone
                                        : own != NULL ? own
                                                      : &future,
                                        text);

    yk_append(order->name, sizeof order->name, "", "%s",
              name != NULL ? json_string_value(name) : "");
    json_decref(name);
    return name != NULL;
}

bool yk_adoption_order_read(struct yk_adoption_order *order, struct yk_call *call)
{
    const char *address = yk_text_of(call->body, "address");
    const char *room = yk_text_of(call->body, "room");
    const char *replaces = yk_text_of(call->body, "replaces");

    *order = (struct yk_adoption_order){0};
    return read_code(order, yk_call_about(call, "code")) &&
           (address == NULL || read_address(order, yk_call_about(call, "address"), address)) &&
           (room == NULL || read_room(order, yk_call_about(call, "room"), room)) &&
           (replaces == NULL || read_replaces(order, yk_call_about(call, "replaces"), replaces)) &&
           read_name(order, yk_call_about(call, "name"), yk_text_of(call->body, "name"));
}
