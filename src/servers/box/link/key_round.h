/* key_round.h - the values of `round` in the request `key` (docs/reference/boxes.md#key-rotation). */
#pragma once

#include <string.h>

enum yk_key_round {
    YK_ROUND_CHECK,  /* change nothing */
    YK_ROUND_ACCEPT, /* make `key` the second key */
    YK_ROUND_SIGN,   /* sign with the key that has `fingerprint`, and still accept the other */
    YK_ROUND_DROP,   /* delete the second key */
    YK_ROUND_END
};

static inline const char *yk_key_round_name(enum yk_key_round round)
{
    static const char *const names[YK_ROUND_END] = {"check", "accept", "sign", "drop"};

    return names[round];
}

/* Returns YK_ROUND_END for an unknown name. */
static inline enum yk_key_round yk_key_round_parse(const char *name)
{
    enum yk_key_round round = YK_ROUND_CHECK;

    while (round < YK_ROUND_END && strcmp(name, yk_key_round_name(round)) != 0) {
        round++;
    }
    return round;
}
