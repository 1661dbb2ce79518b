/* config_media.h - checks the media in a producer's configuration and encodes them as canonical
 * JSON. */
#pragma once

#include "config/config.h"

/* Checks `media`, the configuration's member (NULL when absent), and stores it in `config`,
 * whose role and driver are already set. Refuses, with the path of the wrong value: any media on
 * a consumer, a value that is neither object nor null, a number that is not an integer, more
 * nesting or more bytes than fit a frame, and media that the driver cannot serve. */
bool yk_config_set_media(struct yk_config *config, json_t *media, struct yk_refusal *why);
