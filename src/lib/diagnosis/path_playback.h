/* path_playback.h - the last checks of a path: driver, stream, picture, audio and IGMP querier. */
#pragma once

#include "diagnosis/path_walk.h"

/* Requires a known consumer and producer. Returns true when no check failed. */
bool yk_walk_playback(struct yk_walk *walk);
