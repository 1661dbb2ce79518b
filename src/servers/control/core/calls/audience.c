#include "control/core/calls/audience.h"

#include "control/core/model/box_nodes.h"
#include "control/core/switching/tuning.h"

/* A screen does not play or announce a fallback that is an idle Laptop source. */
static bool awaits_fallback(const struct yk_control *control, const struct yk_device *screen,
                            const struct yk_device *source)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &screen->entry.id);

    return yk_id_equal(&screen->setting_state.confirmed.fallback, &source->entry.id) &&
           screen->position.source.size > 0 && yk_device_is_live(control, screen) &&
           (peer->state != YK_STATE_ACTIVE || yk_faults_has(peer->faults, YK_FAULT_OFF_HOURS));
}

json_t *yk_audience_expected(struct yk_control *control, const struct yk_device *source,
                             const json_t *followers)
{
    json_t *screens = json_array();

    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        if (yk_is_watching(control, *at, source) || awaits_fallback(control, *at, source) ||
            yk_flag_of(followers, yk_device_id(*at))) {
            json_array_append_new(screens, json_string(yk_device_id(*at)));
        }
    }
    return screens;
}

bool yk_is_open_to_rooms(const struct yk_rights *rights, const struct yk_device *source)
{
    const struct yk_device *last = NULL;

    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        if ((*at)->role == YK_ROLE_CONSUMER && (*at)->kind == source->kind &&
            !yk_is_left_out(rights->control, yk_device_id(*at)) &&
            yk_is_offered(rights, *at, source)) {
            if (last != NULL && last->room != (*at)->room) {
                return true;
            }
            last = *at;
        }
    }
    return false;
}

json_t *yk_audience_view(const struct yk_rights *rights, json_t *screens)
{
    json_t *visible = yk_visible_devices(rights, screens);
    size_t others = json_array_size(screens) - json_array_size(visible);

    json_decref(screens);
    return json_pack("{s:o, s:I}", "screens", visible, "other_screens", (json_int_t)others);
}
