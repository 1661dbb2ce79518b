/* change_laws.h - each change of a device needs an open order, which no lock, room or delay forbids. */
#pragma once

#include "venue.h"

void change_laws_begin(void);
/* Judges what has changed since the last call. */
void change_laws_check(void);
/* When the device last changed. */
yk_time change_laws_last(int place);
/* Takes a new device as it is. */
void change_laws_adopt(int place);
