/* staff.h - what people do through the API. */
#pragma once

#include "venue.h"

/* One random call of a random account. */
void staff_act(void);
/* Somebody locks screens for a minute. */
void staff_begin_party(void);
/* Leaves the runs and the tuners alone. */
void staff_act_at_party(void);
/* Ends all locks, gives the accounts their rooms back, and switches all screens to the PC. */
void staff_tidy_up(void);
