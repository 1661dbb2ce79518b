/* on_host.h - `yoke control --restore-from FILE`: replaces the database of a host that has a shell. */
#pragma once

#include "base/refusal.h"

/* `file` is a downloaded backup, its sealed database or a plain one. The server must be stopped. Asks
 * for the secret on standard input if it needs one, and prints what it has done. With
 * `old_accounts`, it does not look for newer ones. */
[[nodiscard]] bool yk_restore_on_host(const char *database, const char *file, bool old_accounts,
                                      struct yk_refusal *why);
