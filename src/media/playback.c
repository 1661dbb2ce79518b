#include "media/playback.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static const char *const names[YK_PLAYBACK_STATE_END] = {
    [YK_PLAYBACK_UNKNOWN] = "",      [YK_PLAYBACK_ON] = "on",
    [YK_PLAYBACK_OFF] = "off",       [YK_PLAYBACK_NO_DEVICE] = "no-device",
    [YK_PLAYBACK_DENIED] = "denied", [YK_PLAYBACK_BUSY] = "busy",
    [YK_PLAYBACK_FAILED] = "failed",
};

/* Other hosts, which may run another release, recognize the summaries: do not reword them. */
static const struct yk_playback_problem sound_problems[YK_PLAYBACK_STATE_END] = {
    [YK_PLAYBACK_NO_DEVICE] =
        {"no sound (no sound card)",
         "connect a sound card and restart yoke screen, or disable sound with --mpv audio=no"},
    [YK_PLAYBACK_DENIED] = {"no sound (permission denied)",
                            "add the player's user to the group audio and restart yoke screen"},
    [YK_PLAYBACK_BUSY] = {"no sound (device busy)",
                          "stop the program that holds the sound card (fuser -v /dev/snd/*) and "
                          "restart yoke screen"},
    [YK_PLAYBACK_FAILED] = {"no sound (cannot open device)",
                            "choose a sound card from \"aplay -L\" with --mpv "
                            "audio-device=alsa/NAME; the player cannot use PipeWire or PulseAudio"},
};

static const struct yk_playback_problem decoding_problems[YK_PLAYBACK_STATE_END] = {
    [YK_PLAYBACK_NO_DEVICE] = {"no hardware decoding (no device)",
                               "load the driver of the GPU or video decoder and restart yoke "
                               "screen, or accept software decoding with --mpv hwdec=no"},
    [YK_PLAYBACK_DENIED] =
        {"no hardware decoding (permission denied)",
         "add the player's user to the groups video and render and restart yoke screen"},
    [YK_PLAYBACK_FAILED] = {"no hardware decoding (no driver for this format)",
                            "install the GPU's video driver (va-driver-all) or send a format that "
                            "it supports, or accept software decoding with --mpv hwdec=no"},
};

const char *yk_playback_name(enum yk_playback_state state)
{
    assert(state < YK_PLAYBACK_STATE_END);
    return names[state];
}

enum yk_playback_state yk_playback_parse(const char *name)
{
    for (enum yk_playback_state state = YK_PLAYBACK_ON; state < YK_PLAYBACK_STATE_END; state++) {
        if (strcmp(name, names[state]) == 0) {
            return state;
        }
    }
    return YK_PLAYBACK_UNKNOWN;
}

const struct yk_playback_problem *yk_playback_problem(enum yk_playback_feature feature,
                                                      enum yk_playback_state state)
{
    const struct yk_playback_problem *problems =
        feature == YK_PLAYBACK_SOUND ? sound_problems : decoding_problems;

    assert(feature < YK_PLAYBACK_FEATURE_END && state < YK_PLAYBACK_STATE_END);
    return problems[state].summary != NULL ? &problems[state] : NULL;
}

enum yk_playback_state yk_playback_find(enum yk_playback_feature feature, const char *detail)
{
    for (enum yk_playback_state state = YK_PLAYBACK_ON; state < YK_PLAYBACK_STATE_END; state++) {
        const struct yk_playback_problem *problem = yk_playback_problem(feature, state);

        if (problem != NULL && strstr(detail, problem->summary) != NULL) {
            return state;
        }
    }
    return YK_PLAYBACK_UNKNOWN;
}

bool yk_playback_describe(char out[YK_PLAYBACK_TEXT_MAX], enum yk_playback_feature feature,
                          enum yk_playback_state state)
{
    const struct yk_playback_problem *problem = yk_playback_problem(feature, state);

    out[0] = '\0';
    if (problem != NULL) {
        snprintf(out, YK_PLAYBACK_TEXT_MAX, "%s; %s", problem->summary, problem->remedy);
    }
    return problem != NULL;
}
