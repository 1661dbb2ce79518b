/* The event in which a relay describes its network (docs/spec/extensions.md#network). */
#include "core/wire/network_event.h"

#include <stdio.h>

#include "lib/suite.h"

static struct yk_id name;
static struct yk_relay_filter filter;
static uint8_t detail[YK_NETWORK_DETAIL_MAX];
static bool fits; /* the last filter that was written */

/* A name of `size` digits. */
static struct yk_id numbered(size_t number, int size)
{
    char text[YK_ID_MAX + 1];
    struct yk_id id;

    snprintf(text, sizeof text, "%0*zu", size, number);
    ck_assert(yk_id_parse(&id, yk_slice_of(text)));
    return id;
}

static struct yk_slice write_filter(size_t count, int size)
{
    struct yk_relay_filter written = {.count = count};
    struct yk_id own = numbered(99, size);

    for (size_t i = 0; i < count; i++) {
        written.names[i] = numbered(i, size);
    }
    fits = yk_network_event_fits(&own, &written);
    return (struct yk_slice){detail, yk_network_event_write(&own, &written, detail)};
}

START_TEST(the_filter_is_read_as_it_was_written)
{
    struct yk_id first = numbered(0, 2), second = numbered(1, 2), third = numbered(2, 2);

    ck_assert(yk_slice_equal(write_filter(2, 2),
                             yk_slice_of("{\"hear\":[\"00\",\"01\"],\"name\":\"99\"}")));
    ck_assert(yk_network_event_read(write_filter(2, 2), &name, &filter));
    ck_assert_str_eq(name.text, "99");
    ck_assert(yk_relay_filter_includes(&filter, &first));
    ck_assert(yk_relay_filter_includes(&filter, &second));
    ck_assert(!yk_relay_filter_includes(&filter, &third));
    ck_assert(yk_slice_equal(write_filter(0, 2), yk_slice_of("{\"name\":\"99\"}")));
    ck_assert(yk_network_event_read(write_filter(0, 2), &name, &filter));
    ck_assert(yk_relay_filter_includes(&filter, &third));
}
END_TEST

START_TEST(a_filter_is_stated_whole_or_not_at_all)
{
    ck_assert(yk_network_event_read(write_filter(YK_RELAY_FILTER_MAX, 10), &name, &filter));
    ck_assert_uint_eq(filter.count, YK_RELAY_FILTER_MAX);
    ck_assert(yk_network_event_read(write_filter(12, YK_ID_MAX), &name, &filter));
    ck_assert_uint_eq(filter.count, 12);
    ck_assert(fits);
    ck_assert(yk_network_event_read(write_filter(13, YK_ID_MAX), &name, &filter));
    ck_assert_uint_eq(filter.count, 0);
    ck_assert(!fits);
}
END_TEST

START_TEST(the_longest_detail_fits_the_longest_envelope)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT,
                             .origin = numbered(1, YK_ID_MAX),
                             .seq = YK_INT_MAX,
                             .ts_ms = INT64_MAX / (int64_t)YK_MS,
                             .as.evt = {.event = YK_EVENT_NETWORK, .detail = yk_slice_of("{}")}};
    static const struct yk_auth open_mode;
    const size_t signature = 64;
    uint8_t bytes[YK_FRAME_MAX];

    ck_assert_uint_le(yk_frame_encode(&frame, &open_mode, bytes) + signature - strlen("{}"),
                      YK_FRAME_MAX - YK_NETWORK_DETAIL_MAX);
}
END_TEST

START_TEST(other_forms_are_rejected_and_unknown_members_ignored)
{
    static const char *const invalid[] = {"[]",
                                          "{}",
                                          "{\"name\":1}",
                                          "{\"name\":\"a/b\"}",
                                          "{\"hear\":[],\"name\":\"a\"}",
                                          "{\"hear\":null,\"name\":\"a\"}",
                                          "{\"hear\":\"b\",\"name\":\"a\"}",
                                          "{\"hear\":[\"b\",[\"c\"]],\"name\":\"a\"}"};
    char many[YK_FRAME_MAX] = "{\"hear\":[";
    size_t size = strlen(many);

    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        ck_assert_msg(!yk_network_event_read(yk_slice_of(invalid[i]), &name, &filter), "%s",
                      invalid[i]);
    }
    for (int i = 0; i < YK_RELAY_FILTER_MAX; i++) {
        size += (size_t)snprintf(many + size, sizeof many - size, "\"b\",");
    }
    snprintf(many + size, sizeof many - size, "\"b\"],\"name\":\"a\"}");
    ck_assert(!yk_network_event_read(yk_slice_of(many), &name, &filter));
    ck_assert(yk_network_event_read(yk_slice_of("{\"later\":1,\"name\":\"a\"}"), &name, &filter));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_filter_is_read_as_it_was_written,
                                  a_filter_is_stated_whole_or_not_at_all,
                                  the_longest_detail_fits_the_longest_envelope,
                                  other_forms_are_rejected_and_unknown_members_ignored, NULL};

    return suite_main("network event", tests);
}
