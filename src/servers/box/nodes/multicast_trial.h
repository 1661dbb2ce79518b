/* multicast_trial.h - asks this host's preview service for a picture of a multicast stream. */
#pragma once

#include <jansson.h>

#include "media/multicast.h"

/* Returns the result of `try`. */
json_t *yk_box_multicast_try(const struct yk_igmp_media *media);
