/* agent_settings.h - loads and saves a node's settings, applies them to its driver and display,
 * and collects the traits that the node announces. */
#pragma once

#include "base/file.h"
#include "base/saver.h"
#include "core/node/node.h"
#include "core/node/tile_in_force.h"
#include "drivers/driver.h"
#include "shell/held_frame.h"

struct yk_agent_node;

struct yk_agent_settings {
    void (*wake)(struct yk_agent_node *node); /* yk_agent_pump; call it only from the loop */
    struct yk_settings loaded;                /* at startup */
    struct yk_saver saver;
    char save_failure[YK_CAUSE_MAX]; /* why the last save failed; "" when it succeeded */
    bool has_saved, saved_ok;        /* the end of a save, which the core has not been given yet */
    bool has_traits;                 /* likewise for `traits` */
    struct yk_driver_traits traits;
    struct yk_presentation output; /* as the driver has it */
    struct yk_message message;     /* likewise, if `has_message` */
    yk_time message_until;
    bool has_message;
    struct yk_tile_in_force wall;
    size_t fallback_size;
    uint8_t fallback[YK_FRAME_MAX]; /* the media that the driver stands by for */
    bool is_off_hours;              /* the paired source, as the driver was told */
    struct yk_held_frame frame;
};

/* Loads the settings and gives the driver its output. Call when the driver is open. */
void yk_agent_settings_open(struct yk_agent_node *node, void (*wake)(struct yk_agent_node *node));
/* Performs YK_EFFECT_SAVE_SETTINGS. */
void yk_agent_settings_save(struct yk_agent_node *node, struct yk_slice text);
/* True when an input waits for the core; it is then in `input`. */
bool yk_agent_settings_next_input(struct yk_agent_node *node, struct yk_input *input);
/* Applies the settings in effect. True when that has left an input for the core. */
bool yk_agent_settings_apply(struct yk_agent_node *node);
