/* panel.h - one TCP connection of a panel, and what a protocol for panels has to do (ADR 38).
 * Nothing is written or read for a panel until the kernel has all that was written before. */
#pragma once

#include <stdio.h>
#include <sys/queue.h>

#include "control/core/matrix.h"
#include "control/panels/input.h"
#include "control/panels/settings.h"
#include "control/surface.h"

#define YK_PANEL_BURST 300 /* requests; more than one for each output of a Videohub */

/* What the panels of one surface share. */
struct yk_panels {
    struct yk_surface surface;
    const struct yk_panel_settings *settings;
    const struct yk_dialect *dialect;
    LIST_HEAD(, yk_panel) list;
    bool has_work;
    unsigned calls; /* in this turn */
    struct yk_matrix matrix;
};

/* The first member of a dialect's own struct. */
struct yk_panel {
    LIST_ENTRY(yk_panel) link;
    struct yk_panels *panels;
    char address[INET_ADDRSTRLEN], name[32];
    struct yk_caller caller;

    struct yk_panel_input input;
    FILE *out;
    json_t *requests; /* objects, oldest first, that the dialect has not finished */
    uint64_t seen;    /* the matrix's clock at the last `write`; 0: there was none */

    /* Only for panel.c. */
    int fd, events;
    uv_poll_t poll;
    char *output;
    size_t output_size, sent;
    uint64_t sent_at_ms, quiet_until_ms;
    uint64_t awaited;   /* the ticket of a call that later ones must not overtake */
    unsigned leftovers; /* requests that were handled after it had hung up */
    bool has_hung_up, has_ended;
    bool is_at_eof; /* the client has closed its side */
};

struct yk_dialect {
    size_t size;          /* of its struct, which starts zeroed */
    const char *too_many; /* all that a connection beyond the limits is sent */
    const char *if_held;  /* who else may listen at its port; may be NULL */
    bool is_announced;    /* by mDNS */
    /* Handles the next request in `input`; false: there is no whole one. */
    bool (*read)(struct yk_panel *panel);
    /* Handles the core's answer to one of `requests`. It must not call. */
    void (*answered)(struct yk_panel *panel, size_t index, const json_t *answer);
    /* Writes the answers that are due, and what has changed since `seen`. */
    void (*write)(struct yk_panel *panel);
};
extern const struct yk_dialect yk_dialect_videohub, yk_dialect_line;

/* Takes over a connection. */
void yk_panel_open(struct yk_panels *panels, int fd, const char *address);
/* Writes what is due, and with `may_read` handles one request; closes a panel that is finished.
 * Returns the milliseconds until it has to be called again; UINT64_MAX: when there is work. */
uint64_t yk_panel_serve(struct yk_panel *panel, bool may_read);
/* Hands an answer to the dialect, if it is for this panel. */
void yk_panel_answer(struct yk_panel *panel, const struct yk_control_effect *answer);
/* Ends the connection now. */
void yk_panel_close(struct yk_panel *panel);

/* ---- for dialects */

/* Like yk_panel_input_line; ends the connection if the line is too long. */
bool yk_panel_line(struct yk_panel *panel, const char *ends, char line[YK_PANEL_LINE_MAX]);
/* To be called when no whole line is left. True, once, if the client has closed its side within a
 * line, or with `is_in_block` at all. Such a request may be truncated, so it is never run; `why`
 * is logged. */
bool yk_panel_is_cut_off(struct yk_panel *panel, bool is_in_block, const char *why);
/* Reads no more from the panel, and logs `why`. What was asked before is still answered. */
void yk_panel_end(struct yk_panel *panel, const char *why);
/* Delays the next `write`, unless the panel has asked for more already. */
void yk_panel_pause(struct yk_panel *panel, uint64_t ms);
/* Appends `request` to `requests` and calls the core; a "#" in `path` stands for `name`, a part of
 * a line. It owns `request` and `body`. */
void yk_panel_call(struct yk_panel *panel, json_t *request, const char *method, const char *path,
                   const char *name, json_t *body);
/* The same for a switch of one screen; `source` may be NULL. */
void yk_panel_route(struct yk_panel *panel, json_t *request, const char *screen,
                    const char *source);
/* Appends a request that needs no call, with `text` as its member "reply". It owns `text`. */
void yk_panel_reply(struct yk_panel *panel, json_t *text);
