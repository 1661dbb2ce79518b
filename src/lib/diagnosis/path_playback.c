#include "diagnosis/path_playback.h"

#include <stdio.h>

#include "base/duration.h"
#include "diagnosis/decoding.h"
#include "diagnosis/label.h"
#include "diagnosis/media.h"

static bool check_driver(struct yk_walk *walk)
{
    char text[YK_TROUBLE_MAX] = "", retry[64] = "", next[YK_CHECK_NEXT_MAX], in[32];
    char journal[YK_CHECK_NEXT_MAX / 2];
    const struct yk_path_facts *facts = walk->facts;
    const struct yk_node_verdict *verdict = &walk->checks->verdict;
    bool is_explained =
        verdict->fault == YK_FAULT_USB_IN_USE || verdict->is_routed || verdict->clue != YK_NO_CLUE;
    struct yk_trouble trouble = {0};
    struct yk_peer_text own;

    own = yk_peer_text(walk->consumer);
    if (walk->consumer->state == YK_STATE_ACTIVE) {
        yk_plain(text, sizeof text, own.evidence);
        return yk_walk_ok(walk, "driver", "active%s%s", text[0] != '\0' ? ": " : "", text);
    }
    yk_trouble_describe(&trouble, facts->site, walk->consumer, verdict, facts->now);
    if (facts->retry_ms >= 0) {
        snprintf(retry, sizeof retry, "; retrying in %s",
                 yk_duration(in, yk_time_of_ms((uint64_t)facts->retry_ms)));
    }
    /* yoke-screen, if it is the player, has a log of its own. */
    snprintf(journal, sizeof journal, "journalctl -n 20 -u 'yoke-*@%s.service'",
             walk->consumer->entry.id.text);
    yk_walk_at_node(walk, walk->consumer, next, journal);
    if (yk_is_appliance(&walk->consumer->traits)) {
        yk_walk_unit_command(walk, walk->consumer, &walk->consumer->entry.id, "journalctl -n 20 -u",
                             next);
    }
    /* The screen's log would not help with these. */
    if (verdict->owner == YK_BLAME_SOURCE || is_explained ||
        (verdict->owner == YK_BLAME_SCREEN && yk_is_browser(walk->consumer))) {
        snprintf(next, sizeof next, "%s", yk_verdict_remedy(verdict).text);
    }
    yk_plain(text, sizeof text,
             is_explained ? yk_trouble_cause(&trouble) : yk_slice_of(trouble.text));
    return yk_walk_broken(walk, "driver", next, "%s: %s%s", yk_state_name(walk->consumer->state),
                          text, retry);
}

/* How long no query was received, as a text; "" when that is not known, or too
 * short to mean anything. */
static const char *unqueried(char out[YK_DURATION_MAX], const struct yk_querier_seen *seen)
{
    yk_time silent = yk_querier_silent(seen);

    out[0] = '\0';
    return silent != 0 ? yk_duration(out, silent) : out;
}

/* Suggests to run the same command on the consumer's host, where more can be checked. */
static void ask_there(const struct yk_walk *walk, char *next)
{
    char command[YK_CHECK_NEXT_MAX / 2];

    snprintf(command, sizeof command, "yoke why %s", walk->consumer->entry.id.text);
    yk_walk_at_node(walk, walk->consumer, next, command);
}

/* A driver that waits for nothing but the stream is not the cause. */
static bool waits_for_stream(const struct yk_walk *walk)
{
    return walk->consumer->state == YK_STATE_PENDING && walk->facts->stream.is_known &&
           !walk->facts->stream.arrives && walk->facts->arrival == YK_ARRIVAL_NONE;
}

/* Other screens may already show what `measuring` would. */
static const char *next_step(const struct yk_walk *walk, const char *measuring)
{
    const struct yk_node_verdict *verdict = &walk->checks->verdict;

    return verdict->clue != YK_NO_CLUE ? yk_verdict_general_remedy(verdict) : measuring;
}

/* Reports what spoils a stream that arrives. */
static bool check_quality(struct yk_walk *walk)
{
    char text[YK_FINDING_MAX], next[YK_CHECK_NEXT_MAX];

    if (!yk_stream_problem(text, &walk->facts->stream)) {
        return true;
    }
    snprintf(next, sizeof next, "yoke snoop --media %s --for 5 -q%s", walk->producer->entry.id.text,
             walk->facts->options);
    return yk_walk_broken(walk, "stream", next_step(walk, next), "%s", text);
}

/* Only multicast streams can be checked here. For other media only the driver
 * knows whether it works. */
static bool check_stream(struct yk_walk *walk)
{
    const struct yk_path_facts *facts = walk->facts;
    struct yk_peer_text text;
    uint8_t group[4];
    uint16_t port;
    char next[YK_CHECK_NEXT_MAX], time[32], silent[YK_DURATION_MAX];

    unqueried(silent, &facts->querier);
    text = yk_peer_text(walk->producer);
    if (!yk_media_group(text.media, group, &port)) {
        return yk_walk_unchecked(walk, "stream", "",
                                 "not checked: only the driver can verify this type of media");
    }
    yk_duration(time, facts->arrival_time);
    switch (facts->arrival) {
    case YK_ARRIVAL_SOME:
        if (facts->unread > facts->arrived / 2) {
            yk_walk_unit_command(walk, walk->consumer, &walk->consumer->entry.id,
                                 "systemctl restart", next);
            return yk_walk_broken(
                walk, "stream", next,
                "the stream is received, but the player is not reading it: it is hung or too slow");
        }
        return check_quality(walk) &&
               yk_walk_ok(walk, "stream", "%u datagrams received in %s", facts->arrived, time);
    case YK_ARRIVAL_NONE:
        snprintf(next, sizeof next, "yoke snoop --media %s --for 5 -q%s",
                 walk->producer->entry.id.text, facts->options);
        return yk_walk_broken(
            walk, "stream", next_step(walk, next),
            "no packets received in %s: %sa switch with IGMP snooping is not forwarding the "
            "stream, or this host's firewall drops it%s%s%s",
            time, walk->checks->verdict.clue != YK_NO_CLUE ? "" : "the source is not sending, ",
            yk_peer_place(walk->producer).network != YK_OWN_NETWORK
                ? "; it comes from another network, so check the multicast routes and its TTL"
                : "",
            silent[0] != '\0' ? "; no IGMP query received for " : "", silent);
    case YK_ARRIVAL_UNKNOWN:
        return yk_walk_unchecked(walk, "stream", "", "not checked: %s", facts->arrival_why);
    case YK_ARRIVAL_ELSEWHERE:
        break;
    }
    ask_there(walk, next);
    return yk_walk_unchecked(walk, "stream", next,
                             "not checked: only possible on the screen's host");
}

/* An active screen can report a damaged picture that no check on this host has seen. */
static bool check_picture(struct yk_walk *walk)
{
    const struct yk_node_verdict *verdict = &walk->checks->verdict;
    struct yk_misfit misfit = yk_decoding_refusal(walk->consumer, walk->producer);
    char text[YK_TROUBLE_MAX];

    if (misfit.remedy[0] != '\0') {
        return yk_walk_broken(walk, "picture", misfit.remedy, "%s", misfit.cause);
    }
    return !yk_verdict_text(text, walk->facts->site, walk->consumer, verdict, walk->facts->now) ||
           yk_walk_broken(walk, "picture", yk_verdict_remedy(verdict).text, "%s", text);
}

/* A screen without sound or hardware decoding still has a picture, so this only warns. */
static bool check_playback(struct yk_walk *walk, const char *name, enum yk_playback_feature feature)
{
    char text[YK_PLAYBACK_TEXT_MAX];

    return !yk_playback_warning(text, walk->consumer, feature) ||
           yk_walk_unchecked(walk, name, "", "%s", text);
}

/* Switches with IGMP snooping stop a stream after some minutes if there is no querier. */
static bool check_querier(struct yk_walk *walk)
{
    const struct yk_querier_seen *seen = &walk->facts->querier;
    char next[YK_CHECK_NEXT_MAX], command[YK_CHECK_NEXT_MAX / 2], time[YK_DURATION_MAX];
    struct yk_peer_text text;
    uint8_t group[4];
    uint16_t port;

    text = yk_peer_text(walk->producer);
    if (!yk_media_group(text.media, group, &port)) {
        return true;
    }
    if (seen->received && seen->age <= YK_QUERIER_GONE) {
        return yk_walk_ok(walk, "querier", "%s sent a query %s ago on %s (IGMPv%d)", seen->address,
                          yk_duration(time, seen->age), seen->interface, seen->version);
    }
    if (!seen->known && walk->facts->is_here) {
        yk_walk_unit_command(walk, walk->consumer, &walk->consumer->entry.id, "systemctl status",
                             next);
        return yk_walk_unchecked(walk, "querier", next,
                                 "not checked: the local agent did not respond; try again");
    }
    if (!seen->known) {
        ask_there(walk, next);
        return yk_walk_unchecked(
            walk, "querier", next,
            "not checked: only possible on the screen's host; without a query every 125 s, "
            "switches with IGMP snooping stop the stream after a few minutes");
    }
    snprintf(command, sizeof command, "tcpdump -ni %s igmp", seen->interface);
    yk_walk_at_node(walk, walk->consumer, next, command);
    if (seen->unheard[0] != '\0') {
        return yk_walk_unchecked(walk, "querier", next,
                                 "not checked: the agent cannot listen for queries (%s); install "
                                 "the drop-in querier.conf",
                                 seen->unheard);
    }
    if (unqueried(time, seen)[0] == '\0') {
        return yk_walk_unchecked(walk, "querier", next,
                                 "no query on %s yet after %s; one is expected every 125 s",
                                 seen->interface, yk_duration(time, seen->listened));
    }
    return yk_walk_warning(walk, YK_CHECK_UNCHECKED, "querier", next,
                           "no query on %s for %s: switches with IGMP snooping stop streams "
                           "after a few minutes; enable an IGMP querier",
                           seen->interface,
                           yk_duration(time, seen->received ? seen->age : seen->listened));
}

bool yk_walk_playback(struct yk_walk *walk)
{
    if (walk->checks->verdict.fault == YK_FAULT_CANNOT_DECRYPT) { /* whatever the driver reports */
        return check_picture(walk);
    }
    if (walk->consumer->traits.system.size > 0) {
        return check_driver(walk) && check_picture(walk) &&
               yk_walk_unchecked(walk, "picture", "",
                                 "not checked: a switcher reports only its route; look at the TV");
    }
    return (waits_for_stream(walk) || check_driver(walk)) && check_stream(walk) &&
           check_picture(walk) && check_playback(walk, "sound", YK_PLAYBACK_SOUND) &&
           check_playback(walk, "decoding", YK_PLAYBACK_DECODING) && check_querier(walk);
}
