/* credential.h - files that systemd passes to a service as copies. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

/* Where `text` names the credential `name`, writes the file in /etc/yoke that the units copy it
 * from: that is the one to correct. */
void yk_credential_name_original(char text[YK_REFUSAL_MAX], const char *name);

/* True when `path` is a credential, and systemd hides all of them from this process. From version
 * 256 on, it does so for the reload commands of a sandboxed unit. */
bool yk_credential_is_hidden(const char *path);
