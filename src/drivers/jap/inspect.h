/* inspect.h - checks a device before it is used (agent --check --device). */
#pragma once

#include "drivers/driver.h"
#include "drivers/jap/answer.h"
#include "drivers/jap/settings.h"

/* Queries the device's model, firmware, mode and channel, with one request each. `announced` is
 * the channel that a producer announces, or -1. False and `why` when the device does not answer
 * or is not the node's. */
bool yk_jap_inspect(const struct yk_jap_settings *settings, const struct yk_driver_facts *site,
                    int announced, void (*fact)(const char *line), void (*warn)(const char *line),
                    struct yk_refusal *why);
