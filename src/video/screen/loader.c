#include "screen/loader.h"

#include <assert.h>
#include <math.h>
#include <mpv/client.h>
#include <stdio.h>

#define OPTIONS_MAX 16    /* of one entry */
#define SPEED_STEP 0.0002 /* a smaller change is not worth waking mpv */

/* A parser would hold each frame back until the next one arrives. Without it, libavformat must not
 * split large frames, which it does at 200 KiB by default. */
#define WITHOUT_PARSER "fflags=+nobuffer+noparse+nofillin,max_packet_size=4000000"

/* libmpv only reads them, but its types lack const. */
#define GIVEN(text) ((char *)(uintptr_t)(text))
#define TEXT_NODE(text) {.u.string = GIVEN(text), .format = MPV_FORMAT_STRING}

static const char *yes_or_no(bool is_true)
{
    return is_true ? "yes" : "no";
}

struct option {
    const char *name, *value; /* value NULL: not set */
};

/* The arguments are named, because their order depends on the version of mpv. mpv restores the
 * options when the entry ends, even if they were changed meanwhile. */
static bool load(mpv_handle *mpv, const char *url, const struct option *options, size_t count)
{
    char *keys[OPTIONS_MAX];
    mpv_node values[OPTIONS_MAX];
    mpv_node_list given = {.values = values, .keys = keys};
    mpv_node arguments[] = {
        TEXT_NODE("loadfile"), TEXT_NODE(url), {.u.list = &given, .format = MPV_FORMAT_NODE_MAP}};
    mpv_node_list all = {.num = 3,
                         .values = arguments,
                         .keys = (char *[]){GIVEN("name"), GIVEN("url"), GIVEN("options")}};
    mpv_node command = {.u.list = &all, .format = MPV_FORMAT_NODE_MAP};

    assert(count <= OPTIONS_MAX);
    for (size_t i = 0; i < count; i++) {
        if (options[i].value != NULL) {
            keys[given.num] = GIVEN(options[i].name);
            values[given.num++] = (mpv_node)TEXT_NODE(options[i].value);
        }
    }
    return mpv_command_node_async(mpv, 0, &command) >= 0;
}

bool yk_loader_image(mpv_handle *mpv, const char *url, const char *filters)
{
    return load(mpv, url, &(struct option){"vf", filters}, 1);
}

/* Unless the demuxer is named, mpv 0.40 waits for 8 KiB to probe. */
bool yk_loader_stream(mpv_handle *mpv, const char *url, bool has_whole_frames, struct yk_pace pace,
                      struct yk_entry_options entry)
{
    char speed[32];
    const struct option options[] = {
        {"demuxer", "lavf"},
        {"demuxer-lavf-format", "mpegts"},
        {"demuxer-lavf-probe-info", "nostreams"},
        {"demuxer-lavf-o-add", has_whole_frames ? WITHOUT_PARSER : NULL},
        {"speed", speed},
        {"pause", yes_or_no(pace.is_paused)},
        {"mute", yes_or_no(pace.is_muted)},
        {"framedrop", "no"},
        {"video-latency-hacks", "yes"},
        {"vf", entry.filters},
        {"hwdec", entry.decoders},
        {"audio-delay", entry.audio_delay},
        {"sid", entry.subtitles},
        {"sub-create-cc-track", entry.has_608_track ? "yes" : NULL},
    };

    snprintf(speed, sizeof speed, "%f", pace.speed);
    return load(mpv, url, options, sizeof options / sizeof *options);
}

void yk_loader_overlay(mpv_handle *mpv, const char *events)
{
    mpv_node values[] = {TEXT_NODE("osd-overlay"),
                         {.u.int64 = 1, .format = MPV_FORMAT_INT64},
                         TEXT_NODE(events != NULL ? "ass-events" : "none"),
                         TEXT_NODE(events != NULL ? events : "")};
    mpv_node_list all = {
        .num = 4,
        .values = values,
        .keys = (char *[]){GIVEN("name"), GIVEN("id"), GIVEN("format"), GIVEN("data")}};
    mpv_node command = {.u.list = &all, .format = MPV_FORMAT_NODE_MAP};

    mpv_command_node_async(mpv, YK_REPLY_OTHER, &command);
}

void yk_loader_set(mpv_handle *mpv, const char *property, const char *value)
{
    mpv_set_property_async(mpv, 0, property, MPV_FORMAT_STRING, &value);
}

void yk_loader_set_pace(mpv_handle *mpv, struct yk_pace *current, struct yk_pace pace)
{
    if (pace.is_muted != current->is_muted) {
        yk_loader_set(mpv, "mute", yes_or_no(pace.is_muted));
    }
    if (fabs(pace.speed - current->speed) < SPEED_STEP) {
        pace.speed = current->speed;
    } else {
        mpv_set_property_async(mpv, 0, "speed", MPV_FORMAT_DOUBLE, &pace.speed);
    }
    if (pace.is_paused != current->is_paused) {
        yk_loader_set(mpv, "pause", yes_or_no(pace.is_paused));
    }
    *current = pace;
}

/* Without the hacks, mpv decodes one frame ahead, and so knows when the frame before it ends. */
void yk_loader_set_dropping(mpv_handle *mpv, bool is_dropping)
{
    yk_loader_set(mpv, "framedrop", is_dropping ? "vo" : "no");
    yk_loader_set(mpv, "video-latency-hacks", yes_or_no(!is_dropping));
}
