/* Roles, passwords and tokens. */
#include "unit/control_trace.h"

#define SIGN_IN(name, password) \
    "session=- POST /session {'name':'" name "','password':'" password "'}"

/* Makes a call that creates a token or session, and returns the number in its secret. */
static unsigned open_access(const char *call)
{
    uint64_t ticket = bar_call("%s", call);

    ANSWER(ticket, "ok");
    return (unsigned)ticket;
}

static unsigned open_session(unsigned token)
{
    uint64_t ticket = bar_call("session=- POST /session {'token':'> `A\\r\\n%u` '}", token);

    ANSWER(ticket, "ok");
    return (unsigned)ticket;
}

START_TEST(staff_switch_and_edit_only_the_notes_of_sources)
{
    static const char *const forbidden[] = {
        "PUT /locks {'screens':['tv-1']}",
        "DELETE /locks/tv-2",
        "POST /identify {}",
        "PUT /salvos/open {'ask':true}",
        "PUT /salvos/new {'record':['*']}",
        "DELETE /salvos/open",
        "PUT /screens/tv-1 {'note':'x'}",
        "PUT /sources/sat {'name':'x'}",
        "PUT /sources/sat {'note':'x','place':1}",
        "PUT /rooms/Bar {}",
        "PUT /site {'name':'x'}",
        "PUT /accounts/till {'role':'admin'}",
        "PUT /accounts/till {'token':true}",
        "GET /accounts",
    };

    trace_open();
    CALL("root PUT /accounts/till {'role':'staff'}", "ok");
    CALL("marc PUT /salvos/open {'lines':[{'screen':'tv-1','source':'news'}]}", "ok");
    CALL("marc PUT /locks {'screens':['tv-2']}", "ok");
    CALL(SWITCH("till", "tv-1','tv-2", "sat"), "tv-1>sat saved, tv-2>sat locked");
    CALL("till POST /salvos/open/run", "tv-1>news saved");
    CALL("till POST /undo", "tv-1>sat saved");
    CALL("till PUT /sources/sat {'note':'Final at 8'}", "ok");
    for (size_t i = 0; i < sizeof forbidden / sizeof *forbidden; i++) {
        ANSWER(bar_call("till %s", forbidden[i]), "403 forbidden");
    }
}
END_TEST

START_TEST(no_role_changes_its_own_password_without_the_old_one)
{
    static const char *const roles[] = {"viewer", "staff", "operator", "admin"};
    static const char *const refused[] = {
        "anna {'password':'new'}",
        "ANNA%20 {'password':'new'}",
        "anna {'password':null}",
        "anna {'password':'new','old_password':''}",
        "anna {'password':'new','old_password':'bad'}",
        "anna {'password':'new','role':'admin'}",
        "anna {'password':'new','name':'annie'}",
    };

    for (size_t i = 0; i < sizeof roles / sizeof *roles; i++) {
        unsigned token, session;

        trace_open();
        ANSWER(bar_call("root PUT /accounts/anna {'role':'%s','rooms':null}", roles[i]), "ok");
        token = open_access("root PUT /accounts/anna {'token':true}");
        ANSWER(bar_call("token=a%u PUT /accounts/anna {'password':'new'}", token), "403 forbidden");
        CALL("root PUT /accounts/anna {'password':'old'}", "ok");
        session = open_session(token);
        for (size_t j = 0; j < sizeof refused / sizeof *refused; j++) {
            ANSWER(bar_call("token=a%u PUT /accounts/%s", token, refused[j]), "403 forbidden");
            ANSWER(bar_call("session=a%u PUT /accounts/%s", session, refused[j]), "403 forbidden");
        }
        ANSWER(bar_call("session=a%u PUT /accounts/anna {'password':'new','old_password':'old'}",
                        session),
               "ok");
        ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "text"), "account anna: password");
        ANSWER(bar_call("session=a%u GET /state", session), "401 sign-in");
        CALL(SIGN_IN("anna", "old"), "401 sign-in");
        CALL(SIGN_IN(" Anna", "new"), "ok");
    }
}
END_TEST

START_TEST(admins_links_and_local_users_need_no_old_password)
{
    unsigned token, session;

    trace_open();
    token = open_access("root PUT /accounts/Admin {'role':'admin','token':true}");
    ANSWER(bar_call("token=a%u PUT /accounts/anna {'password':'given'}", token), "ok");
    CALL(SIGN_IN("anna", "given"), "ok");
    CALL("user=anna PUT /accounts/anna {'password':'own'}", "ok");
    CALL("root PUT /accounts/admin {'password':'forgotten'}", "ok");
    session = open_session(open_access("root POST /link"));
    ANSWER(bar_call("session=a%u PUT /accounts/admin {'password':'new'}", session), "ok");
    CALL(SIGN_IN("admin", "new"), "ok");
    ck_assert_str_eq(trace_members(trace_get("root GET /accounts", "accounts"), "name"),
                     "Admin anna marc");
}
END_TEST

START_TEST(a_new_token_ends_what_the_old_one_opened)
{
    unsigned token, session, successor;

    trace_open();
    token = open_access("root PUT /accounts/anna {'token':true}");
    session = open_session(token);
    successor = open_access("root PUT /accounts/ANNA {'token':true,'name':'annie'}");
    ANSWER(bar_call("token=a%u GET /state", token), "401 sign-in");
    ANSWER(bar_call("session=a%u GET /state", session), "401 sign-in");
    ANSWER(bar_call("token=a%u GET /state", successor), "ok");
}
END_TEST

START_TEST(a_renamed_account_keeps_its_sessions_and_locks)
{
    unsigned session;

    trace_open();
    session = open_session(open_access("root PUT /accounts/marc {'role':'admin','token':true}"));
    CALL("marc PUT /locks {'screens':['tv-1']}", "ok");
    CALL("anna PUT /locks {'screens':['tv-2']}", "ok");
    ck_assert_str_eq(
        yk_text_of(bar_wait(bar_call("session=a%u PUT /accounts/marc {'name':'Marco'}", session)),
                   "type"),
        "account");
    ANSWER(bar_call("session=a%u GET /accounts", session), "ok");
    STATE("root", "locks", "by", "Marco anna");
    CALL("marc GET /state", "403 forbidden");
    CALL("user=Marco GET /state", "ok");
    ck_assert_ptr_nonnull(strstr(json_string_value(trace_get("user=marco GET /state", "text")),
                                 "yoke account Marco --rename marco"));
}
END_TEST

/* The right password is refused until the time that the server names, and accepted from then on. */
static void check_wait(json_int_t expected_s)
{
    json_int_t wait_s = json_integer_value(trace_get(SIGN_IN("anna", "right"), "retry_after"));

    ck_assert_msg(wait_s == expected_s || wait_s == expected_s - 1, "%d s, not %d s", (int)wait_s,
                  (int)expected_s);
    bar_pass((yk_time)(wait_s - 1) * YK_SECOND);
    CALL(SIGN_IN("anna", "right"), "429 wait");
    bar_pass(YK_SECOND);
    CALL(SIGN_IN("anna", "right"), "ok");
}

START_TEST(retry_after_is_true)
{
    unsigned token;

    trace_open();
    token = open_access("root PUT /accounts/anna {'password':'right','token':true}");
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false); /* time passes faster without them */
    }
    CALL(SIGN_IN("anna", "1"), "401 sign-in");
    CALL(SIGN_IN("Anna", "2"), "401 sign-in");
    CALL(SIGN_IN("ANNA", "3"), "401 sign-in");
    CALL(SIGN_IN("anna ", "4"), "401 sign-in");
    ANSWER(bar_call("token=a%u PUT /accounts/anna {'password':'x','old_password':'5'}", token),
           "403 forbidden");
    check_wait(30);
    CALL(SIGN_IN("first", "x"), "401 sign-in");
    bar_pass(100 * YK_SECOND);
    for (int i = 1; i < 32; i++) {
        ANSWER(bar_call(SIGN_IN("name-%d", "x"), i), "401 sign-in");
    }
    check_wait(800);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        staff_switch_and_edit_only_the_notes_of_sources,
        no_role_changes_its_own_password_without_the_old_one,
        admins_links_and_local_users_need_no_old_password,
        a_new_token_ends_what_the_old_one_opened,
        a_renamed_account_keeps_its_sessions_and_locks,
        retry_after_is_true,
        NULL,
    };

    return suite_main("control accounts", tests);
}
