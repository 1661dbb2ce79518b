#include "screen/view.h"

#include <math.h>
#include <mpv/client.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "media/language.h"
#include "screen/window.h"

#define ASPECT_STEP 0.001 /* a smaller change of the window is not worth new filters */
#define CAPTION_FILTER "sub"
#define CAPTION_DECODER_LIFE (3600 * YK_SECOND)
/* Our other filters need frames in main memory. A copying decoder would hold two frames back. */
#define FETCH "@" YK_FETCH_FILTER ":format=yuv420p"
#define FILTERS_ROOM (sizeof FETCH ",," CAPTION_FILTER "," + YK_GEOMETRY_FILTERS_MAX)

static void read_subtitle_options(struct yk_view *view)
{
    char *languages = mpv_get_property_string(view->mpv, "slang");
    int64_t id;

    view->selects_subtitles =
        mpv_get_property(view->mpv, "options/sid", MPV_FORMAT_INT64, &id) >= 0;
    if (languages != NULL) {
        view->selects_subtitles |= languages[0] != '\0';
        languages[strcspn(languages, ",-")] = '\0';
        (void)yk_language_parse(view->subtitle_language, languages);
        mpv_free(languages);
    }
}

bool yk_view_init(struct yk_view *view, mpv_handle *mpv)
{
    char *decoders = mpv_get_property_string(mpv, "hwdec");

    *view = (struct yk_view){.mpv = mpv,
                             .aspect = YK_ASPECT_ASSUMED,
                             .draws_in_software = yk_window_draws_in_software(mpv),
                             .uses_v4l2 = decoders != NULL && strstr(decoders, "v4l2m2m") != NULL,
                             .own_filters = mpv_get_property_string(mpv, "vf")};
    mpv_get_property(mpv, "video-rotate", MPV_FORMAT_INT64, &view->own_rotation);
    mpv_get_property(mpv, "audio-delay", MPV_FORMAT_DOUBLE, &view->own_audio_delay);
    read_subtitle_options(view);
    mpv_free(decoders);
    view->filters =
        view->own_filters != NULL ? malloc(strlen(view->own_filters) + FILTERS_ROOM) : NULL;
    return view->filters != NULL;
}

static uint16_t total_rotation(const struct yk_view *view)
{
    return (uint16_t)((view->own_rotation + view->rotate) % 360);
}

/* In software, a filter turns the video several times faster than "video-rotate" does. */
static void write_filters(struct yk_view *view)
{
    char ours[YK_GEOMETRY_FILTERS_MAX];
    size_t capacity = strlen(view->own_filters) + FILTERS_ROOM;

    view->geometry.aspect = view->aspect;
    view->geometry.rotate = total_rotation(view);
    view->geometry.transpose = view->draws_in_software ? view->rotate : 0;
    yk_geometry_filters(ours, &view->geometry);
    strcpy(view->filters,
           yk_tile_is_set(view->geometry.tile) || view->captions.is_in_picture ? FETCH : "");
    if (view->own_filters[0] != '\0') {
        yk_append(view->filters, capacity, ",", "%s", view->own_filters);
    }
    if (view->captions.is_in_picture) {
        yk_append(view->filters, capacity, ",", CAPTION_FILTER);
    }
    if (ours[0] != '\0') {
        yk_append(view->filters, capacity, ",", "%s", ours);
    }
}

/* A negative delay would hold this screen's video back, behind the rest of the wall. */
static bool overrides_audio_delay(const struct yk_view *view)
{
    return yk_tile_is_set(view->geometry.tile) && view->own_audio_delay < 0;
}

struct yk_entry_options yk_view_start(struct yk_view *view,
                                      const struct yk_screen_selection *selection)
{
    bool is_tile = yk_tile_is_set(selection->tile);

    view->geometry = (struct yk_geometry){.tile = selection->tile,
                                          .bezel = selection->bezel,
                                          .keeps_shape = is_tile && view->has_own_shape};
    view->fills_window = is_tile;
    view->is_stretched = false;
    view->caption_size = YK_CAPTION_FONT_SIZE;
    view->captions_since = 0;
    snprintf(view->caption_id, sizeof view->caption_id, "%u", view->captions.id);
    write_filters(view);
    return (struct yk_entry_options){
        .filters = view->filters,
        .decoders = view->captions.needs_software_decoding ||
                            (view->cannot_fetch && (is_tile || view->captions.is_in_picture))
                        ? "no"
                        : NULL,
        .audio_delay = overrides_audio_delay(view) ? YK_AUDIO_DELAY : NULL,
        /* Every tile would show the user's own choice whole. */
        .subtitles = view->captions.id != 0                ? view->caption_id
                     : view->selects_subtitles && !is_tile ? NULL
                                                           : "no",
        .has_608_track = yk_captions_are_608(&view->captions),
    };
}

struct yk_caption_goal yk_view_caption_goal(const struct yk_view *view,
                                            const struct yk_screen_selection *selection)
{
    struct yk_caption_goal goal = {.is_on = view->has_captions,
                                   .is_transformed =
                                       yk_tile_is_set(selection->tile) || total_rotation(view) != 0,
                                   .uses_v4l2 = view->uses_v4l2};

    memcpy(goal.language, view->subtitle_language, sizeof goal.language);
    return goal;
}

void yk_view_tend_captions(struct yk_view *view, uint64_t width, uint64_t height, yk_time now)
{
    unsigned size = yk_captions_font_size(width, height);
    char text[16];

    if (!yk_captions_are_608(&view->captions)) {
        return;
    }
    if (width > 0 && height > 0 && size != view->caption_size) {
        view->caption_size = size;
        snprintf(text, sizeof text, "%u", size);
        yk_loader_set(view->mpv, "file-local-options/sub-font-size", text);
    }
    /* mpv 0.40 keeps every caption until the track is deselected. */
    if (view->captions_since == 0) {
        view->captions_since = now;
    } else if (now - view->captions_since >= CAPTION_DECODER_LIFE) {
        view->captions_since = now;
        yk_loader_set(view->mpv, "sid", "no");
        yk_loader_set(view->mpv, "sid", view->caption_id);
    }
}

void yk_view_set_rotation(struct yk_view *view, uint16_t rotate)
{
    bool has_changed = rotate != view->rotate;

    view->rotate = rotate;
    if (has_changed && !view->draws_in_software) {
        mpv_set_property_async(view->mpv, 0, "video-rotate", MPV_FORMAT_INT64,
                               &(int64_t){total_rotation(view)});
    }
}

void yk_view_update(struct yk_view *view)
{
    bool is_tile = yk_tile_is_set(view->geometry.tile);
    bool is_turned = view->geometry.rotate != total_rotation(view);
    bool is_reshaped =
        view->geometry.keeps_shape && fabs(view->geometry.aspect / view->aspect - 1) > ASPECT_STEP;

    if (is_reshaped || (is_turned && (is_tile || view->draws_in_software))) {
        write_filters(view);
        yk_loader_set(view->mpv, "file-local-options/vf", view->filters);
    }
    /* mpv rounds the tile's aspect ratio to its pixels, which leaves thin black bars. As an option
     * of the load command, this would stretch the previous stream's last frame. */
    if (view->fills_window && !view->is_stretched) {
        view->is_stretched = true;
        yk_loader_set(view->mpv, "file-local-options/keepaspect", "no");
    }
}

double yk_view_audio_delay(const struct yk_view *view)
{
    return overrides_audio_delay(view) ? strtod(YK_AUDIO_DELAY, NULL)
           : view->own_audio_delay > 0 ? view->own_audio_delay
                                       : 0;
}
