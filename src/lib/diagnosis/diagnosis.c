#include "diagnosis/diagnosis.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <time.h>

#include "base/duration.h"
#include "base/fence.h"
#include "diagnosis/location.h"
#include "diagnosis/trouble.h"
#include "diagnosis/verdict.h"

/* Nodes that were lost within this time have a common cause. */
#define AT_ONCE YK_PEER_TIMEOUT
/* A save takes some milliseconds, on a slow card some hundred. */
#define SAVE_SLOW (2 * YK_SECOND)
#define LOST_PERCENT_MAX 1 /* more lost packets of a stream are reported */

yk_time yk_querier_silent(const struct yk_querier_seen *seen)
{
    yk_time silent = seen->received ? seen->age : seen->listened;

    return seen->known && seen->unheard[0] == '\0' && silent > YK_QUERIER_GONE ? silent : 0;
}

__attribute__((format(printf, 4, 5))) static void report(struct yk_findings *findings,
                                                         enum yk_cause cause,
                                                         const struct yk_id *node,
                                                         const char *format, ...)
{
    struct yk_finding *finding = &findings->list[findings->count];
    va_list arguments;

    if (findings->count == YK_FINDINGS_MAX) {
        return;
    }
    findings->count++;
    finding->cause = cause;
    finding->node = node != NULL ? *node : (struct yk_id){.size = 0};
    va_start(arguments, format);
    vsnprintf(finding->text, sizeof finding->text, format, arguments);
    va_end(arguments);
}

/* ---- problems of this host */

static void check_network(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    if (evidence->network_problem[0] != '\0') {
        report(findings, YK_CAUSE_NETWORK, NULL, "%s", evidence->network_problem);
    } else if (evidence->is_loopback) {
        report(findings, YK_CAUSE_LOOPBACK, NULL,
               "the control group is routed to the loopback interface, so only local nodes are "
               "visible; select the network interface (network.interface, --interface)");
    }
    if (evidence->receive_error != 0) {
        report(findings, YK_CAUSE_RECEIVING, NULL,
               "receiving on %s failed: %s; this node cannot see other nodes; check for sandbox, "
               "SELinux or AppArmor denials (\"journalctl -k\")",
               evidence->interface, strerror(evidence->receive_error));
    } else if (evidence->blocked.port != 0) {
        const uint8_t *group = evidence->blocked.ip;

        report(findings, YK_CAUSE_RECEIVING, NULL,
               "this host's firewall drops incoming control traffic, so other nodes appear "
               "offline; allow IGMP, UDP to %u.%u.%u.%u port %u, and the sources' streams (\"nft "
               "list ruleset\")",
               group[0], group[1], group[2], group[3], evidence->blocked.port);
    }
    if (evidence->send_failure[0] != '\0') {
        report(findings, YK_CAUSE_SENDING, NULL,
               "sending on %s failed: %s; this node appears offline to others; check this host's "
               "firewall and routes (\"nft list ruleset\", \"ip route\")",
               evidence->interface, evidence->send_failure);
    }
}

static void check_disk(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    char time[YK_DURATION_MAX];

    if (evidence->saving_for > SAVE_SLOW) {
        report(findings, YK_CAUSE_DISK_SLOW, NULL,
               "saving %s has taken %s: the disk is not responding, which delays new pairings; "
               "check the disk (\"dmesg\")",
               evidence->state_file, yk_duration(time, evidence->saving_for));
    }
    if (evidence->is_mute) {
        report(findings, YK_CAUSE_NUMBERS, NULL,
               "this node cannot announce itself and appears offline: new sequence numbers cannot "
               "be saved%s%s; free disk space or repair the disk",
               evidence->save_failure[0] != '\0' ? ": " : "", evidence->save_failure);
    } else if (evidence->save_failure[0] != '\0') {
        report(findings, YK_CAUSE_SAVING, NULL,
               "the state cannot be saved, so new pairings are not accepted: %s",
               evidence->save_failure);
    }
}

/* The numbers follow the clock at a start and never go back. So when they are ahead of a clock that
 * is right, only a new state helps. */
static void report_ahead(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    uint64_t wall_ns = evidence->wall_ns > 0 ? (uint64_t)evidence->wall_ns : 0;
    char time[YK_DURATION_MAX];

    if (evidence->clocks != NULL || evidence->seq_bound <= wall_ns + YK_SEQ_FUTURE) {
        report(findings, YK_CAUSE_CLOCK_AHEAD, NULL,
               "this node's sequence numbers are over an hour ahead of the clock, so others drop "
               "its frames; synchronize the clocks");
        return;
    }
    report(findings, YK_CAUSE_CLOCK_AHEAD, NULL,
           "this node's sequence numbers are over an hour ahead of the clock, so others drop its "
           "frames for the next %s: they were saved while the clock was ahead; if the clock is "
           "wrong, set it; otherwise stop the agent, move its state_file away, run yoke agent "
           "--config FILE --commission, then start it and pair it again",
           yk_duration(time, evidence->seq_bound - wall_ns - YK_SEQ_FUTURE));
}

static void check_clock(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    time_t seconds = (time_t)(evidence->wall_ns / (int64_t)YK_SECOND);
    char text[YK_FINDING_MAX], date[32] = "?";
    struct tm utc;

    if (evidence->wall_ns < evidence->built_ns) {
        if (gmtime_r(&seconds, &utc) != NULL) {
            strftime(date, sizeof date, "%Y-%m-%d", &utc);
        }
        report(findings, YK_CAUSE_CLOCK_UNSET, NULL,
               "this host's clock reads %s, which is before this program was built; set the clock, "
               "or frames from other nodes will be dropped",
               date);
    }
    if (evidence->is_ahead) {
        report_ahead(findings, evidence);
    }
    if (evidence->clocks != NULL) {
        yk_clocks_text(text, evidence->clocks);
        report(findings, YK_CAUSE_CLOCK_APART, NULL, "%s", text);
    }
}

static void check_id(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    const struct yk_address *other = evidence->conflict;

    if (other != NULL) {
        report(findings, YK_CAUSE_ID_CONFLICT, NULL,
               "ID conflict: %s port %u also uses the ID %s; give one of them another ID",
               YK_SENDER_TEXT(*other), other->port, evidence->id->text);
    }
}

static void check_media(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    const struct yk_peer *other =
        yk_peers_with_media(&evidence->site->peers, evidence->media, NULL);

    if (other != NULL) {
        report(findings, YK_CAUSE_SAME_MEDIA, NULL,
               "%s announces the same media as this node, so screens may show the wrong "
               "source unless both are encrypted; give one of them another group",
               other->entry.id.text);
    }
}

bool yk_stream_problem(char out[YK_FINDING_MAX], const struct yk_stream_seen *stream)
{
    out[0] = '\0';
    if (stream->second_sender[0] != '\0') {
        snprintf(out, YK_FINDING_MAX,
                 "a second encoder, %s, is sending to this stream's group; give one of them "
                 "another group",
                 stream->second_sender);
    } else if (stream->lost_percent > LOST_PERCENT_MAX) {
        snprintf(out, YK_FINDING_MAX,
                 "%" PRIu64
                 " %% of the stream's packets are lost in transit; check the error counters "
                 "on the switch ports",
                 stream->lost_percent);
    }
    return out[0] != '\0';
}

static void check_stream(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    char text[YK_FINDING_MAX];

    if (evidence->stream != NULL && yk_stream_problem(text, evidence->stream)) {
        report(findings, YK_CAUSE_STREAM, NULL, "%s", text);
    }
}

/* Parts that a node can work without. It tries them again by itself. */
static void check_optional(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    if (evidence->threadless != 0) {
        report(findings, YK_CAUSE_THREADS, NULL,
               "cannot start a thread (%s), so reception pauses while the state is saved; raise "
               "the task and memory limits (TasksMax=, ulimit -u, ulimit -v)",
               strerror(evidence->threadless));
    }
    if (evidence->status_problem != NULL) {
        report(findings, YK_CAUSE_STATUS_SOCKET, NULL, "%s; continuing without it and retrying",
               evidence->status_problem);
    }
    if (evidence->telemetry_problem != NULL) {
        report(findings, YK_CAUSE_TELEMETRY, NULL, "%s; continuing without telemetry and retrying",
               evidence->telemetry_problem);
    }
}

/* ---- why no node is received */

static bool is_recent(const struct yk_evidence *evidence, enum yk_drop drop)
{
    yk_time at = evidence->site->receiver.last_at[drop];

    return at != 0 && evidence->now < at + YK_REFUSED_RECENT;
}

static bool is_refused(const struct yk_evidence *evidence, enum yk_refused_why why)
{
    return yk_site_next_refused(evidence->site, why, NULL, evidence->now) != NULL;
}

/* True when the frames with another key may be the reason why nobody is heard. Anybody can send
 * some, and another site may use the same network. So they are not if nodes were heard with our
 * key before, and none of these frames is under one of their ids. */
static bool has_other_key(const struct yk_evidence *evidence)
{
    const struct yk_site *site = evidence->site;
    const struct yk_refused *refused = NULL;

    while ((refused = yk_site_next_refused(site, YK_REFUSED_KEY, refused, evidence->now)) != NULL) {
        if (yk_peers_find(&site->peers, &refused->origin) != NULL) {
            return true;
        }
    }
    return is_recent(evidence, YK_DROP_AUTH) && site->peers.table.count == 0;
}

/* Handles the case that frames arrive, but all are dropped. */
static bool explain_drops(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    bool is_other_key = has_other_key(evidence);

    if (is_other_key && evidence->key[0] == '\0') {
        report(findings, YK_CAUSE_OTHER_KEY, NULL,
               "no nodes are visible: the site has a key, but this host has none; install the site "
               "key (\"yoke join\", psk_file, --psk-file)");
    } else if (is_other_key) {
        report(findings, YK_CAUSE_OTHER_KEY, NULL,
               "no nodes are visible: the site uses another key, not %s, as after a typing error "
               "or a missed key rotation; if this host belongs to that site, " YK_COPY_KEY_REMEDY
               ", and reload",
               evidence->key);
    } else if (is_refused(evidence, YK_REFUSED_AHEAD)) {
        report(findings, YK_CAUSE_CLOCK_BEHIND, NULL,
               "no nodes are visible: this host's clock is over an hour behind the other nodes; "
               "set it (\"timedatectl\")");
    } else if (is_refused(evidence, YK_REFUSED_HIGH)) {
        report(findings, YK_CAUSE_OTHERS_AHEAD, NULL,
               "no nodes are visible: their sequence numbers are over an hour ahead, although "
               "their clocks are correct; run \"yoke list\" on their hosts for instructions");
    } else if (is_recent(evidence, YK_DROP_VERSION)) {
        report(
            findings, YK_CAUSE_OTHER_VERSION, NULL,
            "no nodes are visible: they use a different protocol version; check for a yoke update");
    } else if (evidence->site->peers.table.count == 0 &&
               (is_recent(evidence, YK_DROP_MALFORMED) || is_recent(evidence, YK_DROP_OVERSIZE))) {
        report(findings, YK_CAUSE_OTHER_PROGRAM, NULL,
               "no nodes are visible: another program uses this group and port; change the site's "
               "network.group or network.port");
    } else {
        return false;
    }
    return true;
}

/* True when nodes on two or more hosts of this network were lost at about the same time. The cause
 * is then the network between them and this host. */
static bool fell_silent_at_once(const struct yk_peers *peers, yk_time *last)
{
    const struct yk_peer *peer = NULL, *first = NULL;

    *last = 0;
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        *last = peer->last_ann > *last ? peer->last_ann : *last;
    }
    while ((peer = yk_peers_next(peers, peer)) != NULL) {
        if (peer->presence != YK_PRESENCE_LOST || peer->last_ann + AT_ONCE <= *last ||
            yk_peer_place(peer).network != YK_OWN_NETWORK) {
            continue;
        }
        if (first == NULL) {
            first = peer;
        } else if (!yk_same_host(first, peer)) {
            return true;
        }
    }
    return false;
}

/* True if the last node of another host was heard at about the time of the move. Other nodes of
 * this host may have moved too. */
static bool fell_silent_by_move(const struct yk_peers *peers, const struct yk_interface_move *move)
{
    const struct yk_peer *peer = NULL;
    bool is_any_lost = false;

    while (move->at != 0 && (peer = yk_peers_next(peers, peer)) != NULL) {
        if (memcmp(peer->source.address.ip, &move->address, sizeof move->address) == 0) {
            continue;
        }
        if (peer->presence == YK_PRESENCE_LIVE || peer->last_ann >= move->at + AT_ONCE) {
            return false;
        }
        is_any_lost |= peer->presence == YK_PRESENCE_LOST && peer->last_ann + AT_ONCE > move->at;
    }
    return is_any_lost;
}

static void explain_silence(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    char time[YK_DURATION_MAX], queries[YK_DURATION_MAX] = "";
    yk_time last, unqueried;

    unqueried = evidence->querier != NULL ? yk_querier_silent(evidence->querier) : 0;
    if (unqueried != 0) {
        yk_duration(queries, unqueried);
    }
    if (fell_silent_at_once(&evidence->site->peers, &last)) {
        report(findings, YK_CAUSE_SILENCE, NULL,
               "all nodes went offline at once, %s ago: either a switch with IGMP snooping stopped "
               "forwarding multicast because there is no querier%s%s%s, or a firewall or cable is "
               "at fault; enable an IGMP querier and check the switch",
               yk_duration(time, evidence->now - last),
               queries[0] != '\0' ? " (no query received for " : "", queries,
               queries[0] != '\0' ? ")" : "");
    } else if (evidence->site->peers.table.count == 0 && evidence->is_settled) {
        report(findings, YK_CAUSE_ALONE, NULL,
               "no nodes are visible and no traffic is received: no other agent is running, or the "
               "network does not forward multicast; run \"yoke snoop\" on both hosts, and check "
               "the interface, switch and firewall");
    }
}

static void check_hearing(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    bool is_heard = evidence->site->peers.live_count > 0;
    const struct yk_interface_move *move = &evidence->move;

    if (evidence->network_problem[0] != '\0' || evidence->receive_error != 0 ||
        evidence->blocked.port != 0 || (!is_heard && explain_drops(findings, evidence))) {
        return;
    }
    if (fell_silent_by_move(&evidence->site->peers, move)) {
        report(findings, YK_CAUSE_SILENCE, NULL,
               "all nodes went offline at once when this host's route to them moved from %s to %s, "
               "as it can with a VPN; check that %s is connected, and set network.interface to it",
               move->from, move->to, move->from);
    } else if (evidence->filtered > 0) {
        report(findings, YK_CAUSE_PATH_FILTER, NULL,
               "the kernel's reverse path filter (rp_filter) drops packets from hosts with no "
               "route via %s (%" PRIu64 " recently); if they belong to the site, add a route, or "
               "set net.ipv4.conf.all.rp_filter=0 and the same for %s",
               evidence->interface, evidence->filtered, evidence->interface);
    } else if (!is_heard) {
        explain_silence(findings, evidence);
    }
}

/* ---- everything together */

static void check_senders(struct yk_findings *findings, const struct yk_peers *peers)
{
    const struct yk_peer *peer = NULL;

    while ((peer = yk_peers_next(peers, peer)) != NULL && findings->count < YK_FINDINGS_MAX) {
        if (peer->source.is_two) {
            report(findings, YK_CAUSE_TWO_SENDERS, &peer->entry.id,
                   "two senders use the ID %s, at %s and %s; give one of them "
                   "another ID",
                   peer->entry.id.text, YK_HOST_TEXT(peer), YK_TWIN_TEXT(peer));
        }
    }
}

void yk_diagnose(struct yk_findings *findings, const struct yk_evidence *evidence)
{
    findings->count = 0;
    findings->is_heard = evidence->site->peers.live_count > 0;
    check_network(findings, evidence);
    check_disk(findings, evidence);
    check_clock(findings, evidence);
    check_id(findings, evidence);
    check_media(findings, evidence);
    check_hearing(findings, evidence);
    if (evidence->kernel_drops > 0) {
        report(
            findings, YK_CAUSE_LOSSES, NULL,
            "the kernel dropped %" PRIu64
            " datagrams: receive buffer full (%d bytes); raise net.core.rmem_max if this persists",
            evidence->kernel_drops, evidence->receive_buffer);
    }
    check_stream(findings, evidence);
    if (evidence->unfenced != 0) {
        report(findings, YK_CAUSE_UNFENCED, NULL,
               "the stream process is not sandboxed (%s): a malicious stream that compromises it "
               "could read the site key; %s",
               strerror(evidence->unfenced),
               evidence->unfenced == EPERM ? "reinstall the service's drop-in stream.conf"
                                           : yk_fence_remedy(evidence->unfenced));
    }
    check_optional(findings, evidence);
    if (evidence->key[0] == '\0') {
        report(findings, YK_CAUSE_OPEN, NULL,
               "OPEN: no site key, so anyone on this network can switch screens and watch; %s",
               YK_NO_KEY_REMEDY);
    }
    check_senders(findings, &evidence->site->peers);
}

void yk_clocks_text(char out[YK_FINDING_MAX], const struct yk_clocks *clocks)
{
    const char *where = clocks->ahead_ms > 0 ? "ahead of" : "behind";
    char apart[YK_DURATION_MAX];

    yk_duration(apart, yk_clock_distance(clocks->ahead_ms));
    if (clocks->peers == 1) {
        snprintf(out, YK_FINDING_MAX,
                 "clocks differ: this host is %s %s the only other node; check \"timedatectl\" on "
                 "both hosts",
                 apart, where);
    } else {
        snprintf(
            out, YK_FINDING_MAX,
            "this host's clock is %s %s the %u most recently seen nodes; set it (\"timedatectl\")",
            apart, where, clocks->peers);
    }
}
