/* preview_client.h - gets pictures from yoke-preview while somebody looks at them (ADR 59). It
 * never waits for the service, and never decodes a picture. */
#pragma once

#include "control/previews/preview_cache.h"
#include "control/previews/preview_config.h"
#include "control/surface.h"
#include "net/group.h"

/* Zeroed, except the first four members. */
struct yk_preview_client {
    const struct yk_preview_config *config;
    struct yk_surfaces *surfaces; /* for the loop and the core */
    const struct yk_group *group;
    const struct yk_auth *auth;

    struct yk_preview_cache cache;
    uv_timer_t timer;
    uint64_t revision; /* of the core, at the last review */

    bool is_installed;    /* as the core was told */
    yk_time installed_at; /* when the socket was last seen */

    uv_poll_t *poll; /* NULL: not connected */
    int fd;
    unsigned unanswered;          /* requests on this connection */
    yk_time retry_at, retry_time; /* after a failure */
    char problem[YK_REFUSAL_MAX]; /* of the service; "" since a valid answer */
};

struct yk_preview_picture {
    struct yk_slice jpeg; /* empty: there is none; valid until the loop runs again */
    unsigned age_s;
    bool is_over_limit; /* YK_PREVIEWS_MAX other sources are being viewed */
};

/* The core has to exist. */
void yk_preview_client_open(struct yk_preview_client *client);
void yk_preview_client_close(struct yk_preview_client *client);

/* Neither of these steps the core. */

/* Returns the last picture of a source that the core has allowed, and keeps it up to date for
 * YK_PREVIEW_WANTED_TIME. */
struct yk_preview_picture yk_preview_client_get(struct yk_preview_client *client, const char *id);
/* Discards the pictures that the core no longer allows. To be called after its steps. */
void yk_preview_client_review(struct yk_preview_client *client);
