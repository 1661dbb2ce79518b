/* A screen shows its name when somebody asks which one it is (docs/protocol.md#identify). */
#include "core/wire/identify_event.h"

#include <stdio.h>

#include "lib/suite.h"
#include "unit/rig.h"

static struct rig rig;

/* Somebody sends this event. */
static void asks(const char *origin, const char *detail)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT};

    frame.as.evt.event = YK_EVENT_IDENTIFY;
    frame.as.evt.detail = yk_slice_of(detail);
    rig_hear(&rig, origin, &frame);
}

START_TEST(a_screen_that_is_asked_shows_its_name_and_says_so)
{
    rig_start_consumer(&rig);
    asks("cli-1", "{\"screens\":[\"dec-0\",\"dec-1\"],\"seconds\":60}");
    rig_expect(&rig, "identify for 60 s\n");
    rig_identified(&rig);
    rig_expect(&rig, "evt identified\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(all_screens_are_asked_with_null)
{
    rig_start_paired(&rig);
    asks("cli-1", "{\"screens\":null,\"seconds\":5}");
    rig_expect(&rig, "identify for 5 s\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(others_and_events_of_another_form_change_nothing)
{
    static const char *const details[] = {
        "{\"screens\":[\"dec-10\",\"dec\"],\"seconds\":60}",
        "{\"screens\":[],\"seconds\":60}",
        "{\"screens\":[[\"dec-1\"],{\"dec-1\":\"dec-1\"},1],\"seconds\":60}",
        "{\"screens\":\"dec-1\",\"seconds\":60}",
        "{\"screens\":true,\"seconds\":60}",
        "{\"seconds\":60}",
        "{\"screens\":null}",
        "{\"screens\":null,\"seconds\":0}",
        "{\"screens\":null,\"seconds\":-1}",
        "{\"screens\":null,\"seconds\":\"60\"}",
        "{\"screens\":null,\"seconds\":60.0}",
        "{}",
    };

    rig_start_consumer(&rig);
    for (size_t i = 0; i < sizeof details / sizeof *details; i++) {
        asks("cli-1", details[i]);
    }
    rig_expect(&rig, "");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_name_is_shown_for_ten_minutes_at_most)
{
    rig_start_consumer(&rig);
    asks("cli-1", "{\"screens\":null,\"seconds\":9223372036854775807}");
    rig_expect(&rig, "identify for 600 s\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(copies_of_a_request_begin_nothing_again)
{
    static const char all[] = "{\"screens\":null,\"seconds\":60}";

    rig_start_consumer(&rig);
    asks("cli-1", all);
    rig_identified(&rig);
    rig_expect(&rig, "identify for 60 s\nevt identified\n");
    rig_pass(&rig, 200 * YK_MS);
    rig_forget(&rig);
    asks("cli-1", all);
    rig_expect(&rig, "");
    rig_pass(&rig, YK_SECOND);
    rig_forget(&rig);
    asks("cli-1", all); /* whoever still asks may have missed the answer */
    rig_expect(&rig, "evt identified\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_that_could_not_show_it_tries_again_with_a_later_copy)
{
    static const char all[] = "{\"screens\":null,\"seconds\":60}";

    rig_start_consumer(&rig);
    asks("cli-1", all);
    rig_pass(&rig, 1200 * YK_MS);
    rig_forget(&rig);
    asks("cli-1", all);
    rig_expect(&rig, "identify for 60 s\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(the_next_person_is_served_too_and_so_is_the_same_one_later)
{
    static const char all[] = "{\"screens\":null,\"seconds\":60}";

    rig_start_consumer(&rig);
    asks("cli-1", all);
    rig_identified(&rig);
    rig_pass(&rig, 2 * YK_SECOND);
    rig_forget(&rig);
    asks("cli-2", all);
    rig_expect(&rig, "identify for 60 s\n");
    rig_identified(&rig);
    rig_pass(&rig, 10 * YK_SECOND);
    rig_forget(&rig);
    asks("cli-2", all);
    rig_expect(&rig, "identify for 60 s\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_flood_of_requests_is_answered_once_a_second)
{
    char origin[16];

    rig_start_consumer(&rig);
    for (unsigned i = 0; i < 400; i++) {
        snprintf(origin, sizeof origin, "cli-%u", i);
        asks(origin, "{\"screens\":null,\"seconds\":60}");
        rig_pass(&rig, 10 * YK_MS);
    }
    ck_assert_uint_eq(rig_count(&rig, "identify for"), 4);
    rig_fini(&rig);
}
END_TEST

/* After a restart, or a day later, the sender is not remembered. */
START_TEST(a_request_that_is_over_an_hour_old_is_a_recording)
{
    static const char all[] = "{\"screens\":null,\"seconds\":600}";

    rig_start_consumer(&rig);
    rig.wall_ns -= (int64_t)(YK_HOUR + YK_MS);
    asks("cli-1", all);
    rig_expect_not(&rig, "identify");
    rig_forget(&rig);
    rig.wall_ns += (int64_t)YK_MS;
    asks("cli-2", all);
    rig_expect(&rig, "identify for 600 s\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(nodes_without_a_screen_ignore_it)
{
    rig_init(&rig, YK_ROLE_PRODUCER);
    rig_start(&rig);
    rig_forget(&rig);
    asks("cli-1", "{\"screens\":null,\"seconds\":60}");
    rig_expect(&rig, "");
    rig_fini(&rig);
    rig_init(&rig, YK_ROLE_CONSUMER);
    rig.options.kind = YK_KIND_USB;
    rig_start(&rig);
    rig_forget(&rig);
    asks("cli-1", "{\"screens\":null,\"seconds\":60}");
    rig_expect(&rig, "");
    rig_fini(&rig);
}
END_TEST

START_TEST(the_detail_is_written_as_it_is_read_and_fits_a_frame)
{
    struct yk_id screens[YK_IDENTIFY_SCREENS_MAX], other;
    struct yk_frame frame = {
        .type = YK_TYPE_EVT, .seq = YK_INT_MAX, .ts_ms = INT64_C(1796018523250)};
    uint8_t detail[YK_FRAME_MAX], bytes[YK_FRAME_MAX];
    struct yk_auth auth;
    char text[YK_ID_MAX + 1];

    for (size_t i = 0; i < YK_IDENTIFY_SCREENS_MAX; i++) {
        snprintf(text, sizeof text, "%064zu", i);
        ck_assert(yk_id_parse(&screens[i], yk_slice_of(text)));
    }
    frame.origin = screens[0];
    frame.as.evt.event = YK_EVENT_IDENTIFY;
    frame.as.evt.detail =
        (struct yk_slice){detail, yk_identify_write(screens, YK_IDENTIFY_SCREENS_MAX,
                                                    YK_IDENTIFY_SECONDS_MAX, detail)};
    yk_auth_init(&auth, yk_slice_of("k"), (struct yk_slice){NULL, 0});
    ck_assert_uint_gt(yk_frame_encode(&frame, &auth, bytes), 0);
    ck_assert_uint_eq(yk_identify_read(frame.as.evt.detail, &screens[11]), 600);
    ck_assert(yk_id_parse(&other, yk_slice_of("dec-1")));
    ck_assert_uint_eq(yk_identify_read(frame.as.evt.detail, &other), 0);
    frame.as.evt.detail.size = yk_identify_write(NULL, 0, 60, detail);
    ck_assert(
        yk_slice_equal(frame.as.evt.detail, yk_slice_of("{\"screens\":null,\"seconds\":60}")));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_screen_that_is_asked_shows_its_name_and_says_so,
        all_screens_are_asked_with_null,
        others_and_events_of_another_form_change_nothing,
        a_name_is_shown_for_ten_minutes_at_most,
        copies_of_a_request_begin_nothing_again,
        a_screen_that_could_not_show_it_tries_again_with_a_later_copy,
        the_next_person_is_served_too_and_so_is_the_same_one_later,
        a_flood_of_requests_is_answered_once_a_second,
        a_request_that_is_over_an_hour_old_is_a_recording,
        nodes_without_a_screen_ignore_it,
        the_detail_is_written_as_it_is_read_and_fits_a_frame,
        NULL,
    };

    return suite_main("node_identify", tests);
}
