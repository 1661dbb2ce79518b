#include "encoder/network/network_select.h"

#include <assert.h>
#include <libavutil/time.h>
#include <stdlib.h>

#include "encoder/decoder.h"
#include "media/language.h"

/* A track is replaced when another one has delivered this many packets in a row, as after a change
 * of PIDs. */
static const int other_packets_max[YK_TRACK_COUNT] = {[YK_TRACK_VIDEO] = 15,
                                                      [YK_TRACK_AUDIO] = 100};

static const char *tag(const AVDictionary *metadata, const char *name)
{
    const AVDictionaryEntry *entry = av_dict_get(metadata, name, NULL, 0);

    return entry != NULL ? entry->value : "";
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

/* The index of the first acceptable program with this stream; nb_programs if there is none. */
static unsigned find_program(const struct yk_selection *selection, const AVStream *stream)
{
    for (unsigned i = 0; i < selection->format->nb_programs; i++) {
        const AVProgram *program = selection->format->programs[i];

        if ((selection->program == 0 || program->id == selection->program) &&
            contains(program, stream)) {
            return i;
        }
    }
    return selection->format->nb_programs;
}

static bool is_candidate(const struct yk_selection *selection, const AVStream *stream,
                         enum yk_track track)
{
    enum AVMediaType type = track == YK_TRACK_VIDEO ? AVMEDIA_TYPE_VIDEO : AVMEDIA_TYPE_AUDIO;
    unsigned programs = selection->format->nb_programs;

    return stream->codecpar->codec_type == type && stream->discard != AVDISCARD_ALL &&
           (stream->disposition & AV_DISPOSITION_ATTACHED_PIC) == 0 &&
           (selection->program == 0 || programs == 0 || find_program(selection, stream) < programs);
}

/* Higher is better. */
static int rank(const struct yk_selection *selection, const AVStream *stream)
{
    const char *language = tag(stream->metadata, "language");
    bool is_main = yk_is_main_content(stream);
    bool is_wanted =
        selection->language[0] != '\0' && yk_language_matches(selection->language, language);
    bool is_supported = avcodec_find_decoder(stream->codecpar->codec_id) != NULL;
    bool is_default = (stream->disposition & AV_DISPOSITION_DEFAULT) != 0;

    return 8 * is_supported + 4 * is_main + 2 * is_wanted + is_default;
}

static bool is_better(const struct yk_selection *selection, const AVStream *a, const AVStream *b)
{
    if (b == NULL) {
        return true;
    }
    if (a->codecpar->codec_type == AVMEDIA_TYPE_VIDEO &&
        find_program(selection, a) != find_program(selection, b)) {
        return find_program(selection, a) < find_program(selection, b);
    }
    return rank(selection, a) != rank(selection, b) ? rank(selection, a) > rank(selection, b)
                                                    : a->index < b->index;
}

static const AVStream *find_best(const struct yk_selection *selection, enum yk_track track,
                                 bool must_deliver)
{
    const AVStream *best = NULL;

    for (unsigned i = 0; i < selection->format->nb_streams; i++) {
        const AVStream *stream = selection->format->streams[i];

        if (is_candidate(selection, stream, track) &&
            (!must_deliver || selection->has_delivered[i]) && is_better(selection, stream, best)) {
            best = stream;
        }
    }
    return best;
}

const AVStream *yk_select_announced(const struct yk_selection *selection, enum yk_track track)
{
    return find_best(selection, track, false);
}

static void keep_only(AVFormatContext *format, const AVProgram *variant)
{
    for (unsigned i = 0; i < format->nb_streams; i++) {
        format->streams[i]->discard =
            contains(variant, format->streams[i]) ? AVDISCARD_DEFAULT : AVDISCARD_ALL;
    }
}

/* The HLS demuxer gives each track the number of its playlist. The other tracks of a playlist cost
 * nothing, and may yet turn out to be audio. */
static void keep_playlists(const struct yk_selection *selection)
{
    const AVStream *video = yk_select_announced(selection, YK_TRACK_VIDEO);
    const AVStream *audio = yk_select_announced(selection, YK_TRACK_AUDIO);

    for (unsigned i = 0; i < selection->format->nb_streams; i++) {
        AVStream *stream = selection->format->streams[i];

        if (stream->id != video->id && (audio == NULL || stream->id != audio->id)) {
            stream->discard = AVDISCARD_ALL;
        }
    }
}

void yk_select_variant(struct yk_selection *selection, struct yk_ladder *ladder)
{
    AVFormatContext *format = selection->format;
    const AVProgram *variants[YK_LADDER_MAX];

    selection->program = 0;
    selection->has_variants = true;
    ladder->count = 0;
    for (unsigned i = 0; i < format->nb_programs && ladder->count < YK_LADDER_MAX; i++) {
        keep_only(format, format->programs[i]);
        if (yk_select_announced(selection, YK_TRACK_VIDEO) != NULL) {
            variants[ladder->count] = format->programs[i];
            ladder->rates[ladder->count++] =
                strtoll(tag(format->programs[i]->metadata, "variant_bitrate"), NULL, 10);
        }
    }
    if (ladder->count > 0) {
        keep_only(format, variants[yk_ladder_choose(ladder, av_gettime_relative())]);
        keep_playlists(selection);
    }
}

void yk_select_settle(struct yk_selection *selection)
{
    const AVStream *video = find_best(selection, YK_TRACK_VIDEO, true);

    selection->is_settled = true;
    if (video == NULL) {
        return;
    }
    if (!selection->has_variants &&
        find_program(selection, video) < selection->format->nb_programs) {
        selection->program = selection->format->programs[find_program(selection, video)]->id;
    }
    selection->tracks[YK_TRACK_VIDEO] = video;
    selection->tracks[YK_TRACK_AUDIO] = find_best(selection, YK_TRACK_AUDIO, true);
}

void yk_select_note(struct yk_selection *selection, const AVStream *stream)
{
    enum yk_track track =
        stream->codecpar->codec_type == AVMEDIA_TYPE_VIDEO ? YK_TRACK_VIDEO : YK_TRACK_AUDIO;
    /* Only MPEG-TS drops tracks midway. MP4 has long runs of one track. */
    bool may_replace = stream->pts_wrap_bits == 33;

    assert(stream->index < YK_STREAMS_MAX);
    selection->has_delivered[stream->index] = true;
    if (stream == selection->tracks[track]) {
        selection->other_packets[track] = 0;
    } else if (!selection->is_settled || !is_candidate(selection, stream, track)) {
        return;
    } else if (selection->tracks[YK_TRACK_VIDEO] == NULL) {
        yk_select_settle(selection);
    } else if (is_better(selection, stream, selection->tracks[track]) ||
               (may_replace && ++selection->other_packets[track] > other_packets_max[track])) {
        selection->tracks[track] = stream;
        selection->other_packets[track] = 0;
    }
}

bool yk_select_is_complete(const struct yk_selection *selection)
{
    const AVStream *video = yk_select_announced(selection, YK_TRACK_VIDEO);
    const AVStream *audio = yk_select_announced(selection, YK_TRACK_AUDIO);
    bool has_one_program =
        selection->has_variants || selection->program != 0 || selection->format->nb_programs <= 1;

    return has_one_program && video != NULL && selection->has_delivered[video->index] &&
           (audio == NULL || selection->has_delivered[audio->index]);
}

bool yk_select_lacks_program(const struct yk_selection *selection)
{
    for (unsigned i = 0; i < selection->format->nb_programs; i++) {
        if (selection->format->programs[i]->id == selection->program) {
            return false;
        }
    }
    return selection->program != 0 && selection->format->nb_programs > 0;
}
