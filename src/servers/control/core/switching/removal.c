#include "control/core/switching/removal.h"

#include "control/core/model/hosts.h"
#include "control/core/switching/name_sync.h"
#include "control/core/switching/setting_sender.h"
#include "core/wire/node_event.h"

/* A relay hides the sender's address. */
static bool is_from_host(const struct yk_device *device, struct yk_address from)
{
    return from.network == device->place.network &&
           (from.network != YK_OWN_NETWORK || memcmp(from.ip, device->host, sizeof from.ip) == 0);
}

void yk_removal_receive(struct yk_control *control, const struct yk_frame *frame,
                        struct yk_address from)
{
    struct yk_id id;
    struct yk_device *device =
        yk_removed_event_read(frame, &id) ? yk_table_find(&control->devices, &id) : NULL;

    if (device == NULL || yk_is_removed(control, id.text) || !is_from_host(device, from) ||
        yk_clock_is_recording(frame->ts_ms, yk_control_wall_ms(control) * (int64_t)YK_MS)) {
        return;
    }
    yk_control_emit(control, YK_CONTROL_NOTE,
                    json_sprintf("%s was removed from its host", id.text));
    yk_host_set_removed(control, device, true);
    yk_settings_abandon(control, device, YK_SETTINGS_ALL);
    yk_device_changed(control, device);
}

/* Keeps what was asked for since the removal. Sends nothing, so the original loses nothing even if
 * it is mistaken for a new node. */
static void forget_settings(struct yk_control *control, struct yk_device *device)
{
    struct yk_setting_state *state = &device->setting_state;

    if (device->settings != NULL && yk_setting_in(state->confirmed.has_value, YK_SETTING_NAME) &&
        !yk_setting_in(state->asked, YK_SETTING_NAME)) {
        yk_name_forget(control, device);
    }
    state->confirmed = (struct yk_settings){0};
    yk_settings_copy(&state->newest, &state->confirmed, YK_SETTINGS_ALL & ~state->asked);
    yk_device_changed(control, device);
}

void yk_removal_announced(struct yk_control *control, struct yk_device *device,
                          const struct yk_peer *peer)
{
    if (yk_is_removed(control, yk_device_id(device))) {
        struct yk_settings announced = yk_peer_settings(peer);

        yk_host_set_removed(control, device, false);
        if (yk_settings_written(&announced) == 0) {
            forget_settings(control, device);
        }
    }
}
