/* mishaps.h - what goes wrong with the server, the network and the devices, and its repair. */
#pragma once

#include <stdbool.h>

/* Starts the server. */
void mishaps_begin(void);
/* One random mishap. */
void mishaps_strike(void);
void mishaps_crash(void);
/* Does the repairs that are due. Returns true when none is left. */
bool mishaps_repair(void);
