/* cache_server.h - the process that owns a source's cache folder (ADR 87). It has videos prepared,
 * one at a time and each in a sandboxed child, and deletes copies that are outdated or in the way.
 * Like the broker, it is outside the encoder's sandbox, and reads no media. */
#pragma once

#include <limits.h>

#include "encoder/file/copy.h"

/* The encoder sends this when it plays a video live. */
struct yk_cache_request {
    struct yk_copy_key key;
    char label[NAME_MAX + 1];
    uint8_t is_damaged;        /* there is a copy, which is to be deleted */
    struct yk_copy_key unused; /* the copy of a file that no longer plays, or empty */
};

/* The answer, if the video will not be prepared. Only the encoder reads the playlist, so it may
 * repeat a request that lacks room with a copy to delete. */
struct yk_cache_refusal {
    struct yk_cache_request request;
    bool lacks_room;
};

/* Call this before starting threads. `path` is the source's, and `folder` the open cache folder.
 * Returns the socket for requests, or -1. The server exits with its parent. */
int yk_cache_server_start(const char *path, int folder, const struct yk_encoder_settings *settings);
