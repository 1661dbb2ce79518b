/* evening.h - a history in which schedules come due while staff work and things break. Its laws
 * use only the devices, the API, the saved log and the webhook, and none of the server's logic. */
#pragma once

#include <stdint.h>

void evening_run(uint64_t seed);
