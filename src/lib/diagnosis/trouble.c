#include "diagnosis/trouble.h"

#include <stdio.h>
#include <string.h>

#include "base/box_id.h"
#include "base/duration.h"
#include "base/refusal.h"
#include "diagnosis/decoding.h"
#include "diagnosis/label.h"
#include "diagnosis/location.h"
#include "diagnosis/report.h"
#include "diagnosis/rotation.h"
#include "diagnosis/usb.h"

/* Anybody may send frames with another key: nobody is to be led to hand him ours. */
#define OTHER_KEY_REMEDY                                     \
    "if that host belongs to this site, " YK_COPY_KEY_REMEDY \
    " to the one with the wrong key, and reload"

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

const char *yk_state_label(const struct yk_peers *peers, const struct yk_peer *peer)
{
    bool is_unheard =
        peer->presence == YK_PRESENCE_LOST && yk_verdict_of(peers, peer).fault == YK_FAULT_UNHEARD;

    return is_unheard ? yk_fault_info(YK_FAULT_UNHEARD)->code : yk_presence_label(peer);
}

const char *yk_role_label(const struct yk_peer *peer)
{
    if (peer->role == YK_ROLE_PRODUCER) {
        return "source";
    }
    return peer->kind == YK_KIND_USB ? "usb-port" : "screen";
}

/* Its original's numbers are then still below the clone's. */
static bool has_clone_stopped(const struct yk_site *site, const struct yk_refused *refused)
{
    const struct yk_peer *peer = yk_peers_find(&site->peers, &refused->origin);

    return peer != NULL && peer->presence != YK_PRESENCE_LIVE && peer->source.is_two &&
           refused->at < peer->last_ann + YK_SOURCE_MEMORY;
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
            snprintf(out + used, left,
                     "they are signed with another key, not %s, as after a typing error or a "
                     "missed key rotation; " OTHER_KEY_REMEDY,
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
        if (has_clone_stopped(site, refused)) {
            why =
                "another device used its ID, and has stopped; restart it unless it returns within "
                "10 s";
            break;
        }
        why = "their sequence numbers went backwards, as with an old state file; set its clock and "
              "restart its agent, or else commission it again";
        break;
    }
    snprintf(out + used, left, "%s", why);
    return out;
}

void yk_refused_describe(struct yk_trouble *trouble, const struct yk_site *site,
                         const struct yk_refused *refused)
{
    yk_refused_text(trouble->text, site, refused);
    if (refused->why == YK_REFUSED_KEY && site->receiver.auth->key.set) {
        trouble->remedy_at = strlen(trouble->text) - strlen(OTHER_KEY_REMEDY);
    }
}

/* ---- one node's trouble */

struct writer {
    struct yk_trouble *out;
    const struct yk_site *site;
    const struct yk_node_verdict *verdict;
    yk_time now;
};

#define PUT(writer, ...) yk_append((writer)->out->text, YK_TROUBLE_MAX, ": ", __VA_ARGS__)
#define ADD(writer, ...) yk_append((writer)->out->text, YK_TROUBLE_MAX, "; ", __VA_ARGS__)

static void advise(const struct writer *writer, const char *remedy)
{
    ADD(writer, "%s", "");
    writer->out->remedy_at = strlen(writer->out->text);
    yk_append(writer->out->text, YK_TROUBLE_MAX, "", "%s", remedy);
}

/* Adds a hint that needs a shell, and precedes the general remedy. */
static void hint(const struct writer *writer, const char *text)
{
    if (yk_verdict_replaces_advice(writer->verdict)) {
        advise(writer, yk_verdict_remedy(writer->verdict).text);
    } else {
        ADD(writer, "%s", text);
    }
}

/* Adds a text that the node announces. False if it is empty. */
static bool quote(const struct writer *writer, const struct yk_peer *peer,
                  struct yk_slice announced)
{
    struct yk_trouble *out = writer->out;
    char text[YK_TROUBLE_MAX];

    if (yk_plain(text, sizeof text, announced)[0] == '\0') {
        return false;
    }

    struct yk_report_parts parts = yk_report_split(text, peer->traits.device, writer->verdict);
    size_t hidden = writer->verdict->is_on_box && !parts.is_about_appliance ? parts.cause_at : 0;

    if (out->text[0] == '\0') {
        out->cause_at = parts.cause_at - hidden;
        out->is_about_appliance = parts.is_about_appliance;
    }
    PUT(writer, "%.*s", (int)(parts.cause_end - hidden), text + hidden);
    if (yk_verdict_replaces_advice(writer->verdict) || writer->verdict->is_routed ||
        writer->verdict->clue != YK_NO_CLUE) {
        advise(writer, yk_verdict_remedy(writer->verdict).text);
    } else if (text[parts.cause_end] != '\0') {
        advise(writer, text + parts.cause_end + strlen("; "));
    }
    return true;
}

static void describe_silence(const struct writer *writer, const struct yk_peer *peer)
{
    struct yk_refused refused =
        yk_site_why_unheard(writer->site, &peer->entry.id, NULL, writer->now);
    enum yk_fault fault = writer->verdict->fault;
    char age[32];

    if (writer->verdict->is_on_box &&
        (refused.why == YK_REFUSED_AHEAD || refused.why == YK_REFUSED_HIGH)) {
        PUT(writer, "its clock is or was over an hour ahead, so its messages are dropped");
        advise(writer, YK_CLOCK_BOX_REMEDY);
        return;
    }
    if (writer->verdict->is_on_box && refused.why == YK_REFUSED_LOW &&
        !has_clone_stopped(writer->site, &refused)) {
        PUT(writer, "its sequence numbers went backwards, so its messages are dropped");
        advise(writer, YK_CLOCK_BOX_REMEDY ", then restart all boxes");
        return;
    }
    if (refused.why != 0) {
        yk_refused_describe(writer->out, writer->site, &refused);
        return;
    }

    bool is_wider = fault == YK_FAULT_HOST_DOWN || fault == YK_FAULT_UNHEARD ||
                    yk_fault_is(fault, YK_IS_CUT_OFF);

    PUT(writer, "%s %s ago; last state: %s%s",
        peer->presence == YK_PRESENCE_GONE ? "agent stopped; last seen" : "last seen",
        yk_duration(age, writer->now - peer->last_ann), yk_state_name(peer->state),
        is_wider ? "; " : "");
    writer->out->is_silent = true;
    writer->out->cause_at = strlen(writer->out->text);
    yk_append(writer->out->text, YK_TROUBLE_MAX, "", "%s",
              is_wider ? yk_fault_info(fault)->detail : "");
}

/* Like yk_label, but without a generated ID if the node has a name. */
static const char *source_label(char out[YK_LABEL_MAX], const struct yk_peers *peers,
                                const struct yk_id *id)
{
    return yk_is_generated_id(id->text) ? yk_name_of(out, peers, id, id->text)
                                        : yk_label(out, peers, id);
}

/* Describes what is wrong with the producer that a consumer waits for. False when nothing is. */
static bool producer_missing(const struct writer *writer, const struct yk_peer *peer)
{
    const struct yk_id *id = &peer->pairing.producer;
    const struct yk_peer *producer = yk_peers_find(&writer->site->peers, id);
    char label[YK_LABEL_MAX], age[32];

    source_label(label, &writer->site->peers, id);
    if (producer == NULL) {
        PUT(writer, "%s is offline", label);
    } else if (producer->presence != YK_PRESENCE_LIVE) {
        PUT(writer, "%s was last seen %s ago", label,
            yk_duration(age, writer->now - producer->last_ann));
        writer->out->cause_at = strlen(writer->out->text);
    } else if (producer->role != YK_ROLE_PRODUCER) {
        PUT(writer, "%s is a %s, not a source", label, yk_consumer_noun(producer));
    } else if (producer->kind != peer->kind) {
        PUT(writer, "%s is %s, but this device is %s", label, yk_kind_name(producer->kind),
            yk_kind_name(peer->kind));
    } else if (!producer->has_media) {
        PUT(writer, "%s announces no media", label);
    } else {
        return false;
    }
    return true;
}

/* True when two producers send to the same group. Reported for both producers and for the
 * consumers paired with them. */
static bool is_mixed(const struct writer *writer, const struct yk_peer *peer)
{
    const struct yk_peers *peers = &writer->site->peers;
    const struct yk_peer *producer =
        peer->role == YK_ROLE_PRODUCER ? peer : yk_peers_find(peers, &peer->pairing.producer);
    const struct yk_peer *other =
        producer != NULL ? yk_peers_with_media(peers, yk_peer_text(producer).media, producer)
                         : NULL;

    if (other == NULL) {
        return false;
    }
    if (producer == peer) {
        PUT(writer, "%s announces the same media", other->entry.id.text);
    } else {
        PUT(writer, "%s and %s announce the same media, so this screen receives both",
            producer->entry.id.text, other->entry.id.text);
    }
    hint(writer, "give one of them another group");
    return true;
}

static bool describe_own(const struct writer *writer, const struct yk_peer *peer)
{
    bool paired = peer->role == YK_ROLE_CONSUMER && peer->pairing.producer.size > 0;
    struct yk_peer_text text;

    if (peer->presence != YK_PRESENCE_LIVE) {
        describe_silence(writer, peer);
        return true;
    }
    text = yk_peer_text(peer);
    /* The consumer's own text comes first; a consumer of yoke that waits always has one
     * (describe_wait in core/node/consumer.c). */
    if ((peer->has_err && quote(writer, peer, text.err)) || is_mixed(writer, peer)) {
        return true;
    }
    if (peer->state != YK_STATE_PENDING && peer->state != YK_STATE_ERROR) {
        return false;
    }
    if ((paired && producer_missing(writer, peer)) ||
        (peer->has_evidence && quote(writer, peer, text.evidence))) {
        return true;
    }
    if (peer->state == YK_STATE_ERROR) {
        PUT(writer, "it failed and will be retried");
        advise(writer, "check its log");
    } else if (paired) {
        PUT(writer, "it has not confirmed playback yet");
    } else if (peer->role == YK_ROLE_CONSUMER) {
        PUT(writer, "it has not stopped yet");
    } else {
        PUT(writer, "it is not ready yet");
    }
    return true;
}

static void describe_source(const struct writer *writer, const struct yk_peer *source)
{
    char label[YK_LABEL_MAX];
    bool works = source->state == YK_STATE_ACTIVE || yk_usb_is_partial(source);

    PUT(writer, "source %s %s", source_label(label, &writer->site->peers, &source->entry.id),
        source->state == YK_STATE_PENDING ? "is not ready"
        : works                           ? "is degraded"
                                          : "has failed");
    if (!describe_own(writer, source)) {
        quote(writer, source, yk_peer_text(source).evidence);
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
static bool describe_unmentioned(const struct writer *writer, const struct yk_peer *peer)
{
    const struct yk_peers *peers = &writer->site->peers;
    const struct yk_peer *source = yk_peers_find(peers, &peer->pairing.producer);
    enum yk_fault fault = writer->verdict->fault;
    const struct yk_fault_info *info = yk_fault_info(fault);
    char label[YK_LABEL_MAX];

    if ((fault == YK_FAULT_BAD_MEDIA || fault == YK_FAULT_CANNOT_DECRYPT) &&
        !yk_can_decode(peer, source)) {
        struct yk_misfit misfit = yk_decoding_refusal(peer, source);

        PUT(writer, "cannot decode %s: %s", source_label(label, peers, &peer->pairing.producer),
            misfit.cause);
        if (misfit.remedy[0] != '\0') {
            advise(writer, misfit.remedy);
        }
        return true;
    }
    if (writer->verdict->cause == YK_FAULT_MISSED_ROTATION) {
        char text[YK_ROTATION_TEXT_MAX];

        PUT(writer, "%s", yk_rotation_text(text, peer, source->entry.id.text, source->key));
        advise(writer, yk_verdict_remedy(writer->verdict).text);
        return true;
    }
    if (fault == YK_FAULT_OTHER_NETWORK && !writer->verdict->is_on_box) {
        PUT(writer, "cannot show %s: %s", source_label(label, peers, &peer->pairing.producer),
            yk_reach_refusal(yk_formats_of(source)));
        advise(writer, yk_verdict_staff_remedy(writer->verdict));
        return true;
    }
    if (yk_fault_is(fault, YK_IS_OF_DEVICE) && peer->state != YK_STATE_ERROR &&
        peer->traits.device[0] != '\0') {
        const struct yk_peer *owner =
            fault == YK_FAULT_WRONG_DEVICE ? find_device_owner(peers, peer) : NULL;

        PUT(writer, "%s: %s%s", peer->traits.device,
            owner != NULL ? "is the device of " : info->detail,
            owner != NULL ? owner->entry.id.text : "");
        writer->out->is_about_appliance = owner != NULL;
        writer->out->cause_at = owner != NULL ? strlen(peer->traits.device) + strlen(": ") : 0;
    } else if (fault == YK_FAULT_SOURCE_UNREACHABLE && writer->verdict->clue != YK_NO_CLUE) {
        PUT(writer, "it does not hear %s", source_label(label, peers, &peer->pairing.producer));
    } else if (yk_fault_is(fault, YK_IS_OF_DISPLAY | YK_IS_UNMENTIONED) ||
               writer->verdict->is_from_screens) {
        PUT(writer, "%s", info->detail);
    } else {
        return false;
    }
    advise(writer, yk_verdict_remedy(writer->verdict).text);
    return true;
}

static void describe_twins(const struct writer *writer, const struct yk_peer *twin)
{
    bool is_inherited = writer->verdict->is_inherited;

    PUT(writer, "two devices use %s%s, at %s and at %s",
        is_inherited ? "the ID of the source " : "this ID", is_inherited ? twin->entry.id.text : "",
        YK_HOST_TEXT(twin), YK_TWIN_TEXT(twin));
    hint(writer, "change the ID of one, then restart the other");
}

static void describe(const struct writer *writer, const struct yk_peer *peer)
{
    const struct yk_node_verdict *verdict = writer->verdict;
    const struct yk_peer *source = yk_peers_find(&writer->site->peers, &verdict->node);

    /* A driver knows nothing of a tuner, and its text may be about a source that is missing. */
    if (yk_fault_is(verdict->cause, YK_IS_OF_TUNER | YK_IS_UNMENTIONED) ||
        (verdict->switcher.size > 0 && peer->state == YK_STATE_PENDING)) {
        PUT(writer, "%s", yk_verdict_words(verdict)->detail);
        advise(writer, yk_verdict_remedy(verdict).text);
        return;
    }
    if (!verdict->is_inherited && describe_unmentioned(writer, peer)) {
        return;
    }
    if (verdict->fault == YK_FAULT_DUPLICATE_ID) {
        describe_twins(writer, verdict->is_inherited ? source : peer);
    } else if (verdict->is_inherited && verdict->fault == YK_FAULT_NO_STREAM) {
        struct yk_node_verdict silent = *verdict;
        char label[YK_LABEL_MAX];

        silent.fault = YK_FAULT_SOURCE_SILENT;
        PUT(writer, "no screen receives the stream of %s",
            source_label(label, &writer->site->peers, &verdict->node));
        advise(writer, yk_verdict_remedy(&silent).text);
    } else if (verdict->is_inherited && verdict->fault != YK_FAULT_SOURCE_OFFLINE) {
        describe_source(writer, source);
    } else if (describe_own(writer, peer)) {
        return;
    } else if (verdict->is_inherited) {
        producer_missing(writer, peer);
    } else if (!quote(writer, peer, yk_peer_text(peer).evidence)) {
        PUT(writer, "%s", yk_fault_info(verdict->fault)->detail);
        advise(writer, yk_verdict_remedy(verdict).text);
    }
}

/* `holder` is NULL if it is not known. */
static void describe_awaited_disk(const struct writer *writer, const struct yk_peer *holder)
{
    char label[YK_LABEL_MAX];

    PUT(writer, "the disk is still at %s",
        holder != NULL ? yk_name_of(label, &writer->site->peers, &holder->entry.id, "another port")
                       : "another port");
    if (holder == NULL || !quote(writer, holder, yk_peer_text(holder).err)) {
        advise(writer, yk_verdict_remedy(writer->verdict).text);
    }
}

bool yk_trouble_describe(struct yk_trouble *trouble, const struct yk_site *site,
                         const struct yk_peer *peer, const struct yk_node_verdict *verdict,
                         yk_time now)
{
    const struct writer writer = {trouble, site, verdict, now};
    bool awaits_disk = verdict->fault == YK_FAULT_USB_DISK_BUSY && !yk_usb_keeps_disk(peer);
    bool may_be_held = awaits_disk || verdict->fault == YK_FAULT_USB_IN_USE ||
                       verdict->fault == YK_FAULT_USB_FAILED;
    const struct yk_peer *holder =
        may_be_held && !verdict->is_inherited ? yk_usb_holder(&site->peers, peer) : NULL;
    char label[YK_LABEL_MAX];

    if (verdict->fault == YK_FAULT_NONE) {
        return false;
    }
    if (awaits_disk) {
        describe_awaited_disk(&writer, holder);
        return true;
    }
    if (holder != NULL && verdict->fault == YK_FAULT_USB_IN_USE) {
        PUT(&writer, "the USB source is in use at %s",
            source_label(label, &site->peers, &holder->entry.id));
        advise(&writer, yk_verdict_remedy(verdict).text);
        return true;
    }
    describe(&writer, peer);
    if (holder != NULL) {
        ADD(&writer, "%s%s is also paired with this source and may hold it",
            source_label(label, &site->peers, &holder->entry.id),
            holder->presence == YK_PRESENCE_LIVE ? "" : ", which is offline,");
    }
    return true;
}

void yk_trouble_describe_generally(struct yk_trouble *trouble, const struct yk_peer *peer,
                                   const struct yk_node_verdict *verdict, bool is_for_staff)
{
    const struct writer writer = {.out = trouble, .verdict = verdict};
    struct yk_trouble report = {};

    if (verdict->fault == YK_FAULT_NONE) {
        return;
    }
    PUT(&writer, "%s", yk_verdict_words(verdict)->detail);
    if (peer->role == YK_ROLE_PRODUCER && yk_faults_has(yk_faults_of(peer), verdict->fault) &&
        !yk_fault_is(verdict->fault, YK_IS_UNMENTIONED) &&
        quote(&(struct writer){.out = &report, .verdict = verdict}, peer,
              peer->has_err ? yk_peer_text(peer).err : yk_peer_text(peer).evidence) &&
        !report.is_about_appliance) {
        struct yk_slice cause = yk_trouble_cause(&report);

        PUT(&writer, "%.*s", (int)cause.size, (const char *)cause.data);
    }
    advise(&writer,
           is_for_staff ? yk_verdict_staff_remedy(verdict) : yk_verdict_remedy(verdict).text);
}

struct yk_slice yk_trouble_cause(const struct yk_trouble *trouble)
{
    size_t end = trouble->remedy_at > 0 ? trouble->remedy_at - strlen("; ") : strlen(trouble->text);

    return (struct yk_slice){(const uint8_t *)trouble->text + trouble->cause_at,
                             end > trouble->cause_at ? end - trouble->cause_at : 0};
}

bool yk_verdict_text(char *out, const struct yk_site *site, const struct yk_peer *peer,
                     const struct yk_node_verdict *verdict, yk_time now)
{
    struct yk_trouble trouble = {0};

    if (!yk_trouble_describe(&trouble, site, peer, verdict, now)) {
        return false;
    }
    memcpy(out, trouble.text, strlen(trouble.text) + 1);
    return true;
}

bool yk_trouble_of(char *out, const struct yk_site *site, const struct yk_peer *peer, yk_time now)
{
    struct yk_node_verdict verdict = yk_verdict_of(&site->peers, peer);

    return yk_verdict_text(out, site, peer, &verdict, now);
}

const char *yk_waiting_text(char *out, const struct yk_peers *peers, const struct yk_id *source)
{
    char label[YK_LABEL_MAX];

    if (source->size == 0) {
        return strcpy(out, "will be unpaired when it returns");
    }
    snprintf(out, YK_TROUBLE_MAX, "gets %s when it returns", yk_label(label, peers, source));
    return out;
}

bool yk_playback_warning(char out[YK_PLAYBACK_TEXT_MAX], const struct yk_peer *peer,
                         enum yk_playback_feature feature)
{
    bool plays = peer->presence == YK_PRESENCE_LIVE && peer->state == YK_STATE_ACTIVE;

    return yk_playback_describe(
        out, feature, yk_playback_find(feature, plays ? yk_faults_of(peer) : YK_NO_FAULTS));
}
