/* Connects the node's settings and traits to its frames. */
#include "core/node/announce.h"
#include "core/node/node_internal.h"
#include "core/node/tune_expiry.h"
#include "core/wire/model_refusal.h"

/* Derives what the node announces from the shell's traits and the saved settings. */
void yk_node_update_extras(struct yk_node *node)
{
    struct yk_extras *extras = &node->extras;
    const struct yk_settings *saved = &node->own_settings.saved;
    yk_setting_set reset =
        yk_refusals_reset_by(node->trait_faults, saved) & yk_settings_written(saved);

    node->options.name = node->configured_name;
    extras->traits = node->traits;
    extras->traits.can |= reset; /* or the reset could not be confirmed */
    node->announced_trait_faults = yk_refusals_clear(node->trait_faults, reset);
    if (yk_setting_in(extras->traits.can, YK_SETTING_NAME) &&
        !yk_announce_fits_any_name(&node->options, extras->traits.can)) {
        extras->traits.can &= (yk_setting_set)~YK_SETTING_BIT(YK_SETTING_NAME);
    }
    /* Only control characters make a configured name so long that a message has no room. */
    if (yk_json_string_size(node->configured_name) - 2 > YK_NAME_BYTES_MAX) {
        extras->traits.can &= (yk_setting_set)~YK_SETTING_BIT(YK_SETTING_MESSAGE);
    }
    memset(&extras->settings, 0, sizeof extras->settings);
    yk_settings_copy(&extras->settings, saved, extras->traits.can);
    /* The end counts at once, also if it cannot be saved. */
    if (node->message_timer.is_over &&
        node->message_timer.stamp == saved->stamps[YK_SETTING_MESSAGE]) {
        yk_settings_set_message(&extras->settings, &(struct yk_message){0});
    }
    if (yk_setting_in(extras->settings.has_value, YK_SETTING_NAME)) {
        node->options.name = yk_slice_of(extras->settings.name);
    }
    extras->alias = node->configured_name;
    if (yk_slice_equal(extras->alias, node->options.name) ||
        yk_slice_equal(extras->alias, yk_slice_of(node->options.id.text))) {
        extras->alias.size = 0;
    }
}

void yk_node_set_traits(struct yk_node *node, const struct yk_traits *traits, yk_faults faults)
{
    node->traits = *traits;
    node->trait_faults = faults;
    yk_node_update_extras(node);
    yk_node_announce_by(node, node->outbox.now);
}

void yk_node_settings_saved(struct yk_node *node, bool ok)
{
    yk_setting_set changed = yk_own_settings_saved(&node->own_settings, ok, node->outbox.now);
    char text[YK_EVENT_TEXT_MAX];

    if (changed == 0) {
        yk_node_announce_by(node, node->outbox.now); /* with the fault */
        return;
    }
    if (yk_setting_in(changed, YK_SETTING_TILE) &&
        yk_tile_is_set(
            yk_settings_tile(&node->own_settings.saved, &node->consumer.pairing.version))) {
        yk_consumer_reconfirm(&node->consumer, &node->site.peers, &node->outbox);
    }
    yk_node_update_extras(node);
    node->extras.next = (enum yk_setting)__builtin_ctz(changed);
    node->announce_pending = true;
    yk_settings_format(&node->own_settings.saved, changed, text, sizeof text);
    yk_outbox_note(&node->outbox, YK_NOTE_SETTINGS_APPLIED, NULL, yk_slice_of(text));
}

/* The reset keeps the stamp: it wins over the message everywhere, and over nothing newer. */
void yk_node_time_message(struct yk_node *node)
{
    if (yk_message_timer_update(&node->message_timer, &node->own_settings.saved, &node->site,
                                node->outbox.now)) {
        struct yk_settings reset = {.stamps[YK_SETTING_MESSAGE] = node->message_timer.stamp};

        yk_own_settings_offer(&node->own_settings, &reset, YK_SETTING_BIT(YK_SETTING_MESSAGE));
        yk_node_update_extras(node);
        node->extras.next = YK_SETTING_MESSAGE;
        yk_node_announce_by(node, node->outbox.now);
    }
}

void yk_node_on_set_event(struct yk_node *node, const struct yk_frame *frame)
{
    struct yk_settings settings;
    struct yk_id screen;

    if (!yk_set_event_read(frame->as.evt.detail, &screen, &settings)) {
        return;
    }
    if (!yk_id_equal(&screen, &node->options.id)) {
        yk_peers_note_set(&node->site.peers, &screen, &settings);
        yk_settings_cache_event(&node->settings_cache, &screen, &settings, node->outbox.now);
        return;
    }
    if (yk_setting_compare(&settings, &node->own_settings.wanted, YK_SETTING_MESSAGE) > 0) {
        yk_message_timer_on_set(&node->message_timer, &settings, frame->ts_ms, node->outbox.now);
    }
    if (yk_setting_compare(&settings, &node->own_settings.wanted, YK_SETTING_TV_CHANNEL) > 0) {
        node->tune_until = yk_tune_expiry(settings.stamps[YK_SETTING_TV_CHANNEL], frame->ts_ms,
                                          &node->site, node->outbox.now);
    }
    if (yk_own_settings_offer(&node->own_settings, &settings,
                              node->extras.traits.can |
                                  yk_refusals_reset_by(node->trait_faults, &settings))) {
        yk_node_announce_by(node, node->outbox.now);
    }
}

void yk_node_resend_settings(struct yk_node *node)
{
    struct yk_settings_cache *cache = &node->settings_cache;
    uint8_t detail[YK_FRAME_MAX];
    struct yk_settings settings;
    struct yk_id screen;

    for (unsigned i = 0; i < YK_STEP_RESENDS_MAX &&
                         yk_settings_cache_due(cache, node->outbox.now, &screen, &settings);
         i++) {
        struct yk_frame frame = {.type = YK_TYPE_EVT};

        frame.as.evt.event = YK_EVENT_SET;
        /* What does not fit is resent after the node's next announcement. */
        frame.as.evt.detail =
            (struct yk_slice){detail, yk_set_event_next(&screen, &settings, detail)};
        if (yk_outbox_send(&node->outbox, &frame)) {
            yk_outbox_note(&node->outbox, YK_NOTE_SETTINGS_RESENT, &screen,
                           (struct yk_slice){NULL, 0});
        }
    }
    yk_settings_cache_expire(cache, node->outbox.now, YK_STEP_FORGET_MAX);
}
