/* settings.h - the "tuner" member of a source's configuration: its set-top box. */
#pragma once

#include <jansson.h>

#include "base/endpoint.h"

#define YK_DIRECTV_PORT 8080
#define YK_RECEIVER_ID_MAX 31 /* bytes */

enum yk_tv_tuner_type {
    YK_TV_TUNER_NONE, /* the driver may still have one: a URL with {channel} */
    YK_TV_TUNER_DIRECTV,
    YK_TV_TUNER_COMMAND
};

/* Texts and commands are borrowed from the JSON. */
struct yk_tv_tuner_settings {
    enum yk_tv_tuner_type type;
    struct yk_endpoint at;       /* of a DirecTV receiver */
    const char *receiver_id;     /* NULL: any receiver at that address will do */
    const json_t *tune, *status; /* commands; `status` may be NULL */
};

/* `tuner` is NULL if the configuration has no such member. Does not look at the host. */
bool yk_tv_tuner_settings_parse(struct yk_tv_tuner_settings *settings, const json_t *tuner,
                                struct yk_refusal *why);

static inline bool yk_tv_tuner_can_read(const struct yk_tv_tuner_settings *settings)
{
    return settings->type == YK_TV_TUNER_DIRECTV || settings->status != NULL;
}
