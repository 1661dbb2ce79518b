#include "control/core/access/passwords.h"

#include <stdlib.h>

#include "base/name.h"
#include "core/wire/hash.h"

#define PASSWORD_MAX 256 /* bytes */
#define FREE_TRIES 5
#define FIRST_PAUSE_S 30 /* it doubles with each further try */
#define PAUSE_MAX_S 300
#define FORGET_S 900 /* after the end of a pause */
#define ADDRESSES_MAX 1024
#define NAMES_MAX 32        /* tried from one address */
#define NEW_PASSWORDS "new" /* the address under which a viewer's new passwords are counted */

/* Returns the tries from an address, {tries_key: {count, until}}, without the forgotten. */
static json_t *tries_from(struct yk_control *control, const char *address)
{
    json_t *all = yk_records(control, "tries"), *tries;
    const char *name;
    void *next;

    if (json_object_get(all, address) == NULL) {
        yk_object_make_room(all, ADDRESSES_MAX);
    }
    all = yk_object_in(all, address);
    json_object_foreach_safe (all, next, name, tries) {
        if ((yk_time)(yk_integer_of(tries, "until") + FORGET_S) <= control->now / YK_SECOND) {
            json_object_del(all, name);
        }
    }
    return all;
}

/* All spellings of a name share one count, whether or not it has an account. Stored look-alikes
 * have one each, or signing in as one would reset the count of the other. */
static json_int_t tries_key(const struct yk_control *control, const char *name)
{
    bool exists = yk_record(control, "accounts", name) != NULL;
    char *folded = yk_name_fold(name);
    json_int_t key = yk_checksum(exists, yk_slice_of(exists ? name : folded));

    free(folded);
    return key;
}

/* When the first name that was tried from an address is forgotten, in seconds. */
static json_int_t first_forgotten(json_t *all)
{
    json_int_t first = INT64_MAX;
    const char *key;
    json_t *tries;

    json_object_foreach (all, key, tries) {
        json_int_t at = yk_integer_of(tries, "until") + FORGET_S;

        first = at < first ? at : first;
    }
    return first;
}

/* Counts a try before its outcome is known, so that many at once are no faster. */
static bool count_try(struct yk_call *call, const char *address, const char *name)
{
    const char *key = YK_KEY_OF(tries_key(call->control, name));
    json_t *all = tries_from(call->control, address), *tries = json_object_get(all, key);
    json_int_t now_s = (json_int_t)(call->control->now / YK_SECOND), pause_s = 0;
    json_int_t count = yk_integer_of(tries, "count") + 1;
    json_int_t left_s = tries == NULL && json_object_size(all) >= NAMES_MAX
                            ? first_forgotten(all) - now_s
                            : yk_integer_of(tries, "until") - now_s;

    if (left_s > 0) {
        return yk_call_refuse_with(
            call, YK_ERROR_WAIT,
            json_pack("{s:o, s:I}", "text",
                      json_sprintf("too many attempts; try again in %d seconds", (int)left_s),
                      "retry_after", left_s));
    }
    for (json_int_t i = FREE_TRIES; i <= count && pause_s < PAUSE_MAX_S; i++) {
        pause_s = pause_s > 0 ? 2 * pause_s : FIRST_PAUSE_S;
    }
    json_object_set_new(all, key,
                        json_pack("{s:I, s:I}", "count", count, "until",
                                  now_s + (pause_s < PAUSE_MAX_S ? pause_s : PAUSE_MAX_S)));
    return true;
}

void yk_password_forget_tries(struct yk_control *control, const char *account)
{
    const char *key = YK_KEY_OF(tries_key(control, account)), *address;
    json_t *all;

    json_object_foreach (yk_records(control, "tries"), address, all) {
        if (strcmp(address, NEW_PASSWORDS) != 0) {
            json_object_del(all, key);
        }
    }
}

bool yk_password_count_try(struct yk_call *call, const char *name)
{
    const char *address = yk_text_of(call->who, "address");

    return count_try(call, address != NULL ? address : "socket", name);
}

struct hashing {
    const char *member; /* of the body, with the password */
    const char *account;
    const char *address; /* for which the try is counted; NULL: it is not */
    const char *like;    /* the hash whose salt is used; NULL: a new salt */
    json_t **result;     /* in the call */
};

/* True when the result is there. Otherwise the call is refused, or waits. */
static bool get_hash(struct yk_call *call, const struct hashing *job)
{
    const char *password = yk_text_of(call->body, job->member);

    if (*job->result != NULL) {
        return json_string_length(*job->result) > 0 ||
               yk_call_refuse(call, YK_ERROR_WAIT,
                              "cannot hash the password: out of memory; try again");
    }
    if (password[0] == 0 || strlen(password) > PASSWORD_MAX) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX, "%s must be 1 to %d bytes long", job->member,
                              PASSWORD_MAX);
    }
    if (call->control->hashing == 0) {
        if (job->address != NULL && !count_try(call, job->address, job->account)) {
            return false;
        }
        call->control->hashing = call->ticket;
        call->hash_target = job->result;
        yk_control_emit(call->control, YK_CONTROL_HASH,
                        json_pack("{s:s, s:s*}", "password", password, "like", job->like));
    }
    call->waits_for_hash = true;
    return false;
}

enum check { CHECK_UNDECIDED, CHECK_WRONG, CHECK_RIGHT }; /* undecided: refused, or waiting */

/* A name without an account takes the same time, and gets the same answers. */
static enum check check(struct yk_call *call, const char *member, const char *account)
{
    const char *kept = yk_text_of(yk_record(call->control, "accounts", account), "password"),
               *address = yk_text_of(call->who, "address");

    address = address != NULL ? address : "socket";
    if (!get_hash(call, &(struct hashing){member, account, address, kept, &call->checked_hash})) {
        return CHECK_UNDECIDED;
    }
    if (kept == NULL || strlen(kept) != json_string_length(call->checked_hash) ||
        !yk_hash_equal(kept, json_string_value(call->checked_hash), strlen(kept))) {
        return CHECK_WRONG;
    }
    json_object_del(tries_from(call->control, address),
                    YK_KEY_OF(tries_key(call->control, account)));
    return CHECK_RIGHT;
}

bool yk_password_check(struct yk_call *call, const char *account)
{
    enum check result = check(call, "password", account);

    return result == CHECK_WRONG
               ? yk_call_refuse(call, YK_ERROR_SIGN_IN, "incorrect username or password")
               : result == CHECK_RIGHT;
}

/* Not "sign-in": the caller's session is still valid. */
static bool refuse_old(struct yk_call *call, const char *text)
{
    return yk_call_refuse_with(call, YK_ERROR_FORBIDDEN,
                               json_pack("{s:s, s:s}", "text", text, "field", "old_password"));
}

bool yk_password_needs_old(const struct yk_call *call)
{
    return call->is_remote &&
           !yk_flag_of(yk_record(call->control, "sessions", call->digest), "by_link");
}

bool yk_password_check_old(struct yk_call *call)
{
    const char *account = call->rights.account, *old = yk_text_of(call->body, "old_password");
    enum check result;

    if (yk_text_of(yk_record(call->control, "accounts", account), "password") == NULL) {
        return json_is_null(json_object_get(call->body, "password")) ||
               refuse_old(call, "an account cannot set its own first password; ask another admin, "
                                "or run \"yoke account NAME --password\" on the server");
    }
    if (old == NULL || old[0] == 0) {
        return refuse_old(call, "changing your own password requires the current one, as "
                                "\"old_password\"");
    }
    result = check(call, "old_password", account);
    return result == CHECK_WRONG ? refuse_old(call, "the current password is incorrect")
                                 : result == CHECK_RIGHT;
}

static bool refuse_confirmation(struct yk_call *call, json_t *text)
{
    return yk_call_refuse_with(call, YK_ERROR_FORBIDDEN,
                               json_pack("{s:o, s:s}", "text", text, "field", "password"));
}

bool yk_password_confirm(struct yk_call *call)
{
    const char *account = call->rights.account;

    if (yk_text_of(yk_record(call->control, "accounts", account), "password") == NULL) {
        const char *advice = yk_password_needs_old(call)
                                 ? "ask another admin to set one, or create a user with the role "
                                   "admin in Settings > Accounts and sign in as that user"
                                 : "set one in Settings > Accounts, or run \"yoke account NAME "
                                   "--password\" on the server";

        return refuse_confirmation(
            call, json_sprintf("this requires a password, and %s has none; %s", account, advice));
    }
    if (json_string_length(json_object_get(call->body, "password")) == 0) {
        return refuse_confirmation(call, json_string("enter your password to continue"));
    }

    enum check result = check(call, "password", account);

    return result == CHECK_WRONG
               ? refuse_confirmation(call, json_string("the password is incorrect; try again"))
               : result == CHECK_RIGHT;
}

/* Each new password is a row of the log, which a viewer must not be able to flood. */
bool yk_password_make(struct yk_call *call)
{
    return get_hash(call, &(struct hashing){
                              .member = "password",
                              .account = call->name,
                              .address = call->rights.rank == YK_RANK_VIEWER ? NEW_PASSWORDS : NULL,
                              .result = &call->hash});
}

void yk_password_hashed(struct yk_control *control, const char *hash)
{
    for (struct yk_call *call = control->calls; call != NULL; call = call->next) {
        call->waits_for_hash = false;
        if (call->ticket == control->hashing) {
            *call->hash_target = json_string(hash);
        }
    }
    control->hashing = 0;
}
