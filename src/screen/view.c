#include "screen/view.h"

#include <math.h>
#include <mpv/client.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "screen/window.h"

#define ASPECT_STEP 0.001 /* a smaller change of the window is not worth new filters */
#define FILTERS_ROOM (sizeof "," + YK_GEOMETRY_FILTERS_MAX)

static bool copy_filters(struct yk_view *view, const char *own)
{
    view->own_filters_size = strlen(own);
    view->filters = malloc(view->own_filters_size + FILTERS_ROOM);
    if (view->filters != NULL) {
        memcpy(view->filters, own, view->own_filters_size + 1);
    }
    return view->filters != NULL;
}

bool yk_view_init(struct yk_view *view, mpv_handle *mpv)
{
    char *filters = mpv_get_property_string(mpv, "vf");
    char *decoders = mpv_get_property_string(mpv, "hwdec");
    bool is_ready;

    *view = (struct yk_view){.mpv = mpv,
                             .aspect = YK_ASPECT_ASSUMED,
                             .draws_in_software = yk_window_draws_in_software(mpv)};
    mpv_get_property(mpv, "video-rotate", MPV_FORMAT_INT64, &view->own_rotation);
    mpv_get_property(mpv, "audio-delay", MPV_FORMAT_DOUBLE, &view->own_audio_delay);
    yk_geometry_decoders(view->tile_decoders, sizeof view->tile_decoders,
                         decoders != NULL ? decoders : "no");
    is_ready = copy_filters(view, filters != NULL ? filters : "");
    mpv_free(filters);
    mpv_free(decoders);
    return is_ready;
}

static uint16_t total_rotation(const struct yk_view *view)
{
    return (uint16_t)((view->own_rotation + view->rotate) % 360);
}

/* In software, a filter turns the video several times faster than "video-rotate" does. */
static void write_filters(struct yk_view *view)
{
    char ours[YK_GEOMETRY_FILTERS_MAX];

    view->geometry.aspect = view->aspect;
    view->geometry.rotate = total_rotation(view);
    view->geometry.transpose = view->draws_in_software ? view->rotate : 0;
    yk_geometry_filters(ours, &view->geometry);
    snprintf(view->filters + view->own_filters_size, FILTERS_ROOM, "%s%s",
             view->own_filters_size > 0 && ours[0] != '\0' ? "," : "", ours);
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
    view->is_stretched = false;
    write_filters(view);
    return (struct yk_entry_options){
        .filters = view->filters,
        .decoders = is_tile ? view->tile_decoders : NULL,
        .audio_delay = overrides_audio_delay(view) ? YK_AUDIO_DELAY : NULL,
        .subtitles = is_tile ? "no" : NULL, /* every tile would show them whole */
    };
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
    if (is_tile && !view->is_stretched) {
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
