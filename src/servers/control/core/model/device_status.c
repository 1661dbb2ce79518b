#include "control/core/model/device_status.h"

#include "control/core/model/device_place.h"
#include "control/core/model/laptops.h"
#include "control/core/model/offers.h"
#include "diagnosis/media.h"

#define REVIEW_INTERVAL (100 * YK_MS)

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

/* ---- what the nodes announce */

/* True when the fault has changed. */
static bool review_fault(struct yk_control *control, struct yk_device *device)
{
    const struct yk_peers *peers = &control->observer.site.peers;
    const struct yk_peer *peer = yk_peers_find(peers, &device->entry.id);
    enum yk_fault fault = peer != NULL ? yk_verdict_of(peers, peer).fault : device->fault;

    if (fault == device->fault) {
        return false;
    }
    device->fault = fault;
    device->fault_since = control->now;
    return true;
}

static void review_input(struct yk_control *control, struct yk_device *device)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &device->entry.id);

    if (device->kind == YK_KIND_USB && peer != NULL && peer->has_media &&
        device->is_input != yk_media_is_input(yk_peer_text(peer).media)) {
        device->is_input = !device->is_input;
        control->has_input_source |= device->is_input;
        yk_device_changed(control, device);
    }
}

/* Only a running encoder tells a Laptop source from a desktop, so one that starts or has failed
 * stays what it was. */
static enum yk_private_input private_input_of(const struct yk_control *control,
                                              const struct yk_device *device,
                                              const struct yk_peer *peer)
{
    if (peer->role != YK_ROLE_PRODUCER || !peer->traits.is_private) {
        return YK_PRIVATE_NONE;
    }
    if (yk_is_laptop(control, device) ||
        (device->private_input == YK_PRIVATE_LAPTOP && peer->state != YK_STATE_ACTIVE)) {
        return YK_PRIVATE_LAPTOP;
    }
    return YK_PRIVATE_DESKTOP;
}

static void review_private_input(struct yk_control *control, struct yk_device *device)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &device->entry.id);

    if (peer == NULL || peer->presence != YK_PRESENCE_LIVE) {
        return;
    }

    enum yk_private_input before = device->private_input;

    device->private_input = private_input_of(control, device, peer);
    if (device->private_input == before) {
        return;
    }
    yk_device_changed(control, device);
    if (before == YK_PRIVATE_DESKTOP) {
        yk_offer_leave_desktop(control, device);
    }
}

void yk_device_heard_change(struct yk_control *control, const struct yk_id *id)
{
    struct yk_device *device = yk_table_find(&control->devices, id);

    if (device != NULL) {
        review_fault(control, device);
        review_input(control, device);
        review_private_input(control, device);
    }
    control->has_stale_faults = true;
    yk_record_show(control, "devices", id->text);
}

void yk_devices_review(struct yk_control *control)
{
    if (!control->has_stale_faults || !yk_control_is_due(control, control->faults_review_at)) {
        return;
    }
    control->has_stale_faults = false;
    control->faults_review_at = control->now + REVIEW_INTERVAL;
    for (struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        if (review_fault(control, at)) {
            yk_record_show(control, "devices", yk_device_id(at));
        }
    }
}

void yk_control_observed(struct yk_control *control)
{
    for (size_t i = 0; i < control->observer.change_count; i++) {
        struct yk_change *change = yk_allocate(sizeof *change);

        *change = control->observer.changes[i];
        yk_control_emit(control, YK_CONTROL_OBSERVED, NULL)->change = change;
        /* To the observer, a device that returns after a day is new. */
        if (change->kind == YK_CHANGE_LOST || change->kind == YK_CHANGE_NODE_GONE ||
            change->kind == YK_CHANGE_RETURNED || change->kind == YK_CHANGE_NODE_NEW) {
            yk_device_heard_change(control, &change->id);
            yk_control_wake_at(control,
                               control->now + 1); /* a switch may have to wait for it now */
        }
    }
}
