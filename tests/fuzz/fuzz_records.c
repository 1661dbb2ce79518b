/* A presenter's byte stream, read whole and in small pieces. */
#include <stdlib.h>
#include <string.h>

#include "encoder/share/playout.h"
#include "encoder/share/records.h"
#include "fuzz/fuzz.h"

struct outcome {
    enum yk_presenting_event result;
    size_t bytes; /* of the complete records */
};

static void check_record(const struct yk_share_record *record, const uint8_t *start)
{
    FUZZ_CHECK(record->size > 0 && record->size <= YK_SHARE_PAYLOAD_MAX, "the size is bounded");
    FUZZ_CHECK(record->time >= 0 && record->time < YK_SHARE_TIME_MAX, "the time is bounded");
    FUZZ_CHECK(memcmp(record->payload, start + YK_SHARE_HEADER_SIZE, record->size) == 0,
               "the payload is unchanged");
    FUZZ_CHECK(record->type != YK_SHARE_PCM ||
                   (size_t)record->samples * (size_t)record->channels * 2 == record->size,
               "the samples fill the payload");
}

static struct outcome read_in_pieces(const uint8_t *data, size_t size, size_t piece)
{
    struct yk_share_reader reader = {.record = NULL};
    struct yk_playout playout = {.has_begun = false};
    struct outcome outcome = {YK_PRESENTING_OK, 0};
    int64_t now = 0;

    for (size_t at = 0; at < size && outcome.result == YK_PRESENTING_OK;) {
        struct yk_slice bytes = {data + at, size - at < piece ? size - at : piece};
        struct yk_share_record *record;

        outcome.result = yk_share_read(&reader, &bytes, now, &record);
        FUZZ_CHECK(bytes.data > data + at, "each call consumes bytes");
        at = (size_t)(bytes.data - data);
        if (record == NULL) {
            continue;
        }
        check_record(record, data + outcome.bytes);
        FUZZ_CHECK(!yk_playout_note(&playout, record->time, now) ||
                       yk_playout_due(&playout, record->time) <= now + YK_PLAYOUT_DELAY_US,
                   "no record is due later than the delay");
        outcome.bytes += YK_SHARE_HEADER_SIZE + record->size;
        now += record->payload[0] * INT64_C(10000);
        free(record);
    }
    yk_share_reader_fini(&reader);
    return outcome;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct outcome whole = read_in_pieces(data, size, size);
    struct outcome split = read_in_pieces(data, size, 1 + size % 23);

    FUZZ_CHECK(whole.result == split.result && whole.bytes == split.bytes,
               "the result does not depend on the pieces");
    return 0;
}
