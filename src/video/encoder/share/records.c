#include "encoder/share/records.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define SECOND INT64_C(1000000)
#define BITS_PER_S_MAX (YK_PRESENTING_MBIT_PER_S * INT64_C(1000000))
#define SOUND_RECORDS_PER_S_MAX 1000
#define SOUND_SPEED_MAX 2 /* times real time */
/* What a link holds back during the longest silence may arrive at once. */
#define BURST_US (YK_PRESENTING_SILENCE_S * SECOND)
#define SAMPLE_RATE_MIN 8000
#define SAMPLE_RATE_MAX 96000

static uint64_t big_endian(const uint8_t *bytes, size_t size)
{
    uint64_t number = 0;

    for (size_t i = 0; i < size; i++) {
        number = number << 8 | bytes[i];
    }
    return number;
}

static bool parse_sound_format(struct yk_share_record *record, uint64_t channels, uint64_t rate)
{
    if (channels < 1 || channels > 2 || rate < SAMPLE_RATE_MIN || rate > SAMPLE_RATE_MAX) {
        return false;
    }
    record->channels = (int)channels;
    record->rate = (int)rate;
    record->samples = (int)(record->size / (channels * sizeof(int16_t)));
    return record->size % (channels * sizeof(int16_t)) == 0 && record->samples <= record->rate;
}

static bool parse_header(struct yk_share_record *record, const uint8_t *header)
{
    uint64_t type = big_endian(header, 2), detail = big_endian(header + 2, 2);
    uint64_t rate = big_endian(header + 4, 4), size = big_endian(header + 8, 4);
    uint64_t time = big_endian(header + 12, 8);

    if (type < YK_SHARE_H264 || type > YK_SHARE_PCM || size == 0 || size > YK_SHARE_PAYLOAD_MAX ||
        time >= YK_SHARE_TIME_MAX) {
        return false;
    }
    *record = (struct yk_share_record){
        .type = (enum yk_share_type)type, .time = (int64_t)time, .size = (size_t)size};
    if (type == YK_SHARE_PCM) {
        return parse_sound_format(record, detail, rate);
    }
    record->matrix = (enum yk_share_matrix)detail;
    return rate == 0 &&
           (detail == YK_SHARE_OWN_MATRIX || detail == YK_SHARE_BT709 || detail == YK_SHARE_BT601);
}

/* A leaky bucket. False if it overflows. */
static bool spend(int64_t *until, int64_t duration, int64_t now)
{
    *until = MAX(*until, now) + duration;
    return *until <= now + BURST_US;
}

static bool is_within_rates(struct yk_share_reader *reader, const struct yk_share_record *record,
                            int64_t now)
{
    if (!spend(&reader->bytes_until, (int64_t)record->size * 8 * SECOND / BITS_PER_S_MAX, now)) {
        return false;
    }
    if (record->type != YK_SHARE_PCM) {
        return spend(&reader->frames_until, SECOND / YK_PRESENTING_FRAMES_PER_S, now);
    }

    int64_t duration = record->samples * SECOND / record->rate / SOUND_SPEED_MAX;

    return spend(&reader->sound_until, MAX(duration, SECOND / SOUND_RECORDS_PER_S_MAX), now);
}

static enum yk_presenting_event begin_record(struct yk_share_reader *reader, int64_t now)
{
    struct yk_share_record header;

    if (!parse_header(&header, reader->header)) {
        return YK_PRESENTING_BAD_RECORD;
    }
    if (!is_within_rates(reader, &header, now)) {
        return YK_PRESENTING_TOO_FAST;
    }
    reader->record = malloc(sizeof header + header.size);
    if (reader->record == NULL) {
        return YK_PRESENTING_FAILED;
    }
    *reader->record = header;
    return YK_PRESENTING_OK;
}

/* True once `part` is complete. */
static bool fill(struct yk_share_reader *reader, uint8_t *part, size_t size, struct yk_slice *bytes)
{
    size_t count = MIN(size - reader->filled, bytes->size);

    memcpy(part + reader->filled, bytes->data, count);
    bytes->data += count;
    bytes->size -= count;
    reader->filled += count;
    if (reader->filled < size) {
        return false;
    }
    reader->filled = 0;
    return true;
}

enum yk_presenting_event yk_share_read(struct yk_share_reader *reader, struct yk_slice *bytes,
                                       int64_t now, struct yk_share_record **record)
{
    enum yk_presenting_event result = YK_PRESENTING_OK;

    *record = NULL;
    if (reader->record == NULL && fill(reader, reader->header, sizeof reader->header, bytes)) {
        result = begin_record(reader, now);
    }
    if (reader->record != NULL &&
        fill(reader, reader->record->payload, reader->record->size, bytes)) {
        *record = reader->record;
        reader->record = NULL;
    }
    return result;
}

void yk_share_reader_fini(struct yk_share_reader *reader)
{
    free(reader->record);
    reader->record = NULL;
}
