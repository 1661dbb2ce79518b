#include "control/core/alerts/tracker.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

void yk_tracker_init(struct yk_tracker *tracker, yk_time settle_time)
{
    *tracker = (struct yk_tracker){.places = json_object(), .settle_time = settle_time};
}

static void clear_finding(struct yk_alert_finding *finding)
{
    json_decref(finding->screens);
    json_decref(finding->summary);
    json_decref(finding->remedy);
    *finding = (struct yk_alert_finding){0};
}

static void put(struct yk_tracker *tracker, size_t place, struct yk_tracked *problem)
{
    tracker->list[place] = problem;
    json_object_set_new(tracker->places, json_string_value(problem->key),
                        json_integer((json_int_t)place));
}

/* The last problem takes its place. */
static void forget(struct yk_tracker *tracker, size_t place)
{
    struct yk_tracked *problem = tracker->list[place];

    put(tracker, place, tracker->list[--tracker->count]);
    json_object_del(tracker->places, json_string_value(problem->key));
    clear_finding(&problem->found);
    json_decref(problem->key);
    free(problem);
}

void yk_tracker_free(struct yk_tracker *tracker)
{
    while (tracker->count > 0) {
        forget(tracker, tracker->count - 1);
    }
    free(tracker->list);
    json_decref(tracker->places);
}

bool yk_fault_leaves_picture(enum yk_fault fault)
{
    const struct yk_fault_info *info = yk_fault_info(fault);
    bool is_caution = info->hint != nullptr;

    return info->impact == YK_IMPACT_DEGRADED || (info->impact == YK_IMPACT_NONE && !is_caution);
}

const char *yk_node_key(char out[YK_NODE_KEY_SIZE], const char *id, enum yk_fault fault)
{
    out[0] = 0;
    yk_append(out, YK_NODE_KEY_SIZE, "", "%s%s",
              yk_fault_leaves_picture(fault) ? YK_MINOR_PREFIX : "", id);
    return out;
}

static bool is_minor(const struct yk_tracked *problem)
{
    return strncmp(json_string_value(problem->key), YK_MINOR_PREFIX, strlen(YK_MINOR_PREFIX)) == 0;
}

const char *yk_problem_key(const struct yk_tracked *problem)
{
    return json_string_value(problem->key) + (is_minor(problem) ? strlen(YK_MINOR_PREFIX) : 0);
}

const struct yk_tracked *yk_problem_major(const struct yk_tracker *tracker,
                                          const struct yk_tracked *problem)
{
    return is_minor(problem) ? yk_problem_find(tracker, yk_problem_key(problem)) : NULL;
}

struct yk_tracked *yk_problem_find(const struct yk_tracker *tracker, const char *key)
{
    const json_t *place = json_object_get(tracker->places, key);

    return place != NULL ? tracker->list[json_integer_value(place)] : NULL;
}

static struct yk_tracked *find_or_add(struct yk_tracker *tracker, const char *key)
{
    struct yk_tracked *problem = yk_problem_find(tracker, key);

    if (problem != NULL) {
        return problem;
    }
    if (tracker->count == tracker->capacity) {
        struct yk_tracked **old = tracker->list;

        tracker->capacity = 2 * tracker->capacity + 16;
        tracker->list = yk_allocate(tracker->capacity * sizeof(struct yk_tracked *));
        for (size_t i = 0; i < tracker->count; i++) {
            tracker->list[i] = old[i];
        }
        free(old);
    }
    problem = yk_allocate(sizeof *problem);
    problem->key = json_string(key);
    put(tracker, tracker->count++, problem);
    return problem;
}

struct yk_tracked *yk_problem_restore(struct yk_tracker *tracker, const char *key)
{
    struct yk_tracked *problem = find_or_add(tracker, key);

    if (problem->failures == 0) {
        problem->state = YK_PROBLEM_EXCUSED;
        problem->failures = 1;
    }
    return problem;
}

/* ---- a survey */

void yk_tracker_begin(struct yk_tracker *tracker)
{
    tracker->findings = 0;
    for (size_t i = 0; i < tracker->count; i++) {
        tracker->list[i]->was_unneeded = tracker->list[i]->found.is_unneeded;
        clear_finding(&tracker->list[i]->found);
    }
}

struct yk_alert_finding *yk_tracker_note(struct yk_tracker *tracker, const char *key,
                                         enum yk_subject subject, enum yk_problem_state state)
{
    struct yk_alert_finding *finding = &find_or_add(tracker, key)->found;

    assert(state != YK_PROBLEM_RECOVERED);
    if (finding->state == YK_PROBLEM_RECOVERED) {
        finding->subject = subject;
        finding->order = tracker->findings++;
        finding->screens = json_array();
    }
    finding->state = state > finding->state ? state : finding->state;
    return finding;
}

static bool is_unrepaired(enum yk_problem_state state)
{
    return state == YK_PROBLEM_FAILING || state == YK_PROBLEM_EXCUSED;
}

static void add_downtime(struct yk_tracked *problem, yk_time time)
{
    problem->tallies[YK_OUTLET_LOG].down += time;
    problem->tallies[YK_OUTLET_ALERTS].down += problem->was_unneeded ? 0 : time;
}

static void begin_failure(struct yk_tracked *problem, yk_time now)
{
    bool is_new = problem->state != YK_PROBLEM_EXCUSED; /* otherwise the same failure goes on */

    problem->is_restart = is_new && problem->found.is_stopped;
    memcpy(problem->earlier_tallies, problem->tallies, sizeof problem->tallies);
    if (is_new && problem->failures++ > 0 &&
        problem->failed_at > problem->recovered_at + problem->longest_gap) {
        problem->longest_gap = problem->failed_at - problem->recovered_at;
    }
    for (size_t i = 0; i < YK_OUTLETS; i++) {
        struct yk_alert_tally *tally = &problem->tallies[i];

        tally->since = tally->failures == 0 ? problem->failed_at : tally->since;
        tally->failures += is_new || tally->failures == 0;
    }
    add_downtime(problem, now - problem->failed_at);
}

/* A node restarts for each change of its settings. That is no failure, unless it takes long enough
 * to be reported. */
static void forgive_restart(struct yk_tracked *problem)
{
    if (problem->is_restart && !problem->is_reported[YK_OUTLET_LOG] &&
        !problem->is_reported[YK_OUTLET_ALERTS]) {
        assert(problem->failures > 0);
        problem->failures--;
        memcpy(problem->tallies, problem->earlier_tallies, sizeof problem->tallies);
    }
    problem->is_restart = false;
}

/* A node that returns has the faults of a start at first. A report that is due then is about its
 * outage. */
static void recall_outage(const struct yk_tracker *tracker, struct yk_tracked *problem, yk_time now)
{
    struct yk_alert_finding *found = &problem->found;
    struct yk_outage *outage = &problem->outage;

    if (yk_fault_info(found->fault)->impact == YK_IMPACT_OFFLINE) {
        *outage = (struct yk_outage){now + tracker->settle_time, found->fault, found->cause,
                                     found->group, found->is_offline};
    } else if (found->state == YK_PROBLEM_SETTLING && problem->state == YK_PROBLEM_FAILING &&
               now < outage->until) {
        found->fault = outage->fault;
        found->cause = outage->cause;
        found->own_remedy = nullptr;
        found->group = outage->group;
        found->is_offline = outage->is_offline;
    }
}

static void advance(const struct yk_tracker *tracker, struct yk_tracked *problem, yk_time now)
{
    enum yk_problem_state next = problem->found.state;

    if (problem->state == YK_PROBLEM_FAILING) {
        add_downtime(problem, now - tracker->surveyed_at);
    } else if (problem->state != YK_PROBLEM_SETTLING) {
        problem->failed_at = now; /* if it fails now */
    }
    if (next == YK_PROBLEM_SETTLING && (problem->state == YK_PROBLEM_FAILING ||
                                        now - problem->failed_at >= tracker->settle_time)) {
        next = YK_PROBLEM_FAILING;
    }
    if (next == YK_PROBLEM_FAILING && problem->state != YK_PROBLEM_FAILING) {
        begin_failure(problem, now);
    } else if (is_unrepaired(problem->state) && !is_unrepaired(next)) {
        problem->recovered_at = now;
        forgive_restart(problem);
    }
    problem->state = next;
    problem->busy_at = problem->found.is_idle ? problem->busy_at : now;
}

static bool is_worth_keeping(const struct yk_tracked *problem, yk_time now)
{
    if (problem->is_reported[YK_OUTLET_LOG] || problem->is_reported[YK_OUTLET_ALERTS]) {
        return true;
    }
    if (problem->state == YK_PROBLEM_RECOVERED) {
        return problem->failures > 0 && now - problem->recovered_at < YK_PROBLEM_MEMORY;
    }
    return problem->state != YK_PROBLEM_EXCUSED;
}

void yk_tracker_end(struct yk_tracker *tracker, yk_time now)
{
    /* While a node has a major fault, nobody knows whether its minor one was repaired. */
    for (size_t i = 0; i < tracker->count; i++) {
        struct yk_tracked *problem = tracker->list[i];
        const struct yk_tracked *major = yk_problem_major(tracker, problem);

        if (major != NULL && major->found.state != YK_PROBLEM_RECOVERED &&
            problem->found.state == YK_PROBLEM_RECOVERED && is_unrepaired(problem->state)) {
            problem->found.state = YK_PROBLEM_EXCUSED;
        }
    }
    for (size_t i = tracker->count; i-- > 0;) {
        recall_outage(tracker, tracker->list[i], now);
        advance(tracker, tracker->list[i], now);
        if (!is_worth_keeping(tracker->list[i], now)) {
            forget(tracker, i);
        }
    }
    tracker->surveyed_at = now;
}

yk_time yk_problem_hold(const struct yk_tracked *problem, yk_time usual)
{
    yk_time hold = problem->failures >= YK_FLAPPING_FAILURES ? 2 * problem->longest_gap : 0;

    hold = hold < YK_PROBLEM_MEMORY ? hold : YK_PROBLEM_MEMORY;
    return hold > usual ? hold : usual;
}
