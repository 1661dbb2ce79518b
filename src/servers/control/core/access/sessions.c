#include "control/core/access/sessions.h"

#include "base/paste.h"
#include "control/core/access/names.h"
#include "control/core/access/passwords.h"
#include "control/core/access/recovery_code.h"
#include "control/core/model/recovery.h"
#include "core/wire/hash.h"

#define IDLE_MS (12 * 60 * YK_MINUTE_MS)
#define SAVE_MS (10 * YK_MINUTE_MS) /* a session's use is saved once in this time */
#define SESSIONS_MAX 256            /* of an account */
#define LINK_TIME (3600 * YK_SECOND)
#define LINKS_MAX 8
#define RESCUE_MS (60 * YK_MINUTE_MS) /* as long as its link */

const char *yk_secret_digest(char out[YK_DIGEST_TEXT], const char *kind, const char *secret)
{
    uint8_t digest[YK_DIGEST_SIZE];

    yk_hash((struct yk_slice[]){yk_slice_of(kind), yk_slice_of(secret)}, digest);
    return yk_hex(out, digest, sizeof digest);
}

static const char *token_digest(char out[YK_DIGEST_TEXT], const char *token)
{
    char digits[2 * YK_SECRET_TEXT]; /* what is cut to this size is still too long to match */

    yk_paste_clean(digits, sizeof digits, token);
    return yk_secret_digest(out, "token", digits);
}

const char *yk_caller_digest(char out[YK_DIGEST_TEXT], const struct yk_caller *caller)
{
    out[0] = 0;
    return caller->token != NULL     ? token_digest(out, caller->token)
           : caller->session != NULL ? yk_secret_digest(out, "session", caller->session)
                                     : out;
}

/* The time that comparing digests takes tells nothing about a secret. */
const char *yk_session_account(const struct yk_control *control, const char *digest)
{
    const char *name;
    json_t *account;

    json_object_foreach (yk_records(control, "accounts"), name, account) {
        if (yk_text_is(yk_text_of(account, "token"), digest)) {
            return name;
        }
    }
    return yk_text_of(yk_record(control, "sessions", digest), "account");
}

const char *yk_control_account_of(const struct yk_control *control, const struct yk_caller *caller)
{
    char digest[YK_DIGEST_TEXT];

    return caller->account != NULL ? caller->account
                                   : yk_session_account(control, yk_caller_digest(digest, caller));
}

static void note_use(struct yk_control *control, const char *digest, json_t *session)
{
    json_int_t now_ms = yk_control_wall_ms(control);

    if (yk_integer_of(session, "used_ms") / SAVE_MS != now_ms / SAVE_MS) {
        yk_record_save(control, "sessions", digest);
    }
    json_object_set_new(session, "used_ms", json_integer(now_ms));
    if (!yk_flag_of(session, "lasts")) {
        yk_record_limit(control, session, IDLE_MS);
    }
}

bool yk_session_check(struct yk_call *call, bool is_use)
{
    json_t *session = yk_record(call->control, "sessions", call->digest);
    const char *account = yk_session_account(call->control, call->digest);

    if (account == NULL) {
        return !call->control->is_loaded
                   ? yk_call_refuse_database(call)
                   : yk_call_refuse(call, YK_ERROR_SIGN_IN,
                                    "authentication required; sign in, or send a valid token as "
                                    "\"Authorization: Bearer TOKEN\"");
    }
    json_object_set_new(call->who, "account", json_string(account));
    json_object_set(call->who, "panel", json_object_get(session, "panel"));
    call->panel = yk_checksum(0, yk_slice_of(call->digest));
    if (session != NULL && is_use) {
        note_use(call->control, call->digest, session);
    }
    return true;
}

bool yk_is_site_owner(const json_t *account)
{
    return yk_has_site(account) &&
           (yk_text_of(account, "password") != NULL || yk_text_of(account, "token") != NULL);
}

/* The admin link has created the caller's account, and no admin could sign in without that link. */
static bool is_first_visit(const struct yk_call *call, const json_t *own)
{
    const char *name;
    json_t *account;

    if (call->is_read_only || !yk_flag_of(own, "by_link") ||
        !yk_flag_of(yk_record(call->control, "sessions", call->digest), "by_link")) {
        return false;
    }
    json_object_foreach (yk_records(call->control, "accounts"), name, account) {
        if (yk_is_site_owner(account)) {
            return false;
        }
    }
    return yk_has_site(own);
}

json_t *yk_session_view(const struct yk_call *call)
{
    struct yk_rights rights = yk_rights_of(call->control, yk_text_of(call->who, "account"));
    const json_t *account = yk_record(call->control, "accounts", rights.account);
    bool is_rescued = !yk_password_needs_old(call) && call->is_remote && !call->is_read_only &&
                      yk_record(call->control, YK_RESCUES, YK_RESCUE_RECORD) != NULL;
    bool is_new = is_rescued && yk_flag_of(account, "by_link") && !yk_is_site_owner(account);

    return json_pack(
        "{s:s, s:s, s:O?, s:s?, s:b, s:b, s:b, s:b, s:b, s:o*, s:o*}", "account", rights.account,
        "role", yk_rank_name(call->is_read_only ? YK_RANK_VIEWER : rights.rank), "rooms",
        rights.rooms, "panel", yk_text_of(call->who, "panel"), "lasts",
        yk_flag_of(yk_record(call->control, "sessions", call->digest), "lasts"), "has_password",
        yk_text_of(account, "password") != NULL, "has_token", yk_text_of(account, "token") != NULL,
        "needs_old_password", yk_password_needs_old(call), "first_visit",
        is_first_visit(call, account), "rescued", is_rescued ? json_true() : NULL, "new_account",
        is_new ? json_true() : nullptr);
}

void yk_sessions_end(struct yk_call *call, const char *account)
{
    const char *digest = yk_text_of(yk_record(call->control, "accounts", account), "token");
    json_t *session;

    if (digest != NULL) { /* the token's own streams end as those of a session do */
        yk_call_put(call, "sessions", digest, NULL);
    }
    json_object_foreach (yk_records(call->control, "sessions"), digest, session) {
        if (yk_text_is(yk_text_of(session, "account"), account)) {
            yk_call_put(call, "sessions", digest, NULL);
        }
    }
}

/* ---- links */

void yk_links_end(struct yk_call *call)
{
    const char *digest;
    json_t *end;

    json_object_foreach (yk_records(call->control, "links"), digest, end) {
        yk_call_put(call, "links", digest, NULL);
    }
}

/* Logs that somebody has become admin without a password, and raises the alert. */
static void note_rescue(struct yk_call *call, const char *means, const char *account)
{
    json_t *summary = json_sprintf("%s was used to sign in as %s", means, account);

    call->row = yk_row_new(call->control, call->who, "edit");
    json_object_set(call->row, "summary", summary);
    yk_call_put(call, YK_RESCUES, YK_RESCUE_RECORD,
                yk_record_limit(call->control,
                                json_pack("{s:o, s:O}", "summary", summary, "request",
                                          json_object_get(call->row, "request")),
                                RESCUE_MS));
}

static void answer_link(struct yk_call *call, json_t *result)
{
    json_t *links = yk_records(call->control, "links");
    char digest[YK_DIGEST_TEXT];

    (void)result;
    yk_object_make_room(links, LINKS_MAX);
    json_object_set_new(links, yk_secret_digest(digest, "token", call->secret),
                        json_integer((json_int_t)(call->control->now + LINK_TIME)));
    yk_call_answer(call, "link", json_pack("{s:s}", "token", call->secret));
}

void yk_post_link(struct yk_call *call)
{
    json_t *account;
    const char *name;

    if (!yk_text_is(call->rights.account, YK_CONTROL_ROOT)) {
        yk_call_refuse(
            call, YK_ERROR_FORBIDDEN,
            "only root can create an admin sign-in link; run \"yoke control --link\" as root");
        return;
    }
    json_object_foreach (yk_records(call->control, "accounts"), name, account) {
        if (yk_flag_of(call->body, "first") && yk_has_site(account)) {
            yk_call_answer(call, "link", NULL);
            return;
        }
    }
    if (yk_flag_of(call->body, "rescue")) {
        note_rescue(call, "a new code in yoke.txt", YK_FIRST_ADMIN);
        call->then = answer_link;
    } else {
        answer_link(call, NULL);
    }
}

/* An account of that name with fewer rights is replaced: its secrets must not become an admin's. */
static const char *provide_admin(struct yk_call *call)
{
    const char *admin = yk_name_account(call->control, YK_FIRST_ADMIN);

    if (!yk_has_site(yk_record(call->control, "accounts", admin))) {
        admin = YK_FIRST_ADMIN; /* a look-alike keeps its credentials and its rights */
        yk_sessions_end(call, admin);
        yk_call_put(call, "accounts", admin,
                    json_pack("{s:s, s:b}", "role", "admin", "by_link", true));
    }
    return admin;
}

static const char *admit_by_link(struct yk_call *call, const char *digest)
{
    if ((yk_time)yk_integer_of(yk_records(call->control, "links"), digest) <= call->control->now) {
        yk_call_refuse(call, YK_ERROR_SIGN_IN,
                       "this link or token is no longer valid; ask an admin for a new one");
        return NULL;
    }
    yk_call_put(call, "links", digest, NULL);
    return provide_admin(call);
}

static const char *admit_by_recovery_code(struct yk_call *call)
{
    if (!yk_recovery_use(call)) {
        return NULL;
    }

    const char *maker =
        yk_text_of(yk_record(call->control, YK_RECOVERY, YK_RECOVERY_CODE), "account");
    const char *admin =
        yk_has_site(yk_record(call->control, "accounts", maker)) ? maker : provide_admin(call);

    json_object_set_new(call->who, "account", json_string(admin));
    note_rescue(call, "the recovery code", admin);
    return admin;
}

/* ---- signing in and out */

/* At the limit, the session ends that was not used for the longest time. */
static void make_room(struct yk_call *call, const char *account)
{
    const char *digest, *oldest = NULL;
    json_int_t oldest_ms = 0;
    unsigned count = 0;
    json_t *session;

    json_object_foreach (yk_records(call->control, "sessions"), digest, session) {
        if (yk_text_is(yk_text_of(session, "account"), account) &&
            (count++ == 0 || yk_integer_of(session, "used_ms") < oldest_ms)) {
            oldest = digest;
            oldest_ms = yk_integer_of(session, "used_ms");
        }
    }
    if (count >= SESSIONS_MAX) {
        yk_call_put(call, "sessions", oldest, NULL);
    }
}

static void answer_session(struct yk_call *call, json_t *result)
{
    (void)result;
    if (yk_session_check(call, false)) {
        yk_call_answer(call, "session", yk_session_view(call));
    }
}

static void end_own(struct yk_call *call)
{
    if (yk_record(call->control, "sessions", call->digest) != NULL) {
        yk_call_put(call, "sessions", call->digest, NULL);
    }
}

void yk_post_session(struct yk_call *call)
{
    const char *token = yk_text_of(call->body, "token"), *name = yk_text_of(call->body, "name"),
               *panel = yk_text_of(call->body, "panel"), *account = NULL;
    bool has_password = yk_text_of(call->body, "password") != NULL, lasts = panel != NULL;
    bool has_code = json_object_get(call->body, "recovery_code") != NULL, is_by_link = has_code;
    char digest[YK_DIGEST_TEXT];
    json_t *session;

    if ((token != NULL) + has_password + has_code != 1 || (name != NULL) != has_password) {
        yk_call_refuse(call, YK_ERROR_SYNTAX, "either name and password, or token, is required");
    } else if (!yk_call_check_text(call, "panel", panel, YK_NAME_MAX)) {
        return;
    } else if (has_code) {
        account = admit_by_recovery_code(call);
    } else if (has_password) {
        name = yk_name_account(call->control, name);
        account = yk_password_check(call, name) ? name : NULL;
    } else if ((account = yk_session_account(call->control, token_digest(digest, token)))) {
        lasts = true;
    } else {
        account = admit_by_link(call, digest);
        is_by_link = true;
    }
    if (account == NULL) {
        return;
    }
    end_own(call); /* the browser is about to forget it */
    make_room(call, account);
    session = json_pack("{s:s, s:s*, s:b, s:I, s:o*}", "account", account, "panel", panel, "lasts",
                        lasts, "used_ms", yk_control_wall_ms(call->control), "by_link",
                        is_by_link ? json_true() : NULL);
    yk_call_put(call, "sessions", yk_secret_digest(call->digest, "session", call->secret),
                lasts ? session : yk_record_limit(call->control, session, IDLE_MS));
    call->then = answer_session;
}

static void answer_end(struct yk_call *call, json_t *result)
{
    (void)result;
    yk_call_answer(call, "signed-out", NULL);
}

void yk_delete_session(struct yk_call *call)
{
    end_own(call);
    call->then = answer_end;
}
