#include "setup/await.h"

#include "cli/local.h"
#include "command/print.h"
#include "diagnosis/notes.h"
#include "diagnosis/trouble.h"
#include "setup/memory.h"
#include "setup/plan.h"

#define LIMIT_PER_NODE (50 * YK_MS) /* each saves its state before it announces itself */

struct waiting {
    const struct yk_id *ids;
    bool *is_online;
    size_t count;
    int64_t since_ms;
};

static void on_frame(void *owner, const struct yk_frame *frame, yk_time now)
{
    struct waiting *waiting = owner;

    (void)now;
    for (size_t i = 0; i < waiting->count; i++) {
        if (!yk_id_equal(&frame->origin, &waiting->ids[i])) {
            continue;
        }
        if (frame->type == YK_TYPE_BYE) { /* the announcements so far were the old agent's */
            waiting->is_online[i] = false;
        } else if (frame->type == YK_TYPE_ANN && frame->ts_ms >= waiting->since_ms) {
            waiting->is_online[i] = true;
        }
    }
}

/* Returns the index of the first node that is not online; `count` if there is none. */
static size_t find_missing(const struct waiting *waiting)
{
    size_t i = 0;

    while (i < waiting->count && waiting->is_online[i]) {
        i++;
    }
    return i;
}

bool yk_await_online(struct yk_context *context, const struct yk_id *ids, size_t count,
                     int64_t since_ns, struct yk_refusal *why)
{
    struct waiting waiting = {ids, yk_array_new(count, sizeof(bool)), count,
                              since_ns / (int64_t)YK_MS};
    yk_time until = yk_now() + YK_ONLINE_LIMIT + count * LIMIT_PER_NODE;
    size_t missing;

    while (yk_now() < until && yk_context_listen(context, 0, &waiting, on_frame) > 0) {
        /* reads what arrived during the restart */
    }
    while (find_missing(&waiting) < count && yk_now() < until && yk_plan_may_go_on(why)) {
        yk_context_listen(context, until, &waiting, on_frame);
    }
    missing = find_missing(&waiting);
    free(waiting.is_online);
    return yk_plan_may_go_on(why) &&
           (missing == count ||
            yk_refuse(why, YK_EXIT_UNANSWERED,
                      "%s: did not come online, so the changes were rolled back; %s",
                      ids[missing].text, yk_await_explain(context, &ids[missing])));
}

const char *yk_await_explain(struct yk_context *context, const struct yk_id *id)
{
    static struct yk_local local; /* too large for the stack */
    static struct yk_findings findings;
    const char *text = "check this host's firewall";

    yk_local_learn(&local, context);
    yk_local_findings_of(&local, id, &findings);
    for (size_t i = 0; i < findings.count; i++) {
        if (findings.list[i].cause >= YK_CAUSE_AGENT && findings.list[i].cause <= YK_CAUSE_SAVING) {
            text = findings.list[i].text;
        }
    }
    return text;
}

bool yk_await_is_starting(const struct yk_peer *peer)
{
    return peer == NULL || yk_faults_has(peer->faults, YK_FAULT_SWITCHER_UNREAD) ||
           (peer->role == YK_ROLE_PRODUCER && peer->state != YK_STATE_ACTIVE &&
            peer->state != YK_STATE_ERROR);
}

int yk_await_report(const struct yk_context *context, const struct yk_peer *peer, const char *done,
                    bool is_paired)
{
    const struct yk_site *site = &context->observer->site;
    char label[YK_LABEL_MAX], trouble[YK_TROUBLE_MAX];
    const struct yk_condition condition = yk_condition_of(&site->peers, peer);
    struct yk_notes notes;
    bool has_failed =
        peer->state == YK_STATE_ERROR || (peer->traits.system.size > 0 && yk_is_offline(peer));
    bool is_parking = peer->traits.system.size > 0 && peer->state == YK_STATE_PENDING &&
                      !yk_await_is_starting(peer);

    yk_label(label, &site->peers, &peer->entry.id);
    /* It is pending until its source next announces, or until its switcher's next run. */
    if ((is_paired || is_parking) && !has_failed) {
        yk_print(stdout, "%s: %s is online", done, label);
        return YK_EXIT_OK;
    }
    yk_print(stdout, "%s: %s is online %s%s", done, label, has_failed ? "but " : "and ",
             has_failed ? "not working yet" : yk_state_name(peer->state));
    if (yk_verdict_text(trouble, site, peer, &condition.verdict, yk_now())) {
        yk_print(stdout, "    %s", trouble);
    }
    yk_warning_notes(&notes, peer,
                     peer->role == YK_ROLE_PRODUCER ? condition.warnings : YK_NO_FAULTS);
    for (size_t i = 0; i < notes.count; i++) {
        yk_print(stdout, "    %s", notes.list[i].text);
    }
    if (condition.verdict.fault == YK_FAULT_LOGIN_REFUSED) {
        yk_print(stdout, "next, to enter the URL again: yoke change %s --from -",
                 peer->entry.id.text);
    }
    return yk_await_is_starting(peer) || has_failed ? YK_EXIT_NOT_YET : YK_EXIT_OK;
}
