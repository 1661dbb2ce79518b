/* all_sources.h - what concerns the uploads of all of a box's sources. */
#pragma once

#include "box/content/store.h"

/* Stores the zone with the files of all sources. Their revisions stay. */
void yk_content_set_zone(const struct yk_zone *zone, struct yk_box_reply *reply);
/* Deletes abandoned uploads and unlisted files of all sources. */
void yk_content_sweep_all(void);
/* The bytes that the unfinished uploads of all sources still need. */
json_int_t yk_content_pending_bytes(void);
