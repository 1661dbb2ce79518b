#include "encoder/input.h"

int yk_input_open(AVFormatContext **input, const char *format, const char *url, const char *options)
{
    AVDictionary *parsed = NULL;
    int result;

    *input = NULL;
    av_dict_parse_string(&parsed, options, "=", ":", 0);
    result = avformat_open_input(input, url, format ? av_find_input_format(format) : NULL, &parsed);
    av_dict_free(&parsed);
    if (result >= 0 && (result = avformat_find_stream_info(*input, NULL)) < 0) {
        avformat_close_input(input);
    }
    return result;
}

int yk_input_play(struct yk_source *source, AVFormatContext *input)
{
    AVStream *streams[] = {yk_main_track(input, AVMEDIA_TYPE_VIDEO),
                           yk_main_track(input, AVMEDIA_TYPE_AUDIO)};
    struct yk_decoder *decoders[YK_TRACK_COUNT] = {NULL};
    struct yk_output_format format = yk_source_format(source);
    AVPacket *packet = av_packet_alloc();
    AVFrame *frame = av_frame_alloc();
    int64_t shift = AV_NOPTS_VALUE;
    int result = streams[0] == NULL ? AVERROR_STREAM_NOT_FOUND
                                    : yk_decoder_open(&decoders[0], streams[0], YK_DECODE_LIVE);

    format.has_audio =
        streams[1] != NULL && yk_decoder_open(&decoders[1], streams[1], YK_DECODE_LIVE) >= 0;
    format.audio_wait_us = AV_TIME_BASE;
    if (result >= 0) {
        result = yk_output_start(source->output, &format);
    }
    while (result >= 0 && (result = av_read_frame(input, packet)) >= 0) {
        int track = packet->stream_index != streams[0]->index;

        if (decoders[track] != NULL && packet->stream_index == streams[track]->index) {
            (void)yk_decoder_send(decoders[track], packet);
            while (result >= 0 && yk_decoder_receive(decoders[track], frame) >= 0) {
                if (shift == AV_NOPTS_VALUE || source->settings->kind->is_live) {
                    shift = yk_sender_now(source->sender) - frame->pts;
                }
                frame->pts += shift;
                yk_sleep_until(frame->pts);
                result = (track == YK_TRACK_VIDEO ? yk_output_video
                                                  : yk_output_audio)(source->output, frame);
            }
        }
        av_packet_unref(packet);
    }
    av_packet_free(&packet);
    av_frame_free(&frame);
    yk_decoder_close(&decoders[0]);
    yk_decoder_close(&decoders[1]);
    avformat_close_input(&input);
    return result;
}
