/* status.h - the encoder's connection to its agent. Thread-safe. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"
#include "base/url.h"
#include "core/wire/tuned.h"
#include "media/encoder_status.h"
#include "media/fingerprint.h"

struct yk_failure {
    enum yk_fault fault;
    char cause[YK_REFUSAL_MAX]; /* "thing: cause" */
    /* String constants. A box has no shell; its remedy is NULL if the other suits it. */
    const char *remedy, *box_remedy;
    char certificate[YK_TLS_FINGERPRINT_SIZE]; /* a rejected one that the user may trust, or "" */
    bool needs_restart; /* a retry inside the sandbox cannot succeed, so the encoder exits */
};

/* Problems that do not stop the video, and come and go independently. The agent gets the first
 * warning in this order, the first problem that is worse, and YK_CONCERN_REDUCED. */
enum yk_concern {
    YK_CONCERN_HOURS, /* of a Laptop source: whether somebody is presenting */
    YK_CONCERN_PACE,
    YK_CONCERN_GENERAL,
    YK_CONCERN_OVERLOAD,
    YK_CONCERN_PICTURE,
    YK_CONCERN_AUDIO,
    YK_CONCERN_REDUCED,
    YK_CONCERN_VARIANT,
    YK_CONCERN_SUBTITLES,
    YK_CONCERN_COUNT
};

/* A row of a table of failures. */
struct yk_failure_type {
    enum yk_fault fault;
    const char *cause, *remedy, *box_remedy;
};

/* Fills `failure`; `format` gives the cause, and the other members are cleared. Returns false. */
__attribute__((format(printf, 4, 5))) bool yk_fail(struct yk_failure *failure, enum yk_fault fault,
                                                   const char *remedy, const char *format, ...);
/* The same from a row, with `thing` before its cause. */
bool yk_fail_as(struct yk_failure *failure, const char *thing, const struct yk_failure_type *type);
/* The fault, with "thing: cause; remedy" as the node announces it. */
struct yk_encoder_problem yk_failure_describe(const struct yk_failure *failure);

/* Call this once, before entering the sandbox. */
void yk_status_init(void);
/* Replaces yk_status_init where there is no agent. */
void yk_status_divert(void (*on_failure)(const struct yk_failure *failure));
/* Reports that nothing can be sent. Holds until video is sent again. */
void yk_status_failed(const struct yk_failure *failure);
/* Reports a problem that does not stop the video. Holds until it is replaced; NULL clears it. */
void yk_status_set(enum yk_concern concern, const struct yk_failure *problem);
/* The same for YK_CONCERN_GENERAL. */
void yk_status_warn(const struct yk_failure *warning);
/* Reports that video was sent. */
void yk_status_sending(void);
/* Call this regularly while video is held back on purpose, or the agent assumes a hang. */
void yk_status_waiting(void);
/* Call this regularly while video depends on input that may pause. Once none was sent for
 * YK_ENCODER_SENDING_MS, it reports `stall` like yk_status_failed, or the agent would blame us. */
void yk_status_awaiting_input(const struct yk_failure *stall);
/* True if the agent has requested a keyframe since the previous call. */
bool yk_status_wants_keyframe(void);
/* True while a request for another TV channel waits. Cheap enough for each packet. */
bool yk_status_wants_channel(void);
/* Takes that request, which yk_status_tuned answers. */
void yk_status_pop_channel(char url[YK_URL_MAX]);
void yk_status_tuned(enum yk_tune_result result);
