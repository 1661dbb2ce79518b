#include "control/core/alerts/reports.h"

#include <stdlib.h>
#include <string.h>

#include "control/core/alerts/alert_text.h"
#include "control/core/model/hosts.h"

#define SEPARATE_MAX 5 /* more problems of nodes that begin together are one alert */

static struct yk_problem_report *new_report(json_int_t id, size_t capacity)
{
    struct yk_problem_report *report =
        yk_allocate(sizeof *report + capacity * sizeof(struct yk_tracked *));

    report->id = id;
    return report;
}

static void add_member(struct yk_problem_report *report, struct yk_tracked *problem,
                       enum yk_alert_outlet outlet)
{
    problem->is_reported[outlet] = true;
    report->members[report->count++] = problem;
}

void yk_reports_free(struct yk_reports *reports)
{
    for (struct yk_problem_report *report; (report = reports->list) != NULL; free(report)) {
        reports->list = report->next;
    }
}

void yk_reports_abandon(struct yk_reports *reports)
{
    for (struct yk_problem_report *report = reports->list; report != NULL; report = report->next) {
        for (size_t i = 0; i < report->count; i++) {
            report->members[i]->is_reported[reports->outlet] = false;
        }
    }
    yk_reports_free(reports);
}

json_t *yk_reports_keys(const struct yk_reports *reports)
{
    json_t *keys = json_object();

    for (const struct yk_problem_report *report = reports->list; report != NULL;
         report = report->next) {
        json_object_set(keys, YK_KEY_OF(report->id), json_true());
    }
    return keys;
}

static void append(struct yk_reports *reports, struct yk_problem_report *report)
{
    *(reports->list != NULL ? &reports->last->next : &reports->list) = report;
    reports->last = report;
}

struct yk_problem_report *yk_reports_restore(struct yk_reports *reports, struct yk_tracker *tracker,
                                             json_int_t id, const json_t *alert)
{
    json_t *keys = yk_alert_keys(alert);
    struct yk_problem_report *report = new_report(id, json_array_size(keys));

    for (size_t i = 0; i < json_array_size(keys); i++) {
        const char *key = json_string_value(json_array_get(keys, i));
        struct yk_tracked *problem = key != NULL ? yk_problem_restore(tracker, key) : NULL;

        if (problem != NULL && !problem->is_reported[reports->outlet]) {
            const json_t *node = json_array_get(json_object_get(alert, "nodes"), i);

            problem->awaits_stream |=
                yk_text_is(yk_text_of(node, "code"), yk_fault_info(YK_FAULT_SOURCE_SILENT)->code);
            add_member(report, problem, reports->outlet);
        }
    }
    json_decref(keys);
    if (report->count == 0) {
        free(report);
        return NULL;
    }
    report->is_restored = true;
    append(reports, report);
    return report;
}

struct yk_alert_tally yk_report_tally(const struct yk_problem_report *report,
                                      enum yk_alert_outlet outlet)
{
    struct yk_alert_tally all = {.since = YK_TIME_NEVER};

    for (size_t i = 0; i < report->count; i++) {
        const struct yk_alert_tally *own = &report->members[i]->tallies[outlet];

        all.since = own->since < all.since ? own->since : all.since;
        all.down = own->down > all.down ? own->down : all.down;
        all.failures = own->failures > all.failures ? own->failures : all.failures;
    }
    return all;
}

static bool has_ended(const struct yk_tracked *problem, enum yk_alert_outlet outlet)
{
    return problem->state == YK_PROBLEM_RECOVERED ||
           (outlet == YK_OUTLET_ALERTS && problem->found.is_idle);
}

json_t *yk_report_remaining(const struct yk_problem_report *report, enum yk_alert_outlet outlet)
{
    json_t *keys = json_array();

    for (size_t i = 0; i < report->count; i++) {
        if (!has_ended(report->members[i], outlet)) {
            json_array_append_new(keys, json_string(yk_problem_key(report->members[i])));
        }
    }
    return keys;
}

/* ---- ends */

/* A report is over when all its members have recovered, or some of them well ahead of the others.
 * Those others then get a new report. */
static bool is_over(const struct yk_reports *reports, const struct yk_problem_report *report,
                    yk_time now)
{
    size_t recovered = 0;
    yk_time usual = reports->recovery;

    for (size_t i = 0; i < report->count; i++) {
        recovered += has_ended(report->members[i], reports->outlet);
    }
    if (recovered < report->count && reports->after > usual) {
        usual = reports->after;
    }
    for (size_t i = 0; i < report->count; i++) {
        const struct yk_tracked *problem = report->members[i];
        yk_time ended_at = problem->found.is_idle ? problem->busy_at : problem->recovered_at;

        if (has_ended(problem, reports->outlet) &&
            now - ended_at < yk_problem_hold(problem, usual)) {
            return false;
        }
    }
    return recovered > 0;
}

static void release_members(const struct yk_problem_report *report, enum yk_alert_outlet outlet)
{
    for (size_t i = 0; i < report->count; i++) {
        struct yk_tracked *problem = report->members[i];

        problem->is_reported[outlet] = false;
        if (problem->state == YK_PROBLEM_RECOVERED) {
            problem->tallies[outlet] = (struct yk_alert_tally){0};
        } else if (has_ended(problem, outlet)) {
            problem->tallies[outlet].down = 0; /* it goes on, and gets the whole delay again */
        }
    }
}

static void review_open(struct yk_control *control, struct yk_reports *reports)
{
    size_t closed = 0;

    for (struct yk_problem_report **at = &reports->list, *report; (report = *at) != NULL;) {
        if (closed < reports->burst && is_over(reports, report, control->now)) {
            closed++;
            reports->closed(control, report);
            release_members(report, reports->outlet);
            *at = report->next;
            free(report);
        } else {
            reports->continued(control, report);
            report->is_restored = false;
            reports->last = report;
            at = &report->next;
        }
    }
}

/* ---- starts */

/* The log has an entry for each run of a schedule already. A minor problem waits until the report
 * of the major one has ended, so that a node that alternates between them is reported once. */
static bool is_candidate(const struct yk_tracker *tracker, const struct yk_tracked *problem,
                         enum yk_alert_outlet outlet)
{
    const struct yk_tracked *major = yk_problem_major(tracker, problem);
    const struct yk_tracked *stand_in = problem->found.stand_in;

    return problem->state == YK_PROBLEM_FAILING && !problem->is_reported[outlet] &&
           (stand_in == NULL || !stand_in->is_reported[outlet]) &&
           (major == NULL || !major->is_reported[outlet]) &&
           (outlet == YK_OUTLET_LOG ? problem->found.subject != YK_SUBJECT_SCHEDULE
                                    : !problem->is_silenced);
}

/* Candidates with one cause. */
struct group {
    struct yk_tracked **members;
    size_t count;
    size_t order;
    yk_time down; /* the longest */
    bool is_urgent;
};

static int compare_sizes(size_t a, size_t b)
{
    return (a > b) - (a < b);
}

static int by_group(const void *a, const void *b)
{
    const struct yk_alert_finding *left = &(*(struct yk_tracked *const *)a)->found;
    const struct yk_alert_finding *right = &(*(struct yk_tracked *const *)b)->found;
    int order = strcmp(left->group.text, right->group.text);

    return order != 0 ? order : compare_sizes(left->order, right->order);
}

static int by_order(const void *a, const void *b)
{
    return compare_sizes(((const struct group *)a)->order, ((const struct group *)b)->order);
}

/* Sorts the candidates, and returns the number of groups, which are in the order of the survey. */
static size_t find_groups(struct group *groups, struct yk_tracked **candidates, size_t count,
                          enum yk_alert_outlet outlet)
{
    size_t used = 0;

    qsort(candidates, count, sizeof(struct yk_tracked *), by_group);
    for (size_t i = 0; i < count; i++) {
        const struct yk_alert_finding *found = &candidates[i]->found;
        bool waits = outlet == YK_OUTLET_ALERTS && found->is_unneeded;
        yk_time down = waits ? 0 : candidates[i]->tallies[outlet].down;

        if (i == 0 || found->group.text[0] == 0 ||
            !yk_text_is(found->group.text, candidates[i - 1]->found.group.text)) {
            groups[used++] = (struct group){.members = candidates + i, .order = found->order};
        }

        struct group *group = &groups[used - 1];

        group->count++;
        group->is_urgent |= outlet == YK_OUTLET_ALERTS && found->is_urgent;
        group->down = down > group->down ? down : group->down;
    }
    qsort(groups, used, sizeof *groups, by_order);
    return used;
}

/* Moves the members of the group to the report. */
static void move_group(struct yk_problem_report *report, struct group *group,
                       enum yk_alert_outlet outlet)
{
    for (size_t i = 0; i < group->count; i++) {
        add_member(report, group->members[i], outlet);
    }
    *group = (struct group){0};
}

/* Which groups become one report if enough of them begin together. */
enum merging { MERGE_OFFLINE, MERGE_ANY };

/* One cause, such as a dead network switch, is not noticed everywhere in the same second. So
 * problems that have lasted half the time count as having begun together. */
static bool is_together(const struct yk_reports *reports, const struct group *group,
                        enum merging merging)
{
    return group->down >= reports->after / 2 &&
           group->members[0]->found.subject == YK_SUBJECT_NODE &&
           (merging == MERGE_ANY || group->members[0]->found.is_offline);
}

static void open_together(struct yk_control *control, struct yk_reports *reports,
                          struct group *groups, size_t count, enum merging merging)
{
    size_t causes = 0, members = 0;
    bool is_due = false;

    for (size_t i = 0; i < count; i++) {
        if (is_together(reports, &groups[i], merging)) {
            causes++;
            members += groups[i].count;
            is_due = is_due || groups[i].down >= reports->after;
        }
    }
    if (causes <= (merging == MERGE_ANY ? SEPARATE_MAX : 1) || !is_due) {
        return;
    }

    struct yk_problem_report *report = new_report(yk_control_next_request(control), members);

    for (size_t i = 0; i < count; i++) {
        if (is_together(reports, &groups[i], merging)) {
            move_group(report, &groups[i], reports->outlet);
        }
    }
    append(reports, report);
    reports->opened(control, report);
}

static void open_due(struct yk_control *control, struct yk_reports *reports,
                     const struct yk_tracker *tracker)
{
    struct yk_tracked **candidates =
        yk_allocate((tracker->count + 1) * sizeof(struct yk_tracked *));
    struct group *groups = yk_allocate((tracker->count + 1) * sizeof *groups);
    size_t count = 0;

    for (size_t i = 0; i < tracker->count; i++) {
        if (is_candidate(tracker, tracker->list[i], reports->outlet)) {
            candidates[count++] = tracker->list[i];
        }
    }
    count = find_groups(groups, candidates, count, reports->outlet);
    if (yk_lacks_other_hosts(control)) { /* the server itself may be the one that is cut off */
        open_together(control, reports, groups, count, MERGE_OFFLINE);
    }
    if (reports->outlet == YK_OUTLET_ALERTS) { /* the log keeps other causes apart */
        open_together(control, reports, groups, count, MERGE_ANY);
    }
    for (size_t i = 0, opened = 0; i < count && opened < reports->burst; i++) {
        if (groups[i].down >= reports->after || groups[i].is_urgent) {
            struct yk_problem_report *report =
                new_report(yk_control_next_request(control), groups[i].count);

            opened++;
            move_group(report, &groups[i], reports->outlet);
            append(reports, report);
            reports->opened(control, report);
        }
    }
    free(groups);
    free(candidates);
}

static bool is_timing(const struct yk_tracker *tracker, const struct yk_tracked *problem,
                      enum yk_alert_outlet outlet)
{
    if (is_candidate(tracker, problem, outlet)) {
        return outlet == YK_OUTLET_LOG || !problem->found.is_unneeded;
    }
    return problem->state == YK_PROBLEM_SETTLING ||
           (has_ended(problem, outlet) && problem->is_reported[outlet]);
}

bool yk_reports_review(struct yk_control *control, struct yk_reports *reports,
                       const struct yk_tracker *tracker)
{
    review_open(control, reports);
    open_due(control, reports, tracker);
    for (size_t i = 0; i < tracker->count; i++) {
        if (is_timing(tracker, tracker->list[i], reports->outlet)) {
            return true;
        }
    }
    return false;
}
