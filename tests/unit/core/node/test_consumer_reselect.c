/* A new pairing version with the same producer. */
#include "lib/suite.h"
#include "unit/rig.h"

static struct rig rig;

static void press(const char *producer, uint64_t n)
{
    rig_forget(&rig);
    rig_intent(&rig, "dec-1", producer, n, "op-a");
}

static void expect_undisturbed(void)
{
    rig_expect_not(&rig, "attach");
    rig_expect_not(&rig, "detach");
    rig_expect_not(&rig, "ann pending");
}

START_TEST(a_confirmed_picture_or_usb_device_is_not_attached_again)
{
    static const enum yk_kind kinds[] = {YK_KIND_HDMI, YK_KIND_USB};

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        rig_init(&rig, YK_ROLE_CONSUMER);
        rig.options.kind = kinds[i];
        rig_start(&rig);
        rig_hear_producer(&rig, "enc-1", kinds[i], MEDIA_5);
        press("enc-1", 7);
        rig_report(&rig, YK_REPORT_ACTIVE, "");
        press("enc-1", 8);
        rig_expect_has(&rig, "ann active");
        expect_undisturbed();
        ck_assert_uint_eq(rig.reselects, 1);
        rig_fini(&rig);
    }
}
END_TEST

START_TEST(an_unconfirmed_route_is_pending_once_for_each_version)
{
    rig_start_paired(&rig);
    rig.faults = YK_FAULTS(YK_FAULT_CHANNEL_UNCONFIRMED);
    rig_report(&rig, YK_REPORT_ACTIVE, "");
    press("enc-1", 8);
    rig_expect_has(&rig, "ann pending");
    rig_expect_not(&rig, "ann active");
    rig_expect_not(&rig, "detach");
    rig_report(&rig, YK_REPORT_ACTIVE, "");
    press("enc-1", 8);
    expect_undisturbed();
    ck_assert_uint_eq(rig.reselects, 1);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_retry_or_a_returning_producer_is_no_request)
{
    rig_start_paired(&rig);
    rig_report(&rig, YK_REPORT_ERROR, "failed");
    rig_pass(&rig, 2 * YK_SECOND);
    rig_bye(&rig, "enc-1");
    rig_hear_producer(&rig, "enc-1", YK_KIND_HDMI, MEDIA_5);
    ck_assert_uint_eq(rig_count(&rig, "attach {"), 2);
    ck_assert_uint_eq(rig.reselects, 0);
    rig_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_confirmed_picture_or_usb_device_is_not_attached_again,
        an_unconfirmed_route_is_pending_once_for_each_version,
        a_retry_or_a_returning_producer_is_no_request,
        NULL,
    };

    return suite_main("consumer reselect", tests);
}
