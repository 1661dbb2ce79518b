/* The call that runs a preset, or starts or ends its takeover. */
#include "control/core/access/names.h"
#include "control/core/calls/handlers.h"
#include "control/core/calls/takeovers.h"
#include "control/core/model/holds.h"
#include "control/core/switching/switching.h"

static bool check_rights(struct yk_call *call)
{
    if (!yk_text_is(yk_text_of(call->who, "surface"), "line")) {
        return yk_call_check_rank(call, YK_RANK_OPERATOR);
    }
    /* A panel has no password, so it can only start one. */
    return !yk_flag_of(call->body, "end") ||
           yk_call_refuse(call, YK_ERROR_FORBIDDEN,
                          "a panel cannot end a takeover; use the web UI");
}

/* An alarm contact may repeat its command. */
static void answer_repeat(struct yk_call *call)
{
    yk_call_answer(call, "switch",
                   json_pack("{s:n, s:[], s:b}", "request", "results", "may_undo",
                             yk_switch_next_undo(call->control, call->panel) != nullptr));
}

static void run_takeover(struct yk_call *call)
{
    const json_t *hold = yk_hold_any(call->control);
    bool ends = yk_flag_of(call->body, "end");

    if (ends != yk_is_taking_over(call->control, call->name)) {
        answer_repeat(call);
    } else if (ends) {
        yk_takeover_end(call);
    } else if (hold == nullptr) {
        yk_takeover_start(call);
    } else {
        json_t *more = yk_lock_view(call->control, hold);

        json_object_set_new(
            more, "text",
            json_sprintf("the takeover %s is running; end it first", yk_text_of(hold, "by")));
        yk_call_refuse_with(call, YK_ERROR_LOCKED, more);
    }
}

void yk_post_preset_run(struct yk_call *call)
{
    /* To an account that is limited to rooms, a takeover is an unknown preset. */
    bool is_takeover = call->rights.rooms == nullptr &&
                       (yk_flag_of(yk_record(call->control, "salvos", call->name), "takeover") ||
                        yk_is_taking_over(call->control, call->name));

    if (is_takeover) {
        if (check_rights(call)) {
            run_takeover(call);
        }
    } else if (yk_call_check_rank(call, YK_RANK_STAFF) && yk_check_record(call)) {
        if (yk_flag_of(call->body, "end")) {
            yk_call_refuse(call, YK_ERROR_SYNTAX,
                           "preset %s is not a takeover, so it has no end; undo it instead",
                           call->name);
        } else {
            yk_run_salvo(call);
        }
    }
}
