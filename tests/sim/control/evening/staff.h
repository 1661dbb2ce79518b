/* staff.h - what people do through the API. */
#pragma once

#include "venue.h"

/* One random call of a random account. */
void staff_act(void);
/* Ends all locks, gives the accounts their rooms back, and switches all screens to the PC. */
void staff_tidy_up(void);
