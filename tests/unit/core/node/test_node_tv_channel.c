/* How long a TV channel may be tuned, and the room of `tuned`
 * (docs/spec/extensions.md#tv-channels). */
#include "lib/suite.h"
#include "unit/fullest_settings.h"
#include "unit/rig.h"

#define CAN (YK_SOURCE_SETTINGS | YK_SETTING_BIT(YK_SETTING_NAME))

static struct rig rig;

static void start(int64_t clock_ahead_s)
{
    rig_init(&rig, YK_ROLE_PRODUCER);
    rig.wall_ns += clock_ahead_s * (int64_t)YK_SECOND;
    rig_start(&rig);
    rig.wall_ns -= clock_ahead_s * (int64_t)YK_SECOND;
    rig_traits(&rig, &(struct yk_traits){.can = CAN}, YK_NO_FAULTS);
}

/* Hears an entry that was written `age_s` before its event. Returns the seconds that are left. */
static int64_t hear(int64_t age_s)
{
    struct yk_settings settings = {.has_value = YK_SOURCE_SETTINGS, .tv_channel = {"206"}};
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_SET};
    uint8_t detail[YK_FRAME_MAX];
    struct yk_node_view view;

    settings.stamps[YK_SETTING_TV_CHANNEL] =
        (uint64_t)((rig.wall_ns + (int64_t)rig.now) / (int64_t)YK_MS - age_s * 1000);
    frame.as.evt.detail =
        (struct yk_slice){detail, yk_set_event_write(&rig.options.id, &settings, detail)};
    rig_hear(&rig, "cli-1", &frame);
    yk_node_view(rig.node, &view);
    return view.tune_until > rig.now ? (int64_t)((view.tune_until - rig.now) / YK_SECOND) : 0;
}

START_TEST(an_entry_is_fresh_for_30_seconds_whatever_our_clock_lacks)
{
    start(-600);
    ck_assert_int_eq(hear(3600), 0);
    ck_assert_int_eq(hear(30), 0);
    ck_assert_int_eq(hear(29), 1);
    ck_assert_int_eq(hear(0), 30);
    ck_assert_int_eq(hear(3600), 30); /* it loses, and changes nothing */
    ck_assert_int_eq(hear(-3600), 30);
    rig_pass(&rig, 10 * YK_SECOND);
    ck_assert_int_eq(hear(-3590), 20); /* a copy does not renew it */
    rig_fini(&rig);
}
END_TEST

START_TEST(a_frame_that_was_held_up_is_late_by_the_time_of_the_site)
{
    start(80);
    ck_assert_int_eq(hear(0), 10);
    rig_fini(&rig);
    start(600);
    ck_assert_int_eq(hear(1), 0);
    rig_hear_producer(&rig, "enc-8", YK_KIND_HDMI, "{}");
    rig_hear_producer(&rig, "enc-9", YK_KIND_HDMI, "{}");
    ck_assert_int_eq(hear(0), 30); /* it is our clock that is wrong */
    rig_fini(&rig);
}
END_TEST

START_TEST(a_full_frame_omits_the_title_and_keeps_the_result)
{
    struct yk_traits traits = {.can = CAN, .tuned = {YK_STAMP_MAX, YK_TUNE_BUSY, {"99999.999"}}};
    char media[YK_FRAME_MAX];
    bool has_title = true;

    yk_tuned_set_texts(&traits.tuned, yk_slice_of("ESPN"), yk_slice_of(FULLEST_TEXT));
    for (int size = 1; has_title; size += 20) {
        snprintf(media, sizeof media, "{\"a\":\"%0*d\"}", size, 0);
        rig_init(&rig, YK_ROLE_PRODUCER);
        rig.options.id = (struct yk_id){YK_ID_MAX, FULLEST_ID};
        rig.options.media = yk_slice_of(media);
        rig.settings = fullest_settings();
        rig_start(&rig);
        rig_traits(&rig, &traits, YK_NO_FAULTS);
        rig_pass(&rig, 3 * YK_SECOND);
        has_title = rig.last.traits.tuned.title[0] != '\0';
        ck_assert(has_title || size > 1);
        memcpy(rig.last.traits.tuned.title, traits.tuned.title, sizeof traits.tuned.title);
        ck_assert(yk_tuned_equal(&rig.last.traits.tuned, &traits.tuned));
        rig_fini(&rig);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {an_entry_is_fresh_for_30_seconds_whatever_our_clock_lacks,
                                  a_frame_that_was_held_up_is_late_by_the_time_of_the_site,
                                  a_full_frame_omits_the_title_and_keeps_the_result, NULL};

    return suite_main("node tv channel", tests);
}
