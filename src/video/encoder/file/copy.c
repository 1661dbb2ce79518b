#include "encoder/file/copy.h"

#include <assert.h>
#include <fcntl.h>
#include <libavutil/imgutils.h>
#include <libavutil/intreadwrite.h>
#include <libavutil/md5.h>
#include <stdio.h>
#include <unistd.h>
#include <zlib.h>

#include "base/file.h"

#define LAYOUT 1 /* raise it when the records change */
#define TIME_MAX (INT64_C(1000) * 3600 * AV_TIME_BASE)
#define DATA_MAX (2 * YK_PIXELS_MAX)
#define SMALL_DATA_MAX 2048 /* of AAC in stereo, or captions */
#define RECORDS_PER_FRAME_MAX 4096

/* In the host's byte order. The checksum also covers the key and the offset, so that a record is
 * valid in its own place only. */
struct head {
    uint32_t checksum, type, size;
    int32_t width, height, kbits_per_s;
    int64_t time;
    double frame_rate;
};

#define SUMMARY_SIZE ((int64_t)(sizeof(struct head) + sizeof(struct yk_copy_summary)))

static_assert(SUMMARY_SIZE == 64, "there is no padding");

/* The change time reveals a file that was overwritten with the same size and modification time.
 * The device's number is left out, because it may differ after a reboot. */
struct yk_copy_key yk_copy_key_of(const struct stat *info,
                                  const struct yk_encoder_settings *settings)
{
    struct yk_copy_key key;
    uint8_t digest[16];
    char text[512];

    snprintf(text, sizeof text, "%s %d %ju %jd %jd.%ld %jd.%ld %d:%dx%d %d:%f %d %d %d", YK_VERSION,
             LAYOUT, (uintmax_t)info->st_ino, (intmax_t)info->st_size,
             (intmax_t)info->st_mtim.tv_sec, info->st_mtim.tv_nsec, (intmax_t)info->st_ctim.tv_sec,
             info->st_ctim.tv_nsec, settings->has_size, settings->width, settings->height,
             settings->has_frame_rate, settings->frame_rate, settings->kbits_per_s,
             settings->max_pixels, settings->is_auto);
    av_md5_sum(digest, (const uint8_t *)text, strlen(text));
    snprintf(key.name, sizeof key.name, "%016" PRIx64 "%016" PRIx64, AV_RB64(digest),
             AV_RB64(digest + 8));
    return key;
}

static uint32_t checksum_of(const struct yk_copy_key *key, int64_t offset, struct head head,
                            const void *data)
{
    uLong sum = crc32_z(0, (const Bytef *)key->name, sizeof key->name);

    head.checksum = 0;
    sum = crc32_z(sum, (const Bytef *)&offset, sizeof offset);
    sum = crc32_z(sum, (const Bytef *)&head, sizeof head);
    return (uint32_t)crc32_z(sum, data, head.size);
}

static int picture_size(int width, int height)
{
    return av_image_get_buffer_size(AV_PIX_FMT_YUV420P, width, height, 1);
}

/* ---- writing */

int yk_copy_write(struct yk_copy_writer *writer, struct yk_copy_record record, const void *data,
                  size_t size)
{
    int64_t offset = record.type == YK_RECORD_SUMMARY ? 0 : SUMMARY_SIZE + writer->bytes;
    struct head head = {.type = record.type,
                        .size = (uint32_t)size,
                        .width = record.format.width,
                        .height = record.format.height,
                        .kbits_per_s = record.format.kbits_per_s,
                        .time = record.time,
                        .frame_rate = record.format.frame_rate};
    int error;

    head.checksum = checksum_of(&writer->key, offset, head, data);
    error = lseek(writer->fd, offset, SEEK_SET) < 0
                ? errno
                : yk_file_write_all(writer->fd, &head, sizeof head);
    writer->bytes += (int64_t)(sizeof head + size);
    return AVERROR(error != 0 ? error : yk_file_write_all(writer->fd, data, size));
}

int yk_copy_finish(struct yk_copy_writer *writer, const AVFrame *last, struct yk_copy_record record,
                   struct yk_copy_summary summary)
{
    int size = picture_size(last->width, last->height);
    uint8_t *picture = av_malloc((size_t)size);
    int result =
        picture == NULL
            ? AVERROR(ENOMEM)
            : av_image_copy_to_buffer(picture, size, (const uint8_t *const *)last->data,
                                      last->linesize, last->format, last->width, last->height, 1);

    result = result < 0 ? result : yk_copy_write(writer, record, picture, (size_t)size);
    av_free(picture);
    summary.bytes = SUMMARY_SIZE + writer->bytes;
    record.type = YK_RECORD_SUMMARY;
    return result < 0 ? result : yk_copy_write(writer, record, &summary, sizeof summary);
}

/* ---- reading */

static bool is_valid_head(const struct head *head)
{
    return head->size <= DATA_MAX && head->time >= 0 && head->time <= TIME_MAX && head->width > 0 &&
           head->height > 0 && head->width % 2 == 0 && head->height % 2 == 0 &&
           (int64_t)head->width * head->height <= YK_PIXELS_MAX && head->frame_rate >= 1 &&
           head->frame_rate <= YK_FRAME_RATE_MAX && head->kbits_per_s > 0 &&
           head->kbits_per_s <= INT_MAX / 1000;
}

/* The muxer would reject video without a start code, and audio of less than two bytes. */
static bool is_valid_data(const struct head *head, const uint8_t *data)
{
    switch (head->type) {
    case YK_RECORD_SUMMARY:
        return head->size == sizeof(struct yk_copy_summary);
    case YK_RECORD_KEYFRAME:
    case YK_RECORD_FRAME:
        return head->size > 4 && AV_RB32(data) == 1;
    case YK_RECORD_AUDIO:
    case YK_RECORD_CAPTIONS:
        return head->size >= 2 && head->size <= SMALL_DATA_MAX;
    case YK_RECORD_PICTURE:
        return (int)head->size == picture_size(head->width, head->height);
    default:
        return false;
    }
}

static bool read_record(struct yk_copy *copy)
{
    AVPacket *packet = copy->packet;
    struct head head;

    av_packet_unref(packet);
    if (pread(copy->fd, &head, sizeof head, copy->offset) != sizeof head || !is_valid_head(&head) ||
        av_new_packet(packet, (int)head.size) < 0 ||
        pread(copy->fd, packet->data, head.size, copy->offset + (int64_t)sizeof head) !=
            packet->size ||
        head.checksum != checksum_of(&copy->key, copy->offset, head, packet->data) ||
        !is_valid_data(&head, packet->data)) {
        return false;
    }
    copy->offset += (int64_t)(sizeof head + head.size);
    copy->record = (struct yk_copy_record){head.type,
                                           head.time,
                                           {.width = head.width,
                                            .height = head.height,
                                            .frame_rate = head.frame_rate,
                                            .kbits_per_s = head.kbits_per_s}};
    packet->flags = head.type == YK_RECORD_KEYFRAME ? AV_PKT_FLAG_KEY : 0;
    return true;
}

bool yk_copy_advance(struct yk_copy *copy)
{
    if (copy->packet->size > 0 || copy->record.type == YK_RECORD_PICTURE) {
        return true;
    }
    for (int i = 0; i < RECORDS_PER_FRAME_MAX && read_record(copy); i++) {
        enum yk_copy_record_type type = copy->record.type;

        if (type != YK_RECORD_AUDIO && type != YK_RECORD_CAPTIONS) {
            return type != YK_RECORD_SUMMARY;
        }
        yk_cues_add(type == YK_RECORD_AUDIO ? &copy->audio : &copy->captions, 0, copy->record.time,
                    0, copy->packet->data, (size_t)copy->packet->size);
    }
    return false;
}

static bool read_summary(struct yk_copy *copy)
{
    struct stat info;

    if (fstat(copy->fd, &info) != 0 || !S_ISREG(info.st_mode) || !read_record(copy) ||
        copy->record.type != YK_RECORD_SUMMARY) {
        return false;
    }
    memcpy(&copy->summary, copy->packet->data, sizeof copy->summary);
    av_packet_unref(copy->packet);
    return copy->summary.bytes == info.st_size && copy->summary.end > 0 &&
           copy->summary.end <= TIME_MAX;
}

struct yk_copy *yk_copy_open(int fd, const struct yk_copy_key *key)
{
    struct yk_copy *copy = malloc(sizeof *copy);

    if (copy == NULL) {
        close(fd);
        return NULL;
    }
    *copy = (struct yk_copy){.packet = av_packet_alloc(), .fd = fd, .key = *key};
    if (copy->packet == NULL || !read_summary(copy) || !yk_copy_advance(copy) ||
        copy->record.type != YK_RECORD_KEYFRAME) {
        yk_copy_close(&copy);
    }
    return copy;
}

void yk_copy_close(struct yk_copy **copy)
{
    if (*copy != NULL) {
        av_packet_free(&(*copy)->packet);
        yk_cues_clear(&(*copy)->audio);
        yk_cues_clear(&(*copy)->captions);
        close((*copy)->fd);
        free(*copy);
        *copy = NULL;
    }
}

bool yk_copy_next_picture(struct yk_copy *copy, AVFrame *frame)
{
    assert(copy->record.type == YK_RECORD_PICTURE);
    av_frame_unref(frame);
    if (copy->packet->size == 0) {
        return false;
    }
    frame->format = AV_PIX_FMT_YUV420P;
    frame->width = copy->record.format.width;
    frame->height = copy->record.format.height;
    frame->colorspace = AVCOL_SPC_BT709;
    (void)av_image_fill_arrays(frame->data, frame->linesize, copy->packet->data, frame->format,
                               frame->width, frame->height, 1);
    FFSWAP(AVBufferRef *, frame->buf[0], copy->packet->buf);
    av_packet_unref(copy->packet);
    return true;
}
