#include "shell/status_line.h"

#include "base/refusal.h"
#include "diagnosis/trouble.h"

#define ADD(separator, ...) yk_append(line, YK_NOTIFY_MAX, separator, __VA_ARGS__)

static void add_route(char *line, const struct yk_peer *self, const struct yk_condition *condition)
{
    const struct yk_node_verdict *verdict = &condition->verdict;
    const struct yk_id *source = &self->pairing.producer;

    if (source->size == 0) {
        ADD(", ", "not paired");
    } else if (verdict->fault == YK_FAULT_NONE && yk_id_equal(&condition->playing, source)) {
        ADD(", ", "showing %s", source->text);
    } else {
        ADD(", ", "paired with %s", source->text);
    }
    if (verdict->fallback.size > 0) {
        ADD(", ", "on the fallback %s", verdict->fallback.text);
    }
    if (verdict->off != YK_OFF_NO) {
        ADD(", ", "TV off");
    }
}

void yk_status_line_add(char line[YK_NOTIFY_MAX], const struct yk_site *site,
                        const struct yk_peer *self, const struct yk_condition *condition,
                        yk_time now)
{
    const struct yk_node_verdict *verdict = &condition->verdict;
    const struct yk_fault_info *caution = yk_fault_info(condition->caution);
    /* "pending" says enough about a node that is starting. */
    bool has_problem = self->presence == YK_PRESENCE_LIVE && yk_verdict_is_problem(verdict) &&
                       !yk_fault_is(verdict->fault, YK_IS_STARTING);
    struct yk_slice err = yk_peer_text(self).err;
    char cause[YK_TROUBLE_MAX];

    if (has_problem) {
        ADD("; ", "%s [%s]", yk_verdict_words(verdict)->label, yk_fault_info(verdict->fault)->code);
    } else if (condition->caution != YK_FAULT_NONE) {
        ADD("; ", "%s [%s]", caution->label, caution->code);
    }
    ADD("; ", "%s", yk_state_name(self->state));
    if (self->role == YK_ROLE_CONSUMER) {
        add_route(line, self, condition);
    }
    ADD(", ", "%u nodes online", site->peers.live_count);
    if (has_problem && yk_verdict_text(cause, site, self, verdict, now)) {
        ADD(": ", "%s", cause);
    } else if (err.size > 0) {
        ADD(": ", "%.*s", (int)err.size, (const char *)err.data);
    }
}
