/* agent_tv_tuner.h - tunes a source's TV tuner as its `tv_channel` setting says. */
#pragma once

#include "core/node/node.h"
#include "drivers/driver.h"

struct yk_agent_node;

/* Called when the driver is open and node->settings.loaded is read. Does nothing without a tuner,
 * like the other functions. */
void yk_agent_tv_tuner_open(struct yk_agent_node *node);
void yk_agent_tv_tuner_close(struct yk_agent_node *node);
/* Called at the end of every yk_agent_pump. */
void yk_agent_tv_tuner_update(struct yk_agent_node *node, const struct yk_node_view *view);
/* Adds the tuner's part to what the driver has described. */
void yk_agent_tv_tuner_describe(const struct yk_agent_node *node, struct yk_driver_traits *out);
