/* How a consumer changes from one attachment to another: it releases the old one first, when the
 * producer is replaced, at unpair, restart and stop (docs/protocol.md#driver). */
#include "lib/suite.h"
#include "unit/rig.h"

static struct rig rig;

START_TEST(replacement_detaches_first_and_attaches_when_release_is_confirmed)
{
    rig_start_paired(&rig);
    rig_hear_producer(&rig, "enc-2", YK_KIND_HDMI, MEDIA_6);
    rig.answer_detach = false;
    rig_forget(&rig);
    rig_intent(&rig, "dec-1", "enc-2", 8, "op-b");
    rig_expect(&rig, "persist bound+0 enc-2 8/op-b\ndetach replace\nack 8/op-b applied\n"
                     "evt pairing-applied\nevt media-pending\nann pending enc-2 8/op-b\n");
    rig_report(&rig, YK_REPORT_PENDING, "");
    rig_report(&rig, YK_REPORT_ACTIVE, "still joined"); /* old: no media-up */
    rig_expect(&rig, "");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect(&rig, "attach " MEDIA_6 "\n");
}
END_TEST

START_TEST(replacement_by_an_unknown_producer_detaches_too)
{
    rig_start_paired(&rig);
    rig_intent(&rig, "dec-1", "enc-9", 8, "op-b");
    rig_expect_has(&rig, "detach replace\n");
    rig_expect_not(&rig, "attach");
}
END_TEST

START_TEST(pair_with_the_producer_that_plays_does_not_touch_the_picture)
{
    rig_start_paired(&rig);
    rig_intent(&rig, "dec-1", "enc-1", 8, "op-b");
    rig_expect(&rig, "persist bound+0 enc-1 8/op-b\nack 8/op-b applied\nevt pairing-applied\n"
                     "ann active enc-1 8/op-b evidence=\"joined\"\n");
}
END_TEST

START_TEST(unpair_is_pending_until_release_is_confirmed)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_intent(&rig, "dec-1", NULL, 8, "op-b");
    rig_expect(&rig, "persist bound+0 none 8/op-b\ndetach unpair\nack 8/op-b applied\n"
                     "evt pairing-applied\nevt media-down\nann pending none 8/op-b\n");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect(&rig, "ann idle none 8/op-b\n");
}
END_TEST

START_TEST(failed_teardown_is_an_error_that_is_retried_without_the_producer)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_intent(&rig, "dec-1", NULL, 8, "op-b");
    rig_forget(&rig);
    rig_report(&rig, YK_REPORT_ERROR, "busy");
    rig_expect(&rig, "evt driver-error\nann error none 8/op-b err=\"busy\"\n");
    rig_bye(&rig, "enc-1");
    rig_pass(&rig, YK_SECOND);
    rig_expect_has(&rig, "evt driver-retry\ndetach unpair\n");
    rig_forget(&rig);
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect(&rig, "ann idle none 8/op-b\n");
}
END_TEST

START_TEST(unpair_after_an_unconfirmed_replacement_releases_as_unpair)
{
    /* an appliance confirms a replace at once and stays on its channel */
    rig_start_paired(&rig);
    rig_intent(&rig, "dec-1", "enc-9", 8, "op-b");
    rig_forget(&rig);
    rig_intent(&rig, "dec-1", NULL, 9, "op-c");
    rig_expect_has(&rig, "detach unpair\n");
}
END_TEST

START_TEST(resources_of_an_unpaired_backend_are_released)
{
    rig_start_paired(&rig);
    rig_intent(&rig, "dec-1", NULL, 8, "op-b");
    rig_forget(&rig);
    rig_report(&rig, YK_REPORT_PENDING, "port 3 is still there");
    rig_expect_has(&rig, "detach unpair\n");
    rig_expect_has(&rig, "ann pending none 8/op-b");
}
END_TEST

START_TEST(report_of_an_older_generation_changes_nothing)
{
    uint64_t old;

    rig_start_paired(&rig);
    old = rig.generation;
    rig_hear_producer(&rig, "enc-2", YK_KIND_HDMI, MEDIA_6);
    rig_intent(&rig, "dec-1", "enc-2", 8, "op-b");
    rig_forget(&rig);
    rig_report_for(&rig, old, YK_REPORT_ACTIVE, "the old one");
    rig_report_for(&rig, old, YK_REPORT_ERROR, "the old one");
    rig_expect(&rig, "");
}
END_TEST

START_TEST(restart_with_a_pairing_asks_for_teardown_before_it_attaches)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_restart(&rig);
    rig_expect_has(&rig, "detach restart\npersist ");
    rig_expect_has(&rig, "ann pending enc-1 7/op-a");
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect_not(&rig, "attach");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect_has(&rig, "attach " MEDIA_5 "\n");
}
END_TEST

START_TEST(restart_after_an_unpair_releases_as_unpair)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_intent(&rig, "dec-1", NULL, 8, "op-b");
    rig_forget(&rig);
    rig_restart(&rig); /* the crash was before the driver had released */
    rig_expect_has(&rig, "detach unpair\n");
    rig_expect_has(&rig, "ann pending none 8/op-b");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect_has(&rig, "ann idle none 8/op-b\n");
}
END_TEST

START_TEST(never_paired_consumer_asks_for_no_teardown)
{
    rig_init(&rig, YK_ROLE_CONSUMER);
    rig_start(&rig);
    rig_expect_not(&rig, "detach");
}
END_TEST

START_TEST(stop_quiesces_keeps_the_pairing_and_says_bye)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_stop(&rig);
    rig_expect(&rig, "evt stopping\ndetach stop\n");
    rig_intent(&rig, "dec-1", NULL, 8, "op-b"); /* it is refused from now on */
    rig_expect(&rig, "");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect(&rig, "bye\nstopped\n");
    ck_assert_str_eq(rig.disk.pairing.producer.text, "enc-1");
}
END_TEST

START_TEST(stop_does_not_wait_longer_for_the_driver_than_its_limit)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_stop(&rig);
    rig_pass(&rig, YK_SECOND - 1);
    ck_assert(!rig.stopped);
    rig_pass(&rig, 1);
    ck_assert(rig.stopped);
    rig_expect_has(&rig, "bye\nstopped\n");
}
END_TEST

static void fail_to_unpair(void)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_intent(&rig, "dec-1", NULL, 8, "op-b");
    rig_report(&rig, YK_REPORT_ERROR, "busy");
    rig_hear_producer(&rig, "enc-2", YK_KIND_HDMI, MEDIA_6);
    rig_forget(&rig);
}

START_TEST(a_new_source_repeats_a_failed_release_and_waits_for_it)
{
    fail_to_unpair();
    rig_intent(&rig, "dec-1", "enc-2", 9, "op-c");
    rig_expect_has(&rig, "detach replace\n");
    rig_expect_has(&rig, "ann error enc-2 9/op-c err=\"busy\"\n");
    rig_report(&rig, YK_REPORT_ERROR, "still busy");
    rig_pass(&rig, YK_SECOND);
    rig_expect_has(&rig, "evt driver-retry\ndetach replace\n");
    rig_expect_not(&rig, "attach");
    rig_expect_not(&rig, "ann pending");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect_has(&rig, "attach " MEDIA_6 "\n");
}
END_TEST

START_TEST(parking_goes_on_until_the_new_source_is_available)
{
    fail_to_unpair();
    rig_intent(&rig, "dec-1", "enc-9", 9, "op-c");
    rig_pass(&rig, YK_SECOND);
    rig_expect_has(&rig, "detach unpair\n");
    rig_expect_not(&rig, "detach replace");
    rig_expect_not(&rig, "ann pending");
    rig_hear_producer(&rig, "enc-9", YK_KIND_HDMI, MEDIA_6);
    rig_expect_has(&rig, "detach replace\n");
}
END_TEST

START_TEST(the_first_unpair_releases_what_others_have_selected)
{
    rig_start_consumer(&rig);
    rig_intent(&rig, "dec-1", NULL, 1, "op-a");
    rig_expect_has(&rig, "detach unpair\n");
}
END_TEST

#define LONG_WAIT (4 * YK_REPLACE_WAIT)

/* Lets the wait end, and expects one release for an unpairing. `passed` of it is over. */
static void expect_parking(yk_time passed)
{
    rig_pass(&rig, YK_REPLACE_WAIT - passed - 1);
    rig_expect_not(&rig, "detach unpair");
    rig_pass(&rig, YK_DRIVER_POLL + 1);
    rig_expect_has(&rig, "detach unpair\n");
    rig_pass(&rig, LONG_WAIT);
    ck_assert_uint_eq(rig_count(&rig, "detach unpair"), 1);
    rig_forget(&rig);
}

static void expect_no_parking(void)
{
    rig_pass(&rig, LONG_WAIT);
    rig_expect_not(&rig, "detach unpair");
}

static void switch_to_an_absent_source(void)
{
    rig_start_paired(&rig);
    rig_intent(&rig, "dec-1", "enc-9", 8, "op-b");
}

START_TEST(a_switch_without_an_attach_parks_once)
{
    switch_to_an_absent_source();
    expect_parking(0);
    rig_intent(&rig, "dec-1", "enc-8", 9, "op-c");
    expect_no_parking();
    rig_hear_producer(&rig, "enc-8", YK_KIND_HDMI, MEDIA_6);
    rig_expect_has(&rig, "attach " MEDIA_6 "\n");
}
END_TEST

START_TEST(further_switches_do_not_put_off_the_parking)
{
    switch_to_an_absent_source();
    rig_pass(&rig, 3 * YK_SECOND);
    rig_intent(&rig, "dec-1", "enc-9", 9, "op-c");
    rig_intent(&rig, "dec-1", "enc-8", 10, "op-d");
    expect_parking(3 * YK_SECOND);
}
END_TEST

START_TEST(a_restart_does_not_park_but_a_switch_after_it_does)
{
    rig_start_paired(&rig);
    rig_restart(&rig);
    expect_no_parking();
    rig_intent(&rig, "dec-1", "enc-1", 8, "op-b");
    expect_no_parking();
    rig_intent(&rig, "dec-1", "enc-9", 9, "op-c");
    expect_parking(0);
}
END_TEST

START_TEST(an_attach_in_time_prevents_the_parking)
{
    switch_to_an_absent_source();
    rig_pass(&rig, YK_REPLACE_WAIT - 1);
    rig_hear_producer(&rig, "enc-9", YK_KIND_HDMI, MEDIA_6);
    expect_no_parking();
}
END_TEST

START_TEST(a_switch_to_the_source_that_it_shows_never_parks)
{
    rig_start_paired(&rig);
    rig_bye(&rig, "enc-1");
    rig_intent(&rig, "dec-1", "enc-1", 8, "op-b");
    expect_no_parking();
    rig_intent(&rig, "dec-1", "enc-9", 9, "op-c");
    rig_intent(&rig, "dec-1", "enc-1", 10, "op-d");
    expect_no_parking();
}
END_TEST

START_TEST(a_source_that_changes_its_media_and_leaves_does_not_park)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_6);
    rig_bye(&rig, "enc-1");
    rig_report(&rig, YK_REPORT_IDLE, "");
    expect_no_parking();
}
END_TEST

START_TEST(a_screen_that_was_never_attached_is_left_alone)
{
    rig_start_consumer(&rig);
    rig_intent(&rig, "dec-1", "enc-9", 1, "op-a");
    rig_intent(&rig, "dec-1", "enc-8", 2, "op-b");
    rig_pass(&rig, LONG_WAIT);
    rig_expect_not(&rig, "detach");
}
END_TEST

START_TEST(a_stop_does_not_park)
{
    switch_to_an_absent_source();
    rig_pass(&rig, YK_REPLACE_WAIT - 1);
    rig.answer_detach = false;
    rig_stop(&rig);
    rig_pass(&rig, YK_SECOND);
    ck_assert(rig.stopped);
    rig_expect_not(&rig, "detach unpair");
}
END_TEST

START_TEST(an_unconfirmed_parking_gives_way_to_the_source_and_resumes_without_it)
{
    switch_to_an_absent_source();
    rig.answer_detach = false;
    expect_parking(0);
    rig_hear_producer(&rig, "enc-9", YK_KIND_HDMI, MEDIA_6);
    rig_expect_has(&rig, "detach replace\n");
    rig_bye(&rig, "enc-9");
    rig_report(&rig, YK_REPORT_IDLE, "");
    expect_parking(0);
    rig_report(&rig, YK_REPORT_ERROR, "cannot park");
    rig_hear_producer(&rig, "enc-9", YK_KIND_HDMI, MEDIA_6);
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect_has(&rig, "attach " MEDIA_6 "\n");
}
END_TEST

START_TEST(a_usb_port_gets_no_second_detach)
{
    rig_init(&rig, YK_ROLE_CONSUMER);
    rig.options.kind = YK_KIND_USB;
    rig_start(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_USB, MEDIA_5);
    rig_intent(&rig, "dec-1", "enc-1", 1, "op-a");
    rig_intent(&rig, "dec-1", "enc-9", 2, "op-b");
    rig_expect_has(&rig, "detach replace\n");
    expect_no_parking();
}
END_TEST

START_TEST(a_screen_with_a_fallback_gets_no_second_detach)
{
    rig_init(&rig, YK_ROLE_CONSUMER);
    rig.settings.stamps[YK_SETTING_FALLBACK] = 1;
    ck_assert(yk_id_parse(&rig.settings.fallback, yk_slice_of("spare")));
    rig_start(&rig);
    rig_traits(&rig, &(struct yk_traits){.can = YK_SETTING_BIT(YK_SETTING_FALLBACK)}, YK_NO_FAULTS);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_intent(&rig, "dec-1", "enc-1", 1, "op-a");
    rig_intent(&rig, "dec-1", "enc-9", 2, "op-b");
    rig_expect_has(&rig, "detach replace\n");
    expect_no_parking();
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        replacement_detaches_first_and_attaches_when_release_is_confirmed,
        replacement_by_an_unknown_producer_detaches_too,
        pair_with_the_producer_that_plays_does_not_touch_the_picture,
        unpair_is_pending_until_release_is_confirmed,
        failed_teardown_is_an_error_that_is_retried_without_the_producer,
        unpair_after_an_unconfirmed_replacement_releases_as_unpair,
        resources_of_an_unpaired_backend_are_released,
        report_of_an_older_generation_changes_nothing,
        restart_with_a_pairing_asks_for_teardown_before_it_attaches,
        restart_after_an_unpair_releases_as_unpair,
        never_paired_consumer_asks_for_no_teardown,
        stop_quiesces_keeps_the_pairing_and_says_bye,
        stop_does_not_wait_longer_for_the_driver_than_its_limit,
        a_new_source_repeats_a_failed_release_and_waits_for_it,
        parking_goes_on_until_the_new_source_is_available,
        the_first_unpair_releases_what_others_have_selected,
        a_switch_without_an_attach_parks_once,
        further_switches_do_not_put_off_the_parking,
        a_restart_does_not_park_but_a_switch_after_it_does,
        an_attach_in_time_prevents_the_parking,
        a_switch_to_the_source_that_it_shows_never_parks,
        a_source_that_changes_its_media_and_leaves_does_not_park,
        a_screen_that_was_never_attached_is_left_alone,
        a_stop_does_not_park,
        an_unconfirmed_parking_gives_way_to_the_source_and_resumes_without_it,
        a_usb_port_gets_no_second_detach,
        a_screen_with_a_fallback_gets_no_second_detach,
        NULL,
    };

    return suite_main("consumer route", tests);
}
