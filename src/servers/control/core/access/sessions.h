/* sessions.h - who calls over the network: tokens, links and sessions
 * (docs/control/accounts-and-rooms.md#signing-in). Of each secret only a digest is kept. */
#pragma once

#include "control/core/access/call.h"

#define YK_FIRST_ADMIN "admin" /* the account that a link signs in */

/* For an hour after a code has signed in an admin: summary, request. */
#define YK_RESCUES "rescues"
#define YK_RESCUE_RECORD "last"

/* Writes the digest of a secret, and returns `out`. The `kind` keeps one from passing for another. */
const char *yk_secret_digest(char out[YK_DIGEST_TEXT], const char *kind, const char *secret);
/* The same for the caller's token, or else its session; "" when it has neither. */
const char *yk_caller_digest(char out[YK_DIGEST_TEXT], const struct yk_caller *caller);

/* The account of a token's or session's digest, valid until the records change; NULL: none. */
const char *yk_session_account(const struct yk_control *control, const char *digest);
/* Sets account and panel of a call from the network, or refuses it. A call that `is_use` keeps its
 * session alive. */
bool yk_session_check(struct yk_call *call, bool is_use);
/* Returns a new object that describes the caller: `me` in the state. */
json_t *yk_session_view(const struct yk_call *call);
/* Puts the end of an account's sessions and streams among the call's changes. */
void yk_sessions_end(struct yk_call *call, const char *account);
/* Likewise for the end of all admin links. */
void yk_links_end(struct yk_call *call);
/* True for the record of an admin of all rooms who can sign in without such a link. */
bool yk_is_site_owner(const json_t *account);

/* Handlers, as in handlers.h. */
void yk_post_session(struct yk_call *call);
void yk_delete_session(struct yk_call *call);
void yk_post_link(struct yk_call *call);
