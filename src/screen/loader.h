/* loader.h - tells libmpv what to play, and at what pace. Nothing here waits for mpv. */
#pragma once

#include "screen/servo.h"

struct mpv_handle;

/* libmpv only reads them, but its types lack const. */
#define GIVEN(text) ((char *)(uintptr_t)(text))
#define TEXT_NODE(text)                                      \
    {                                                        \
        .u.string = GIVEN(text), .format = MPV_FORMAT_STRING \
    }

/* Both return true when a command was sent. Its reply has the user data 0. */
bool yk_loader_image(struct mpv_handle *mpv, const char *url);
bool yk_loader_stream(struct mpv_handle *mpv, const char *url, bool has_whole_frames,
                      struct yk_pace pace);
/* Changes the pace of a loaded stream from `current`, which is updated. */
void yk_loader_set_pace(struct mpv_handle *mpv, struct yk_pace *current, struct yk_pace pace);
