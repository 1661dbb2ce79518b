#include "shell/agent_display.h"

#include "shell/agent_internal.h"

void yk_agent_display_open(struct yk_agent_node *node)
{
    node->display.power = node->settings.loaded.power;
}

void yk_agent_display_close(struct yk_agent_node *node)
{
    node->display.power = YK_POWER_UNSET;
}

void yk_agent_display_update(struct yk_agent_node *node, const struct yk_node_view *view)
{
    node->display.power = view->settings->power;
}

void yk_agent_display_adjust(const struct yk_agent_node *node, struct yk_presentation *output)
{
    output->is_blank = node->display.power == YK_POWER_OFF;
    output->is_muted = output->is_muted || output->is_blank;
}

void yk_agent_display_describe(const struct yk_agent_node *node, struct yk_driver_traits *out)
{
    if (node->display.power != YK_POWER_UNSET && out->traits.display == YK_DISPLAY_NONE) {
        out->traits.display = YK_DISPLAY_UNKNOWN;
    }
}
