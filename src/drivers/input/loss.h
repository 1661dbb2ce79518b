/* loss.h - the last time that input was discarded, which a node reports for a minute. */
#pragma once

#include "core/wire/types.h"

#define YK_INPUT_LOSS_TIME (60 * YK_SECOND)

struct yk_input_loss {
    yk_time at;
    const char *text; /* a constant with cause and remedy; NULL: nothing was discarded */
};

static inline bool yk_input_loss_is_recent(struct yk_input_loss loss, yk_time now)
{
    return loss.text != NULL && now < loss.at + YK_INPUT_LOSS_TIME;
}
