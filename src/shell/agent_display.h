/* agent_display.h - switches a screen's display as its `power` setting says. */
#pragma once

#include "core/node/node.h"
#include "display/tv_watch.h"
#include "drivers/driver.h"

struct yk_agent_node;
struct yk_display_control;

struct yk_agent_display {
    json_t *config;                     /* the "display" member in effect; NULL: none */
    struct yk_display_control *control; /* NULL until `power` is set for the first time */
    bool is_open, is_paired;
    struct yk_tv_watch watch;
    yk_faults faults;       /* as the watch has last found them */
    yk_setting_set unsaved; /* received, and in effect once they are saved */
};

/* Called when the driver is open and node->settings.loaded is read. */
void yk_agent_display_open(struct yk_agent_node *node);
/* Safe if yk_agent_display_open was never called. */
void yk_agent_display_close(struct yk_agent_node *node);
/* Adopts the "display" member of a reloaded, valid configuration. Switches nothing. */
void yk_agent_display_reload(struct yk_agent_node *node, const json_t *document);
/* Called at the end of every yk_agent_pump, followed by the three functions below. */
void yk_agent_display_update(struct yk_agent_node *node, const struct yk_node_view *view);
/* Mutes and blanks the output as the power setting requires. */
void yk_agent_display_adjust(const struct yk_agent_node *node, struct yk_presentation *output);
/* Takes note of what the driver has described: its TV, failed commands, its device's uptime. */
void yk_agent_display_observe(struct yk_agent_node *node, const struct yk_driver_traits *driver);
/* Adds the display's part to what the driver has described. */
void yk_agent_display_describe(const struct yk_agent_node *node, struct yk_driver_traits *out);
