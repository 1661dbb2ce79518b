/* A consumer, its producer and its driver: when it attaches, retries and is active
 * (docs/protocol.md#consumer). */
#include "lib/suite.h"
#include "unit/rig.h"

static struct rig rig;

#define ONE_DEVICE "{\"busids\":[\"1-1\"]}"
#define TWO_DEVICES "{\"busids\":[\"1-1\",\"1-2\"]}"

static void start_usb_port(void)
{
    rig_init(&rig, YK_ROLE_CONSUMER);
    rig.options.kind = YK_KIND_USB;
    rig_start(&rig);
    rig_hear_producer(&rig, "usb-1", YK_KIND_USB, TWO_DEVICES);
    rig_intent(&rig, "dec-1", "usb-1", 1, "op-a");
    rig_report(&rig, YK_REPORT_ACTIVE, "imported");
    rig_expect_has(&rig, "ann active");
    rig_forget(&rig);
}

START_TEST(a_usb_port_announces_pending_and_then_attaches_a_new_list_without_a_detach)
{
    uint64_t old;

    start_usb_port();
    old = rig.generation;
    rig_hear_producer(&rig, "usb-1", YK_KIND_USB, ONE_DEVICE);
    rig_expect(&rig, "evt media-pending\nann pending usb-1 1/op-a\nattach " ONE_DEVICE "\n");
    rig_report_for(&rig, old, YK_REPORT_ACTIVE, "old");
    rig_expect(&rig, "");
    rig_hear_producer(&rig, "usb-1", YK_KIND_USB, NULL);
    rig_hear_producer(&rig, "usb-1", YK_KIND_USB, TWO_DEVICES);
    rig_expect_has(&rig, "attach " TWO_DEVICES "\n");
    rig_expect_not(&rig, "detach");
}
END_TEST

/* An announcement of the source from 10.0.0.HOST. Host 2 has started later than host 1. */
static void hear_host(uint8_t host, enum yk_kind kind, const char *media)
{
    struct yk_frame frame = {.type = YK_TYPE_ANN,
                             .seq = host * UINT64_C(1000000) + ++rig.peer_seq,
                             .as.ann = {.role = YK_ROLE_PRODUCER,
                                        .kind = kind,
                                        .state = YK_STATE_ACTIVE,
                                        .media = yk_slice_of(media),
                                        .traits.address = {{10, 0, 0, host}, 24}}};

    rig_hear(&rig, kind == YK_KIND_USB ? "usb-1" : "enc-1", &frame);
}

static void start_with_copy(void)
{
    rig_start_paired(&rig);
    hear_host(1, YK_KIND_HDMI, MEDIA_5);
    rig_forget(&rig);
    hear_host(2, YK_KIND_HDMI, MEDIA_6);
    rig_expect(&rig, "");
}

START_TEST(a_copy_of_the_source_never_replaces_a_working_picture)
{
    start_with_copy();
    for (int i = 0; i < 100; i++) {
        rig_pass(&rig, YK_ANN_INTERVAL);
        hear_host(1, YK_KIND_HDMI, MEDIA_5);
        if (i == 50) { /* the copy restarts */
            rig_hear(&rig, "enc-1",
                     &(struct yk_frame){.type = YK_TYPE_BYE, .seq = 2000000 + ++rig.peer_seq});
        }
        hear_host(2, YK_KIND_HDMI, MEDIA_6);
        rig_report(&rig, YK_REPORT_ACTIVE, "joined");
        rig_expect_not(&rig, "detach");
        rig_expect_not(&rig, "attach " MEDIA_6);
        ck_assert_int_eq(rig.last.state, YK_STATE_ACTIVE);
        rig_forget(&rig);
    }
}
END_TEST

START_TEST(another_host_is_attached_as_soon_as_the_picture_ends)
{
    start_with_copy();
    rig_pass(&rig, YK_LISTEN_TIME);
    rig_report(&rig, YK_REPORT_PENDING, "nothing arrives");
    rig_expect_has(&rig, "attach " MEDIA_6 "\n");
}
END_TEST

START_TEST(a_player_that_starts_again_keeps_the_original)
{
    start_with_copy();
    rig_report(&rig, YK_REPORT_PENDING, "waiting for the player");
    for (int i = 0; i < 10; i++) {
        rig_pass(&rig, YK_ANN_INTERVAL);
        hear_host(2, YK_KIND_HDMI, MEDIA_6);
        hear_host(1, YK_KIND_HDMI, MEDIA_5);
    }
    rig_intent(&rig, "dec-1", "enc-1", 8, "op-a");
    rig_expect_has(&rig, "attach " MEDIA_5);
    rig_expect_not(&rig, "detach");
}
END_TEST

START_TEST(a_copy_with_lower_numbers_delays_no_change_of_the_original)
{
    rig_start_paired(&rig);
    hear_host(2, YK_KIND_HDMI, MEDIA_5);
    hear_host(1, YK_KIND_HDMI, "{}");
    hear_host(2, YK_KIND_HDMI, MEDIA_6);
    rig_expect_has(&rig, "attach " MEDIA_6 "\n");
}
END_TEST

START_TEST(an_appliance_that_reports_no_end_follows_when_the_first_host_is_silent)
{
    start_with_copy();
    for (yk_time passed = 0; passed < YK_SOURCE_HOLD; passed += YK_ANN_INTERVAL) {
        rig_expect_not(&rig, "detach");
        rig_pass(&rig, YK_ANN_INTERVAL);
        hear_host(2, YK_KIND_HDMI, MEDIA_6);
    }
    rig_expect_has(&rig, "attach " MEDIA_6 "\n");
}
END_TEST

START_TEST(the_same_host_or_the_successor_of_one_that_left_is_attached_at_once)
{
    rig_start_paired(&rig);
    hear_host(1, YK_KIND_HDMI, MEDIA_5);
    hear_host(1, YK_KIND_HDMI, MEDIA_6);
    rig_expect_has(&rig, "attach " MEDIA_6 "\n");
    rig_report(&rig, YK_REPORT_ACTIVE, "joined");
    rig_hear(&rig, "enc-1",
             &(struct yk_frame){.type = YK_TYPE_BYE, .seq = 1000000 + ++rig.peer_seq});
    rig_forget(&rig);
    hear_host(2, YK_KIND_HDMI, MEDIA_5);
    rig_expect_has(&rig, "attach " MEDIA_5 "\n");
}
END_TEST

START_TEST(a_usb_port_follows_its_source_to_another_host_at_once)
{
    start_usb_port();
    hear_host(1, YK_KIND_USB, TWO_DEVICES);
    hear_host(2, YK_KIND_USB, ONE_DEVICE);
    rig_expect_has(&rig, "attach " ONE_DEVICE "\n");
}
END_TEST

START_TEST(a_usb_port_detaches_before_it_attaches_another_source)
{
    start_usb_port();
    rig.answer_detach = false;
    rig_hear_producer(&rig, "usb-2", YK_KIND_USB, ONE_DEVICE);
    rig_intent(&rig, "dec-1", "usb-2", 2, "op-a");
    rig_expect_has(&rig, " replace\n");
    rig_expect_not(&rig, "attach ");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect_has(&rig, "attach " ONE_DEVICE "\n");
}
END_TEST

START_TEST(an_idle_usb_port_announces_a_warning_while_its_driver_reports_it)
{
    start_usb_port();
    rig.answer_detach = false;
    rig_intent(&rig, "dec-1", NULL, 2, "op-a");
    rig.faults = YK_FAULTS(YK_FAULT_USB_WAS_MOUNTED);
    rig_report(&rig, YK_REPORT_IDLE, "was mounted");
    rig_expect_has(&rig, "err=\"was mounted\"");
    ck_assert(yk_faults_equal(rig.announced, rig.faults));
    rig.faults = YK_NO_FAULTS;
    rig_report(&rig, YK_REPORT_IDLE, "nothing imported");
    rig_forget(&rig);
    rig_pass(&rig, 2 * YK_ANN_INTERVAL);
    rig_expect_has(&rig, "ann idle");
    rig_expect_not(&rig, "err=");
    ck_assert(!yk_faults_any(rig.announced));
}
END_TEST

START_TEST(unheard_producer_is_applied_as_pending_and_attached_when_it_announces)
{
    rig_start_consumer(&rig);
    rig_intent(&rig, "dec-1", "enc-1", 1, "op-a");
    rig_expect(&rig, "persist bound+0 enc-1 1/op-a\nack 1/op-a applied\nevt pairing-applied\n"
                     "evt media-pending\n"
                     "ann pending enc-1 1/op-a err=\"source enc-1 is offline or unreachable\"\n");
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, NULL);
    rig_expect(&rig, "note peer-new\n");
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect(&rig, "attach " MEDIA_5 "\n");
}
END_TEST

START_TEST(kind_mismatch_that_shows_later_is_an_error_attaches_nothing_and_mends_itself)
{
    rig_start_consumer(&rig);
    rig_intent(&rig, "dec-1", "enc-1", 1, "op-a");
    rig_forget(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_USB, MEDIA_5);
    rig_expect_has(&rig, "evt driver-error\n");
    rig_expect_has(&rig, "ann error enc-1 1/op-a err=\"kind mismatch");
    rig_expect_not(&rig, "attach");
    rig_forget(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect_has(&rig, "attach " MEDIA_5 "\n");
}
END_TEST

START_TEST(a_relayed_source_is_attached_only_while_its_stream_is_routed)
{
    static const char routed[] = "{\"group\":\"239.10.0.5\",\"port\":5004,\"ttl\":2}";

    rig_start_consumer(&rig);
    rig.peer_network = 20500;
    rig_intent(&rig, "dec-1", "enc-1", 1, "op-a");
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect_has(&rig, "ann error enc-1 1/op-a err=\"source enc-1 is in another network");
    rig_expect_not(&rig, "attach");
    ck_assert(yk_faults_equal(rig.announced, YK_FAULTS(YK_FAULT_OTHER_NETWORK)));
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, routed);
    rig_expect_has(&rig, routed);
    rig_report(&rig, YK_REPORT_ACTIVE, "picture seen");
    rig_forget(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    ck_assert_uint_eq(rig_count(&rig, "detach "), 1);
    rig_expect_has(&rig, " unpair\n");
    ck_assert_uint_eq(rig_count(&rig, "evt driver-error"), 1);
    rig_expect_not(&rig, "attach");
}
END_TEST

START_TEST(driver_failure_is_retried_after_1_2_4_8_16_30_30_seconds)
{
    static const unsigned waits[] = {1, 2, 4, 8, 16, 30, 30};

    rig_start_paired(&rig);
    for (size_t i = 0; i < sizeof waits / sizeof *waits; i++) {
        rig_report(&rig, YK_REPORT_ERROR, "no signal");
        rig_expect_has(&rig, "evt driver-error\n");
        rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
        for (unsigned second = 0; second + 1 < waits[i]; second++) {
            rig_pass(&rig, YK_SECOND);
            rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
        }
        rig_pass(&rig, YK_SECOND - 1);
        rig_expect_not(&rig, "evt driver-retry\n");
        rig_pass(&rig, 1);
        rig_expect_has(&rig, "evt driver-retry\nattach ");
        rig_forget(&rig);
    }
    rig_report(&rig, YK_REPORT_ACTIVE, "joined"); /* success resets the backoff */
    rig_report(&rig, YK_REPORT_ERROR, "no signal");
    rig_forget(&rig);
    rig_pass(&rig, YK_SECOND);
    rig_expect_has(&rig, "evt driver-retry\nattach ");
}
END_TEST

START_TEST(polls_do_not_postpone_a_scheduled_retry)
{
    rig_start_paired(&rig);
    rig_report(&rig, YK_REPORT_ERROR, "no signal");
    rig_forget(&rig);
    for (int i = 0; i < 9; i++) {
        rig_pass(&rig, 100 * YK_MS);
        rig_report(&rig, i % 2 == 0 ? YK_REPORT_ERROR : YK_REPORT_PENDING, "no signal");
    }
    rig_expect_not(&rig, "evt driver-error"); /* a poll is not another attempt */
    rig_expect_not(&rig, "evt driver-retry");
    rig_pass(&rig, 100 * YK_MS);
    rig_expect_has(&rig, "evt driver-retry\nattach ");
}
END_TEST

START_TEST(error_is_announced_until_an_attempt_succeeds)
{
    rig_start_paired(&rig);
    rig_report(&rig, YK_REPORT_ERROR, "no signal");
    rig_forget(&rig);
    rig_pass(&rig, YK_SECOND);
    rig_report(&rig, YK_REPORT_PENDING, "starting");
    rig_expect_not(&rig, "media-pending");
    rig_report(&rig, YK_REPORT_ACTIVE, "joined");
    rig_expect_has(&rig, "evt media-up\nann active enc-1 7/op-a");
}
END_TEST

START_TEST(drift_of_a_live_producer_is_pending_and_attached_again_after_the_backoff)
{
    rig_start_paired(&rig);
    rig_report(&rig, YK_REPORT_PENDING, "membership vanished");
    rig_expect(&rig, "evt media-pending\nann pending enc-1 7/op-a err=\"membership vanished\"\n");
    rig_report(&rig, YK_REPORT_PENDING, "membership vanished");
    rig_pass(&rig, YK_SECOND);
    rig_expect_has(&rig, "evt driver-retry\nattach " MEDIA_5 "\n");
}
END_TEST

START_TEST(driver_is_polled_every_second)
{
    rig_start_paired(&rig);
    rig.polls = 0;
    rig_pass(&rig, 5 * YK_SECOND);
    ck_assert_uint_eq(rig.polls, 5);
}
END_TEST

START_TEST(driver_that_is_silent_after_pending_is_asked_again)
{
    rig_start_consumer(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_intent(&rig, "dec-1", "enc-1", 1, "op-a");
    rig_report(&rig, YK_REPORT_PENDING, "starting");
    rig_forget(&rig);
    for (int i = 0; i < 29; i++) {
        rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
        rig_pass(&rig, YK_SECOND);
    }
    rig_expect_not(&rig, "driver-retry");
    rig_pass(&rig, YK_SECOND);
    rig_expect_has(&rig, "evt driver-retry\nattach ");
}
END_TEST

START_TEST(lost_producer_makes_pending_and_detaches_nothing)
{
    rig_start_paired(&rig);
    rig_pass(&rig, 6500 * YK_MS - 1);
    rig_expect_not(&rig, "peer-lost");
    rig_pass(&rig, 1);
    rig_expect_has(&rig,
                   "evt peer-lost\nevt media-pending\n"
                   "ann pending enc-1 7/op-a err=\"source enc-1 is offline or unreachable\"\n");
    rig_expect_not(&rig, "detach");
    rig_forget(&rig);
    rig_report(&rig, YK_REPORT_ACTIVE, "joined"); /* a poll that reports active does not end it */
    rig_expect(&rig, "");
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect(&rig, "evt peer-returned\nattach " MEDIA_5 "\n");
    rig_report(&rig, YK_REPORT_ACTIVE, "joined");
    rig_expect(&rig, "evt media-up\nann active enc-1 7/op-a evidence=\"joined\"\n");
}
END_TEST

START_TEST(picture_of_a_lost_producer_counts_as_attached_until_it_ends)
{
    struct yk_node_view view;

    rig_start_paired(&rig);
    rig_pass(&rig, 6500 * YK_MS);
    yk_node_view(rig.node, &view);
    ck_assert_int_eq(view.state, YK_STATE_PENDING);
    ck_assert(view.is_attached);
    rig_report(&rig, YK_REPORT_PENDING, "nothing comes in");
    yk_node_view(rig.node, &view);
    ck_assert(!view.is_attached);
}
END_TEST

START_TEST(bye_of_the_producer_is_pending_at_once_without_peer_lost)
{
    rig_start_paired(&rig);
    rig_bye(&rig, "enc-1");
    rig_expect_has(&rig, "evt media-pending\nann pending");
    rig_pass(&rig, 10 * YK_SECOND);
    rig_expect_not(&rig, "peer-lost");
    rig_expect_not(&rig, "detach");
    rig_forget(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect_has(&rig, "evt peer-returned\n");
}
END_TEST

START_TEST(media_turning_null_is_pending_and_its_return_attaches_the_same)
{
    rig_start_paired(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, NULL);
    rig_expect(&rig, "evt media-pending\n"
                     "ann pending enc-1 7/op-a err=\"source enc-1 announces no media\"\n");
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    rig_expect(&rig, "attach " MEDIA_5 "\n");
}
END_TEST

START_TEST(changed_media_clears_evidence_and_announces_pending_before_the_new_attach)
{
    rig_start_paired(&rig);
    rig.answer_detach = false;
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_6);
    rig_expect(&rig, "detach replace\nevt media-pending\nann pending enc-1 7/op-a\n");
    rig_report(&rig, YK_REPORT_IDLE, "");
    rig_expect(&rig, "attach " MEDIA_6 "\n");
}
END_TEST

/* Also when the media returns to an earlier value. */
START_TEST(media_that_changes_to_and_fro_is_attached_each_time)
{
    static const char *const media[] = {"{\"port\":1}", "{\"port\":2}", "{\"port\":3}"};
    unsigned now = 0;

    rig_start_paired(&rig);
    for (unsigned i = 0; i < 60; i++) {
        char attach[64];

        now = (now + 1 + (i / 2) % 2) % 3;
        snprintf(attach, sizeof attach, "attach %s\n", media[now]);
        rig_forget(&rig);
        rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, media[now]);
        rig_report(&rig, YK_REPORT_ACTIVE, "joined");
        ck_assert_msg(strstr(rig.trace, attach) != NULL, "%u: no %s", i, attach);
    }
}
END_TEST

START_TEST(changed_media_in_error_is_acted_on_at_once_with_a_fresh_backoff)
{
    rig_start_paired(&rig);
    rig_report(&rig, YK_REPORT_ERROR, "no signal");
    rig_pass(&rig, YK_SECOND);
    rig_report(&rig, YK_REPORT_ERROR, "no signal");
    rig_forget(&rig);
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_6);
    rig_expect_has(&rig, "detach replace\n");
    rig_expect_has(&rig, "attach " MEDIA_6 "\n");
    rig_report(&rig, YK_REPORT_ERROR, "no signal");
    rig_forget(&rig);
    rig_pass(&rig, YK_SECOND);
    rig_expect_has(&rig, "evt driver-retry\n");
}
END_TEST

START_TEST(producer_in_error_that_has_media_is_attached_to)
{
    struct yk_frame frame = {.type = YK_TYPE_ANN};

    rig_start_consumer(&rig);
    rig_intent(&rig, "dec-1", "enc-1", 1, "op-a");
    rig_forget(&rig);
    frame.as.ann.role = YK_ROLE_PRODUCER;
    frame.as.ann.kind = YK_KIND_HDMI;
    frame.as.ann.name = yk_slice_of("enc-1");
    frame.as.ann.state = YK_STATE_ERROR;
    frame.as.ann.has_err = true;
    frame.as.ann.err = yk_slice_of("its own affair");
    frame.as.ann.media = yk_slice_of(MEDIA_5);
    rig_hear(&rig, "enc-1", &frame);
    rig_expect_has(&rig, "attach " MEDIA_5 "\n");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_usb_port_announces_pending_and_then_attaches_a_new_list_without_a_detach,
        a_usb_port_detaches_before_it_attaches_another_source,
        an_idle_usb_port_announces_a_warning_while_its_driver_reports_it,
        unheard_producer_is_applied_as_pending_and_attached_when_it_announces,
        kind_mismatch_that_shows_later_is_an_error_attaches_nothing_and_mends_itself,
        a_relayed_source_is_attached_only_while_its_stream_is_routed,
        driver_failure_is_retried_after_1_2_4_8_16_30_30_seconds,
        polls_do_not_postpone_a_scheduled_retry,
        error_is_announced_until_an_attempt_succeeds,
        drift_of_a_live_producer_is_pending_and_attached_again_after_the_backoff,
        driver_is_polled_every_second,
        driver_that_is_silent_after_pending_is_asked_again,
        lost_producer_makes_pending_and_detaches_nothing,
        picture_of_a_lost_producer_counts_as_attached_until_it_ends,
        bye_of_the_producer_is_pending_at_once_without_peer_lost,
        media_turning_null_is_pending_and_its_return_attaches_the_same,
        changed_media_clears_evidence_and_announces_pending_before_the_new_attach,
        media_that_changes_to_and_fro_is_attached_each_time,
        changed_media_in_error_is_acted_on_at_once_with_a_fresh_backoff,
        producer_in_error_that_has_media_is_attached_to,
        a_copy_of_the_source_never_replaces_a_working_picture,
        another_host_is_attached_as_soon_as_the_picture_ends,
        a_player_that_starts_again_keeps_the_original,
        a_copy_with_lower_numbers_delays_no_change_of_the_original,
        an_appliance_that_reports_no_end_follows_when_the_first_host_is_silent,
        the_same_host_or_the_successor_of_one_that_left_is_attached_at_once,
        a_usb_port_follows_its_source_to_another_host_at_once,
        NULL,
    };

    return suite_main("consumer media", tests);
}
