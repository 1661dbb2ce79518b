/* gadget_config.h - creates and removes a node's USB gadget in configfs. */
#pragma once

#include "drivers/input/gadget_report.h"
#include "drivers/input/output.h"

struct yk_gadget_config {
    char folder[64 + YK_ID_MAX];
    char controller[YK_INPUT_CONTROLLER_MAX];
    char suspended[64 + YK_INPUT_CONTROLLER_MAX]; /* the path of that attribute */
};

enum yk_gadget_bus {
    YK_GADGET_AWAKE, /* or unplugged */
    YK_GADGET_SUSPENDED,
    YK_GADGET_UNBOUND /* the gadget has lost its controller */
};

/* False and `why` when the host has no controller, or no support for gadgets. */
bool yk_gadget_survey(const struct yk_input_output_settings *settings, struct yk_refusal *why);
/* Replaces any gadget that a killed agent has left, connects it, and opens its devices. After a
 * failure too, the caller closes those that are open, and then calls yk_gadget_remove. */
bool yk_gadget_create(struct yk_gadget_config *config, const char *node_id, const char *controller,
                      int fds[YK_OUTPUT_DEVICES], struct yk_refusal *why);
/* Does nothing for a zeroed `config`. */
void yk_gadget_remove(const struct yk_gadget_config *config);
enum yk_gadget_bus yk_gadget_bus(const struct yk_gadget_config *config);
