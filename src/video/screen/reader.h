/* reader.h - the URL scheme by which mpv reads a feed. Its callbacks run in mpv's threads and must
 * not call libmpv. */
#pragma once

#include "screen/feed.h"

#define YK_READER_URL "yoke://" /* followed by the number of a stream */

struct mpv_handle;

/* There is one feed per process. Returns false when out of memory. */
bool yk_reader_register(struct mpv_handle *mpv, struct yk_feed *feed);
