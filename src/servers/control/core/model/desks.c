#include "control/core/model/desks.h"

#include "diagnosis/desk.h"

enum yk_usb_class yk_usb_class_of(const struct yk_device *node)
{
    return yk_video_id(&node->entry.id).size > 0 ? YK_USB_INPUT : YK_USB_DEVICES;
}

bool yk_desk_fits(const struct yk_device *node, const struct yk_device *owner)
{
    const struct yk_id named = yk_video_id(&node->entry.id);

    return owner->kind == YK_KIND_HDMI && owner->role != node->role &&
           (named.size == 0 || yk_id_equal(&named, &owner->entry.id));
}

static const struct yk_device *find_owner(const struct yk_control *control,
                                          const struct yk_device *node, const char *id)
{
    const struct yk_device *owner = yk_device_find(control, id);

    return owner != NULL && yk_desk_fits(node, owner) ? owner : NULL;
}

const struct yk_device *yk_desk_link(const struct yk_control *control, const struct yk_device *node)
{
    return node != NULL && node->kind == YK_KIND_USB
               ? find_owner(control, node, yk_text_of(node->settings, "belongs"))
               : NULL;
}

const struct yk_device *yk_desk_owner(const struct yk_control *control,
                                      const struct yk_device *node)
{
    if (node == NULL || node->kind != YK_KIND_USB || yk_device_link(node) != NULL) {
        return yk_desk_link(control, node);
    }

    const struct yk_id id = yk_video_id(&node->entry.id);
    /* A port does not announce its driver, and a USB/IP port may have such an ID by chance. */
    bool is_input = node->role == YK_ROLE_PRODUCER ? node->is_input : control->has_input_source;

    return is_input ? find_owner(control, node, id.text) : NULL;
}

static bool is_port(const struct yk_device *device)
{
    return device != NULL && device->kind == YK_KIND_USB && device->role == YK_ROLE_CONSUMER;
}

bool yk_is_computer(struct yk_control *control, const struct yk_device *source)
{
    return is_port(yk_device_find(control, yk_input_id(&source->entry.id).text)) ||
           yk_desk_part(control, source, YK_USB_DEVICES) != NULL;
}

const struct yk_device *yk_port_computer(const struct yk_control *control,
                                         const struct yk_device *port)
{
    if (!is_port(port)) {
        return NULL;
    }
    return yk_usb_class_of(port) == YK_USB_INPUT
               ? find_owner(control, port, yk_video_id(&port->entry.id).text)
               : yk_desk_link(control, port);
}

void yk_desk_show_computer(struct yk_control *control, const struct yk_device *port)
{
    const struct yk_device *source = yk_port_computer(control, port);

    if (source != NULL) {
        yk_record_show(control, "devices", yk_device_id(source));
    }
}

const struct yk_device *yk_desk_part(struct yk_control *control, const struct yk_device *owner,
                                     enum yk_usb_class usb_class)
{
    const json_t *linked = yk_devices_linked(control, yk_device_id(owner));
    const struct yk_device *node = NULL;

    for (size_t i = 0; i < json_array_size(linked); i++) {
        node = yk_device_find(control, json_string_value(json_array_get(linked, i)));
        if (yk_desk_link(control, node) == owner && yk_usb_class_of(node) == usb_class) {
            return node;
        }
    }
    if (owner == NULL || usb_class != YK_USB_INPUT) {
        return NULL;
    }

    const struct yk_id id = yk_input_id(&owner->entry.id);

    node = yk_table_find(&control->devices, &id);
    return yk_desk_owner(control, node) == owner ? node : NULL;
}
