/* colours.h - gives each source a permanent colour and position, so that adding or removing one
 * does not change how the others look. */
#pragma once

#include "control/core/access/call.h"

bool yk_lacks_colour(const struct yk_device *device);
/* Gives the sources that have no colour the lowest free ones, in display order, and a common
 * `arrival` that sorts them after all earlier sources. */
void yk_give_colours(struct yk_call *call);
