#include "control/core/alerts/alert_text.h"

#include <string.h>

#include "control/core/model/box_nodes.h"
#include "control/core/model/device_status.h"
#include "control/core/model/hosts.h"
#include "control/core/model/outages.h"
#include "control/core/model/verdicts.h"
#include "control/core/switching/replacing.h"
#include "diagnosis/location.h"

#define NAMES_MAX 8      /* in a sentence; the members have all */
#define NAMES_SIZE 384   /* bytes of them */
#define SUMMARY_SIZE 512 /* so that a sentence has room for summary, names and remedy */

json_t *yk_alert_node(const struct yk_control *control, const char *id)
{
    const struct yk_device *device = yk_device_find(control, id);
    bool is_screen = device != NULL && device->role == YK_ROLE_CONSUMER;
    bool is_uncontrolled = device != NULL && yk_device_verdict(control, device).is_uncontrolled;

    return json_pack("{s:s, s:s, s:s, s:s*, s:o*}", "id", id, "name",
                     device != NULL ? yk_device_name(device) : id, "role",
                     yk_role_word(device != NULL ? device->role : YK_ROLE_PRODUCER), "room",
                     is_screen ? device->room : NULL, "uncontrolled",
                     is_uncontrolled ? json_true() : NULL);
}

/* Writes "TV 1, TV 2 and 3 more". */
static const char *list_names(char out[NAMES_SIZE], const json_t *nodes)
{
    size_t count = 0;

    out[0] = 0;
    for (; count < json_array_size(nodes) && count < NAMES_MAX; count++) {
        const char *name = yk_text_of(json_array_get(nodes, count), "name");

        if (strlen(out) + strlen(name) + sizeof ",  and 99999 more" > NAMES_SIZE) {
            break;
        }
        yk_append(out, NAMES_SIZE, ", ", "%s", name);
    }
    if (count < json_array_size(nodes)) {
        yk_append(out, NAMES_SIZE, " ", "and %zu more", json_array_size(nodes) - count);
    }
    return out;
}

/* What all nodes of a report have in common; NULL: they differ. */
struct common {
    const char *code, *detail, *remedy, *host;
    const char *on_box; /* the first node that runs on a box, or NULL; it selects the remedy */
    bool is_one_group, are_offline;
};

static const char *shared(const char *a, const char *b)
{
    return yk_text_is(a, b) ? a : NULL;
}

static const char *find_on_box(const struct yk_control *control,
                               const struct yk_problem_report *report)
{
    for (size_t i = 0; i < report->count; i++) {
        if (yk_box_of(control, yk_problem_key(report->members[i])) != NULL) {
            return yk_problem_key(report->members[i]);
        }
    }
    return NULL;
}

static struct common find_common(const struct yk_control *control,
                                 const struct yk_problem_report *report)
{
    const char *on_box = find_on_box(control, report);
    struct common all = {.on_box = on_box, .is_one_group = true, .are_offline = true};

    for (size_t i = 0; i < report->count; i++) {
        const struct yk_alert_finding *found = &report->members[i]->found;
        const char *code = yk_fault_info(found->fault)->code;
        const char *detail = yk_fault_info(found->cause)->detail;
        const char *remedy = found->own_remedy != NULL
                                 ? found->own_remedy
                                 : yk_general_remedy(control, found->cause, on_box);
        const char *host = found->is_offline && !yk_fault_is(found->fault, YK_IS_CUT_OFF) &&
                                   found->fault != YK_FAULT_UNHEARD
                               ? yk_host_of(control, yk_problem_key(report->members[i]))
                               : NULL;

        all.code = i == 0 ? code : shared(all.code, code);
        all.detail = i == 0 ? detail : shared(all.detail, detail);
        all.remedy = i == 0 ? remedy : shared(all.remedy, remedy);
        all.host = i == 0 ? host : shared(all.host, host);
        all.is_one_group &= yk_text_is(found->group.text, report->members[0]->found.group.text);
        all.are_offline &= found->is_offline;
    }
    return all;
}

static json_t *cause_of(const char *code, const char *summary, const char *remedy, const char *host)
{
    return json_pack("{s:s, s:o, s:s?, s:s?}", "code", code, "summary", yk_text_value(summary),
                     "remedy", remedy, "host", host);
}

/* Writes the remedy for one of the nodes, with its unit and where to find it. */
static const char *write_remedy(char out[YK_REFUSAL_MAX], const struct yk_control *control,
                                struct common all, const json_t *nodes)
{
    const char *id = all.on_box != NULL ? all.on_box : yk_text_of(json_array_get(nodes, 0), "id");
    const struct yk_device *device = yk_device_find(control, id);
    const char *appliance = device != NULL ? device->traits.device : "";
    const char *host = yk_host_of(control, id);

    out[0] = 0;
    yk_append(
        out, YK_REFUSAL_MAX, "", "%s (",
        yk_remedy_fill(all.remedy, id, device != NULL && yk_is_appliance(&device->traits)).text);
    if (all.on_box != NULL && device != NULL) {
        yk_append(out, YK_REFUSAL_MAX, "", "open Devices in the web UI and select %s; ",
                  yk_device_name(device));
    }
    yk_append(out, YK_REFUSAL_MAX, "", "%s", id);
    if (appliance[0] != 0) {
        yk_append(out, YK_REFUSAL_MAX, " ", "at %s", appliance);
    }
    if (host != NULL) {
        yk_append(out, YK_REFUSAL_MAX, appliance[0] != 0 ? ", agent " : " ", "on %s", host);
    }
    yk_append(out, YK_REFUSAL_MAX, "", "%s)",
              json_array_size(nodes) > 1 ? "; the same for the others" : "");
    return out;
}

/* Returns the cause for nodes that are all cut off. */
static json_t *describe_cut(const struct yk_control *control,
                            const struct yk_problem_report *report, const json_t *nodes)
{
    enum yk_fault fault = report->members[0]->found.fault;
    const struct yk_device *first = yk_device_find(control, yk_problem_key(report->members[0]));
    char summary[SUMMARY_SIZE] = "", names[NAMES_SIZE], subnet[NAMES_SIZE] = "";
    bool is_one = fault != YK_FAULT_RELAY_DOWN;

    for (size_t i = 0; i < report->count; i++) {
        const struct yk_device *device =
            yk_device_find(control, yk_problem_key(report->members[i]));

        is_one &= device->place.network == first->place.network;
        if (subnet[0] == 0) {
            yk_append(subnet, sizeof subnet, "", "%s", YK_SUBNET_TEXT(device->traits.address));
        }
    }
    if (!is_one) {
        yk_append(summary, sizeof summary, "", "several networks are cut off");
    } else if (subnet[0] != 0) {
        yk_append(summary, sizeof summary, "", "network %s is cut off", subnet);
    } else {
        yk_append(summary, sizeof summary, "", "a network is cut off");
    }
    yk_append(summary, sizeof summary, ", ", "with %s", list_names(names, nodes));
    return cause_of(yk_fault_info(fault)->code, summary,
                    yk_remedy_choose(fault, find_on_box(control, report) != NULL), NULL);
}

/* Returns the cause for the screens of one switcher, which has failed. */
static json_t *describe_switcher(const struct yk_control *control, const char *id,
                                 struct common all, const json_t *nodes)
{
    char summary[SUMMARY_SIZE] = "", names[NAMES_SIZE];

    yk_append(summary, sizeof summary, "", "switcher %s is offline, with %s",
              yk_device_find(control, id)->traits.system.text, list_names(names, nodes));
    return cause_of(all.code, summary, all.remedy, NULL);
}

static bool is_host_offline(struct yk_control *control, const char *id)
{
    struct yk_suspect suspect = yk_device_suspect(yk_device_find(control, id), YK_FAULT_OFFLINE);

    return yk_outage_of(&control->observer.site.peers, suspect) == YK_FAULT_HOST_DOWN;
}

/* Returns a new object with code, summary, remedy and host. */
static json_t *describe_cause(struct yk_control *control, struct common all, const json_t *nodes)
{
    const char *host = all.host, *code = all.code, *detail = all.detail;
    const json_t *node = json_array_get(nodes, 0);
    size_t count = json_array_size(nodes);
    char summary[SUMMARY_SIZE] = "";
    char remedy[YK_REFUSAL_MAX];
    char names[NAMES_SIZE];

    if (count == 1) {
        const char *room = yk_text_of(node, "room");

        yk_append(summary, sizeof summary, "", "%s %s%s%s: %s", yk_text_of(node, "role"),
                  yk_text_of(node, "name"), room != NULL ? " in " : "", room != NULL ? room : "",
                  host != NULL ? "offline" : detail);
        return cause_of(code, summary, write_remedy(remedy, control, all, nodes), host);
    }
    list_names(names, nodes);
    if (host != NULL && is_host_offline(control, yk_text_of(node, "id"))) {
        const struct yk_fault_info *info = yk_fault_info(YK_FAULT_HOST_DOWN);

        yk_append(summary, sizeof summary, "", "host %s is offline, with %s", host, names);
        return cause_of(info->code, summary,
                        yk_remedy_choose(YK_FAULT_HOST_DOWN, all.on_box != NULL), host);
    }
    if (all.are_offline && !all.is_one_group && yk_lacks_other_hosts(control)) {
        yk_append(summary, sizeof summary, "", "the control server receives nothing from %s",
                  names);
        return cause_of("all-offline", summary, YK_ALL_OFFLINE_REMEDY, NULL);
    }
    yk_append(summary, sizeof summary, "", "%zu devices (%s): %s", count, names,
              detail != NULL ? detail : "several faults");
    return cause_of(code != NULL ? code : "several", summary,
                    all.remedy != NULL   ? write_remedy(remedy, control, all, nodes)
                    : all.on_box != NULL ? "open Devices in the web UI"
                                         : "run yoke list",
                    host);
}

static void blame_clock(json_t *alert, const struct yk_control *control,
                        const struct yk_problem_report *report, bool is_one_host)
{
    struct yk_trouble cause = {};

    for (size_t i = 0; i < report->count; i++) {
        const struct yk_id id = yk_id_from(yk_problem_key(report->members[i]));

        if (report->members[i]->found.is_offline &&
            yk_clock_explain_refusal(control, &id, &cause)) {
            json_object_set_new(alert, "remedy",
                                is_one_host
                                    ? json_string(cause.text)
                                    : json_sprintf("%s: %s; for other hosts, %s", id.text,
                                                   cause.text, yk_text_of(alert, "remedy")));
            return;
        }
    }
}

static json_t *describe_nodes(struct yk_control *control, const struct yk_problem_report *report)
{
    struct common all = find_common(control, report);
    json_t *nodes = json_array();

    for (size_t i = 0; i < report->count; i++) {
        json_t *node = yk_alert_node(control, yk_problem_key(report->members[i]));

        json_object_set_new(node, "code",
                            json_string(yk_fault_info(report->members[i]->found.fault)->code));
        json_array_append_new(nodes, node);
    }

    const struct yk_tracked *first = report->members[0];
    json_t *alert = all.code != NULL && yk_fault_is(first->found.fault, YK_IS_CUT_OFF)
                        ? describe_cut(control, report, nodes)
                    : all.is_one_group && first->found.cause == YK_FAULT_SWITCHER_FAILED
                        ? describe_switcher(control, yk_problem_key(first), all, nodes)
                        : describe_cause(control, all, nodes);

    blame_clock(alert, control, report, report->count == 1 || all.host != NULL);
    json_object_set_new(alert, "nodes", nodes);
    return alert;
}

json_t *yk_alert_describe(struct yk_control *control, const struct yk_problem_report *report)
{
    const struct yk_tracked *first = report->members[0];
    json_t *screens = json_array();
    json_t *alert = first->found.subject == YK_SUBJECT_NODE
                        ? describe_nodes(control, report)
                        : json_pack("{s:s, s:O, s:O, s:n, s:[], s:O}", "code", first->found.code,
                                    "summary", first->found.summary, "remedy", first->found.remedy,
                                    "host", "nodes", "subject", first->key);

    for (size_t i = 0; i < report->count; i++) {
        const json_t *ids = report->members[i]->found.screens;

        for (size_t n = 0; n < json_array_size(ids); n++) {
            json_array_append_new(
                screens, yk_alert_node(control, json_string_value(json_array_get(ids, n))));
        }
    }
    json_object_set_new(alert, "screens", screens);
    return alert;
}

/* Unlike yk_fault_parse, this knows the faults that only observers conclude. */
static enum yk_fault fault_of(const json_t *node)
{
    enum yk_fault fault = YK_FAULT_NONE + 1;

    while (fault < YK_FAULT_END &&
           !yk_text_is(yk_text_of(node, "code"), yk_fault_info(fault)->code)) {
        fault++;
    }
    return fault < YK_FAULT_END ? fault : YK_FAULT_UNKNOWN;
}

json_t *yk_alert_keys(const json_t *alert)
{
    const json_t *nodes = json_object_get(alert, "nodes");
    json_t *keys = json_pack("[O*]", json_object_get(alert, "subject"));

    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const json_t *node = json_array_get(nodes, i);
        const char *id = yk_text_of(node, "id");

        json_array_append_new(keys,
                              id != NULL ? json_string(YK_NODE_KEY(id, fault_of(node))) : NULL);
    }
    return keys;
}

static bool has_source(const json_t *nodes)
{
    for (size_t i = 0; i < json_array_size(nodes); i++) {
        if (yk_text_is(yk_text_of(json_array_get(nodes, i), "role"), "source")) {
            return true;
        }
    }
    return false;
}

static bool has_uncontrolled(const json_t *screens)
{
    for (size_t i = 0; i < json_array_size(screens); i++) {
        if (yk_flag_of(json_array_get(screens, i), "uncontrolled")) {
            return true;
        }
    }
    return false;
}

void yk_alert_start_text(char out[YK_REFUSAL_MAX], const json_t *alert)
{
    const json_t *screens = json_object_get(alert, "screens");
    const json_t *nodes = json_object_get(alert, "nodes");
    size_t count = json_array_size(screens);
    char names[NAMES_SIZE];

    out[0] = 0;
    yk_append(out, YK_REFUSAL_MAX, "", "%s", yk_text_of(alert, "summary"));
    if (json_object_get(alert, "failures") != NULL) {
        yk_append(out, YK_REFUSAL_MAX, "; ", "it keeps failing (%" JSON_INTEGER_FORMAT " times)",
                  yk_integer_of(alert, "failures"));
    }
    if (count > 0 && (json_array_size(nodes) == 0 || has_source(nodes))) {
        yk_append(out, YK_REFUSAL_MAX, "; ", "affects %zu screen%s (%s)", count,
                  count == 1 ? "" : "s", list_names(names, screens));
    }
    if (has_uncontrolled(screens)) {
        yk_append(out, YK_REFUSAL_MAX, "; ", "receivers keep playing, but cannot be controlled");
    }
    yk_append(out, YK_REFUSAL_MAX, "; ", "%s", yk_text_of(alert, "remedy"));
}

static void append_removed(char out[YK_REFUSAL_MAX], const struct yk_control *control,
                           const json_t *nodes, bool with_successor)
{
    json_t *removed = json_array();
    char names[NAMES_SIZE];

    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const char *id = yk_text_of(json_array_get(nodes, i), "id");

        if ((yk_device_find(control, id) == NULL || yk_is_removed(control, id)) &&
            yk_has_successor(control, id) == with_successor) {
            json_array_append(removed, json_array_get(nodes, i));
        }
    }
    if (json_array_size(removed) > 0) {
        yk_append(out, YK_REFUSAL_MAX, "; ", "%s %s %s", list_names(names, removed),
                  json_array_size(removed) == 1 ? "was" : "were",
                  with_successor ? "replaced" : "removed");
    }
    json_decref(removed);
}

void yk_alert_end_text(char out[YK_REFUSAL_MAX], const struct yk_control *control,
                       const json_t *alert, const json_t *remaining)
{
    size_t count = json_array_size(remaining);

    out[0] = 0;
    yk_append(out, YK_REFUSAL_MAX, "", "%s: %s", count > 0 ? "partly resolved" : "resolved",
              yk_text_of(alert, "summary"));
    append_removed(out, control, json_object_get(alert, "nodes"), true);
    append_removed(out, control, json_object_get(alert, "nodes"), false);
    if (count > 0) {
        yk_append(out, YK_REFUSAL_MAX, "; ", "%zu of %zu devices still %s a problem", count,
                  json_array_size(json_object_get(alert, "nodes")), count == 1 ? "has" : "have");
    }
}

/* Slack reads <!channel> and <URL|text>; others read @all and [text](URL). */
json_t *yk_chat_text(const char *site, const char *text)
{
    char plain[2 * YK_REFUSAL_MAX] = "";
    char safe[4 * YK_REFUSAL_MAX] = "";

    yk_append(plain, sizeof plain, "", "%s: %s", site, text);
    for (const char *at = plain; *at != 0; at++) {
        bool follows_name = at > plain && at[-1] >= 'a' && at[-1] <= 'z'; /* yoke-agent@ID */

        if (*at == '<' || *at == '>') {
            yk_append(safe, sizeof safe, "", "%s", *at == '<' ? "\u2039" : "\u203a");
        } else {
            bool needs_break = (*at == '@' && !follows_name) || (*at == ']' && at[1] == '(');

            yk_append(safe, sizeof safe, "", "%c%s", *at, needs_break ? "\u200b" : "");
        }
    }
    return yk_text_value(safe);
}
