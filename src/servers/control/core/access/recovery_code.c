#include "control/core/access/recovery_code.h"

#include "box/link/sealed.h"
#include "control/core/access/passwords.h"
#include "control/core/model/recovery.h"
#include "control/core/model/reminder.h"

#define TRIES_NAME "@recovery code" /* counted like an account's name */

static bool read_code(struct yk_call *call, const char *member, struct yk_recovery_code *code)
{
    const char *text = yk_text_of(call->body, member);
    struct yk_refusal why;

    return yk_recovery_code_parse(code, text != NULL ? text : "", member, &why) ||
           yk_call_refuse(yk_call_about(call, member), YK_ERROR_SYNTAX, "%s", why.text);
}

/* The time that comparing verifiers takes tells nothing about a code. */
static bool matches(const struct yk_control *control, const char *table,
                    const struct yk_recovery_code *code)
{
    return yk_text_is(yk_text_of(yk_record(control, table, YK_RECOVERY_CODE), "verifier"),
                      yk_recovery_verifier(code).hex);
}

bool yk_recovery_use(struct yk_call *call)
{
    struct yk_recovery_code code;

    if (call->is_read_only) {
        return yk_call_refuse(call, YK_ERROR_FORBIDDEN,
                              "%s is read-only, so no new password could be set; remove read_only "
                              "from the configuration",
                              yk_text_of(call->who, "surface"));
    }
    if (!read_code(call, "recovery_code", &code) || !yk_password_count_try(call, TRIES_NAME)) {
        return false;
    }
    if (!matches(call->control, YK_RECOVERY, &code)) {
        return yk_call_refuse(call, YK_ERROR_SIGN_IN,
                              "this is not the site's recovery code; check each character, and "
                              "whether a newer code has replaced it");
    }
    if (yk_recovery_state(call->control) != YK_RECOVERY_READY) {
        return yk_call_refuse(call, YK_ERROR_SIGN_IN,
                              "this recovery code %s; ask another admin, or put a new code into "
                              "the first box's yoke.txt",
                              yk_recovery_is_exposed(call->control)
                                  ? "no longer signs in, because an admin has left"
                                  : "has signed in once already");
    }
    json_object_set(yk_call_edit(call, YK_RECOVERY, YK_RECOVERY_CODE), "used", json_true());
    return true;
}

void yk_recovery_discard(struct yk_call *call)
{
    yk_call_put(call, YK_RECOVERY, YK_RECOVERY_CODE, json_object());
    yk_call_put(call, YK_RECOVERY_DRAFTS, YK_RECOVERY_CODE, NULL);
}

void yk_recovery_revoke(struct yk_call *call)
{
    if (yk_recovery_state(call->control) == YK_RECOVERY_READY) {
        json_object_set(yk_call_edit(call, YK_RECOVERY, YK_RECOVERY_CODE), "used", json_true());
    }
    yk_call_put(call, YK_RECOVERY, YK_RECOVERY_EXPOSED, json_object());
    yk_call_put(call, YK_RECOVERY_DRAFTS, YK_RECOVERY_CODE, NULL);
}

static void show_code(struct yk_call *call, json_t *result)
{
    char text[YK_RECOVERY_CODE_TEXT_SIZE];

    (void)result;
    yk_recovery_code_make(text, call->secret);
    yk_call_answer(call, "recovery-code", json_pack("{s:s}", "code", text));
}

void yk_post_recovery_code(struct yk_call *call)
{
    char text[YK_RECOVERY_CODE_TEXT_SIZE];
    struct yk_recovery_code code;

    if (yk_password_confirm(call)) {
        yk_recovery_code_make(text, call->secret);
        yk_recovery_code_parse(&code, text, "code", &(struct yk_refusal){0});
        yk_call_put(call, YK_RECOVERY_DRAFTS, YK_RECOVERY_CODE,
                    json_pack("{s:s}", "verifier", yk_recovery_verifier(&code).hex));
        call->then = show_code;
    }
}

static void answer_confirmed(struct yk_call *call, json_t *result)
{
    (void)result;
    yk_call_answer(call, "recovery-code", NULL);
}

bool yk_recovery_confirm(struct yk_call *call)
{
    struct yk_control *control = call->control;
    struct yk_recovery_code code;

    if (!read_code(call, "code", &code)) {
        return false;
    }
    if (matches(control, YK_RECOVERY_DRAFTS, &code)) {
        yk_call_put(call, YK_RECOVERY_DRAFTS, YK_RECOVERY_CODE, NULL);
        yk_call_put(call, YK_RECOVERY, YK_RECOVERY_CODE,
                    json_pack("{s:s, s:s, s:I, s:s}", "verifier", yk_recovery_verifier(&code).hex,
                              "key", yk_recovery_sealing_key(&code).hex, "made_ms",
                              yk_control_wall_ms(control), "account", call->rights.account));
        call->row = yk_row_new(control, call->who, "edit");
        json_object_set_new(call->row, "summary", json_string("made a new recovery code"));
        call->then = answer_confirmed;
        return true;
    }
    if (matches(control, YK_RECOVERY, &code) && yk_recovery_state(control) == YK_RECOVERY_READY) {
        answer_confirmed(call, NULL); /* the first response was lost */
    } else {
        yk_call_refuse(call, YK_ERROR_FORBIDDEN,
                       "this code is not the one that was made last, and does not work; make a "
                       "new one");
    }
    return false;
}

static void answer_dismissed(struct yk_call *call, json_t *)
{
    yk_call_answer(call, "dismissed", nullptr);
}

void yk_delete_reminder(struct yk_call *call)
{
    if (yk_reminder_dismiss(yk_call_edit(call, YK_RECOVERY_COPY, YK_REMINDER), call->name)) {
        call->then = answer_dismissed;
    } else {
        yk_call_refuse(call, YK_ERROR_UNKNOWN,
                       "%s: no reminder of this name can be dismissed; do what its notice says",
                       call->name);
    }
}
