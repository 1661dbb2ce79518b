#include "encoder/subtitle_tracks.h"

#include <stdio.h>
#include <string.h>

#define TELETEXT_SUBTITLES 2 /* types of page: ETSI EN 300 468, 6.2.43 */
#define TELETEXT_HARD_OF_HEARING 5
#define TX3G_ALL_FORCED 0x80 /* in the first byte of the display flags */

bool yk_dvb_tracks_are_same(const struct yk_dvb_tracks *a, const struct yk_dvb_tracks *b)
{
    return a->count == b->count && memcmp(a->tracks, b->tracks, sizeof a->tracks) == 0;
}

static bool contains(const AVProgram *program, const AVStream *stream)
{
    for (unsigned i = 0; i < program->nb_stream_indexes; i++) {
        if (program->stream_index[i] == (unsigned)stream->index) {
            return true;
        }
    }
    return false;
}

static bool has_subtitle_pages(const AVCodecParameters *teletext)
{
    for (int i = 0; i < teletext->extradata_size; i += 2) {
        int type = teletext->extradata[i] >> 3;

        if (type == TELETEXT_SUBTITLES || type == TELETEXT_HARD_OF_HEARING) {
            return true;
        }
    }
    return false;
}

bool yk_is_subtitle_track(const AVFormatContext *input, const AVStream *video,
                          const AVStream *stream)
{
    const AVCodecParameters *codec = stream->codecpar;

    if (codec->codec_type != AVMEDIA_TYPE_SUBTITLE ||
        (codec->codec_id == AV_CODEC_ID_DVB_TELETEXT && !has_subtitle_pages(codec))) {
        return false;
    }
    for (unsigned i = 0; i < input->nb_programs; i++) {
        if (contains(input->programs[i], video)) {
            return contains(input->programs[i], stream);
        }
    }
    return true;
}

bool yk_is_forced_track(const AVStream *stream)
{
    const AVCodecParameters *codec = stream->codecpar;

    return (stream->disposition & AV_DISPOSITION_FORCED) != 0 ||
           (codec->codec_id == AV_CODEC_ID_MOV_TEXT && codec->extradata_size > 0 &&
            (codec->extradata[0] & TX3G_ALL_FORCED) != 0);
}

static void describe(struct yk_dvb_track *track, const AVStream *stream)
{
    const AVDictionaryEntry *language = av_dict_get(stream->metadata, "language", NULL, 0);
    const AVCodecParameters *codec = stream->codecpar;

    snprintf(track->languages, sizeof track->languages, "%s",
             language != NULL && strlen(language->value) >= 3 ? language->value : "und");
    track->pages_size = (uint8_t)FFMIN((size_t)codec->extradata_size, sizeof track->pages);
    if (track->pages_size > 0) {
        memcpy(track->pages, codec->extradata, track->pages_size);
    }
    track->is_for_hard_of_hearing = (stream->disposition & AV_DISPOSITION_HEARING_IMPAIRED) != 0;
}

struct yk_subtitle_tracks yk_subtitle_tracks_find(const AVFormatContext *input,
                                                  const AVStream *video, const AVStream *except)
{
    struct yk_subtitle_tracks found;

    memset(&found, 0, sizeof found);
    for (unsigned i = 0; i < input->nb_streams; i++) {
        const AVStream *stream = input->streams[i];

        if (stream == except || !yk_is_subtitle_track(input, video, stream)) {
            continue;
        }
        if (stream->codecpar->codec_id != AV_CODEC_ID_DVB_SUBTITLE) {
            if (found.unsupported == NULL || yk_is_forced_track(stream)) {
                found.unsupported = stream;
            }
        } else if (found.dvb.count < YK_DVB_TRACKS_MAX) {
            found.indexes[found.dvb.count] = stream->index;
            describe(&found.dvb.tracks[found.dvb.count++], stream);
        }
    }
    return found;
}

int yk_subtitle_tracks_position(const struct yk_subtitle_tracks *tracks, int stream_index)
{
    for (int i = 0; i < tracks->dvb.count; i++) {
        if (tracks->indexes[i] == stream_index) {
            return i;
        }
    }
    return -1;
}
