/* cable.h - follows the TV's cable where there is no display server. mpv takes a port and a mode once,
 * so the parent chooses them for each player, and replaces the player when they no longer suit. */
#pragma once

#include "screen/ports.h"

#define YK_CABLE_TARGET_SIZE 256

struct yk_cable {
    bool is_followed;                 /* false: a display server or another output of mpv is used */
    const char *card, *port;          /* from the user's options for mpv; NULL: any */
    bool has_mode_option;             /* the same */
    char wanted[YK_SCREEN_MODE_SIZE]; /* by the agent; "": none */
    bool has_had_tv;

    struct yk_ports ports;
    struct yk_screen_tv tv;
    char target[YK_CABLE_TARGET_SIZE];     /* of the current player, as it reads it */
    uint32_t target_modes;                 /* a hash of that port's modes */
    yk_time look_at, probe_at, restart_at; /* the earliest time for the next one */
};

struct yk_cable_advice {
    bool must_probe; /* send YK_SCREEN_PROBE to the player */
    bool must_restart;
};

/* Keeps pointers into `options`, which are the user's for mpv. */
void yk_cable_init(struct yk_cable *cable, const char *const *options, size_t count);
/* `mode` is the agent's choice, or "". */
void yk_cable_want(struct yk_cable *cable, const char *mode);
/* Call this before each player starts. The choice reaches it in the environment. */
void yk_cable_prepare(struct yk_cable *cable);
/* Call this several times a second, but not while a player is starting (kms.h). Updates `tv`. */
struct yk_cable_advice yk_cable_turn(struct yk_cable *cable, bool has_player, yk_time now);
/* For a player that could not draw. Returns false while it is too early for the next one. */
bool yk_cable_claim_restart(struct yk_cable *cable, yk_time now);

/* ---- in the player */

/* The values of mpv's options. */
struct yk_cable_target {
    char mode[8], port[24], card[200];
};

/* Returns false if the parent has chosen no port. */
bool yk_cable_read_target(struct yk_cable_target *target);
/* True if the parent has found no TV, so that there is nothing to draw on. */
bool yk_cable_is_unplugged(void);
