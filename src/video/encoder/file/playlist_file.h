/* playlist_file.h - reads a folder's .playlist.json (docs/reference/inputs.md). */
#pragma once

#include "encoder/file/listing.h"

/* Call this once, before there are threads. */
void yk_playlist_file_init(void);
/* Fills an empty listing, or its `damage`. False if the folder has no such file. */
bool yk_playlist_file_read(struct yk_listing *listing, const struct yk_broker *broker);
