/* The call that runs a preset, or starts or ends its takeover. */
#include "control/core/access/names.h"
#include "control/core/calls/handlers.h"
#include "control/core/calls/takeovers.h"
#include "control/core/model/holds.h"
#include "control/core/switching/switching.h"

static bool is_panel(const struct yk_call *call)
{
    return yk_text_is(yk_text_of(call->who, "surface"), "line");
}

static bool check_rights(struct yk_call *call)
{
    if (!is_panel(call)) {
        return yk_call_check_rank(call, YK_RANK_OPERATOR);
    }
    if (call->rights.rooms != nullptr) { /* nobody reads the replies of an alarm contact */
        json_t *text =
            json_sprintf("the takeover %s was not started; give the account %s all rooms",
                         call->name, call->rights.account);

        yk_call_refuse(call, YK_ERROR_FORBIDDEN, "%s", json_string_value(text));
        yk_control_emit(call->control, YK_CONTROL_NOTE, text);
        return false;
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
    /* To a person who is limited to rooms, a takeover is an unknown preset. */
    bool is_takeover = (call->rights.rooms == nullptr || is_panel(call)) &&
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
