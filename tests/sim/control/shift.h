/* shift.h - a history in which staff take turns to switch, set the volume, lock and undo. */
#pragma once

#include <stdint.h>

void shift_run(uint64_t seed);
