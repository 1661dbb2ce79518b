#include "control/core/alerts/silences.h"
#include "control/core/alerts/survey.h"
#include "control/core/model/device_status.h"
#include "control/core/model/hosts.h"
#include "control/core/model/outages.h"
#include "control/core/schedules/run_power.h"
#include "diagnosis/audience.h"

/* Unlike in lists, the offline nodes of one host are one problem even if other nodes there are
 * online. So are the nodes that cannot save, since they share a disk. */
static void set_cause(struct yk_alert_finding *finding, const struct yk_device *own,
                      const struct yk_node_verdict *verdict)
{
    struct yk_suspect suspect = {.fault = YK_FAULT_NONE};

    if (own != NULL && (finding->is_offline || yk_fault_is(verdict->fault, YK_IS_OF_HOST))) {
        suspect = yk_device_suspect(
            own, yk_fault_is(verdict->fault, YK_IS_CUT_OFF) ? verdict->fault : YK_FAULT_HOST_DOWN);
    }

    struct yk_problem_group group = yk_problem_group_of(verdict, suspect);

    finding->fault = verdict->fault;
    finding->cause = yk_verdict_cause(verdict);
    finding->own_remedy =
        verdict->clue != YK_NO_CLUE ? yk_verdict_general_remedy(verdict) : nullptr;
    finding->group = yk_problem_group_key(&group);
}

static enum yk_problem_state state_of(const struct yk_control *control,
                                      const struct yk_tracker *tracker,
                                      const struct yk_device *device,
                                      const struct yk_node_verdict *verdict)
{
    bool was_switched =
        device->confirmed_at != 0 && control->now - device->confirmed_at < tracker->settle_time;

    if (!yk_verdict_is_problem(verdict)) {
        return YK_PROBLEM_EXCUSED;
    }
    /* The screens that announce a fault of their source also decide when it has settled. */
    return yk_fault_is(verdict->fault, YK_IS_STARTING) || verdict->is_from_screens ||
                   (was_switched && verdict->impact != YK_IMPACT_OFFLINE)
               ? YK_PROBLEM_SETTLING
               : YK_PROBLEM_FAILING;
}

static void note_verdict(struct yk_control *control, struct yk_tracker *tracker,
                         const struct yk_device *device, const struct yk_node_verdict *verdict)
{
    struct yk_alert_finding *finding =
        yk_tracker_note(tracker, YK_NODE_KEY(verdict->node.text, verdict->fault), YK_SUBJECT_NODE,
                        state_of(control, tracker, device, verdict));

    /* The node's own verdict is more exact than what its screens conclude. */
    if (yk_id_equal(&verdict->node, &device->entry.id)) {
        const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &verdict->node);

        finding->is_stopped = peer != nullptr && peer->presence == YK_PRESENCE_GONE;
        finding->is_offline =
            !yk_device_is_live(control, device) && !yk_fault_is(verdict->fault, YK_IS_OF_HOST);
        set_cause(finding, device, verdict);
    } else if (finding->fault == YK_FAULT_NONE) {
        set_cause(finding, NULL, verdict);
    }
    finding->is_shown |= device->role == YK_ROLE_CONSUMER;
    if (yk_verdict_is_problem(verdict) && device->role == YK_ROLE_CONSUMER) {
        json_array_append_new(finding->screens, json_string(yk_device_id(device)));
    }
}

/* Screens begin and end their reports of loss at different times, so the blame moves between them
 * and their source. That ends no report, and the source's covers its screens for a while. */
static void note_loss(const struct yk_control *control, struct yk_tracker *tracker,
                      const struct yk_device *device, const struct yk_node_verdict *verdict)
{
    if (verdict->fault != YK_FAULT_PACKET_LOSS || device->role != YK_ROLE_CONSUMER) {
        return;
    }

    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &device->entry.id);
    const char *own_key = YK_NODE_KEY(yk_device_id(device), verdict->fault);
    const char *source_key = YK_NODE_KEY(peer->pairing.producer.text, verdict->fault);
    struct yk_tracked *own = yk_problem_find(tracker, own_key);
    struct yk_tracked *source = yk_problem_find(tracker, source_key);

    if (verdict->clue == YK_ALL_LOSE) {
        source->covers_until = control->now + YK_PROBLEM_MEMORY;
        if (own != nullptr) {
            yk_tracker_note(tracker, own_key, YK_SUBJECT_NODE, YK_PROBLEM_EXCUSED);
        }
    } else if (source != nullptr && control->now < source->covers_until &&
               (source->is_reported[YK_OUTLET_LOG] || source->is_reported[YK_OUTLET_ALERTS])) {
        yk_tracker_note(tracker, source_key, YK_SUBJECT_NODE, YK_PROBLEM_EXCUSED);
        own->found.stand_in = source;
    }
}

/* A closed browser is only a warning, because a tablet need not be in use. But a screen that was
 * switched on and has a source is meant to show it. */
static void note_browser(struct yk_control *control, struct yk_tracker *tracker,
                         const struct yk_device *device, const struct yk_node_verdict *verdict)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &device->entry.id);
    bool has_own_failure =
        yk_id_equal(&verdict->node, &device->entry.id) && !yk_fault_leaves_picture(verdict->fault);

    if (!has_own_failure && yk_device_is_live(control, device) &&
        yk_faults_has(peer->faults, YK_FAULT_BROWSER_CLOSED) && peer->pairing.producer.size > 0 &&
        (peer->settings.power == YK_POWER_ON || verdict->off != YK_OFF_NO)) {
        struct yk_node_verdict closed =
            yk_verdict_make(YK_FAULT_BROWSER_CLOSED, &device->entry.id, device->role);

        closed.off = verdict->off; /* which excuses the problem, but does not end it */
        note_verdict(control, tracker, device, &closed);
    }
}

static bool is_dark_source(const struct yk_device *device, enum yk_fault fault)
{
    return device->role == YK_ROLE_PRODUCER && yk_fault_is(fault, YK_IS_DARK_INPUT);
}

/* A disk needs a person even if the picture is intact, or the TV is off. Only a problem whose alert
 * does not wait can stand in for it. */
static void note_disk(struct yk_control *control, struct yk_tracker *tracker,
                      const struct yk_device *device, const struct yk_node_verdict *verdict,
                      bool waits_for_screen)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &device->entry.id);
    bool has_own_problem = yk_id_equal(&verdict->node, &device->entry.id) &&
                           !(waits_for_screen && is_dark_source(device, verdict->fault)) &&
                           state_of(control, tracker, device, verdict) == YK_PROBLEM_FAILING;

    if (has_own_problem || peer == NULL ||
        (peer->presence != YK_PRESENCE_LIVE && !yk_peer_is_silenced(peer))) {
        return;
    }

    enum yk_fault fault = yk_faults_has(peer->faults, YK_FAULT_STATE_NOT_SAVED)
                              ? YK_FAULT_STATE_NOT_SAVED
                              : YK_FAULT_SETTINGS_NOT_SAVED;

    if (yk_faults_has(peer->faults, fault)) {
        struct yk_node_verdict disk = yk_verdict_make(fault, &device->entry.id, device->role);

        set_cause(yk_tracker_note(tracker, YK_NODE_KEY(yk_device_id(device), fault),
                                  YK_SUBJECT_NODE, YK_PROBLEM_FAILING),
                  device, &disk);
    }
}

/* A source of images is empty until its first upload. */
static void ignore_empty_sources(const struct yk_tracker *tracker)
{
    for (size_t i = 0; i < tracker->count; i++) {
        struct yk_alert_finding *finding = &tracker->list[i]->found;

        if (finding->fault == YK_FAULT_FOLDER_EMPTY && !finding->is_shown) {
            finding->state = YK_PROBLEM_RECOVERED;
        }
    }
}

/* Switching its screens to another source does not repair a dead encoder. */
static void keep_silent_sources(const struct yk_control *control, const struct yk_tracker *tracker)
{
    const struct yk_peers *peers = &control->observer.site.peers;

    for (size_t i = 0; i < tracker->count; i++) {
        struct yk_tracked *problem = tracker->list[i];
        const char *id = yk_problem_key(problem);

        problem->awaits_stream |= problem->found.fault == YK_FAULT_SOURCE_SILENT;
        if (problem->awaits_stream && problem->found.state == YK_PROBLEM_RECOVERED) {
            const struct yk_device *device = yk_device_find(control, id);
            const struct yk_peer *source =
                device != NULL ? yk_peers_find(peers, &device->entry.id) : NULL;

            problem->awaits_stream = source != NULL && !yk_is_removed(control, id) &&
                                     yk_audience_of(peers, source) != YK_AUDIENCE_RECEIVES;
            problem->found.state =
                problem->awaits_stream ? YK_PROBLEM_EXCUSED : YK_PROBLEM_RECOVERED;
        }
    }
}

/* Only with this history is the last screen of a dead encoder enough evidence for a verdict. */
static void recall_silent_sources(struct yk_control *control, const struct yk_tracker *tracker)
{
    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        if ((*at)->role == YK_ROLE_PRODUCER) {
            const struct yk_tracked *problem = yk_problem_find(tracker, yk_device_id(*at));

            yk_peers_remember_silence(&control->observer.site.peers, &(*at)->entry.id,
                                      problem != NULL && problem->awaits_stream);
        }
    }
}

static void mark_unneeded(const struct yk_control *control, const struct yk_tracker *tracker)
{
    for (size_t i = 0; i < tracker->count; i++) {
        struct yk_tracked *problem = tracker->list[i];
        struct yk_alert_finding *finding = &problem->found;
        const struct yk_device *device = yk_device_find(control, yk_problem_key(problem));

        if (device != NULL && device->role == YK_ROLE_PRODUCER &&
            json_array_size(finding->screens) == 0) {
            bool is_dark = is_dark_source(device, finding->fault);

            finding->is_unneeded = finding->is_offline || device->is_unplugged || is_dark;
            finding->is_idle = is_dark && !problem->awaits_stream;
        }
    }
}

/* True for what the server's own lost link can cause, also in the nodes of its host. */
static bool needs_link(const struct yk_alert_finding *finding)
{
    const struct yk_fault_info *info = yk_fault_info(finding->fault);

    return finding->is_offline || info->impact == YK_IMPACT_OFFLINE ||
           info->owner == YK_BLAME_NETWORK || finding->fault == YK_FAULT_NO_NETWORK ||
           finding->fault == YK_FAULT_SOURCE_SILENT || finding->fault == YK_FAULT_BROWSER_CLOSED ||
           finding->fault == YK_FAULT_SERVER_UNREACHABLE;
}

/* The lost link replaces the problems of the nodes, so its alert is due only if one of theirs
 * would be, or if it holds up a run that does more than switch off. */
static void blame_own_link(struct yk_control *control, struct yk_tracker *tracker)
{
    const char *note = yk_text_of(control->notes, "network");

    if (note == NULL) {
        return;
    }

    struct yk_alert_finding *link =
        yk_tracker_note(tracker, "server network", YK_SUBJECT_SERVER, YK_PROBLEM_FAILING);

    link->code = "server-network";
    link->summary = json_string("control server: cut off from the site's network");
    link->remedy = json_string(note);
    link->is_unneeded = yk_waiting_runs_only_switch_off(control);
    for (size_t i = 0; i < tracker->count; i++) {
        struct yk_tracked *problem = tracker->list[i];

        if (problem->found.state >= YK_PROBLEM_SETTLING && needs_link(&problem->found)) {
            problem->found.state = YK_PROBLEM_EXCUSED;
            link->is_unneeded &= problem->found.is_unneeded ||
                                 problem->is_reported[YK_OUTLET_ALERTS] ||
                                 yk_is_device_silenced(control, yk_problem_key(problem));
        }
    }
}

void yk_survey_nodes(struct yk_control *control, struct yk_tracker *tracker, bool waits_for_screen)
{
    recall_silent_sources(control, tracker);
    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        struct yk_node_verdict verdict = yk_device_verdict(control, *at);

        if (verdict.fault != YK_FAULT_NONE && yk_is_removed(control, yk_device_id(*at))) {
            continue;
        }
        if (verdict.fault != YK_FAULT_NONE && !yk_is_removed(control, verdict.node.text)) {
            note_verdict(control, tracker, *at, &verdict);
            note_loss(control, tracker, *at, &verdict);
        }
        note_browser(control, tracker, *at, &verdict);
        note_disk(control, tracker, *at, &verdict, waits_for_screen);
    }
    ignore_empty_sources(tracker);
    keep_silent_sources(control, tracker);
    if (waits_for_screen) {
        mark_unneeded(control, tracker);
    }
    blame_own_link(control, tracker);
}
