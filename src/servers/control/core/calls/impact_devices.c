/* What devices and desks lose. A replacement stands for the old device; its own losses are intended. */
#include "control/core/calls/impact_work.h"
#include "control/core/model/box_nodes.h"
#include "control/core/model/desks.h"
#include "control/core/model/offers.h"
#include "control/core/switching/box_heirs.h"

/* A device that another one depends on, and the types under which that one is then listed. */
struct use {
    const char *id;
    const char *if_removed;
    const char *if_withdrawn; /* from the screen's room; the screen keeps it */
};

static const char *type_of_loss(struct yk_rehearsal *rehearsal, const struct use *use,
                                const struct yk_device *before, const struct yk_device *after)
{
    struct yk_control *control = rehearsal->rights->control;
    const struct yk_device *was = yk_device_find(control, use->id);
    const struct yk_device *is = yk_device_find(&rehearsal->after, use->id);

    if (was == NULL || is == NULL) {
        return json_is_null(json_object_get(rehearsal->removed, use->id)) ? use->if_removed : NULL;
    }
    return yk_room_offers(control, before->room, was) &&
                   !yk_room_offers(&rehearsal->after, after->room, is)
               ? use->if_withdrawn
               : NULL;
}

static json_t *add_device(struct yk_rehearsal *rehearsal, const char *type,
                          const struct yk_device *device)
{
    return yk_rehearsal_add_one(
        rehearsal, type, yk_sees_device(rehearsal->rights, device) ? yk_device_name(device) : NULL);
}

static void compare_uses(struct yk_rehearsal *rehearsal, const struct yk_device *was,
                         const struct yk_device *heir)
{
    struct yk_settings settings = yk_settings_goal(&was->setting_state);
    const struct use uses[] = {{was->position.source.text, "screen", "kept-source"},
                               {settings.fallback.text, "fallback", "kept-fallback"}};

    for (size_t i = 0; i < sizeof uses / sizeof *uses; i++) {
        const char *type = type_of_loss(rehearsal, &uses[i], was, heir);

        if (type != NULL) {
            add_device(rehearsal, type, was);
        }
    }
}

/* All rooms matters only to accounts with rooms. A source that was given rooms has not lost it. */
static bool loses_all_rooms(struct yk_rehearsal *rehearsal, const struct yk_device *was,
                            const struct yk_device *heir)
{
    return yk_is_everywhere(rehearsal->rights->control, was) && heir->room == NULL &&
           !yk_is_everywhere(&rehearsal->after, heir) && yk_has_limited_account(&rehearsal->after);
}

static void compare_settings(struct yk_rehearsal *rehearsal, const struct yk_device *was,
                             const struct yk_device *heir)
{
    yk_setting_set refused = (yk_setting_set)yk_integer_of(rehearsal->refused, yk_device_id(heir));
    json_t *lost = yk_keys_value(refused);

    if (yk_flag_of(was->settings, "preview") && !yk_flag_of(heir->settings, "preview")) {
        json_array_append_new(lost, json_string("preview"));
    }
    if (loses_all_rooms(rehearsal, was, heir)) {
        json_array_append_new(lost, json_string("everywhere"));
    }
    if (json_array_size(lost) > 0) {
        json_object_set(add_device(rehearsal, "setting", was), "settings", lost);
    }
    json_decref(lost);
}

/* The list also gets shorter if one of its computers replaces another. */
static bool loses_computer(const struct yk_rehearsal *rehearsal, const json_t *computers)
{
    const char *id = NULL;
    json_t *successor = NULL;

    json_object_foreach (rehearsal->removed, id, successor) {
        if (yk_list_has(computers, id) &&
            (json_is_null(successor) || yk_list_has(computers, json_string_value(successor)))) {
            return true;
        }
    }
    return false;
}

static void compare_device(struct yk_rehearsal *rehearsal, const struct yk_device *was,
                           const struct yk_device *heir)
{
    struct yk_control *control = rehearsal->rights->control;
    const char *id = yk_device_id(was), *link = yk_device_link(was);
    const json_t *computers = yk_desk_computers(yk_record(control, YK_BOX_NODES, id));

    if (yk_id_equal(&was->entry.id, &heir->entry.id)) {
        compare_uses(rehearsal, was, heir);
    }
    if (yk_rehearsal_names(rehearsal, "devices", id)) {
        return;
    }
    if (link != NULL &&
        (yk_device_link(heir) == NULL || json_is_null(json_object_get(rehearsal->removed, link)))) {
        add_device(rehearsal, "link", was);
    }
    compare_settings(rehearsal, was, heir);
    if (was->role == YK_ROLE_PRODUCER && was->room != nullptr && heir->room == nullptr &&
        yk_record(&rehearsal->after, "rooms", yk_rehearsal_key(rehearsal, "rooms", was->room)) ==
            nullptr) {
        add_device(rehearsal, "roomless-source", was);
    }
    if (loses_computer(rehearsal, computers)) {
        const struct yk_device *desk = yk_desk_owner(control, was);

        add_device(rehearsal, json_array_size(computers) > 1 ? "desk" : "kept-computer",
                   desk != NULL ? desk : was);
    }
}

void yk_rehearsal_compare_devices(struct yk_rehearsal *rehearsal)
{
    for (struct yk_device **at = yk_devices_in_order(rehearsal->rights->control); *at != NULL;
         at++) {
        const struct yk_device *heir = yk_impact_heir(rehearsal, *at);

        if (heir != NULL) {
            compare_device(rehearsal, *at, heir);
        }
    }
}
