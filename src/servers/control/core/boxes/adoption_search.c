#include "control/core/boxes/adoption_search.h"

#include <assert.h>

#include "control/core/model/hosts.h"

#define LISTED_MAX 8 /* addresses in a message */

/* The box that has refused the code may be another one. */
#define WRONG_CODE_REMEDY                                                                        \
    "check the code on the box's TV. If it is right, the box is already adopted (see Devices), " \
    "or is off or not connected"

_Static_assert(YK_BOX_PORT == 9757, "a remedy states the port");

/* If no box accepts the code, the first outcome in this table that occurred is reported. */
static const struct explanation {
    enum yk_box_outcome outcome;
    const char *reason, *event, *remedy;
} explanations[] = {
    {YK_BOX_REFUSED, "refused", "reported an error", "correct that, then repeat the adoption"},
    {YK_BOX_WRONG_SECRET, "wrong-code", "does not accept the code", WRONG_CODE_REMEDY},
    {YK_BOX_UNPROVEN, "unproven", "was sent nothing",
     "check that this is the address on the box's TV, and that no other device uses it"},
    {YK_BOX_INTERRUPTED, "interrupted", "stopped responding",
     "check its power and network, then repeat the adoption with the same code"},
    {YK_BOX_UNREACHABLE, "unreachable", "is unreachable",
     "check its power and network, and that TCP port 9757 is not blocked, then repeat the "
     "adoption"},
};

static const struct explanation *explanation_of(enum yk_box_outcome outcome)
{
    const struct explanation *at = explanations;

    assert(outcome > YK_BOX_DONE && outcome <= YK_BOX_REFUSED);
    while (at->outcome != outcome) {
        at++;
    }
    return at;
}

void yk_adoption_explain(struct yk_adoption_failure *failure, const char *box,
                         const struct yk_box_result *result)
{
    const struct explanation *explanation = explanation_of(result->outcome);

    *failure = (struct yk_adoption_failure){.reason = explanation->reason};
    yk_append(failure->text, sizeof failure->text, "", "%s %s", box, explanation->event);
    if (result->outcome != YK_BOX_WRONG_SECRET) {
        yk_append(failure->text, sizeof failure->text, "", " (%.600s)", result->reply.error);
    }
    yk_append(failure->text, sizeof failure->text, "; ", "%s", explanation->remedy);
}

static void add_address(struct yk_box_job *job, const char *address)
{
    bool is_new = address != NULL;

    for (size_t i = 0; is_new && i < job->count; i++) {
        is_new = !yk_text_is(job->addresses[i], address);
    }
    if (is_new) {
        assert(job->count < YK_BOX_JOB_PEERS_MAX);
        yk_append(job->addresses[job->count++], INET_ADDRSTRLEN, "", "%s", address);
    }
}

static const json_t *discovery_of(const struct yk_control *control)
{
    return yk_record(control, YK_BOX_DISCOVERY, YK_BOX_DISCOVERY_RECORD);
}

/* The unfinished box comes first. Its screen tells its address, which may have changed. */
void yk_adoption_search_begin(struct yk_box_job *job, const struct yk_control *control,
                              const struct yk_adoption_order *order)
{
    const json_t *waiting = json_object_get(discovery_of(control), "waiting");
    const json_t *record = yk_record(control, YK_BOXES, order->unfinished);
    const char *heard = yk_host_of(control, order->unfinished);

    *job = (struct yk_box_job){.request.verb = YK_BOX_HELLO, .code = order->code};
    if (order->address[0] != 0) {
        add_address(job, order->address);
        return;
    }
    add_address(job, heard != NULL ? heard : yk_text_of(record, "address"));
    for (size_t i = 0; i < json_array_size(waiting); i++) {
        add_address(job, yk_text_of(json_array_get(waiting, i), "address"));
    }
}

static bool refuse_undiscovered(const struct yk_control *control,
                                struct yk_adoption_failure *failure)
{
    const char *problem = yk_text_of(discovery_of(control), "problem");

    failure->reason = problem != NULL ? "no-discovery" : "none-waiting";
    yk_append(failure->text, sizeof failure->text, "", "%s",
              problem != NULL
                  ? problem
                  : "no box is waiting for adoption; check that its TV shows a code "
                    "and an address, and enter the address if it is in another network");
    return false;
}

static bool refuse_unaccepted(const struct yk_box_job *job, const struct yk_box_results *results,
                              struct yk_adoption_failure *failure)
{
    const struct yk_box_result *peers = results->peers;
    size_t worst = 0;
    size_t listed = 0;
    char box[sizeof "the box at " + INET_ADDRSTRLEN] = "";

    for (size_t i = 1; i < job->count; i++) {
        worst = explanation_of(peers[i].outcome) < explanation_of(peers[worst].outcome) ? i : worst;
    }
    yk_append(box, sizeof box, "", "the box at %s", job->addresses[worst]);
    yk_adoption_explain(failure, box, &peers[worst]);
    if (job->count == 1 || peers[worst].outcome != YK_BOX_WRONG_SECRET) {
        return false;
    }
    failure->text[0] = 0;
    yk_append(failure->text, sizeof failure->text, "",
              "no waiting box accepts the code; " WRONG_CODE_REMEDY);
    for (size_t i = 0; i < job->count && listed < LISTED_MAX; i++) {
        if (peers[i].outcome != YK_BOX_WRONG_SECRET) {
            yk_append(failure->text, sizeof failure->text,
                      listed++ == 0 ? "; the code could not be tried on " : ", ", "%s",
                      job->addresses[i]);
        }
    }
    return false;
}

static bool refuse_several(const struct yk_box_job *job, const struct yk_box_results *results,
                           struct yk_adoption_failure *failure)
{
    size_t listed = 0;

    failure->reason = "several-boxes";
    yk_append(failure->text, sizeof failure->text, "", "several boxes accept this code");
    for (size_t i = 0; i < job->count && listed < LISTED_MAX; i++) {
        if (results->peers[i].outcome == YK_BOX_DONE) {
            yk_append(failure->text, sizeof failure->text, listed++ == 0 ? ": " : ", ", "%s (%s)",
                      job->addresses[i], results->peers[i].reply.mac);
        }
    }
    yk_append(failure->text, sizeof failure->text, "; ",
              "none was adopted. Give each box its own yoke.txt or flash it again, which erases "
              "any uploads. If one of them is not yours, the code has leaked");
    return false;
}

/* An unfinished adoption may already have added the screen. */
static bool check_id(const struct yk_control *control, const struct yk_adoption_order *order,
                     const struct yk_found_box *box, struct yk_adoption_failure *failure)
{
    const struct yk_device *device = yk_device_find(control, box->id);
    bool is_adopted = yk_flag_of(yk_record(control, YK_BOXES, box->id), "adopted");

    if (!is_adopted && (device == NULL || yk_text_is(box->id, order->unfinished))) {
        return true;
    }
    failure->reason = "id-taken";
    yk_append(failure->text, sizeof failure->text, "",
              "the box at %s has the ID %s, which belongs to %s; if that entry under Devices is "
              "obsolete, remove it. Otherwise, flash the box again, which gives it a new ID and "
              "erases any uploads",
              box->address, box->id, is_adopted ? "an adopted box" : "another node");
    return false;
}

bool yk_adoption_search_end(struct yk_found_box *box, const struct yk_control *control,
                            const struct yk_adoption_order *order, const struct yk_box_job *job,
                            const struct yk_box_results *results,
                            struct yk_adoption_failure *failure)
{
    const struct yk_box_reply *first = NULL;

    *box = (struct yk_found_box){0};
    *failure = (struct yk_adoption_failure){0};
    if (job->count == 0) {
        return refuse_undiscovered(control, failure);
    }
    for (size_t i = 0; i < job->count; i++) {
        const struct yk_box_reply *reply = &results->peers[i].reply;

        if (results->peers[i].outcome != YK_BOX_DONE) {
            continue;
        }
        if (first == NULL) {
            first = reply;
            box->has_code = true;
            memcpy(box->id, reply->box, sizeof box->id);
            memcpy(box->address, job->addresses[i], sizeof box->address);
        } else if (!yk_text_is(reply->box, first->box) || !yk_text_is(reply->mac, first->mac)) {
            return refuse_several(job, results, failure);
        }
    }
    if (first != NULL) {
        return check_id(control, order, box, failure);
    }
    if (order->unfinished[0] == 0 || results->peers[0].outcome != YK_BOX_WRONG_SECRET) {
        return refuse_unaccepted(job, results, failure);
    }
    memcpy(box->id, order->unfinished, sizeof box->id);
    memcpy(box->address, job->addresses[0], sizeof box->address);
    return true;
}
