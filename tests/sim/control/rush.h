/* rush.h - a history in which many panels race, with lost frames, foreign switches, restarts, a disk
 * that fails and a clock that steps. One in 16 has a screen off for a day, every second one has open
 * pages, and every third a TV tuner. */
#pragma once

#include <stdint.h>

void rush_run(uint64_t seed);
