/* surface.h - what all ways to reach control have in common. A surface translates between its
 * clients and the core's calls and effects, and decides nothing. One that cannot open is tried
 * again, is reported in log and state, and stops no other. */
#pragma once

#include <uv.h>

#include "base/endpoint.h"
#include "control/core/control.h"

/* The loop fills the first six members. */
struct yk_surfaces {
    uv_loop_t *loop;
    void *owner;
    void (*step)(void *owner, struct yk_control_input *input); /* sets `now` */
    struct yk_control *core;                                   /* to be asked, never stepped */
    struct yk_preview_client *previews;
    const char *database; /* its path, for backups */

    struct yk_surface *first;
    uv_timer_t retry;
    uint64_t last_ticket;
};

/* The first member of a surface's own struct. */
struct yk_surface {
    const char *name; /* as in the configuration */
    struct yk_endpoint endpoint;
    bool is_read_only;
    bool is_configured; /* as in the API's Surface */
    json_t *hosts;      /* as in the API's Surface, and the surface's own; NULL: none */
    const char *origin; /* as in the API's Surface; NULL: none */
    /* Called at the start, and each second while the surface is not open; it ends, at once or
     * later, in yk_surface_report. NULL: it is open already, and the state does not list it. */
    void (*open)(struct yk_surface *surface);
    /* Gets each YK_CONTROL_ANSWER, YK_CONTROL_STREAM, YK_CONTROL_EVENT and YK_CONTROL_SIGNED_OUT,
     * also those for other surfaces. It must neither step nor report. */
    void (*perform)(struct yk_surface *surface, const struct yk_control_effect *effect);
    /* Ends and frees the surface, open or not. The loop runs once more afterwards. */
    void (*close)(struct yk_surface *surface);

    /* Set by the functions below. */
    struct yk_surfaces *all;
    struct yk_surface *next;
    bool is_open;
};

/* Takes over a surface, before yk_surfaces_start. */
void yk_surfaces_add(struct yk_surfaces *all, struct yk_surface *surface);
/* Opens the surfaces; the core has to exist. */
void yk_surfaces_start(struct yk_surfaces *all);
/* Gives an effect to each surface. */
void yk_surfaces_perform(struct yk_surfaces *all, const struct yk_control_effect *effect);
/* Closes each surface. */
void yk_surfaces_close(struct yk_surfaces *all);

/* Returns a ticket that no call of any surface has had. */
uint64_t yk_surface_ticket(struct yk_surface *surface);
/* Gives the core an input. Its effects, which may include the answer, are performed before this
 * returns. */
void yk_surface_step(struct yk_surface *surface, struct yk_control_input *input);
/* Says that the surface is open (`problem` is ""), or why it is not. NULL: it is closed, as wanted. */
void yk_surface_report(struct yk_surface *surface, const struct yk_refusal *problem);
