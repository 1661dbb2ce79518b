#include "encoder/source.h"

#include <libavdevice/avdevice.h>
#include <libavutil/error.h>
#include <stdio.h>
#include <stdlib.h>

#define TEXT_MAX 512

/* A soft beep of 0.1 s each second. */
#define TEST_SOUND "aevalsrc=0.1*sin(2765*t)*lt(mod(t\\,1)\\,0.1):s=48000"
#define SOUND_FILTERS \
    "aresample=48000:async=1000,aformat=sample_fmts=fltp:channel_layouts=stereo,asetnsamples=1024"

bool yk_source_init(struct yk_source *source, const char *name)
{
    const struct yk_source_kind *kind = yk_source_kind_of(name);

    if (kind == NULL) {
        return false;
    }
    *source =
        (struct yk_source){.name = name, .kind = kind, .path = yk_source_kind_path(kind, name)};
    return true;
}

bool yk_source_refuse(const struct yk_source *source, int error, struct yk_refusal *why)
{
    const char *display = getenv("DISPLAY");
    const char *remedy = "install libavdevice, libavfilter and libavcodec of one version";

    if (source->kind->type == YK_SOURCE_CAPTURE) {
        remedy = "plug the device in, or name another one (ls /dev/video*); the agent's user has "
                 "to be in the group video";
    } else if (source->kind->type == YK_SOURCE_FILE) {
        remedy = "name a film or an image that the agent's user can read";
    } else if (source->kind->type == YK_SOURCE_DESKTOP && display == NULL) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "source \"desktop\": the agent has no DISPLAY; set it, as with "
                         "Environment=DISPLAY=:0 in its service");
    } else if (source->kind->type == YK_SOURCE_DESKTOP && error == AVERROR(EACCES)) {
        /* x11grab: the server rejected GetImage. A refused connection is EIO. */
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "source \"desktop\": X server \"%.40s\" gives no picture of its screen; "
                         "Wayland desktops are not supported, log in to an X11 session",
                         display);
    } else if (source->kind->type == YK_SOURCE_DESKTOP) {
        return yk_refuse(
            why, YK_EXIT_NOT_YET,
            "source \"desktop\": X server \"%.40s\" does not run, or does not let "
            "this user in; in a terminal of that desktop, run: xhost +si:localuser:yoke",
            display);
    }
    return yk_refuse(why, YK_EXIT_NOT_YET, "source \"%.500s\": %s; %s", source->name,
                     av_err2str(error), remedy);
}

/* Many capture cards send HD at full rate as JPEG pictures only. What a card cannot do is refused
 * or changed by its driver, so each try asks for less. */
static struct yk_track *open_capture(struct yk_track_source pictures, int width, int height,
                                     int frame_rate, int *error)
{
    static const char *const formats[] = {"input_format=mjpeg:", "", NULL};
    struct yk_track *track = NULL;
    char options[TEXT_MAX];

    pictures.format = "v4l2";
    pictures.options = options;
    for (size_t i = 0; formats[i] != NULL && track == NULL; i++) {
        snprintf(options, sizeof options, "%svideo_size=%dx%d:framerate=%d", formats[i], width,
                 height, frame_rate);
        track = yk_track_open(&pictures, error);
    }
    pictures.options = "";
    if (track == NULL) {
        track = yk_track_open(&pictures, error);
    }
    return track;
}

static struct yk_track *open_desktop(struct yk_track_source pictures, int frame_rate, int *error)
{
    const char *display = getenv("DISPLAY");
    char options[TEXT_MAX];

    pictures.format = "x11grab";
    pictures.url = display;
    pictures.options = options;
    snprintf(options, sizeof options, "framerate=%d", frame_rate);
    *error = 0;
    return display == NULL ? NULL : yk_track_open(&pictures, error);
}

bool yk_source_open(struct yk_source *source, int width, int height, int frame_rate,
                    struct yk_refusal *why)
{
    char filters[TEXT_MAX], test[TEXT_MAX];
    /* "loop" has a meaning for an image only, which would end at once. */
    struct yk_track_source pictures = {
        .url = source->path, .options = "loop=1", .filters = filters};
    struct yk_track_source sound = {
        .url = source->path, .options = "", .filters = SOUND_FILTERS, .is_sound = true};
    int error, no_sound;

    avdevice_register_all();
    snprintf(filters, sizeof filters,
             "fps=%d,scale=%d:%d:force_original_aspect_ratio=decrease,"
             "pad=%d:%d:(ow-iw)/2:(oh-ih)/2,setsar=1,format=yuv420p",
             frame_rate, width, height, width, height);
    if (source->kind->type == YK_SOURCE_CAPTURE) {
        source->pictures = open_capture(pictures, width, height, frame_rate, &error);
    } else if (source->kind->type == YK_SOURCE_DESKTOP) {
        source->pictures = open_desktop(pictures, frame_rate, &error);
    } else {
        if (source->kind->type == YK_SOURCE_TEST) {
            snprintf(test, sizeof test, "testsrc2=size=%dx%d:rate=%d", width, height, frame_rate);
            pictures.format = sound.format = "lavfi";
            pictures.url = test;
            sound.url = TEST_SOUND;
        }
        source->pictures = yk_track_open(&pictures, &error);
        source->sound = yk_track_open(&sound, &no_sound);
    }
    return source->pictures != NULL || yk_source_refuse(source, error, why);
}
