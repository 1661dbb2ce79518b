/* self_signed.h - the setup page's certificate. It lives in memory until the service ends, and its
 * fingerprint on the TV vouches for it. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

struct yk_self_signed {
    char certificate[1024], key[512]; /* PEM */
    char fingerprint[80];             /* the start of its SHA-256, as browsers print it */
};

bool yk_self_signed_make(struct yk_self_signed *made, const char *name, struct yk_refusal *why);
