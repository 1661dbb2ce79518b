#include "diagnosis/trouble.h"

#include <stdio.h>

#include "base/duration.h"
#include "base/refusal.h"
#include "diagnosis/decoding.h"
#include "diagnosis/label.h"
#include "diagnosis/location.h"
#include "diagnosis/usb.h"

const char *yk_presence_name(const struct yk_peer *peer)
{
    switch (peer->presence) {
    case YK_PRESENCE_LIVE:
        return yk_state_name(peer->state);
    case YK_PRESENCE_LOST:
        return "lost";
    case YK_PRESENCE_GONE:
        return "gone";
    }
    return "";
}

const char *yk_presence_label(const struct yk_peer *peer)
{
    return yk_is_offline(peer) ? "offline" : yk_state_name(peer->state);
}

const char *yk_role_label(const struct yk_peer *peer)
{
    if (peer->role == YK_ROLE_PRODUCER) {
        return "source";
    }
    return peer->kind == YK_KIND_USB ? "usb-port" : "screen";
}

const char *yk_refused_text(char out[YK_REFUSED_TEXT_MAX], const struct yk_site *site,
                            const struct yk_refused *refused)
{
    const char *key = site->receiver.auth->key.fingerprint, *why = "";
    int used = snprintf(out, YK_REFUSED_TEXT_MAX,
                        "control messages from %s at %s are dropped: ", refused->origin.text,
                        YK_SENDER_TEXT(refused->from));
    size_t left = YK_REFUSED_TEXT_MAX - (size_t)used;

    switch (refused->why) {
    case YK_REFUSED_KEY:
        if (key[0] != '\0') {
            /* Anybody may send them: nobody is to be led to hand him the key. */
            snprintf(out + used, left,
                     "they are signed with another key, not %s; if that host belongs to this site, "
                     "install the site key on it",
                     key);
            return out;
        }
        why = "they are signed, but this host has no key; install the site key (\"yoke join\", "
              "psk_file, --psk-file)";
        break;
    case YK_REFUSED_AHEAD:
        why = "their sequence numbers are over an hour ahead of this host's clock; synchronize the "
              "clocks";
        break;
    case YK_REFUSED_HIGH:
        why = "their sequence numbers were saved while its clock was over an hour ahead; "
              "commission it again";
        break;
    case YK_REFUSED_LOW:
        why = "their sequence numbers went backwards, as with an old state file; set its clock and "
              "restart its agent, or else commission it again";
        break;
    }
    snprintf(out + used, left, "%s", why);
    return out;
}

static bool silent(char *out, const struct yk_site *site, const struct yk_peer *peer, yk_time now)
{
    const struct yk_refused *refused = yk_site_refused(site, &peer->entry.id, now);
    char age[32];

    if (refused != NULL) {
        yk_refused_text(out, site, refused);
        return true;
    }
    snprintf(out, YK_TROUBLE_MAX, "%s %s ago; last state: %s",
             peer->presence == YK_PRESENCE_GONE ? "agent stopped; last seen" : "last seen",
             yk_duration(age, now - peer->last_ann), yk_state_name(peer->state));
    return true;
}

/* Describes what is wrong with the producer that a consumer waits for. False when nothing is. */
static bool producer_missing(char *out, const struct yk_peers *peers, const struct yk_peer *peer,
                             yk_time now)
{
    const struct yk_id *id = &peer->pairing.producer;
    const struct yk_peer *producer = yk_peers_find(peers, id);
    char label[YK_LABEL_MAX], age[32];

    yk_label(label, peers, id);
    if (producer == NULL) {
        snprintf(out, YK_TROUBLE_MAX, "%s is offline", label);
    } else if (producer->presence != YK_PRESENCE_LIVE) {
        snprintf(out, YK_TROUBLE_MAX, "%s was last seen %s ago", label,
                 yk_duration(age, now - producer->last_ann));
    } else if (producer->role != YK_ROLE_PRODUCER) {
        snprintf(out, YK_TROUBLE_MAX, "%s is a %s, not a source", label,
                 yk_consumer_noun(producer));
    } else if (producer->kind != peer->kind) {
        snprintf(out, YK_TROUBLE_MAX, "%s is %s, but this device is %s", label,
                 yk_kind_name(producer->kind), yk_kind_name(peer->kind));
    } else if (!producer->has_media) {
        snprintf(out, YK_TROUBLE_MAX, "%s announces no media", label);
    } else {
        return false;
    }
    return true;
}

/* True when two producers send to the same group. Reported for both producers and for the
 * consumers paired with them. */
static bool is_mixed(char *out, const struct yk_peers *peers, const struct yk_peer *peer)
{
    const struct yk_peer *producer =
        peer->role == YK_ROLE_PRODUCER ? peer : yk_peers_find(peers, &peer->pairing.producer);
    const struct yk_peer *other =
        producer != NULL ? yk_peers_with_media(peers, yk_peer_text(producer).media, producer)
                         : NULL;

    if (other == NULL) {
        return false;
    }
    if (producer == peer) {
        snprintf(out, YK_TROUBLE_MAX, "%s announces the same media; give one of them another group",
                 other->entry.id.text);
    } else {
        snprintf(out, YK_TROUBLE_MAX,
                 "%s and %s announce the same media, so this screen receives both; give one of "
                 "them another group",
                 producer->entry.id.text, other->entry.id.text);
    }
    return true;
}

static bool describe_own(char *out, const struct yk_site *site, const struct yk_peer *peer,
                         yk_time now)
{
    const struct yk_peers *peers = &site->peers;
    bool paired = peer->role == YK_ROLE_CONSUMER && peer->pairing.producer.size > 0;
    struct yk_peer_text text;

    if (peer->presence != YK_PRESENCE_LIVE) {
        return silent(out, site, peer, now);
    }
    text = yk_peer_text(peer);
    /* The consumer's own text comes first; a consumer of yoke that waits always has one
     * (describe_wait in core/node/consumer.c). */
    if (peer->has_err && text.err.size > 0) {
        yk_plain(out, YK_TROUBLE_MAX, text.err);
        return true;
    }
    if (is_mixed(out, peers, peer)) {
        return true;
    }
    if (peer->state != YK_STATE_PENDING && peer->state != YK_STATE_ERROR) {
        return false;
    }
    if (paired && producer_missing(out, peers, peer, now)) {
        return true;
    }
    if (peer->has_evidence && text.evidence.size > 0) {
        yk_plain(out, YK_TROUBLE_MAX, text.evidence);
    } else if (peer->state == YK_STATE_ERROR) {
        snprintf(out, YK_TROUBLE_MAX, "it failed and will be retried; check its log");
    } else if (paired) {
        snprintf(out, YK_TROUBLE_MAX, "it has not confirmed playback yet");
    } else if (peer->role == YK_ROLE_CONSUMER) {
        snprintf(out, YK_TROUBLE_MAX, "it has not stopped yet");
    } else {
        snprintf(out, YK_TROUBLE_MAX, "it is not ready yet");
    }
    return true;
}

static void describe_source(char *out, const struct yk_site *site, const struct yk_peer *source,
                            yk_time now)
{
    char label[YK_LABEL_MAX], reason[YK_TROUBLE_MAX];
    bool works = source->state == YK_STATE_ACTIVE || yk_usb_is_partial(source);

    if (!describe_own(reason, site, source, now)) {
        yk_plain(reason, sizeof reason, yk_peer_text(source).evidence);
    }
    snprintf(out, YK_TROUBLE_MAX, "source %s %s", yk_label(label, &site->peers, &source->entry.id),
             source->state == YK_STATE_PENDING ? "is not ready"
             : works                           ? "is degraded"
                                               : "has failed");
    if (reason[0] != '\0') {
        yk_append(out, YK_TROUBLE_MAX, ": ", "%s", reason);
    }
}

/* Returns the node whose appliance answers at the address of `peer`; NULL: none is known. */
static const struct yk_peer *find_device_owner(const struct yk_peers *peers,
                                               const struct yk_peer *peer)
{
    const struct yk_peer *other = NULL, *owner = NULL;

    while ((other = yk_peers_next(peers, other)) != NULL) { /* the latest claim counts */
        if (other != peer && yk_mac_matches(other->traits.mac, peer->traits.mac_found)) {
            owner = other;
        }
    }
    return owner;
}

/* The node's own text is about its route, so it may not mention this fault. False when it does. */
static bool describe_unmentioned(char *out, const struct yk_peers *peers,
                                 const struct yk_peer *peer, enum yk_fault fault)
{
    const struct yk_peer *source = yk_peers_find(peers, &peer->pairing.producer);
    const struct yk_fault_info *info = yk_fault_info(fault);
    char label[YK_LABEL_MAX];

    if ((fault == YK_FAULT_BAD_MEDIA || fault == YK_FAULT_CANNOT_DECRYPT) &&
        !yk_can_decode(peer, source)) {
        snprintf(out, YK_TROUBLE_MAX, "cannot decode %s: %s",
                 yk_label(label, peers, &peer->pairing.producer),
                 yk_decoding_refusal(peer->traits.decodes, yk_formats_of(source)));
        return true;
    }
    if (fault == YK_FAULT_OTHER_NETWORK) {
        snprintf(out, YK_TROUBLE_MAX, "cannot show %s: %s",
                 yk_label(label, peers, &peer->pairing.producer),
                 yk_reach_refusal(yk_formats_of(source)));
        return true;
    }
    if (yk_faults_has(YK_DEVICE_FAULTS, fault) && peer->state != YK_STATE_ERROR &&
        peer->traits.device[0] != '\0') {
        const struct yk_peer *owner =
            fault == YK_FAULT_WRONG_DEVICE ? find_device_owner(peers, peer) : NULL;

        snprintf(out, YK_TROUBLE_MAX, "%s: %s%s; %s", peer->traits.device,
                 owner != NULL ? "is the device of " : info->detail,
                 owner != NULL ? owner->entry.id.text : "", yk_peer_remedy(peer, fault).text);
        return true;
    }
    if (yk_faults_has(YK_DISPLAY_FAULTS, fault) || fault == YK_FAULT_PORT_OUTDATED ||
        fault == YK_FAULT_USB_IN_USE || fault == YK_FAULT_STATE_NOT_SAVED) {
        snprintf(out, YK_TROUBLE_MAX, "%s; %s", info->detail, yk_peer_remedy(peer, fault).text);
        return true;
    }
    return false;
}

static void describe_twins(char *out, const struct yk_peer *twin, bool is_inherited)
{
    snprintf(out, YK_TROUBLE_MAX,
             "two devices use %s%s, at %s and at %s; change the ID of one, then restart the other",
             is_inherited ? "the ID of the source " : "this ID",
             is_inherited ? twin->entry.id.text : "", YK_HOST_TEXT(twin), YK_TWIN_TEXT(twin));
}

bool yk_verdict_text_anonymous(char *out, const struct yk_site *site, const struct yk_peer *peer,
                               const struct yk_node_verdict *verdict, yk_time now)
{
    const struct yk_peer *source = yk_peers_find(&site->peers, &verdict->node);
    const struct yk_fault_info *info = yk_fault_info(verdict->fault);

    if (verdict->fault == YK_FAULT_NONE) {
        return false;
    }
    if (!verdict->is_inherited && describe_unmentioned(out, &site->peers, peer, verdict->fault)) {
        return true;
    }
    if (verdict->fault == YK_FAULT_DUPLICATE_ID) {
        describe_twins(out, verdict->is_inherited ? source : peer, verdict->is_inherited);
    } else if (verdict->is_inherited && verdict->fault != YK_FAULT_SOURCE_OFFLINE) {
        describe_source(out, site, source, now);
    } else if (describe_own(out, site, peer, now)) {
        if ((verdict->fault == YK_FAULT_HOST_DOWN || yk_is_cut_off(verdict->fault)) &&
            yk_site_refused(site, &peer->entry.id, now) == NULL) {
            yk_append(out, YK_TROUBLE_MAX, "; ", "%s", info->detail);
        }
    } else if (verdict->is_inherited) {
        producer_missing(out, &site->peers, peer, now);
    } else if (yk_plain(out, YK_TROUBLE_MAX, yk_peer_text(peer).evidence)[0] == '\0') {
        snprintf(out, YK_TROUBLE_MAX, "%s; %s", info->detail, yk_verdict_remedy(verdict).text);
    }
    return true;
}

bool yk_verdict_text(char *out, const struct yk_site *site, const struct yk_peer *peer,
                     const struct yk_node_verdict *verdict, yk_time now)
{
    bool may_be_held =
        verdict->fault == YK_FAULT_USB_IN_USE || verdict->fault == YK_FAULT_USB_FAILED;
    const struct yk_peer *holder =
        may_be_held && !verdict->is_inherited ? yk_usb_holder(&site->peers, peer) : NULL;
    bool has_text = yk_verdict_text_anonymous(out, site, peer, verdict, now);
    char label[YK_LABEL_MAX];

    if (holder == NULL) {
        return has_text;
    }
    yk_label(label, &site->peers, &holder->entry.id);
    if (verdict->fault == YK_FAULT_USB_IN_USE) {
        snprintf(out, YK_TROUBLE_MAX, "the USB source is in use at %s; %s", label,
                 yk_verdict_remedy(verdict).text);
    } else {
        yk_append(out, YK_TROUBLE_MAX, "; ", "%s%s is also paired with this source and may hold it",
                  label, holder->presence == YK_PRESENCE_LIVE ? "" : ", which is offline,");
    }
    return true;
}

bool yk_trouble_of(char *out, const struct yk_site *site, const struct yk_peer *peer, yk_time now)
{
    struct yk_node_verdict verdict = yk_verdict_of(&site->peers, peer);

    return yk_verdict_text(out, site, peer, &verdict, now);
}

bool yk_playback_warning(char out[YK_PLAYBACK_TEXT_MAX], const struct yk_peer *peer,
                         enum yk_playback_feature feature)
{
    bool plays = peer->presence == YK_PRESENCE_LIVE && peer->state == YK_STATE_ACTIVE;

    return yk_playback_describe(
        out, feature, yk_playback_find(feature, plays ? yk_faults_of(peer) : YK_NO_FAULTS));
}

bool yk_source_warning(char out[YK_TROUBLE_MAX], const struct yk_peer *peer)
{
    bool sends = peer->role == YK_ROLE_PRODUCER && peer->presence == YK_PRESENCE_LIVE &&
                 peer->state == YK_STATE_ACTIVE;
    yk_faults faults = sends ? yk_faults_of(peer) : YK_NO_FAULTS;
    enum yk_fault fault = yk_faults_next(&faults);
    const struct yk_fault_info *info = yk_fault_info(fault);

    /* Warnings sort last. With a worse fault, the verdict's text already has the evidence. */
    if (fault == YK_FAULT_NONE || info->impact != YK_IMPACT_NONE) {
        return false;
    }
    if (yk_plain(out, YK_TROUBLE_MAX, yk_peer_text(peer).evidence)[0] == '\0') {
        snprintf(out, YK_TROUBLE_MAX, "%s; %s", info->detail, yk_peer_remedy(peer, fault).text);
    }
    yk_append(out, YK_TROUBLE_MAX, " ", "[%s]", info->code);
    return true;
}
