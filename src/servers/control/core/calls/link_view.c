#include "control/core/calls/link_view.h"

#include "control/core/model/device_status.h"
#include "control/core/model/hosts.h"
#include "control/core/model/verdicts.h"
#include "control/core/switching/desk_moves.h"
#include "control/core/switching/goal.h"
#include "diagnosis/desk.h"

/* Returns the ID as a new value, which is null if that device is another account's. */
static json_t *visible(const struct yk_rights *rights, const char *id)
{
    return yk_text_value(yk_sees_device(rights, yk_device_find(rights->control, id)) ? id : NULL);
}

/* Names a USB node by its desk or computer, if it has one. */
static struct yk_id owner_id(const struct yk_control *control, const struct yk_device *node)
{
    const struct yk_device *owner = yk_desk_owner(control, node);

    return (owner != NULL ? owner : node)->entry.id;
}

static bool receives(const struct yk_control *control, const struct yk_device *port,
                     const struct yk_device *source)
{
    return port != NULL && yk_id_equal(&yk_route_goal(control, port)->source, &source->entry.id);
}

static struct yk_device *find_port(const struct yk_control *control, const struct yk_device *source)
{
    struct yk_device *port = yk_table_oldest(&control->devices);

    while (port != NULL && (port->kind != YK_KIND_USB || !receives(control, port, source))) {
        port = yk_table_next(&control->devices, port);
    }
    return port;
}

/* For nodes that only control ties together, or that it has not heard since its start. */
static struct yk_desk state_from_records(struct yk_control *control, const struct yk_device *screen,
                                         const struct yk_device *source)
{
    const struct yk_device *shown = yk_desk_part(
        control, yk_device_find(control, screen->position.source.text), yk_usb_class_of(source));
    const struct yk_device *port =
        receives(control, shown, source) ? shown : find_port(control, source);
    const struct yk_device *obstacle =
        shown != NULL ? yk_desk_obstacle(control, screen, shown) : NULL;
    struct yk_desk desk = {.state = YK_DESK_NO_KEYBOARD,
                           .verdict = yk_device_verdict(control, source)};

    if (port != NULL) {
        desk.computer = owner_id(control, port);
        desk.state = yk_id_equal(&port->position.source, &source->entry.id) ? YK_DESK_CONNECTED
                                                                            : YK_DESK_CONNECTING;
        if (desk.verdict.fault == YK_FAULT_NONE) {
            desk.verdict = yk_device_verdict(control, port);
        }
    } else if (obstacle != NULL) {
        desk.state = YK_DESK_WATCHING;
        desk.holder = owner_id(control, obstacle);
    }
    if (desk.verdict.fault != YK_FAULT_NONE) {
        desk.state = desk.verdict.fault == YK_FAULT_NOT_READY ||
                             desk.verdict.fault == YK_FAULT_USB_NOT_ATTACHED
                         ? YK_DESK_CONNECTING
                         : YK_DESK_FAULT;
    }
    return desk;
}

static struct yk_desk state_of(struct yk_control *control, const struct yk_device *screen,
                               enum yk_usb_class usb_class)
{
    const struct yk_peers *peers = &control->observer.site.peers;
    const struct yk_device *source = yk_desk_part(control, screen, usb_class);
    struct yk_desk desk = {.state = YK_DESK_NONE};

    if (source == NULL || yk_is_removed(control, yk_device_id(source))) {
        return desk;
    }
    if (usb_class == YK_USB_INPUT) {
        desk = yk_desk_of(peers, yk_peers_find(peers, &screen->entry.id));
    }
    if (desk.state == YK_DESK_NONE) {
        desk = state_from_records(control, screen, source);
    }
    if (desk.state == YK_DESK_FAULT && yk_is_awaited(control, &desk.verdict.node)) {
        desk.state = YK_DESK_CONNECTING;
    }
    return desk;
}

static bool is_elsewhere(const struct yk_desk *desk, const struct yk_device *screen)
{
    return desk->state == YK_DESK_CONNECTED &&
           !yk_id_equal(&desk->computer, &screen->position.source);
}

/* Describes the keyboard, unless only the other USB devices need attention. NULL: it is no desk. */
static json_t *view_desk(const struct yk_rights *rights, const struct yk_device *screen)
{
    const struct yk_desk input = state_of(rights->control, screen, YK_USB_INPUT);
    const struct yk_desk usb = state_of(rights->control, screen, YK_USB_DEVICES);
    bool is_usb =
        input.state == YK_DESK_NONE || (input.state != YK_DESK_FAULT &&
                                        (usb.state == YK_DESK_FAULT || is_elsewhere(&usb, screen)));
    const struct yk_desk *desk = is_usb ? &usb : &input;
    const struct yk_device *faulty = yk_device_find(rights->control, desk->verdict.node.text);
    struct yk_node_verdict verdict = desk->verdict;

    if (desk->state == YK_DESK_NONE) {
        return NULL;
    }
    if (!yk_sees_device(rights, faulty) &&
        !yk_sees_device(rights, yk_desk_owner(rights->control, faulty))) { /* another room's port */
        verdict.node =
            yk_desk_part(rights->control, screen, is_usb ? YK_USB_DEVICES : YK_USB_INPUT)->entry.id;
    }
    return json_pack(
        "{s:s, s:s, s:o, s:o, s:o?}", "devices", is_usb ? "usb" : "keyboard", "state",
        is_usb && is_elsewhere(desk, screen) ? "elsewhere" : yk_desk_state_name(desk->state),
        "computer", visible(rights, desk->state == YK_DESK_CONNECTED ? desk->computer.text : NULL),
        "holder", visible(rights, desk->state == YK_DESK_WATCHING ? desk->holder.text : NULL),
        "verdict", desk->state == YK_DESK_FAULT ? yk_verdict_view(rights, verdict) : NULL);
}

void yk_link_view(const struct yk_rights *rights, const struct yk_device *device, json_t *view)
{
    const json_t *settings = device->settings;
    const struct yk_device *owner = yk_desk_owner(rights->control, device);

    if (device->role == YK_ROLE_CONSUMER) {
        json_object_set_new(view, "follows", visible(rights, yk_text_of(settings, "follows")));
    }
    if (device->role == YK_ROLE_CONSUMER && device->kind == YK_KIND_HDMI) {
        json_object_set_new(view, "desk", view_desk(rights, device));
    } else {
        json_object_set_new(view, "belongs", visible(rights, yk_text_of(settings, "belongs")));
    }
    if (owner != NULL) {
        json_object_set(view, "desk_part", json_true());
    }
    if (owner != NULL && device->role == YK_ROLE_PRODUCER && yk_has_room(rights, owner->room)) {
        json_object_set_new(view, "desk_room", json_string(owner->room));
    }
}
