/* laws.h - holds control to its laws. What is true comes from the wire, the nodes' disks and the
 * answers; control is asked only for which request an intent is. A broken law ends the program. */
#pragma once

#include "unit/control_rig.h"

/* Sets up rooms, accounts and a follower, and watches from now on. */
void laws_begin(void);
/* To be called before control is killed. `lost`: what it learnt within this time may not be on its
 * disk. */
void laws_killed(yk_time lost);
/* After a quiet time: all is answered, and control's state is the truth. */
void laws_end(void);
