#include "encoder/file/container.h"

#include <libavutil/avstring.h>
#include <libavutil/intreadwrite.h>
#include <unistd.h>

#include "encoder/compat.h"
#include "encoder/decoder.h"
#include "encoder/file/listing.h"
#include "encoder/file/signature.h"

#define BUFFER_SIZE 65536
#define HEAD_SIZE 128
#define MATROSKA_SEGMENT "\x18\x53\x80\x67\x01" /* the element's ID, and a size of 7 bytes */

static int read_bytes(void *context, uint8_t *bytes, int size)
{
    struct yk_container *container = context;
    ssize_t count = pread(container->fd, bytes, (size_t)size, container->position);
    struct stat info;

    if (count < 0 || fstat(container->fd, &info) != 0) {
        return AVERROR(errno);
    }
    if (!yk_same_content(&info, &container->info)) {
        return YK_ERROR_CHANGED;
    }
    container->position += count;
    return count == 0 ? AVERROR_EOF : (int)count;
}

static int64_t seek(void *context, int64_t offset, int whence)
{
    struct yk_container *container = context;

    if (whence == AVSEEK_SIZE) {
        return container->info.st_size;
    }
    if (whence != SEEK_SET) {
        return AVERROR(EINVAL);
    }
    container->position = offset;
    return offset;
}

/* ---- incomplete files */

/* The file size according to a RIFF or Matroska header; 0 if unknown. */
static int64_t declared_size(const uint8_t head[HEAD_SIZE])
{
    const int64_t unknown = (INT64_C(1) << 56) - 1;
    const uint8_t *segment = memmem(head, HEAD_SIZE - 7, MATROSKA_SEGMENT, 5);

    if (memcmp(head, "RIFF", 4) == 0 && AV_RL32(head + 4) != UINT32_MAX) {
        return AV_RL32(head + 4);
    }
    if (AV_RB32(head) == 0x1a45dfa3 && segment != NULL) {
        int64_t size = (int64_t)AV_RB64(segment + 4) & unknown;

        return size == unknown ? 0 : size;
    }
    return 0;
}

static bool index_exceeds_file(const struct yk_container *container)
{
    for (unsigned i = 0; i < container->input->nb_streams; i++) {
        AVStream *stream = container->input->streams[i];
        const AVIndexEntry *last =
            avformat_index_get_entry(stream, avformat_index_get_entries_count(stream) - 1);

        if (last != NULL && last->pos > container->info.st_size - last->size) {
            return true;
        }
    }
    return false;
}

/* ---- opening */

/* Each tile of a grid is a track, which would be shown as if it were the image. FFmpeg 5 fails on
 * a grid by itself. */
static bool is_untiled_avif(const AVFormatContext *input)
{
#if YK_FFMPEG_7
    if (input->nb_stream_groups > 0) {
        return false;
    }
#endif
    return input->nb_streams > 0 && input->streams[0]->codecpar->codec_id == AV_CODEC_ID_AV1;
}

/* A recording may begin with a clear part, after which its video would simply end. */
static bool is_scrambled_midway(const struct yk_container *container)
{
    enum { SYNC = 0x47, PID_MASK = 0x1fff, SCRAMBLED = 0x80, PACKETS_MIN = 8 };
    const AVStream *video = yk_main_track(container->input, AVMEDIA_TYPE_VIDEO);
    uint8_t bytes[BUFFER_SIZE];
    ssize_t size = pread(container->fd, bytes, sizeof bytes, container->info.st_size / 2);
    int balance = 0; /* scrambled packets minus clear ones */

    for (ssize_t at = 0; video != NULL && at + 3 < size; at++) {
        if (bytes[at] == SYNC && (AV_RB16(bytes + at + 1) & PID_MASK) == video->id) {
            balance += (bytes[at + 3] & SCRAMBLED) != 0 ? 1 : -1;
        }
    }
    return balance >= PACKETS_MIN;
}

static bool has_asf_drm(const struct yk_container *container)
{
    const AVDictionary *tags = container->input->metadata;

    return yk_container_is(container, "asf") && (av_dict_get(tags, "ASF_Key_ID", NULL, 0) != NULL ||
                                                 av_dict_get(tags, "encryption", NULL, 0) != NULL);
}

static int open_input(struct yk_container *container, const uint8_t *head, const char *name)
{
    const bool is_named_mjpeg = av_match_ext(name, "mjpg,mjpeg");
    const AVInputFormat *format = NULL;
    uint8_t *buffer = av_malloc(BUFFER_SIZE);
    AVDictionary *options = NULL;
    int result;

    container->io = buffer == NULL ? NULL
                                   : avio_alloc_context(buffer, BUFFER_SIZE, 0, container,
                                                        read_bytes, NULL, seek);
    if (container->io == NULL) {
        av_free(buffer);
        return AVERROR(ENOMEM);
    }
    container->input = avformat_alloc_context();
    if (container->input == NULL) {
        return AVERROR(ENOMEM);
    }
    container->input->pb = container->io;
    /* Probing can mistake a photo with embedded previews for a video. */
    if (AV_RB24(head) == 0xffd8ff) {
        format = av_find_input_format(is_named_mjpeg ? "mjpeg" : "jpeg_pipe");
    }
    av_dict_set(&options, "protocol_whitelist", "none", 0); /* a playlist may open nothing */
    result = avformat_open_input(&container->input, av_match_ext(name, "tga") ? "image.tga" : "",
                                 format, &options);
    av_dict_free(&options);
    /* A low score means only that there are JPEGs somewhere in the file. */
    if (result >= 0 && yk_container_is(container, "mjpeg") && !is_named_mjpeg &&
        container->input->probe_score < AVPROBE_SCORE_EXTENSION) {
        return AVERROR_INVALIDDATA;
    }
    return result;
}

/* This decodes frames, so the size limit applies here too. */
static int find_stream_info(AVFormatContext *input)
{
    unsigned count = input->nb_streams;
    AVDictionary **options = av_calloc(count + 1, sizeof(AVDictionary *));
    int result;

    if (options == NULL) {
        return AVERROR(ENOMEM);
    }
    for (unsigned i = 0; i < count; i++) {
        av_dict_set_int(&options[i], "max_pixels", YK_VIDEO_MEGAPIXELS_MAX * INT64_C(1000000), 0);
    }
    result = avformat_find_stream_info(input, options);
    for (unsigned i = 0; i < count; i++) {
        av_dict_free(&options[i]);
    }
    av_free(options);
    return FFMIN(result, 0);
}

int yk_container_open(struct yk_container *container, int fd, const char *name)
{
    uint8_t head[HEAD_SIZE] = {0};
    int result;

    *container = (struct yk_container){.fd = fd};
    if (fstat(fd, &container->info) != 0 || pread(fd, head, sizeof head, 0) < 0) {
        return AVERROR(errno);
    }
    if (container->info.st_size == 0 || container->info.st_size < declared_size(head)) {
        return YK_ERROR_INCOMPLETE;
    }
    result = open_input(container, head, name);
    if (result < 0) {
        return result;
    }
    container->is_image = yk_container_is(container, "image2") ||
                          strstr(container->input->iformat->name, "_pipe") != NULL;
    if (container->is_image) {
        container->position = 0;
        return container->info.st_size > YK_IMAGE_MIB_MAX << 20 ? AVERROR(EFBIG) : 0;
    }
    if (index_exceeds_file(container)) {
        return YK_ERROR_INCOMPLETE;
    }
    container->is_heif = yk_signature_kind(fd) == YK_FILE_HEIF;
    if (container->is_heif) {
        return is_untiled_avif(container->input) ? 0 : YK_ERROR_BAD_HEIF;
    }
    if (has_asf_drm(container)) {
        return YK_ERROR_ENCRYPTED;
    }
    result = find_stream_info(container->input);
    return result >= 0 && yk_container_is(container, "mpegts") && is_scrambled_midway(container)
               ? YK_ERROR_SCRAMBLED
               : result;
}

void yk_container_close(struct yk_container *container)
{
    avformat_close_input(&container->input);
    if (container->io != NULL) {
        av_freep(&container->io->buffer);
        avio_context_free(&container->io);
    }
}

bool yk_container_is(const struct yk_container *container, const char *demuxers)
{
    return av_match_list(container->input->iformat->name, demuxers, ',') > 0;
}

int yk_container_read(struct yk_container *container, AVPacket *packet)
{
    int result;

    if (!container->is_image) {
        result = av_read_frame(container->input, packet);
        return container->io->error < 0 ? container->io->error : result;
    }
    if (container->position > 0) {
        return AVERROR_EOF;
    }
    result = av_new_packet(packet, (int)container->info.st_size);
    packet->flags = AV_PKT_FLAG_KEY;
    while (result >= 0 && container->position < packet->size) {
        result = read_bytes(container, packet->data + container->position,
                            packet->size - (int)container->position);
    }
    return FFMIN(result, 0);
}
