#include "diagnosis/notes.h"

#include <stdarg.h>
#include <stdio.h>

#include "diagnosis/label.h"
#include "diagnosis/location.h"
#include "diagnosis/usb.h"
#include "media/playback.h"

enum note_kind { FACT, PROBLEM };

__attribute__((format(printf, 4, 5))) static void add(struct yk_notes *notes, enum note_kind kind,
                                                      const char *topic, const char *format, ...)
{
    va_list arguments;

    if (notes->count == YK_NOTES_MAX) {
        return;
    }
    notes->list[notes->count] = (struct yk_note){.topic = topic, .is_problem = kind == PROBLEM};
    va_start(arguments, format);
    vsnprintf(notes->list[notes->count++].text, YK_NOTE_MAX, format, arguments);
    va_end(arguments);
}

static void add_power(struct yk_notes *notes, const struct yk_peer *screen, enum yk_off off)
{
    enum yk_display display = screen->traits.display;
    bool is_live = screen->presence == YK_PRESENCE_LIVE;

    if (off == YK_OFF_BY_REMOTE) {
        add(notes, FACT, "display",
            "the TV is off: it was switched off at the TV or by remote control");
    } else if (off == YK_OFF_BY_SETTING && screen->settings.power == YK_POWER_AUTO) {
        add(notes, FACT, "display", "the TV is off until it has a source (power=auto)");
    } else if (off == YK_OFF_BY_SETTING) {
        add(notes, FACT, "display", "the TV is %s (power=off)",
            !is_live || display == YK_DISPLAY_UNKNOWN ? "off, as far as is known"
            : display == YK_DISPLAY_CHANGING          ? "switching off"
                                                      : "off");
    } else if (is_live && display == YK_DISPLAY_CHANGING) {
        add(notes, FACT, "display", "the TV is switching on or off");
    } else if (is_live && display == YK_DISPLAY_ON && screen->settings.power == YK_POWER_OFF) {
        add(notes, PROBLEM, "display", "the TV is on, although power=off is set");
    }
}

static bool is_of_playback(enum yk_fault fault)
{
    for (enum yk_playback_feature feature = 0; feature < YK_PLAYBACK_FEATURE_END; feature++) {
        if (yk_playback_find(feature, YK_FAULTS(fault)) != YK_PLAYBACK_UNKNOWN) {
            return true;
        }
    }
    return false;
}

/* A source's evidence describes the warnings of its driver, unless the verdict's text has it. */
static enum yk_fault quoted_warning(const struct yk_peer *peer, yk_faults warnings)
{
    yk_faults announced = yk_faults_of(peer);
    enum yk_fault first = yk_faults_next(&announced);

    return peer->role == YK_ROLE_PRODUCER && peer->state == YK_STATE_ACTIVE &&
                   yk_faults_has(warnings, first) && !yk_fault_is(first, YK_IS_OF_TUNER)
               ? first
               : YK_FAULT_NONE;
}

static void add_warnings(struct yk_notes *notes, const struct yk_peer *peer, yk_faults warnings)
{
    const enum yk_fault quoted = quoted_warning(peer, warnings);

    while (yk_faults_any(warnings) && notes->count < YK_NOTES_MAX) {
        enum yk_fault fault = yk_faults_next(&warnings);
        const struct yk_fault_info *info = yk_fault_info(fault);
        char own[YK_REPORT_DETAIL_MAX + 1];
        bool has_own = fault == quoted
                           ? yk_plain(own, sizeof own, yk_peer_text(peer).evidence)[0] != '\0'
                           : peer->role == YK_ROLE_CONSUMER && yk_warning_report(own, peer, fault);

        if (has_own) {
            add(notes, PROBLEM, "warning", "%s [%s]", own, info->code);
            notes->list[notes->count - 1].remedy =
                yk_fault_is(fault, YK_IS_SELF_DESCRIBED) ? YK_FAULT_NONE : fault;
        } else if (peer->role == YK_ROLE_PRODUCER || !is_of_playback(fault)) {
            add(notes, PROBLEM, "warning", "%s; %s [%s]", info->detail,
                yk_peer_remedy(peer, fault).text, info->code);
        }
    }
}

void yk_warning_notes(struct yk_notes *notes, const struct yk_peer *peer, yk_faults warnings)
{
    notes->count = 0;
    add_warnings(notes, peer, warnings);
}

/* Explains why a USB port without a fault lacks devices. */
static void add_usb(struct yk_notes *notes, const struct yk_peers *peers,
                    const struct yk_peer *port)
{
    const struct yk_peer *source = yk_peers_find(peers, &port->pairing.producer);
    char label[YK_LABEL_MAX], error[YK_NOTE_MAX];

    if (yk_usb_is_empty(source)) {
        add(notes, FACT, YK_NOTE_MEDIA, "nothing is plugged in at the source %s",
            yk_label(label, peers, &source->entry.id));
    } else if (yk_usb_is_partial(source)) {
        add(notes, PROBLEM, "warning", "source %s is degraded: %s",
            yk_label(label, peers, &source->entry.id),
            yk_plain(error, sizeof error, yk_peer_text(source).err));
    }
}

static void add_channel(struct yk_notes *notes, const struct yk_tuned *tuned)
{
    if (tuned->is_standby) {
        add(notes, FACT, "tuner", "the tuner is in standby");
    } else if (yk_tv_channel_is_set(&tuned->channel)) {
        add(notes, FACT, "tuner", "TV channel %s%s%s%s%s%s", tuned->channel.text,
            tuned->name[0] != '\0' ? " " : "", tuned->name, tuned->title[0] != '\0' ? ": " : "",
            tuned->title, tuned->is_assumed ? " (not read back)" : "");
    }
}

void yk_notes_of(struct yk_notes *notes, const struct yk_peers *peers, const struct yk_peer *peer,
                 const struct yk_condition *condition)
{
    const struct yk_node_verdict *verdict = &condition->verdict;
    char label[YK_LABEL_MAX];

    notes->count = 0;
    if (peer->presence == YK_PRESENCE_LIVE) {
        add_channel(notes, &peer->traits.tuned);
    }
    if (peer->role != YK_ROLE_CONSUMER) {
        add_warnings(notes, peer, condition->warnings);
        return;
    }
    add_power(notes, peer, verdict->off);
    if (verdict->is_uncontrolled) {
        add(notes, PROBLEM, "warning",
            "the receiver stays on its last channel, but cannot be controlled");
    }
    if (peer->presence != YK_PRESENCE_LIVE) {
        return;
    }
    if (verdict->fallback.size > 0) {
        add(notes, FACT, "fallback", "%s the fallback %s until %s has a picture again",
            condition->playing.size > 0 ? "showing" : "switched to",
            yk_label(label, peers, &verdict->fallback), peer->pairing.producer.text);
    }
    if (!yk_can_reach(yk_peers_find(peers, &peer->settings.fallback), peer)) {
        add(notes, PROBLEM, "fallback",
            "the fallback %s is in another network and cannot reach this screen",
            yk_label(label, peers, &peer->settings.fallback));
    }
    if (verdict->is_muted) {
        add(notes, FACT, "volume", "muted (%s)", peer->settings.mute ? "mute=on" : "volume=0");
    }
    if (peer->kind == YK_KIND_USB && verdict->fault == YK_FAULT_NONE) {
        add_usb(notes, peers, peer);
    }
    add_warnings(notes, peer, condition->warnings);
}

enum yk_unshown yk_unshown_of(const struct yk_peer *peer)
{
    bool is_live = peer != NULL && peer->presence == YK_PRESENCE_LIVE;
    yk_faults faults = is_live ? yk_faults_of(peer) : YK_NO_FAULTS;

    if (yk_faults_has(faults, YK_FAULT_DEVICE_OFFLINE)) {
        return YK_UNSHOWN_OFFLINE;
    }
    if (yk_faults_has(faults, YK_FAULT_BROWSER_CLOSED) ||
        yk_faults_has(faults, YK_FAULT_BROWSER_HIDDEN)) {
        return YK_UNSHOWN_NO_BROWSER;
    }
    if (yk_faults_any(yk_faults_in(faults, YK_IS_NO_PLAYER)) ||
        yk_faults_has(faults, YK_FAULT_PLAYER_FAILED) || yk_faults_has(faults, YK_FAULT_NO_TV)) {
        return YK_UNSHOWN_NO_OUTPUT;
    }
    return yk_faults_has(faults, YK_FAULT_NO_OSD) || (is_live && peer->traits.system.size > 0)
               ? YK_UNSHOWN_UNSUPPORTED
               : YK_UNSHOWN_UNKNOWN;
}
