/* answer.h - what comes back from a TV tuner, whatever its type. */
#pragma once

#include "core/wire/tuned.h"

#define YK_TV_ANSWER_TEXT_MAX 512

struct yk_tv_answer {
    enum yk_tune_result result;       /* DONE: it has accepted the channel, or was read */
    struct yk_tuned seen;             /* after a read; without stamp and result */
    char text[YK_TV_ANSWER_TEXT_MAX]; /* after a failure: "cause; remedy" */
    char receiver_id[32];             /* "": it has none, or has not told it */
};
