#include "control/core/model/offers.h"

#include "control/core/model/box_nodes.h"
#include "control/core/model/desks.h"

bool yk_is_computer_or_desktop(struct yk_control *control, const struct yk_device *source)
{
    if (source->role != YK_ROLE_PRODUCER || source->kind != YK_KIND_HDMI ||
        source->private_input == YK_PRIVATE_LAPTOP ||
        yk_box_node_is(control, yk_device_id(source), "laptop")) {
        return false;
    }
    return source->private_input == YK_PRIVATE_DESKTOP || yk_is_computer(control, source);
}

enum yk_offered yk_offered_of(const struct yk_device *source)
{
    if (yk_flag_of(source->settings, "was_in_room") ||
        !(yk_flag_of(source->settings, "everywhere") || source->is_open_by_default)) {
        return YK_OFFERED_IN_ITS_ROOMS;
    }
    return yk_flag_of(source->settings, "for_computer") ? YK_OFFERED_AS_COMPUTER
                                                        : YK_OFFERED_UNLESS_COMPUTER;
}

void yk_offered_set(json_t *settings, enum yk_offered offered)
{
    json_object_set(settings, "was_in_room", json_boolean(offered == YK_OFFERED_IN_ITS_ROOMS));
    json_object_set(settings, "everywhere", json_boolean(offered != YK_OFFERED_IN_ITS_ROOMS));
    json_object_set(settings, "for_computer", json_boolean(offered == YK_OFFERED_AS_COMPUTER));
}

enum yk_offered yk_offered_everywhere(struct yk_control *control, const struct yk_device *source)
{
    return yk_is_computer_or_desktop(control, source) ? YK_OFFERED_AS_COMPUTER
                                                      : YK_OFFERED_UNLESS_COMPUTER;
}

bool yk_is_everywhere(struct yk_control *control, const struct yk_device *source)
{
    /* A keyboard outlasts the screen of its desk. */
    bool is_of_desk = yk_desk_owner(control, source) != nullptr ||
                      (source->is_input && yk_usb_class_of(source) == YK_USB_INPUT);

    if (is_of_desk && !yk_flag_of(source->settings, "everywhere")) {
        return false;
    }
    return yk_offered_of(source) >= yk_offered_everywhere(control, source);
}

bool yk_has_limited_account(const struct yk_control *control)
{
    const char *name;
    json_t *account;

    json_object_foreach (yk_records(control, "accounts"), name, account) {
        if (json_is_array(json_object_get(account, "rooms"))) {
            return true;
        }
    }
    return false;
}

/* For a change that no call makes. A job may still hold the former record. */
static void save(struct yk_control *control, struct yk_device *source, enum yk_offered offered)
{
    json_t *settings =
        source->settings != nullptr ? json_deep_copy(source->settings) : json_object();

    yk_offered_set(settings, offered);
    json_object_set_new(yk_records(control, "settings"), yk_device_id(source), settings);
    source->settings = settings;
    yk_record_save(control, "settings", yk_device_id(source));
}

void yk_offers_loaded(struct yk_control *control)
{
    for (struct yk_device *at = yk_table_oldest(&control->devices); at != nullptr;
         at = yk_table_next(&control->devices, at)) {
        if (yk_flag_of(at->settings, "everywhere") && !yk_flag_of(at->settings, "was_in_room") &&
            json_object_get(at->settings, "for_computer") == nullptr) {
            save(control, at, yk_offered_everywhere(control, at));
        }
    }
}

void yk_offer_leave_desktop(struct yk_control *control, struct yk_device *source)
{
    if (!yk_is_everywhere(control, source)) {
        return;
    }
    /* A Laptop source counts as a desktop while it starts, so it keeps its rooms. */
    if (yk_offered_of(source) == YK_OFFERED_AS_COMPUTER) {
        save(control, source, yk_offered_everywhere(control, source));
    } else if (source->private_input != YK_PRIVATE_LAPTOP) {
        save(control, source, YK_OFFERED_IN_ITS_ROOMS);
    }
}
