/* The limits of a presenter's records. */
#include "encoder/share/records.h"

#include <arpa/inet.h>

#include "lib/suite.h"

struct header {
    uint32_t type, detail, rate, size;
};

/* Sends `count` records, `per_second` of them each second. */
static enum yk_presenting_event feed(struct header header, int64_t count, int64_t per_second)
{
    static uint32_t words[YK_SHARE_PAYLOAD_MAX / 2];
    struct yk_share_reader reader = {.record = NULL};
    enum yk_presenting_event result = YK_PRESENTING_OK;

    words[0] = htonl(header.type << 16 | header.detail);
    words[1] = htonl(header.rate);
    words[2] = htonl(header.size);
    for (int64_t i = 0; i < count && result == YK_PRESENTING_OK; i++) {
        struct yk_slice bytes = {(const uint8_t *)words, YK_SHARE_HEADER_SIZE + header.size};
        struct yk_share_record *record;

        result = yk_share_read(&reader, &bytes, i * 1000000 / per_second, &record);
        ck_assert((record != NULL) == (result == YK_PRESENTING_OK));
        free(record);
    }
    yk_share_reader_fini(&reader);
    return result;
}

START_TEST(headers_have_limits)
{
    const struct header good[] = {
        {1, 0, 0, 1}, {2, 6, 0, 2097152}, {3, 1, 8000, 2}, {3, 2, 96000, 384000}};
    const struct header bad[] = {{0, 0, 0, 4},       {4, 0, 0, 4},     {1, 0, 0, 0},
                                 {1, 0, 0, 2097153}, {1, 9, 0, 4},     {1, 0, 30, 4},
                                 {3, 0, 8000, 4},    {3, 3, 8000, 6},  {3, 1, 7999, 4},
                                 {3, 1, 96001, 4},   {3, 2, 48000, 6}, {3, 1, 8000, 16002}};

    for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
        ck_assert_msg(feed(good[i], 1, 1) == YK_PRESENTING_OK, "good %zu", i);
    }
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        ck_assert_msg(feed(bad[i], 1, 1) == YK_PRESENTING_BAD_RECORD, "bad %zu", i);
    }
}
END_TEST

START_TEST(rates_have_limits)
{
    const struct {
        struct header header;
        int64_t per_second;
    } limits[] = {{{1, 0, 0, 100}, 60},
                  {{1, 0, 0, 250000}, 10},
                  {{3, 1, 8000, 1600}, 20},
                  {{3, 1, 48000, 2}, 1000}};

    for (size_t i = 0; i < sizeof limits / sizeof *limits; i++) {
        int64_t rate = limits[i].per_second;

        ck_assert_int_eq(feed(limits[i].header, 20 * rate, rate), YK_PRESENTING_OK);
        ck_assert_int_eq(feed(limits[i].header, 20 * rate, rate * 3 / 2), YK_PRESENTING_TOO_FAST);
        ck_assert_int_eq(feed(limits[i].header, 5 * rate, 1000000), YK_PRESENTING_OK);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {headers_have_limits, rates_have_limits, NULL};

    return suite_main("records", tests);
}
