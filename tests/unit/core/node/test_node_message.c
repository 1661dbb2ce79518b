/* A screen ends its message on time, also with a wrong clock (docs/spec/extensions.md#messages). */
#include "core/node/message_timer.h"
#include "lib/suite.h"
#include "unit/fullest_settings.h"
#include "unit/rig.h"

#define MESSAGE YK_SETTING_BIT(YK_SETTING_MESSAGE)
#define OF_SCREENS (YK_SETTINGS_ALL & ~YK_SOURCE_SETTINGS)
#define MINUTE_S 60

static struct rig rig;

static struct yk_node_view view(void)
{
    struct yk_node_view seen;

    yk_node_view(rig.node, &seen);
    return seen;
}

/* By the clock of the other hosts. */
static int64_t site_ms(void)
{
    return (rig.wall_ns + (int64_t)rig.now) / (int64_t)YK_MS;
}

/* Written `age_s` ago, for `seconds`. */
static struct yk_settings message(int64_t age_s, int64_t seconds)
{
    struct yk_settings settings = {.stamps[YK_SETTING_MESSAGE] =
                                       (uint64_t)(site_ms() - age_s * 1000)};

    yk_settings_set_message(
        &settings,
        &(struct yk_message){.end = site_ms() / 1000 - age_s + seconds, .text = "Last orders"});
    return settings;
}

static void start(struct yk_settings saved, int64_t clock_ahead_s)
{
    rig.settings = saved;
    rig.wall_ns += clock_ahead_s * (int64_t)YK_SECOND;
    rig_start(&rig);
    rig.wall_ns -= clock_ahead_s * (int64_t)YK_SECOND;
    rig_traits(&rig, &(struct yk_traits){.can = OF_SCREENS}, YK_NO_FAULTS);
}

static void hear(struct yk_settings settings)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT, .as.evt.event = YK_EVENT_SET};
    uint8_t detail[YK_FRAME_MAX];

    frame.as.evt.detail =
        (struct yk_slice){detail, yk_set_event_write(&rig.options.id, &settings, detail)};
    rig_hear(&rig, "cli-1", &frame);
}

static void pass_among(unsigned peers, unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++) {
        for (unsigned peer = 0; peer < peers; peer++) {
            rig_hear_producer(&rig, peer == 0 ? "enc-1" : "enc-2", YK_KIND_HDMI, "{}");
        }
        rig_forget(&rig);
        rig_pass(&rig, YK_SECOND);
    }
}

/* The seconds for which the message will still be shown; 0: it is not shown. */
static int64_t left_s(void)
{
    return view().message_until == YK_TIME_NEVER || (view().settings->has_value & MESSAGE) == 0
               ? 0
               : (int64_t)((view().message_until - rig.now + YK_SECOND - 1) / YK_SECOND);
}

START_TEST(the_end_is_announced_at_once_and_saved_with_the_same_stamp)
{
    struct yk_settings sent;

    rig_init(&rig, YK_ROLE_CONSUMER);
    start((struct yk_settings){0}, 0);
    hear(sent = message(0, 5));
    rig_settings_saved(&rig, true);
    pass_among(0, 4);
    ck_assert_int_eq(left_s(), 1);
    ck_assert_str_eq(rig.last.settings.message.text, "Last orders");
    pass_among(0, 1);
    rig_expect_has(&rig, ",null]}");
    rig_settings_saved(&rig, false);
    hear(sent); /* a late copy */
    pass_among(0, 1);
    ck_assert_int_eq(left_s(), 0);
    ck_assert_int_eq(rig.last.settings.has_value, 0);
    ck_assert_uint_eq(rig.last.settings.stamps[YK_SETTING_MESSAGE],
                      sent.stamps[YK_SETTING_MESSAGE]);
    rig_settings_saved(&rig, true);
    hear(message(0, 5)); /* the same again */
    rig_settings_saved(&rig, true);
    ck_assert_int_eq(left_s(), 5);
    rig_fini(&rig);
}
END_TEST

START_TEST(a_message_from_its_author_lasts_its_duration_whatever_our_clock_does)
{
    for (int ahead_s = -1800; ahead_s <= 1800; ahead_s += 3600) {
        rig_init(&rig, YK_ROLE_CONSUMER);
        start((struct yk_settings){0}, ahead_s);
        hear(message(0, MINUTE_S));
        rig_settings_saved(&rig, true);
        rig_set_clock(&rig, 2 * (int64_t)YK_HOUR);
        pass_among(0, 10);
        ck_assert_int_eq(left_s(), MINUTE_S - 10);
        rig_fini(&rig);
    }
}
END_TEST

START_TEST(a_saved_message_follows_the_time_of_the_site)
{
    static const struct {
        unsigned peers;
        int64_t clock_ahead_s, age_s, left_s;
    } cases[] = {
        {0, 0, 20, 36},    {0, 0, 70, 0},    {1, -1800, 20, 36}, {1, -1800, 70, 0},
        {2, 1800, 20, 36}, {1, 1800, 20, 0}, /* of two clocks, the later counts */
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        rig_init(&rig, YK_ROLE_CONSUMER);
        start(message(cases[i].age_s, MINUTE_S), cases[i].clock_ahead_s);
        pass_among(cases[i].peers, 2);
        ck_assert_int_eq(left_s(), 0); /* it still listens */
        pass_among(cases[i].peers, 2);
        ck_assert_int_eq(left_s(), cases[i].left_s);
        pass_among(cases[i].peers, 36);
        ck_assert_int_eq(rig.last.settings.has_value, 0);
        rig_fini(&rig);
    }
}
END_TEST

START_TEST(a_resent_message_is_shown_only_before_its_end)
{
    rig_init(&rig, YK_ROLE_CONSUMER);
    start((struct yk_settings){0}, -1800);
    pass_among(1, 4);
    hear(message(120, MINUTE_S));
    rig_settings_saved(&rig, true);
    ck_assert(left_s() == 0 && rig.last.listed == MESSAGE && rig.last.settings.has_value == 0);
    rig_settings_saved(&rig, true);
    hear(message(40, MINUTE_S));
    rig_settings_saved(&rig, true);
    ck_assert_int_eq(left_s(), 20);
    hear(message(-40, 1000 * 24 * 3600));
    rig_settings_saved(&rig, true);
    ck_assert_int_eq(left_s(), YK_MESSAGE_SECONDS_MAX);
    rig_fini(&rig);
}
END_TEST

static void hear_from_the_future(void)
{
    struct yk_frame frame = {.type = YK_TYPE_BYE, .seq = (uint64_t)site_ms() * YK_MS};

    rig_hear(&rig, "enc-9", &frame);
}

START_TEST(a_clock_that_is_too_far_behind_to_hear_the_site_hides_a_saved_message)
{
    rig_init(&rig, YK_ROLE_CONSUMER);
    start(message(3 * 3600, 4 * 3600), -3 * 3600);
    hear_from_the_future();
    pass_among(0, 6);
    ck_assert(left_s() == 0 && view().received->has_value == MESSAGE);
    rig.peer_seq = 1; /* low enough to be admitted */
    pass_among(1, 3);
    ck_assert_int_eq(left_s(), 3600 - 9);
    pass_among(0, 12); /* alone, it has only its own clock */
    ck_assert_int_eq(left_s(), 4 * 3600 - 21);
    rig_fini(&rig);
}
END_TEST

START_TEST(the_fullest_screen_announces_every_setting_in_turn)
{
    struct yk_settings heard = {0};

    rig_init(&rig, YK_ROLE_CONSUMER);
    rig.options.id = (struct yk_id){64, FULLEST_ID};
    rig.disk.pairing = (struct yk_pairing){{64, FULLEST_ID}, {YK_INT_MAX, {64, FULLEST_ID}}};
    rig.disk.pairing.producer.text[0] = 'p';
    start(fullest_settings(), 0);
    for (int i = 0; i < 12 * YK_SETTING_END; i++) {
        rig_damage(&rig);
        rig_pass(&rig, YK_SECOND / 4);
        ck_assert(rig.last.traits.can == OF_SCREENS && yk_faults_any(rig.last.faults));
        yk_settings_merge(&heard, &rig.last.settings);
        rig_forget(&rig);
    }
    ck_assert_int_eq(yk_settings_newer(&rig.settings, &heard) & OF_SCREENS, 0);
    ck_assert_str_eq(heard.message.text, FULLEST_TEXT);
    rig_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_end_is_announced_at_once_and_saved_with_the_same_stamp,
        a_message_from_its_author_lasts_its_duration_whatever_our_clock_does,
        a_saved_message_follows_the_time_of_the_site,
        a_resent_message_is_shown_only_before_its_end,
        a_clock_that_is_too_far_behind_to_hear_the_site_hides_a_saved_message,
        the_fullest_screen_announces_every_setting_in_turn,
        NULL,
    };

    return suite_main("node message", tests);
}
