/* settings.h - what the shell and the tools do for settings. Runs with an odd seed have none, like
 * a site that does not use them. */
#pragma once

#include "core/node/node.h"
#include "sim/dice.h"

struct world;
struct agent;

/* One agent's settings file and traits. */
struct sim_settings {
    struct yk_traits traits;
    struct yk_settings durable; /* remains after a power cut */
    struct yk_settings seen;    /* remains when only the process ends */
    struct yk_settings asked;   /* of the running save */
    bool is_saving, has_ended, is_ok, traits_wait;
    struct dice dice;
};

/* Chooses the agent's traits; some agents stay without, like older releases. */
void settings_init(const struct world *world, struct agent *agent);
/* Performs YK_EFFECT_SAVE_SETTINGS. */
void settings_save(struct world *world, struct agent *agent, struct yk_slice text);
/* Ends the save that the agent began in its life number `life`. */
void settings_saved(struct world *world, struct agent *agent, uint64_t life);
/* The process or the power ends. Sometimes a power cut destroys the file. */
void settings_interrupt(struct agent *agent, bool power_cut);
/* True when an input waits; it is then in `input`. */
bool settings_next_input(struct agent *agent, struct yk_input *input);
/* The tile that a tool sends with an intent of this version; zeroed for an ordinary switch. */
struct yk_tile settings_tile_of(const struct yk_version *version);
/* Draws the settings that a tool on `host` sends to `target` with `version`. False: it sends none. */
bool settings_draw(const struct world *world, struct dice *dice, const struct agent *host,
                   const struct agent *target, const struct yk_version *version,
                   struct yk_settings *settings);
