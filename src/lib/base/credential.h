/* credential.h - messages about files that systemd passes to a service as copies. */
#pragma once

#include "base/refusal.h"

/* Where `text` names the credential `name`, writes the file in /etc/yoke that the units copy it
 * from: that is the one to correct. */
void yk_credential_name_original(char text[YK_REFUSAL_MAX], const char *name);
