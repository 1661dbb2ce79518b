/* cache.h - the encoder's side of the cache of prepared videos (ADR 87). It may only read the cache
 * folder, and asks cache_server.h for all else. Without a cache, each video is encoded live. */
#pragma once

#include "encoder/file/clip.h"
#include "encoder/file/copy.h"
#include "encoder/file/listing.h"

/* Call this once, before entering the sandbox. Returns the folder to allow there, or NULL. */
const char *yk_cache_start(const char *path, const struct yk_encoder_settings *settings);
/* A stand-in for the file (see yk_clip_stand_in) if its copy makes it unnecessary to decode it.
 * Otherwise NULL, and `fd` remains the caller's. For any thread. */
struct yk_clip *yk_cache_stand_in(int fd, const char *path);
/* Call this regularly. For a video that lacks room, it gives up copies that `listing` does not need. */
void yk_cache_read_refusals(const struct yk_listing *listing);

/* ---- for the thread that plays */

/* The copy of a clip that begins. If there is none, one is requested. */
struct yk_copy *yk_cache_open(struct yk_clip *clip);
/* Has the clip's copy replaced. */
void yk_cache_discard(struct yk_clip *clip);
/* False if the video that plays live is going to stay without a copy. */
bool yk_cache_expects_copy(void);
