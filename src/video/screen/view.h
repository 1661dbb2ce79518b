/* view.h - applies a screen's tile, rotation and captions to libmpv. The tile is a filter of one
 * entry, so it changes with the first frame of a stream (ADR 56). Only yk_view_init waits for mpv. */
#pragma once

#include "media/protocol.h"
#include "screen/captions.h"
#include "screen/geometry.h"
#include "screen/loader.h"

#define YK_FETCH_FILTER "fetch" /* the label of the filter that takes frames from the GPU */

struct yk_view {
    struct mpv_handle *mpv;
    double aspect;               /* width of the window, in its heights; the caller updates it */
    uint16_t rotate;             /* the setting */
    bool has_own_shape;          /* the next entry; the caller sets it */
    bool has_captions;           /* the setting */
    bool cannot_fetch;           /* YK_FETCH_FILTER has failed; the caller sets it */
    struct yk_captions captions; /* of the next or last loaded entry; the caller sets it */

    /* From the user's options for mpv: */
    bool draws_in_software;
    int64_t own_rotation;
    double own_audio_delay;
    bool uses_v4l2;
    bool selects_subtitles;
    char subtitle_language[4];
    char *own_filters;
    char *filters; /* those and ours */

    /* Of the last loaded entry: */
    struct yk_geometry geometry;
    bool fills_window; /* the picture is to be stretched; set this after yk_view_start */
    bool is_stretched;
    char caption_id[16];
    unsigned caption_size;
    yk_time captions_since; /* 0: not shown yet */
};

/* Returns false when there is no memory. */
bool yk_view_init(struct yk_view *view, struct mpv_handle *mpv);
/* Returns the options for an entry that is loaded now. They are valid until the next call of any
 * function here. */
struct yk_entry_options yk_view_start(struct yk_view *view,
                                      const struct yk_screen_selection *selection);
struct yk_caption_goal yk_view_caption_goal(const struct yk_view *view,
                                            const struct yk_screen_selection *selection);
/* Call this repeatedly with the size of the video, while the last loaded entry is shown. */
void yk_view_tend_captions(struct yk_view *view, uint64_t width, uint64_t height, yk_time now);
/* Applies to later entries, and to the current one by the next yk_view_update. */
void yk_view_set_rotation(struct yk_view *view, uint16_t rotate);
/* Call this repeatedly, but only while the last loaded entry is shown. */
void yk_view_update(struct yk_view *view);
/* Seconds by which the last loaded entry plays its audio after the video; not below 0. */
double yk_view_audio_delay(const struct yk_view *view);
