/* tv_tuner.h - the interface of a type of set-top box. A type performs one request at a time;
 * tuning.h decides. */
#pragma once

#include <uv.h>

#include "tv_tuner/answer.h"
#include "tv_tuner/settings.h"

struct yk_tv_tuner_env {
    uv_loop_t *loop;
    void *owner;
    /* Answers `start`, possibly before that call returns. */
    void (*done)(void *owner, const struct yk_tv_answer *answer);
    /* Gets the responses that matter as they came, for `yoke report`. */
    void (*raw)(void *owner, const char *request, const char *response);
};

struct yk_tv_tuner_ops {
    /* Does not contact the tuner. The JSON of `settings` must last until `close`. Returns the `self`
     * of the other calls, or NULL when memory is short. */
    void *(*open)(const struct yk_tv_tuner_settings *settings, const struct yk_tv_tuner_env *env);
    /* Tunes this channel, or reads the tuner if it is NULL. See YK_TUNE_WAIT for the time. */
    void (*start)(void *self, const struct yk_tv_channel *channel);
    /* Cancels the request without an answer. The loop frees `self` later. Not for use in `done`. */
    void (*close)(void *self);
};

extern const struct yk_tv_tuner_ops yk_tv_tuner_command;

/* NULL and `why` when the type's module cannot be loaded. */
const struct yk_tv_tuner_ops *yk_tv_tuner_ops_of(const struct yk_tv_tuner_settings *settings,
                                                 struct yk_refusal *why);
/* Reads the tuner once, and blocks meanwhile. `fact` gets its raw responses, and may be NULL. False
 * if `answer` is a failure. */
bool yk_tv_tuner_inspect(const struct yk_tv_tuner_settings *settings,
                         void (*fact)(const char *line), struct yk_tv_answer *answer);
