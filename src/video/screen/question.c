#include "screen/question.h"

#include <mpv/client.h>
#include <string.h>

static const struct {
    const char *name;
    mpv_format format;
} questions[] = {
    [ASK_CODEC] = {"video-format", MPV_FORMAT_STRING},
    [ASK_WIDTH] = {"video-params/w", MPV_FORMAT_DOUBLE},
    [ASK_HEIGHT] = {"video-params/h", MPV_FORMAT_DOUBLE},
    [ASK_INTERLACED] = {"video-frame-info/interlaced", MPV_FORMAT_STRING},
    [ASK_AUDIO_TRACK] = {"current-tracks/audio/id", MPV_FORMAT_STRING},
    [ASK_SAMPLE_RATE] = {"audio-params/samplerate", MPV_FORMAT_DOUBLE},
    [ASK_AUDIO_POSITION] = {"audio-pts", MPV_FORMAT_DOUBLE},
    [ASK_OUTPUT] = {"current-vo", MPV_FORMAT_STRING},
    [ASK_DECODER] = {"hwdec-current", MPV_FORMAT_STRING},
    [ASK_SOUND] = {"current-ao", MPV_FORMAT_STRING},
    [ASK_SOUND_DEVICE] = {"audio-device", MPV_FORMAT_STRING},
    [ASK_ASPECT] = {"osd-dimensions/aspect", MPV_FORMAT_DOUBLE},
    [ASK_DROPPED] = {"frame-drop-count", MPV_FORMAT_DOUBLE},
    [ASK_DECODED_RATE] = {"estimated-vf-fps", MPV_FORMAT_DOUBLE},
    [ASK_DISPLAY_RATE] = {"display-fps", MPV_FORMAT_DOUBLE},
    [ASK_DEMUXER] = {"demuxer-cache-state", MPV_FORMAT_NODE},
    [ASK_POSITION] = {"time-pos", MPV_FORMAT_DOUBLE},
    [ASK_ARRIVED] = {"demuxer-cache-time", MPV_FORMAT_DOUBLE},
    [ASK_DISPLAYS] = {"display-names", MPV_FORMAT_STRING},
};

void yk_question_ask(mpv_handle *mpv, enum yk_question question)
{
    mpv_get_property_async(mpv, question, questions[question].name, questions[question].format);
}

void yk_question_observe(mpv_handle *mpv, enum yk_question question)
{
    mpv_observe_property(mpv, question, questions[question].name, questions[question].format);
}

bool yk_question_is_text(enum yk_question question)
{
    return questions[question].format == MPV_FORMAT_STRING;
}

bool yk_question_is_demuxer_empty(const mpv_node *answer)
{
    for (int i = 0; answer->format == MPV_FORMAT_NODE_MAP && i < answer->u.list->num; i++) {
        if (strcmp(answer->u.list->keys[i], "fw-bytes") == 0) {
            return answer->u.list->values[i].u.int64 == 0;
        }
    }
    return false;
}
