/* playlist.h - a thread that watches the source's file or folder and keeps the next clip open, so
 * that playback never waits for it. A single file is a playlist of one. */
#pragma once

#include "encoder/file/broker.h"
#include "encoder/file/clip.h"

struct yk_playlist_state {
    bool is_folder, has_playlist;
    bool is_outdated; /* the clip taken last was changed, removed, rejected or is not due */
    bool has_next;    /* yk_playlist_next would return a clip */
    int seconds;      /* for that clip; see yk_clip_set_seconds */
    struct yk_failure failure; /* why nothing can be played, or YK_FAULT_NONE */
    struct yk_failure skipped; /* names the files that are skipped, or YK_FAULT_NONE */
};

struct yk_playlist;

/* The playlist lasts until the process exits. NULL and errno on an error. */
struct yk_playlist *yk_playlist_start(const struct yk_broker *broker,
                                      const struct yk_encoder_settings *settings);
void yk_playlist_state(struct yk_playlist *playlist, struct yk_playlist_state *state);
/* The next clip, which the caller closes. NULL if it is not open yet, or is the same still image. */
struct yk_clip *yk_playlist_next(struct yk_playlist *playlist);
/* Reports that the clip taken last failed during playback. */
void yk_playlist_reject(struct yk_playlist *playlist, const struct yk_failure *failure);
/* Reports that the clip taken last is no longer shown. */
void yk_playlist_stopped(struct yk_playlist *playlist);
