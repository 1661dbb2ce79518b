/* uptime.h - reads how long a device has been running. The format is not documented. */
#pragma once

#include <jansson.h>
#include <stdint.h>

#define YK_JAP_UPTIME_UNKNOWN UINT32_MAX

/* Returns the seconds in a number, in "71:02:03", or in the forms of uptime(1): "5 min", "3:04" and
 * "up 2 days, 3:04". Anything else, including NULL, is YK_JAP_UPTIME_UNKNOWN. */
uint32_t yk_jap_uptime_read(const json_t *value);
