/* display.h - the interface of a type of display control. A type performs one request at a time
 * and never retries; power.h decides. A new type is a file and a row in display.c. */
#pragma once

#include <uv.h>

#include "core/wire/settings.h"
#include "display/request.h"
#include "display/settings.h"

struct yk_display_env {
    uv_loop_t *loop;
    void *owner;
    /* Answers `start`, possibly before that call returns. */
    void (*done)(void *owner, const struct yk_display_result *result);
    /* The display may have changed its state. NULL: nobody watches it. */
    void (*notice)(void *owner);
    /* Queues ON or OFF in the node's driver; UNSET withdraws it. NULL: the driver cannot. */
    void (*set_power)(void *owner, enum yk_power power);
};

struct yk_display_ops {
    const char *advice; /* the remedy for a display that does not follow commands */
    /* Copies what it needs from both arguments, and does not contact the display. Returns the
     * `self` of the other calls, or NULL when memory is short. */
    void *(*open)(const struct yk_display_settings *settings, const struct yk_display_env *env);
    void (*start)(void *self, enum yk_display_request request);
    /* Cancels the request without an answer. The loop frees `self` later. */
    void (*close)(void *self);
    /* Looks for what this host lacks, without contacting the display. False and a fault in
     * `result` if something is missing. NULL in a type that needs nothing. */
    bool (*survey)(const struct yk_display_settings *settings, struct yk_display_result *result);
};

const struct yk_display_ops *yk_display_ops_of(const struct yk_display_settings *settings);
bool yk_display_can_read(const struct yk_display_settings *settings);

/* Like `survey`, for any type. */
bool yk_display_survey(const struct yk_display_settings *settings,
                       struct yk_display_result *result);
/* Performs one request, and blocks for up to about 30 s. Requires yk_display_can_read. False if
 * `result` has a fault. */
bool yk_display_perform(const struct yk_display_settings *settings, enum yk_display_request request,
                        struct yk_display_result *result);

/* Reads the display's state without switching it. */
static inline bool yk_display_inspect(const struct yk_display_settings *settings,
                                      struct yk_display_result *result)
{
    return yk_display_perform(settings, YK_REQUEST_INSPECT, result);
}
