#include "control/core/passwords.h"

#include "core/wire/hash.h"

#define PASSWORD_MAX 256 /* bytes */
#define FREE_TRIES 5
#define FIRST_PAUSE_S 30 /* it doubles with each further try */
#define PAUSE_MAX_S 300
#define FORGET_S 900 /* after the end of a pause */
#define ADDRESSES_MAX 1024
#define NAMES_MAX 32 /* tried from one address */

/* Returns the tries from an address, {NAME's checksum: {count, until}}, without the forgotten. */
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

#define KEY_OF(name) YK_KEY_OF(yk_checksum(0, yk_slice_of(name)))

/* Counts a try before its outcome is known, so that many at once are no faster. */
static bool count_try(struct yk_call *call, const char *address, const char *name)
{
    json_t *all = tries_from(call->control, address), *tries = json_object_get(all, KEY_OF(name));
    json_int_t now_s = (json_int_t)(call->control->now / YK_SECOND), pause_s = 0;
    json_int_t count = yk_integer_of(tries, "count") + 1;
    json_int_t left_s = tries == NULL && json_object_size(all) >= NAMES_MAX
                            ? PAUSE_MAX_S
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
    json_object_set_new(all, KEY_OF(name),
                        json_pack("{s:I, s:I}", "count", count, "until",
                                  now_s + (pause_s < PAUSE_MAX_S ? pause_s : PAUSE_MAX_S)));
    return true;
}

/* `address` NULL: the try is not counted. `like` is the hash whose salt is used; NULL: a new one. */
static bool get_hash(struct yk_call *call, const char *address, const char *name, const char *like)
{
    const char *password = yk_text_of(call->body, "password");

    if (call->hash != NULL) {
        return json_string_length(call->hash) > 0 ||
               yk_call_refuse(call, YK_ERROR_WAIT,
                              "cannot hash the password: out of memory; try again");
    }
    if (password[0] == 0 || strlen(password) > PASSWORD_MAX) {
        return yk_call_refuse(call, YK_ERROR_SYNTAX, "password must be 1 to %d bytes long",
                              PASSWORD_MAX);
    }
    if (call->control->hashing == 0) {
        if (address != NULL && !count_try(call, address, name)) {
            return false;
        }
        call->control->hashing = call->ticket;
        yk_control_emit(call->control, YK_CONTROL_HASH,
                        json_pack("{s:s, s:s*}", "password", password, "like", like));
    }
    call->waits_for_hash = true;
    return false;
}

/* A name without an account takes the same time, and gets the same answers. */
bool yk_password_check(struct yk_call *call, const char *account)
{
    const char *kept = yk_text_of(yk_record(call->control, "accounts", account), "password"),
               *address = yk_text_of(call->who, "address");

    address = address != NULL ? address : "socket";
    if (!get_hash(call, address, account, kept)) {
        return false;
    }
    if (kept == NULL || strlen(kept) != json_string_length(call->hash) ||
        !yk_hash_equal(kept, json_string_value(call->hash), strlen(kept))) {
        return yk_call_refuse(call, YK_ERROR_SIGN_IN, "incorrect username or password");
    }
    json_object_del(tries_from(call->control, address), KEY_OF(account));
    return true;
}

/* Each new password is a row of the log, which a viewer must not be able to flood. */
bool yk_password_make(struct yk_call *call)
{
    return get_hash(call, call->rights.rank == YK_RANK_VIEWER ? "new" : NULL, call->name, NULL);
}

void yk_password_hashed(struct yk_control *control, const char *hash)
{
    for (struct yk_call *call = control->calls; call != NULL; call = call->next) {
        call->waits_for_hash = false;
        if (call->ticket == control->hashing) {
            call->hash = json_string(hash);
        }
    }
    control->hashing = 0;
}
