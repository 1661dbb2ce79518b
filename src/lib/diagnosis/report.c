#include "diagnosis/report.h"

#include <string.h>

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static bool is_predicate(const char *text)
{
    return starts_with(text, "cannot ") || starts_with(text, "has ") || starts_with(text, "is ");
}

/* Other clauses may be facts, so only a check or the general remedy counts as advice. */
static const char *find_advice(const char *text, const struct yk_node_verdict *verdict)
{
    struct yk_remedy general = yk_verdict_remedy(verdict);
    const char *at = strstr(text, "; ");

    while (at != NULL && !starts_with(at + 2, "check ") && !starts_with(at + 2, general.text)) {
        at = strstr(at + 2, "; ");
    }
    return at;
}

struct yk_report_parts yk_report_split(const char *text, const char *appliance,
                                       const struct yk_node_verdict *verdict)
{
    const char *colon = strstr(text, ": ");
    const char *rest = colon != NULL ? colon + strlen(": ") : text;
    bool is_about_appliance =
        starts_with(text, appliance) && colon == text + strlen(appliance) && is_predicate(rest);
    const char *cause = is_about_appliance || (verdict->is_on_box && text[0] == '/') ? rest : text;
    const char *advice =
        yk_verdict_replaces_advice(verdict) ? strstr(cause, "; ") : find_advice(cause, verdict);

    return (struct yk_report_parts){.cause_at = (size_t)(cause - text),
                                    .cause_end =
                                        advice != NULL ? (size_t)(advice - text) : strlen(text),
                                    .is_about_appliance = is_about_appliance};
}
