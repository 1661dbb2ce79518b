#include "base/redact.h"

#include <stdio.h>
#include <string.h>

/* Where a password may start; NULL: nowhere. */
static const char *find_secret(const char *text)
{
    const char *colon = strchr(text, ':');

    if (colon == NULL || strpbrk(colon, strstr(text, "://") != NULL ? "@?=" : "@?") == NULL) {
        return NULL;
    }
    return colon + 1 + strspn(colon + 1, "/");
}

bool yk_may_hold_password(const char *text)
{
    return find_secret(text) != NULL;
}

const char *yk_redact(char out[YK_REDACTED_MAX], const char *text)
{
    const char *secret = find_secret(text);

    if (secret != NULL) {
        snprintf(out, YK_REDACTED_MAX, "%.*s...%s", (int)(secret - text), text,
                 text[0] == '"' ? "\"" : "");
    } else {
        snprintf(out, YK_REDACTED_MAX, "%s", text);
    }
    return out;
}
