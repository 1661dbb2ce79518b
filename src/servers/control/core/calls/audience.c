#include "control/core/calls/audience.h"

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

json_t *yk_audience_expected(struct yk_control *control, const struct yk_device *source)
{
    json_t *screens = json_array();

    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        if (yk_is_watching(control, *at, source) || awaits_fallback(control, *at, source)) {
            json_array_append_new(screens, json_string(yk_device_id(*at)));
        }
    }
    return screens;
}

json_t *yk_audience_view(const struct yk_rights *rights, json_t *screens)
{
    json_t *visible = yk_visible_devices(rights, screens);
    size_t others = json_array_size(screens) - json_array_size(visible);

    json_decref(screens);
    return json_pack("{s:o, s:I}", "screens", visible, "other_screens", (json_int_t)others);
}
