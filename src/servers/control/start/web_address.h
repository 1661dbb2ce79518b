/* web_address.h - chooses the address at which `yoke control --start` serves the web UI. */
#pragma once

#include "control/configuration.h"

/* Writes the address in force after the start: that of control.json, else `given` (the value of
 * --listen, or NULL), else the saved one while this host has it, else the site's interface's. */
bool yk_web_address_choose(struct yk_endpoint *chosen, const struct yk_control_config *config,
                           const char *given, struct yk_refusal *why);
/* Refuses an address that the server could not listen on. `has_port`: it is using that port now. */
bool yk_web_address_check(const struct yk_endpoint *chosen, const struct yk_control_config *config,
                          bool has_port, struct yk_refusal *why);
/* Saves it as the default of http.listen. */
bool yk_web_address_save(const struct yk_endpoint *chosen, struct yk_refusal *why);
