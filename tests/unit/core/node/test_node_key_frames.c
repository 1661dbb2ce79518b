/* A producer requests key frames from its encoder while a screen waits for a picture
 * (docs/protocol.md#key-frames). */
#include <stdio.h>

#include "lib/suite.h"
#include "unit/rig.h"

static struct rig rig;
static bool is_damaged; /* of the screens that announce themselves */

static void started(void)
{
    rig_init(&rig, YK_ROLE_PRODUCER);
    rig_start(&rig);
    rig_report(&rig, YK_REPORT_ACTIVE, "sends");
    rig_pass(&rig, 10 * YK_SECOND);
    rig_forget(&rig);
}

static void screen_says(const char *id, enum yk_state state, const char *producer, uint64_t n)
{
    struct yk_frame frame = {.type = YK_TYPE_ANN};

    frame.as.ann.role = YK_ROLE_CONSUMER;
    frame.as.ann.kind = YK_KIND_HDMI;
    frame.as.ann.name = yk_slice_of(id);
    frame.as.ann.state = state;
    frame.as.ann.wants_key_frame = is_damaged;
    ck_assert(yk_id_parse(&frame.as.ann.pairing.producer, yk_slice_of(producer)));
    ck_assert(yk_id_parse(&frame.as.ann.pairing.version.author, yk_slice_of("op-a")));
    frame.as.ann.pairing.version.n = n;
    rig_hear(&rig, id, &frame);
}

/* The key frames that are requested in this time. The rest of the trace is forgotten. */
static unsigned in_the_next(yk_time duration)
{
    unsigned count;

    rig_forget(&rig);
    rig_pass(&rig, duration);
    count = rig_count(&rig, "refresh\n");
    rig_forget(&rig);
    return count;
}

/* A screen announces itself in the meantime as it does every two seconds. */
static unsigned while_it_says(const char *id, enum yk_state state, uint64_t n, yk_time duration)
{
    unsigned count = 0;

    for (yk_time passed = 0; passed < duration; passed += 2 * YK_SECOND) {
        screen_says(id, state, "enc-1", n);
        count += rig_count(&rig, "refresh\n");
        count += in_the_next(2 * YK_SECOND);
    }
    return count;
}

START_TEST(a_switch_gets_its_key_frame_at_once_and_no_more_when_there_is_a_picture)
{
    started();
    screen_says("dec-1", YK_STATE_PENDING, "enc-1", 7);
    rig_expect(&rig, "note peer-new\nrefresh\n");
    rig_pass(&rig, 100 * YK_MS);
    screen_says("dec-1", YK_STATE_ACTIVE, "enc-1", 7);
    rig_expect(&rig, "");
    ck_assert_uint_eq(in_the_next(6 * YK_SECOND), 0);
    screen_says("dec-1", YK_STATE_PENDING, "enc-1", 8);
    rig_expect(&rig, "refresh\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_that_still_waits_gets_another_one_four_times_a_second)
{
    started();
    screen_says("dec-1", YK_STATE_PENDING, "enc-1", 7);
    rig_forget(&rig);
    rig_pass(&rig, 249 * YK_MS);
    rig_expect(&rig, "");
    rig_pass(&rig, YK_MS);
    rig_expect(&rig, "refresh\n");
    ck_assert_uint_eq(in_the_next(YK_SECOND), 4);
    rig_fini(&rig);
}
END_TEST

START_TEST(thirty_screens_that_switch_at_once_cause_four_key_frames_a_second)
{
    yk_time begin;
    unsigned count;

    started();
    begin = rig.now;
    for (unsigned i = 0; i < 30; i++) {
        char id[16];

        snprintf(id, sizeof id, "dec-%u", i);
        screen_says(id, YK_STATE_PENDING, "enc-1", 7);
        rig_pass(&rig, 7 * YK_MS);
    }
    rig_pass(&rig, begin + YK_SECOND - YK_MS - rig.now);
    count = rig_count(&rig, "refresh\n");
    ck_assert_uint_eq(count, 4);
    for (unsigned i = 0; i < 3; i++) {
        ck_assert_uint_eq(in_the_next(YK_SECOND), 4);
    }
    rig_fini(&rig);
}
END_TEST

/* Its player is not ours: it is active as soon as the stream comes in. */
START_TEST(a_screen_that_switches_soon_after_another_gets_a_key_frame_of_its_own)
{
    started();
    screen_says("dec-1", YK_STATE_PENDING, "enc-1", 7);
    screen_says("dec-1", YK_STATE_ACTIVE, "enc-1", 7);
    rig_pass(&rig, 50 * YK_MS);
    screen_says("dec-2", YK_STATE_PENDING, "enc-1", 7);
    screen_says("dec-2", YK_STATE_ACTIVE, "enc-1", 7);
    ck_assert_uint_eq(in_the_next(199 * YK_MS), 0);
    ck_assert_uint_eq(in_the_next(YK_MS), 1);
    ck_assert_uint_eq(in_the_next(3 * YK_SECOND), 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_that_stays_dark_costs_key_frames_for_five_seconds_only)
{
    started();
    ck_assert_uint_eq(while_it_says("dec-1", YK_STATE_PENDING, 7, 8 * 60 * YK_SECOND), 20);
    /* another pairing is another wait */
    ck_assert_uint_eq(while_it_says("dec-1", YK_STATE_PENDING, 8, 60 * YK_SECOND), 20);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_dark_screen_does_not_delay_the_key_frame_of_another)
{
    started();
    while_it_says("dec-1", YK_STATE_PENDING, 7, 20 * YK_SECOND);
    rig_forget(&rig);
    screen_says("dec-2", YK_STATE_PENDING, "enc-1", 7);
    rig_expect(&rig, "note peer-new\nrefresh\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_that_left_or_shows_another_source_waits_no_more)
{
    started();
    screen_says("dec-1", YK_STATE_PENDING, "enc-1", 7);
    rig_bye(&rig, "dec-1");
    ck_assert_uint_eq(in_the_next(2 * YK_SECOND), 0);
    screen_says("dec-1", YK_STATE_PENDING, "enc-1", 7); /* it starts again */
    rig_expect_has(&rig, "refresh\n");
    screen_says("dec-1", YK_STATE_PENDING, "enc-2", 8);
    ck_assert_uint_eq(in_the_next(2 * YK_SECOND), 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(screens_of_others_and_producers_cause_nothing)
{
    started();
    screen_says("dec-1", YK_STATE_PENDING, "enc-2", 7);
    screen_says("dec-2", YK_STATE_ERROR, "enc-1", 7);
    rig_hear_producer(&rig, "enc-2", YK_KIND_HDMI, MEDIA_6);
    rig_expect_not(&rig, "refresh");
    ck_assert_uint_eq(in_the_next(3 * YK_SECOND), 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_producer_that_stops_requests_none)
{
    started();
    rig.answer_detach = false;
    screen_says("dec-1", YK_STATE_PENDING, "enc-1", 7);
    rig_stop(&rig);
    rig_forget(&rig);
    rig_pass(&rig, 900 * YK_MS);
    rig_expect_not(&rig, "refresh");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_switching_screen_announces_its_wait_before_its_first_picture)
{
    rig_start_paired(&rig);
    rig_hear_producer(&rig, "enc-2", YK_KIND_HDMI, MEDIA_6);
    rig_forget(&rig);
    rig_intent(&rig, "dec-1", "enc-2", 8, "op-b");
    rig_expect_has(&rig, "ann pending enc-2 8/op-b"); /* in the step that ends its save */
    rig_fini(&rig);
}
END_TEST

START_TEST(a_damaged_picture_gets_one_key_frame_at_once)
{
    started();
    is_damaged = true;
    screen_says("dec-1", YK_STATE_ACTIVE, "enc-2", 7);
    rig_expect_not(&rig, "refresh");
    rig_forget(&rig);
    screen_says("dec-1", YK_STATE_ACTIVE, "enc-1", 8);
    rig_expect(&rig, "refresh\n");
    ck_assert_uint_eq(in_the_next(6 * YK_SECOND), 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(damage_after_a_key_frame_gets_the_next_one_that_is_allowed)
{
    started();
    is_damaged = true;
    screen_says("dec-1", YK_STATE_ACTIVE, "enc-1", 7);
    rig_pass(&rig, 50 * YK_MS);
    screen_says("dec-2", YK_STATE_ACTIVE, "enc-1", 7);
    ck_assert_uint_eq(in_the_next(199 * YK_MS), 0);
    ck_assert_uint_eq(in_the_next(YK_MS), 1);
    ck_assert_uint_eq(in_the_next(3 * YK_SECOND), 0);
    rig_fini(&rig);
}
END_TEST

START_TEST(thirty_damaged_screens_get_one_key_frame_a_second_and_delay_no_switch)
{
    unsigned count = 0;

    started();
    is_damaged = true;
    for (unsigned i = 0; i < 2000; i++) {
        char id[16];

        snprintf(id, sizeof id, "dec-%u", i % 30);
        screen_says(id, YK_STATE_ACTIVE, "enc-1", 7);
        count += rig_count(&rig, "refresh\n");
        count += in_the_next(10 * YK_MS - 1);
    }
    ck_assert_uint_eq(count, 3 + 20);
    is_damaged = false;
    screen_says("dec-1", YK_STATE_PENDING, "enc-1", 8);
    rig_expect_has(&rig, "refresh\n");
    rig_fini(&rig);
}
END_TEST

START_TEST(a_screen_announces_damage_once_and_stays_active)
{
    rig_start_paired(&rig);
    rig_pass(&rig, 300 * YK_MS);
    rig_forget(&rig);
    rig_damage(&rig);
    rig_expect_has(&rig, "ann active enc-1 7/op-a");
    ck_assert_uint_eq(rig.key_frame_requests, 1);
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_uint_eq(rig.key_frame_requests, 1);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_player_cannot_flood_the_site_with_requests)
{
    rig_start_paired(&rig);
    for (unsigned i = 0; i < 1000; i++) {
        rig_damage(&rig);
        rig_pass(&rig, YK_MS);
    }
    ck_assert_uint_eq(rig.key_frame_requests, 4);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_pending_screen_requests_a_key_frame)
{
    rig_start_paired(&rig);
    rig_pass(&rig, 20 * YK_SECOND); /* until its source is lost */
    ck_assert_int_eq(rig.last.state, YK_STATE_PENDING);
    rig_damage(&rig);
    rig_pass(&rig, YK_SECOND);
    ck_assert_uint_eq(rig.key_frame_requests, 1);
    rig_fini(&rig);
}
END_TEST

START_TEST(an_idle_screen_or_a_source_announces_no_damage)
{
    rig_start_consumer(&rig);
    rig_damage(&rig);
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_uint_eq(rig.key_frame_requests, 0);
    rig_fini(&rig);
    started();
    rig_damage(&rig);
    rig_pass(&rig, 3 * YK_SECOND);
    ck_assert_uint_eq(rig.key_frame_requests, 0);
    rig_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_switch_gets_its_key_frame_at_once_and_no_more_when_there_is_a_picture,
        a_screen_that_still_waits_gets_another_one_four_times_a_second,
        thirty_screens_that_switch_at_once_cause_four_key_frames_a_second,
        a_screen_that_switches_soon_after_another_gets_a_key_frame_of_its_own,
        a_screen_that_stays_dark_costs_key_frames_for_five_seconds_only,
        a_dark_screen_does_not_delay_the_key_frame_of_another,
        a_screen_that_left_or_shows_another_source_waits_no_more,
        screens_of_others_and_producers_cause_nothing,
        a_producer_that_stops_requests_none,
        a_switching_screen_announces_its_wait_before_its_first_picture,
        a_damaged_picture_gets_one_key_frame_at_once,
        damage_after_a_key_frame_gets_the_next_one_that_is_allowed,
        thirty_damaged_screens_get_one_key_frame_a_second_and_delay_no_switch,
        a_screen_announces_damage_once_and_stays_active,
        a_player_cannot_flood_the_site_with_requests,
        a_pending_screen_requests_a_key_frame,
        an_idle_screen_or_a_source_announces_no_damage,
        NULL,
    };

    return suite_main("node_key_frames", tests);
}
