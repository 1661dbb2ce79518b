/* passwords.h - hashes the `password` of a call, and slows down guessing. The shell hashes one at a
 * time; meanwhile the call waits, and its handler runs again afterwards. */
#pragma once

#include "control/core/access/call.h"

/* True when it is the password of this account. Otherwise the call is refused, or waits. */
bool yk_password_check(struct yk_call *call, const char *account);
/* The same for the body's `old_password` and the caller's own account. */
bool yk_password_check_old(struct yk_call *call);
/* The same for a caller who is signed in, and has to enter the `password` again. */
bool yk_password_confirm(struct yk_call *call);
/* True unless the caller is on this host, or signed in with a link that root made. */
bool yk_password_needs_old(const struct yk_call *call);
/* Counts a try of another secret, as if `name` were its account. False: the call is refused. */
bool yk_password_count_try(struct yk_call *call, const char *name);
/* Lifts the pause that wrong passwords for this account have caused, for all addresses. */
void yk_password_forget_tries(struct yk_control *control, const char *account);
/* True when the call has the `hash` of a new password. Otherwise it is refused, or waits. */
bool yk_password_make(struct yk_call *call);
/* Handles YK_CONTROL_HASHED. */
void yk_password_hashed(struct yk_control *control, const char *hash);
