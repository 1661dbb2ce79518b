#include "encoder/file/reader.h"

#include "encoder/file/image.h"

#define PACKETS_PER_READ 256
#define FINAL_ERRORS_MAX 10 /* a track that ends with more bad packets is damaged */
#define GAP_MAX_US 10000000 /* where timestamps may jump, a longer gap is a jump, as for ffmpeg */
#define OVERLAP_MAX_US 200000

static bool is_cover_art(const AVStream *stream)
{
    return (stream->disposition & AV_DISPOSITION_ATTACHED_PIC) != 0;
}

/* If probing sees too few frames, as in a slide show, libavformat uses the start of the subtitles. */
static int64_t video_start_of(const struct yk_reader *reader)
{
    AVStream *video = reader->container.input->streams[reader->video->index];
    const AVIndexEntry *first =
        yk_container_is(&reader->container, "matroska") ? avformat_index_get_entry(video, 0) : NULL;

    if (video->start_time == AV_NOPTS_VALUE) {
        return 0;
    }
    return yk_microseconds(first != NULL ? FFMIN(first->timestamp, video->start_time)
                                         : video->start_time,
                           video->time_base);
}

/* Other tracks and programs may start at unrelated times. */
static int64_t start_of(const struct yk_reader *reader)
{
    const AVStream *audio = reader->audio;
    int64_t start = video_start_of(reader);
    int64_t lead = audio == NULL || audio->start_time == AV_NOPTS_VALUE
                       ? 0
                       : start - yk_microseconds(audio->start_time, audio->time_base);
    bool may_jump = (reader->container.input->iformat->flags & AVFMT_TS_DISCONT) != 0;

    return lead < 0 || (may_jump && lead > GAP_MAX_US) ? start : start - lead;
}

int yk_reader_open(struct yk_reader *reader, int fd, const char *name, enum AVMediaType type)
{
    int result;

    *reader = (struct yk_reader){.packet = av_packet_alloc()};
    result =
        reader->packet == NULL ? AVERROR(ENOMEM) : yk_container_open(&reader->container, fd, name);
    if (result < 0) {
        return result;
    }
    reader->video = yk_main_track(reader->container.input, AVMEDIA_TYPE_VIDEO);
    reader->audio = yk_main_track(reader->container.input, AVMEDIA_TYPE_AUDIO);
    reader->stream = type == AVMEDIA_TYPE_AUDIO ? reader->audio : reader->video;
    if (reader->video == NULL || reader->stream == NULL) {
        return AVERROR_STREAM_NOT_FOUND;
    }
    reader->start = reader->splice.end = start_of(reader);
    reader->splice.video_dts = INT64_MIN;
    if (type == AVMEDIA_TYPE_SUBTITLE) {
        return 0;
    }
    return yk_decoder_open(
        &reader->decoder, reader->stream,
        reader->container.is_image || reader->container.is_heif ? YK_DECODE_IMAGE : YK_DECODE_FILE);
}

void yk_reader_close(struct yk_reader *reader)
{
    yk_decoder_close(&reader->decoder);
    av_packet_free(&reader->packet);
    yk_container_close(&reader->container);
    reader->video = reader->audio = reader->stream = NULL;
}

/* Removes the timestamp jumps of recordings and joined files. Only video causes a shift, and both
 * readers see the same packets, so they stay in sync. False for audio that is far off. */
static bool splice(struct yk_reader *reader, const AVStream *stream, AVPacket *packet)
{
    int64_t dts = yk_microseconds(packet->dts, stream->time_base) + reader->splice.shift;
    int64_t shift;

    if (stream == reader->video) {
        if (dts > reader->splice.end + GAP_MAX_US ||
            dts + OVERLAP_MAX_US < reader->splice.video_dts) {
            reader->splice.shift += reader->splice.end - dts;
            dts = reader->splice.end;
        }
        reader->splice.video_dts = dts;
    } else if (dts > reader->splice.end + GAP_MAX_US) {
        return false;
    }
    reader->splice.end =
        FFMAX(reader->splice.end, dts + yk_microseconds(packet->duration, stream->time_base));
    shift = av_rescale_q(reader->splice.shift, AV_TIME_BASE_Q, stream->time_base);
    packet->dts = av_sat_add64(packet->dts, shift);
    if (packet->pts != AV_NOPTS_VALUE) {
        packet->pts = av_sat_add64(packet->pts, shift);
    }
    return true;
}

static bool needs_splicing(const struct yk_reader *reader, const AVStream *stream,
                           const AVPacket *packet)
{
    return (reader->container.input->iformat->flags & AVFMT_TS_DISCONT) != 0 &&
           packet->dts != AV_NOPTS_VALUE && (stream == reader->video || stream == reader->audio);
}

const AVPacket *yk_reader_read_packet(struct yk_reader *reader)
{
    AVPacket *packet = reader->packet;
    const AVStream *stream;
    int64_t pts;

    av_packet_unref(packet);
    if (yk_container_read(&reader->container, packet) < 0) {
        return NULL;
    }
    stream = reader->container.input->streams[packet->stream_index];
    pts = packet->pts != AV_NOPTS_VALUE ? packet->pts : packet->dts;
    if (needs_splicing(reader, stream, packet)) {
        (void)splice(reader, stream, packet);
    }
    if (pts != AV_NOPTS_VALUE) {
        packet->pts =
            yk_microseconds(pts, stream->time_base) + reader->splice.shift - reader->start;
    }
    packet->duration = yk_microseconds(packet->duration, stream->time_base);
    return packet;
}

static void decode_packet(struct yk_reader *reader, AVPacket *packet)
{
    const AVStream *stream = reader->container.input->streams[packet->stream_index];

    if ((needs_splicing(reader, stream, packet) && !splice(reader, stream, packet)) ||
        stream != reader->stream) {
        return;
    }
    if (reader->container.is_image) {
        reader->orientation = yk_image_orientation(stream->codecpar->codec_id, packet);
    }
    reader->has_packets = true;
    reader->errors += yk_decoder_send(reader->decoder, packet) < 0;
    reader->is_draining = is_cover_art(stream);
}

static int feed_decoder(struct yk_reader *reader)
{
    int result =
        reader->is_draining ? AVERROR_EOF : yk_container_read(&reader->container, reader->packet);

    if (result >= 0) {
        decode_packet(reader, reader->packet);
    } else if (result != AVERROR(EAGAIN)) { /* demuxers also fail on junk after the last packet */
        reader->is_draining = true;
        (void)yk_decoder_send(reader->decoder, NULL);
    }
    av_packet_unref(reader->packet);
    return reader->container.io->error;
}

/* The end of the track according to the container; 0 where that is unreliable. Packets may lack the
 * duration of the last video frame, and include the padding of the last audio frame. */
static int64_t declared_end(const struct yk_reader *reader)
{
    const AVFormatContext *input = reader->container.input;
    const AVStream *stream = reader->stream;

    if (yk_container_is(&reader->container, "mov") && stream->nb_frames > 0 &&
        stream->duration > 0 && stream->start_time != AV_NOPTS_VALUE) {
        return yk_microseconds(av_sat_add64(stream->start_time, stream->duration),
                               stream->time_base) -
               reader->start;
    }
    if (yk_container_is(&reader->container, "matroska") && input->nb_streams == 1 &&
        input->duration > 0 && input->duration_estimation_method == AVFMT_DURATION_FROM_STREAM) {
        return yk_microseconds(input->duration, AV_TIME_BASE_Q) - reader->start;
    }
    return 0;
}

static int accept_frame(struct yk_reader *reader, AVFrame *frame)
{
    int64_t end = yk_decoder_end(reader->decoder) - reader->start, limit = declared_end(reader);

    frame->pts -= reader->start;
    if (frame->sample_rate > 0 && limit > 0 && frame->pts < limit && limit < end) {
        frame->nb_samples = (int)av_rescale(limit - frame->pts, frame->sample_rate, AV_TIME_BASE);
        end = limit;
    }
    reader->end = is_cover_art(reader->stream) ? 0 : end;
    reader->errors = 0;
    reader->has_frames = true;
    return reader->orientation == 0 ? 0 : yk_image_orient(frame, reader->orientation);
}

/* The tables of a broadcast recording also list tracks that were not recorded. */
static int empty_track_error(const struct yk_reader *reader)
{
    return !reader->has_packets && yk_container_is(&reader->container, "mpegts")
               ? AVERROR_STREAM_NOT_FOUND
               : AVERROR_INVALIDDATA;
}

int yk_reader_read(struct yk_reader *reader, AVFrame *frame)
{
    for (int i = 0; i < PACKETS_PER_READ; i++) {
        int result = yk_decoder_receive(reader->decoder, frame);

        if (result >= 0) {
            return accept_frame(reader, frame);
        }
        if (result == YK_ERROR_ENCRYPTED) {
            return result;
        }
        if (reader->is_draining && reader->errors > FINAL_ERRORS_MAX) {
            return AVERROR_INVALIDDATA;
        }
        if (result == AVERROR_EOF) {
            reader->end = FFMAX(reader->end, declared_end(reader));
            return reader->has_frames ? result : empty_track_error(reader);
        }
        reader->errors += result != AVERROR(EAGAIN);
        result = feed_decoder(reader);
        if (result < 0) {
            return result;
        }
    }
    return AVERROR(EAGAIN);
}
