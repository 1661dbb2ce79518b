/* loader.h - tells libmpv what to show, and at what pace. Nothing here waits for mpv. */
#pragma once

#include "screen/servo.h"

struct mpv_handle;

#define YK_REPLY_OTHER 1 /* the user data of the reply to a command that loads nothing */

/* Values of mpv's options for one stream; NULL: as configured. */
struct yk_entry_options {
    const char *filters, *decoders, *audio_delay, *subtitles;
    bool has_608_track; /* adds a subtitle track for the CEA-608 captions in the video */
};

/* Both return true when a command was sent. Its reply has the user data 0. */
bool yk_loader_image(struct mpv_handle *mpv, const char *url, const char *filters);
bool yk_loader_stream(struct mpv_handle *mpv, const char *url, bool has_whole_frames,
                      struct yk_pace pace, struct yk_entry_options entry);
/* Draws ASS events over the picture; NULL removes them. */
void yk_loader_overlay(struct mpv_handle *mpv, const char *events);
void yk_loader_set(struct mpv_handle *mpv, const char *property, const char *value);
/* Changes the pace of a loaded stream from `current`, which is updated. */
void yk_loader_set_pace(struct mpv_handle *mpv, struct yk_pace *current, struct yk_pace pace);
/* Sets whether late frames are decoded but not drawn. Each stream starts without that. */
void yk_loader_set_dropping(struct mpv_handle *mpv, bool is_dropping);
