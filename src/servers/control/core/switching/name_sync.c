#include "control/core/switching/name_sync.h"

#include "base/name.h"
#include "control/core/model/desks.h"
#include "control/core/switching/setting_sender.h"
#include "diagnosis/desk.h"

#define NAME YK_SETTING_NAME
#define LEGACY_STAMP 1 /* of a name that 0.2.0 or earlier has stored; any other name wins over it */

static void write_name(const struct yk_control *control, const struct yk_device *device,
                       json_t *settings, const char *name)
{
    uint64_t stored = (uint64_t)yk_integer_of(settings, "name_stamp"),
             known = device->setting_state.newest.stamps[NAME];
    uint64_t stamp =
        yk_setting_next_stamp(stored > known ? stored : known, yk_control_wall_ms(control));

    json_object_set_new(settings, "name_stamp", json_integer((json_int_t)stamp));
    if (name != NULL) {
        json_object_set_new(settings, "name", json_string(name));
    } else {
        json_object_del(settings, "name");
    }
}

void yk_name_give(struct yk_call *call, const struct yk_device *device, const char *name)
{
    write_name(call->control, device, yk_call_edit(call, "settings", yk_device_id(device)), name);
}

/* The stored name as a setting; without a stamp if there is none that a node would accept. */
static struct yk_settings stored_name(const struct yk_device *device)
{
    const char *name = yk_text_of(device->settings, "name");
    uint64_t stamp = (uint64_t)yk_integer_of(device->settings, "name_stamp");
    struct yk_settings stored = {0};

    if (yk_setting_parse(&stored, NAME, yk_slice_of(name))) {
        stored.stamps[NAME] = stamp == 0 && name != NULL ? LEGACY_STAMP : stamp;
    }
    return stored;
}

/* Makes `settings`, which it owns, the device's record. */
static void store(struct yk_control *control, struct yk_device *device, json_t *settings)
{
    json_object_set_new(yk_records(control, "settings"), yk_device_id(device), settings);
    device->settings = settings;
    control->is_ordered = false;
    yk_record_save(control, "settings", yk_device_id(device));
}

static void adopt(struct yk_control *control, struct yk_device *device)
{
    const struct yk_settings *confirmed = &device->setting_state.confirmed;
    json_t *settings = device->settings != NULL ? json_deep_copy(device->settings) : json_object();

    json_object_set_new(settings, "name_stamp", json_integer((json_int_t)confirmed->stamps[NAME]));
    if (yk_setting_in(confirmed->has_value, NAME)) {
        json_object_set_new(settings, "name", yk_text_value(device->announced_name));
    } else {
        json_object_del(settings, "name");
    }
    store(control, device, settings);
}

void yk_name_forget(struct yk_control *control, struct yk_device *device)
{
    json_t *settings = json_deep_copy(device->settings);

    json_object_del(settings, "name");
    json_object_del(settings, "name_stamp");
    store(control, device, settings);
}

void yk_name_log(struct yk_control *control, const struct yk_device *device, json_t *who,
                 const char *earlier)
{
    json_t *row = yk_row_new(control, who, "edit");

    json_object_update_new(row, json_pack("{s:o, s:s, s:{s:s, s:s}}", "text",
                                          json_sprintf("device %s: name", yk_device_id(device)),
                                          "action", "updated", "renamed", "from", earlier, "to",
                                          yk_device_name(device)));
    yk_row_publish(control, row);
    json_decref(who);
}

static void sync_node(struct yk_control *control, struct yk_device *device)
{
    const struct yk_setting_state *state = &device->setting_state;
    struct yk_settings stored = stored_name(device);
    int order = yk_setting_compare(&stored, &state->confirmed, NAME);
    int newness = yk_setting_compare(&stored, &state->newest, NAME);

    if (!yk_setting_in(device->traits.can, NAME)) {
        return;
    }
    if (order < 0) {
        adopt(control, device);
    } else if (order > 0 && stored.stamps[NAME] != 0 &&
               (newness > 0 || (newness == 0 && !yk_setting_in(state->asked, NAME)))) {
        yk_settings_ask(control, device, &stored);
    }
}

void yk_name_yield(struct yk_control *control, struct yk_device *device)
{
    struct yk_device **at = yk_devices_in_order(control);

    while (*at != nullptr && (*at == device || (*at)->role != device->role ||
                              !yk_name_equal(yk_device_name(*at), yk_device_name(device)))) {
        at++;
    }
    if (*at != nullptr) {
        json_t *settings =
            device->settings != nullptr ? json_deep_copy(device->settings) : json_object();

        write_name(control, device, settings, yk_device_id(device));
        store(control, device, settings);
        sync_node(control, device);
    }
}

/* True unless somebody has chosen the name. `yoke add` gives it the suffix, or no name. */
static bool is_named_after_owner(const struct yk_device *keyboard)
{
    const char *name = yk_device_name(keyboard);

    if (yk_text_of(keyboard->settings, "name") != nullptr) {
        return yk_text_is(name, yk_text_of(keyboard->settings, "derived_name"));
    }
    return yk_text_is(name, yk_device_id(keyboard)) ||
           yk_text_is(strstr(name, YK_INPUT_NAME_SUFFIX), YK_INPUT_NAME_SUFFIX);
}

static void name_keyboard(struct yk_control *control, const struct yk_device *owner)
{
    struct yk_device *keyboard = yk_device_find(control, yk_input_id(&owner->entry.id).text);
    const char *stem = yk_device_name(owner);
    bool has_space = strlen(stem) + strlen(YK_INPUT_NAME_SUFFIX) <= YK_NAME_MAX;
    char name[YK_NAME_BYTES_MAX + 1] = "";

    if (keyboard == nullptr ||
        (yk_desk_owner(control, keyboard) != owner &&
         yk_port_computer(control, keyboard) != owner) ||
        (yk_text_is(stem, yk_device_id(owner)) &&
         yk_text_of(keyboard->settings, "name") == nullptr)) {
        return;
    }
    yk_append(name, sizeof name, "", "%s%s", stem, has_space ? YK_INPUT_NAME_SUFFIX : "");
    /* A derived name is outdated, or a replacement has stored the right one as a chosen name. */
    if (is_named_after_owner(keyboard) != yk_text_is(name, yk_device_name(keyboard))) {
        json_t *settings =
            keyboard->settings != nullptr ? json_deep_copy(keyboard->settings) : json_object();

        json_object_set_new(settings, "derived_name", json_string(name));
        write_name(control, keyboard, settings, name);
        store(control, keyboard, settings);
        sync_node(control, keyboard);
    }
}

void yk_name_sync(struct yk_control *control, struct yk_device *device)
{
    if (control->is_loaded) {
        sync_node(control, device);
        name_keyboard(control, device);
    }
}
