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

bool yk_is_everywhere(struct yk_control *control, const struct yk_device *source)
{
    bool is_chosen = yk_flag_of(source->settings, "everywhere");

    if (yk_flag_of(source->settings, "was_in_room")) {
        return false;
    }
    if (yk_is_computer_or_desktop(control, source)) {
        return is_chosen && yk_flag_of(source->settings, "for_computer");
    }
    return is_chosen || source->is_open_by_default;
}

void yk_offer_everywhere(struct yk_control *control, const struct yk_device *source,
                         json_t *settings)
{
    json_object_del(settings, "was_in_room");
    json_object_set(settings, "everywhere", json_true());
    json_object_set(settings, "for_computer",
                    json_boolean(yk_is_computer_or_desktop(control, source)));
}

void yk_offer_withdraw(json_t *settings)
{
    json_object_set(settings, "was_in_room", json_true());
    json_object_del(settings, "everywhere");
    json_object_del(settings, "for_computer");
}

/* Returns the source's settings, which are saved soon. A job may still hold the former record. */
static json_t *edit_settings(struct yk_control *control, struct yk_device *source)
{
    json_t *settings =
        source->settings != nullptr ? json_deep_copy(source->settings) : json_object();

    json_object_set_new(yk_records(control, "settings"), yk_device_id(source), settings);
    source->settings = settings;
    yk_record_save(control, "settings", yk_device_id(source));
    return settings;
}

void yk_offers_loaded(struct yk_control *control)
{
    for (struct yk_device *at = yk_table_oldest(&control->devices); at != nullptr;
         at = yk_table_next(&control->devices, at)) {
        if (yk_flag_of(at->settings, "everywhere") && !yk_flag_of(at->settings, "was_in_room") &&
            json_object_get(at->settings, "for_computer") == nullptr) {
            yk_offer_everywhere(control, at, edit_settings(control, at));
        }
    }
}

void yk_offer_review(struct yk_control *control, struct yk_device *source)
{
    bool was_desktop = source->has_left_desktop;

    source->has_left_desktop = false;
    if (!was_desktop || !yk_is_everywhere(control, source)) {
        return;
    }
    /* A Laptop source counts as a desktop while it starts, so it keeps its rooms. */
    if (yk_flag_of(source->settings, "for_computer")) {
        yk_offer_everywhere(control, source, edit_settings(control, source));
    } else if (source->private_input != YK_PRIVATE_LAPTOP) {
        yk_offer_withdraw(edit_settings(control, source));
    }
}
