/* adopted.h - recognizes a pairing that only records the route on which a receiver was found. */
#pragma once

#include <string.h>

#include "core/wire/types.h"

#define YK_ADOPT_AUTHOR "0-adopt" /* followed by "-" and a random part */

/* True when nobody has switched the screen since its route was adopted. */
static inline bool yk_pairing_is_adopted(const struct yk_pairing *pairing)
{
    return memcmp(pairing->version.author.text, YK_ADOPT_AUTHOR "-", strlen(YK_ADOPT_AUTHOR "-")) ==
           0;
}
