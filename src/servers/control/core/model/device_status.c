#include "control/core/model/device_status.h"

#include "control/core/model/device_place.h"

static bool asks_for_source(const struct yk_control *control, const struct yk_asked *asked)
{
    return yk_is_asked(control, asked) && asked->position.source.size > 0;
}

/* An offline screen is off on purpose if its newest setting says so, whether or not it got that,
 * unless its display was last seen to contradict that setting. */
static enum yk_off off_while_offline(const struct yk_control *control,
                                     const struct yk_device *screen, enum yk_off announced)
{
    const struct yk_setting_state *state = &screen->setting_state;
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &screen->entry.id);
    enum yk_power power = state->newest.power;

    if (peer != NULL && (yk_has_power_fault(peer) || peer->traits.display == YK_DISPLAY_ON) &&
        yk_setting_compare(&state->newest, &state->confirmed, YK_SETTING_POWER) == 0) {
        return YK_OFF_NO;
    }
    if (power == YK_POWER_AUTO) {
        return asks_for_source(control, &screen->asked) ||
                       asks_for_source(control, &screen->foreign)
                   ? YK_OFF_NO
                   : announced;
    }
    return power == YK_POWER_OFF && yk_setting_in(screen->traits.can, YK_SETTING_POWER)
               ? YK_OFF_BY_SETTING
               : YK_OFF_NO;
}

bool yk_is_awaited(const struct yk_control *control, const struct yk_id *id)
{
    if (control->now >= control->heard_at || id->size == 0) {
        return false;
    }

    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, id);

    return peer == NULL || (peer->presence == YK_PRESENCE_LOST && !yk_peer_is_silenced(peer));
}

struct yk_node_verdict yk_device_verdict(const struct yk_control *control,
                                         const struct yk_device *device)
{
    const struct yk_peers *peers = &control->observer.site.peers;
    const struct yk_peer *peer = yk_peers_find(peers, &device->entry.id);
    struct yk_node_verdict verdict = peer != NULL
                                         ? yk_verdict_of(peers, peer)
                                         : yk_verdict_make(yk_device_unheard_fault(control, device),
                                                           &device->entry.id, device->role);

    if (peer == NULL) {
        verdict.is_appliance = yk_is_appliance(&device->traits);
        verdict.is_relayed = device->place.network != YK_OWN_NETWORK;
    }
    /* Only the records know that a node which was not heard since the start is an appliance. */
    if (verdict.fault != YK_FAULT_NONE && yk_is_appliance(&device->traits) &&
        yk_peers_find(peers, &verdict.node) == NULL) {
        const struct yk_device *unheard = yk_device_find(control, verdict.node.text);

        verdict.is_uncontrolled = unheard != NULL && yk_is_appliance(&unheard->traits);
    }
    if (!yk_device_is_live(control, device)) {
        verdict.off = off_while_offline(control, device, verdict.off);
    }
    return verdict;
}

const struct yk_id *yk_device_fallback(const struct yk_control *control,
                                       const struct yk_device *screen)
{
    return yk_fallback_of(yk_peers_find(&control->observer.site.peers, &screen->entry.id));
}

void yk_device_read_volume(const struct yk_device *screen, struct yk_settings *values)
{
    if (screen->traits.has_volume) {
        values->volume = screen->traits.volume;
        values->has_value |= YK_SETTING_BIT(YK_SETTING_VOLUME);
    }
}

bool yk_device_is_tuning(const struct yk_control *control, const struct yk_device *source)
{
    return yk_device_is_live(control, source) &&
           (yk_setting_in(source->setting_state.asked, YK_SETTING_TV_CHANNEL) ||
            source->setting_state.watched[YK_SETTING_TV_CHANNEL] != NULL);
}

bool yk_device_read_channel(const struct yk_control *control, const struct yk_device *source,
                            struct yk_settings *values)
{
    const struct yk_setting_state *state = &source->setting_state;
    bool is_changing = yk_device_is_tuning(control, source);

    return yk_settings_set_channel(values, !yk_device_is_live(control, source)
                                               ? (struct yk_tv_channel){0}
                                           : is_changing ? state->newest.tv_channel
                                                         : source->traits.tuned.channel);
}

void yk_device_read_back(const struct yk_control *control, const struct yk_device *screen,
                         struct yk_settings *values)
{
    if (!yk_device_is_live(control, screen) || values->power == YK_POWER_AUTO) {
        return;
    }
    if (screen->traits.display == YK_DISPLAY_OFF) {
        values->power = YK_POWER_OFF;
        values->has_value |= YK_SETTING_BIT(YK_SETTING_POWER);
    } else if (screen->traits.display == YK_DISPLAY_ON && values->power == YK_POWER_OFF) {
        values->power = YK_POWER_ON;
    }
}

void yk_device_note_place(struct yk_control *control, struct yk_device *device,
                          const struct yk_peer *peer)
{
    struct yk_place place = yk_peer_place(peer);

    if (peer->role == YK_ROLE_PRODUCER && !peer->has_media) { /* as while it has failed */
        place.is_confined = device->place.is_confined;
    }
    if (place.network != device->place.network || place.is_confined != device->place.is_confined) {
        device->place = place;
        yk_device_changed(control, device);
    }
}
