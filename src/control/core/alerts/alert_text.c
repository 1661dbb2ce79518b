#include "control/core/alerts/alert_text.h"

#include <string.h>

#include "control/core/model/hosts.h"
#include "control/core/model/outages.h"

#define NAMES_MAX 8      /* in a sentence; the members have all */
#define NAMES_SIZE 384   /* bytes of them */
#define SUMMARY_SIZE 512 /* so that a sentence has room for summary, names and remedy */

static json_t *view_node(const struct yk_control *control, const char *id)
{
    const struct yk_device *device = yk_device_find(control, id);
    bool is_screen = device != NULL && device->role == YK_ROLE_CONSUMER;

    return json_pack("{s:s, s:s, s:s, s:s*}", "id", id, "name",
                     device != NULL ? yk_device_name(device) : id, "role",
                     yk_role_word(device != NULL ? device->role : YK_ROLE_PRODUCER), "room",
                     is_screen ? device->room : NULL);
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

/* The value of a member that all findings share; NULL: they differ. */
static const char *common(json_t *findings, const char *member)
{
    const char *first = yk_text_of(json_object_iter_value(json_object_iter(findings)), member);
    const char *id = NULL;
    json_t *finding = NULL;

    json_object_foreach (findings, id, finding) {
        if (!yk_text_is(first, yk_text_of(finding, member))) {
            return NULL;
        }
    }
    return first;
}

static json_t *cause_of(const char *code, const char *summary, const char *remedy, const char *host)
{
    return json_pack("{s:s, s:o, s:s?, s:s?}", "code", code, "summary", yk_text_value(summary),
                     "remedy", remedy, "host", host);
}

/* Writes the remedy for the first of the nodes, with its unit and where to find it. */
static const char *write_remedy(char out[YK_REFUSAL_MAX], const struct yk_control *control,
                                const char *general, const json_t *nodes)
{
    const char *id = yk_text_of(json_array_get(nodes, 0), "id");
    const struct yk_device *device = yk_device_find(control, id);
    const char *appliance = device != NULL ? device->traits.device : "";
    const char *host = yk_host_of(control, id);

    out[0] = 0;
    yk_append(out, YK_REFUSAL_MAX, "", "%s (%s",
              yk_remedy_fill(general, id, appliance[0] != 0).text, id);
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

/* Returns the cause if one network is cut off, or all are; otherwise NULL. */
static json_t *describe_cut(json_t *findings, const json_t *nodes)
{
    const json_t *first = json_object_iter_value(json_object_iter(findings));
    const char *code = common(findings, "code"), *subnet = NULL, *id = NULL;
    char summary[SUMMARY_SIZE] = "", names[NAMES_SIZE];
    bool is_one = json_object_get(first, "network") != NULL;
    json_t *finding = NULL;

    if (code == NULL || !yk_flag_of(first, "cut_off")) {
        return NULL;
    }
    json_object_foreach (findings, id, finding) {
        is_one &= yk_integer_of(finding, "network") == yk_integer_of(first, "network");
        subnet = subnet != NULL ? subnet : yk_text_of(finding, "subnet");
    }
    if (!is_one) {
        yk_append(summary, sizeof summary, "", "several networks are cut off");
    } else if (subnet != NULL) {
        yk_append(summary, sizeof summary, "", "network %s is cut off", subnet);
    } else {
        yk_append(summary, sizeof summary, "", "a network is cut off");
    }
    yk_append(summary, sizeof summary, ", ", "with %s", list_names(names, nodes));
    return cause_of(code, summary, yk_text_of(first, "remedy"), NULL);
}

static bool is_host_offline(struct yk_control *control, const char *id)
{
    struct yk_suspect suspect = yk_device_suspect(yk_device_find(control, id), YK_FAULT_OFFLINE);

    return yk_outage_of(&control->observer.site.peers, suspect) == YK_FAULT_HOST_DOWN;
}

/* Returns a new object with code, summary, remedy and host. */
static json_t *describe_cause(struct yk_control *control, json_t *findings, const json_t *nodes)
{
    const char *host = common(findings, "host");
    const char *code = common(findings, "code");
    const char *detail = common(findings, "detail");
    const json_t *node = json_array_get(nodes, 0);
    size_t count = json_array_size(nodes);
    const char *general = common(findings, "remedy");
    char summary[SUMMARY_SIZE] = "";
    char remedy[YK_REFUSAL_MAX];
    char names[NAMES_SIZE];

    if (count == 1) {
        const char *room = yk_text_of(node, "room");

        yk_append(summary, sizeof summary, "", "%s %s%s%s: %s", yk_text_of(node, "role"),
                  yk_text_of(node, "name"), room != NULL ? " in " : "", room != NULL ? room : "",
                  host != NULL ? "offline" : detail);
        return cause_of(code, summary, write_remedy(remedy, control, general, nodes), host);
    }
    list_names(names, nodes);
    if (host != NULL && is_host_offline(control, yk_text_of(node, "id"))) {
        const struct yk_fault_info *info = yk_fault_info(YK_FAULT_HOST_DOWN);

        yk_append(summary, sizeof summary, "", "host %s is offline, with %s", host, names);
        return cause_of(info->code, summary, info->remedy, host);
    }
    if (control->observer.site.peers.live_count == 0 &&
        !yk_text_is(code, yk_fault_info(YK_FAULT_STATE_NOT_SAVED)->code)) {
        yk_append(summary, sizeof summary, "", "the control server receives nothing from %s",
                  names);
        return cause_of("all-offline", summary,
                        "check the network switch, and the server's network cable and clock", NULL);
    }
    yk_append(summary, sizeof summary, "", "%zu devices (%s): %s", count, names,
              detail != NULL ? detail : "several faults");
    return cause_of(
        code != NULL ? code : "several", summary,
        general != NULL ? write_remedy(remedy, control, general, nodes) : "run yoke list", host);
}

json_t *yk_alert_describe(struct yk_control *control, json_t *findings)
{
    json_t *nodes = json_array();
    json_t *screens = json_array();
    json_t *finding = NULL;
    const char *id = NULL;

    json_object_foreach (findings, id, finding) {
        const json_t *affected = json_object_get(finding, "screens");
        json_t *node = view_node(control, id);

        json_object_set(node, "code", json_object_get(finding, "code"));
        json_array_append_new(nodes, node);
        for (size_t i = 0; i < json_array_size(affected); i++) {
            json_array_append_new(
                screens, view_node(control, json_string_value(json_array_get(affected, i))));
        }
    }

    json_t *alert = describe_cut(findings, nodes);

    alert = alert != NULL ? alert : describe_cause(control, findings, nodes);
    json_object_set_new(alert, "nodes", nodes);
    json_object_set_new(alert, "screens", screens);
    return alert;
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

void yk_alert_start_text(char out[YK_REFUSAL_MAX], const json_t *alert)
{
    const json_t *screens = json_object_get(alert, "screens");
    size_t count = json_array_size(screens);
    char names[NAMES_SIZE];

    out[0] = 0;
    yk_append(out, YK_REFUSAL_MAX, "", "%s", yk_text_of(alert, "summary"));
    if (count > 0 && has_source(json_object_get(alert, "nodes"))) {
        yk_append(out, YK_REFUSAL_MAX, "; ", "affects %zu screen%s (%s)", count,
                  count == 1 ? "" : "s", list_names(names, screens));
    }
    yk_append(out, YK_REFUSAL_MAX, "; ", "%s", yk_text_of(alert, "remedy"));
}

void yk_alert_end_text(char out[YK_REFUSAL_MAX], const json_t *alert, const json_t *remaining)
{
    size_t count = json_array_size(remaining);

    out[0] = 0;
    yk_append(out, YK_REFUSAL_MAX, "", "%s: %s", count > 0 ? "partly resolved" : "resolved",
              yk_text_of(alert, "summary"));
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
