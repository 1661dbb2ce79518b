#include <stdio.h>
#include <string.h>

#include "drivers/jap/controls.h"
#include "drivers/jap/uptime.h"
#include "lib/suite.h"

static struct yk_jap_controls controls;
static yk_time now;
static enum yk_jap_ask asked;

static void begin(uint8_t hdmi_input)
{
    now = 1000 * YK_SECOND;
    yk_jap_controls_init(&controls, hdmi_input);
}

/* The next request is this one, and is due after exactly this time. */
static void expect(unsigned seconds, enum yk_jap_ask ask, const char *expected)
{
    char body[YK_JAP_COMMAND_MAX];

    now += seconds * YK_SECOND;
    ck_assert(seconds == 0 || !yk_jap_controls_next(&controls, now - 1, &asked, body));
    ck_assert(yk_jap_controls_next(&controls, now, &asked, body));
    ck_assert_int_eq(asked, ask);
    ck_assert_str_eq(body, expected);
}

static void give(struct yk_jap_answer answer)
{
    answer.ask = asked;
    yk_jap_controls_answer(&controls, &answer, now);
}

static void succeed(uint16_t rotation)
{
    give((struct yk_jap_answer){.fate = YK_JAP_ANSWERED, .rotation = rotation});
}

static void refuse_as_unsupported(void)
{
    give((struct yk_jap_answer){.fate = YK_JAP_REFUSED, .is_unsupported = true});
}

static void expect_end(enum yk_jap_control control, enum yk_jap_progress progress)
{
    ck_assert_int_eq(controls.jobs[control].progress, progress);
    ck_assert_uint_eq(yk_jap_controls_deadline(&controls), YK_TIME_NEVER);
}

START_TEST(on_selects_the_input_twice_and_off_is_sent_twice)
{
    begin(2);
    expect_end(YK_JAP_POWER, YK_JAP_UNUSED);
    yk_jap_controls_power(&controls, true, YK_TIME_NEVER);
    expect(0, YK_JAP_ASK_POWER, "on");
    succeed(0);
    expect(0, YK_JAP_ASK_CEC, "\"EF 82 20 00\"");
    succeed(0);
    expect(10, YK_JAP_ASK_CEC, "\"EF 82 20 00\"");
    succeed(0);
    expect_end(YK_JAP_POWER, YK_JAP_DONE);
    yk_jap_controls_power(&controls, false, YK_TIME_NEVER);
    expect(0, YK_JAP_ASK_POWER, "off");
    succeed(0);
    ck_assert(!yk_jap_controls_is_power_pending(&controls));
    expect(3, YK_JAP_ASK_POWER, "off");
    give((struct yk_jap_answer){.fate = YK_JAP_REFUSED}); /* the first one counts */
    expect_end(YK_JAP_POWER, YK_JAP_DONE);
}
END_TEST

START_TEST(off_can_select_the_input_first_and_goes_on_if_that_is_refused)
{
    for (int is_refused = 0; is_refused <= 1; is_refused++) {
        begin(2);
        controls.selects_before_off = true;
        yk_jap_controls_power(&controls, false, YK_TIME_NEVER);
        expect(0, YK_JAP_ASK_CEC, "\"EF 82 20 00\"");
        give((struct yk_jap_answer){.fate = is_refused ? YK_JAP_REFUSED : YK_JAP_ANSWERED});
        ck_assert(yk_jap_controls_is_power_pending(&controls));
        for (int i = 0; i < 2; i++) {
            expect(3, YK_JAP_ASK_POWER, "off");
            succeed(0);
        }
        expect_end(YK_JAP_POWER, YK_JAP_DONE);
    }
}
END_TEST

START_TEST(a_receiver_that_drops_out_gets_no_late_repeat)
{
    char body[YK_JAP_COMMAND_MAX];

    begin(1);
    yk_jap_controls_power(&controls, false, YK_TIME_NEVER);
    expect(0, YK_JAP_ASK_POWER, "off");
    succeed(0);
    ck_assert(!yk_jap_controls_next(&controls, now + 60 * YK_SECOND, &asked, body));
    expect_end(YK_JAP_POWER, YK_JAP_DONE);
}
END_TEST

START_TEST(input_zero_is_never_selected)
{
    begin(0);
    yk_jap_controls_power(&controls, true, YK_TIME_NEVER);
    expect(0, YK_JAP_ASK_POWER, "on");
    succeed(0);
    expect_end(YK_JAP_POWER, YK_JAP_DONE);
}
END_TEST

START_TEST(an_answer_to_an_older_value_does_not_count)
{
    begin(1);
    yk_jap_controls_power(&controls, true, YK_TIME_NEVER);
    expect(0, YK_JAP_ASK_POWER, "on");
    yk_jap_controls_power(&controls, false, YK_TIME_NEVER);
    succeed(0);
    expect(0, YK_JAP_ASK_POWER, "off");
}
END_TEST

START_TEST(retries_are_bounded_but_wait_for_an_unreachable_device)
{
    static const unsigned pauses[] = {2, 1, 2, 4};

    begin(1);
    yk_jap_controls_power(&controls, false, YK_TIME_NEVER);
    for (unsigned i = 0; i < 10; i++) {
        expect(i == 0 ? 0 : 2, YK_JAP_ASK_POWER, "off");
        give((struct yk_jap_answer){.fate = YK_JAP_UNSENT});
    }
    for (size_t i = 0; i < sizeof pauses / sizeof *pauses; i++) {
        expect(pauses[i], YK_JAP_ASK_POWER, "off");
        give((struct yk_jap_answer){.fate = i % 2 == 0 ? YK_JAP_INVALID : YK_JAP_REFUSED});
    }
    expect_end(YK_JAP_POWER, YK_JAP_FAILED);
}
END_TEST

START_TEST(power_is_pending_until_the_device_takes_it_and_nothing_is_sent_after_its_expiry)
{
    char body[YK_JAP_COMMAND_MAX];

    begin(1);
    yk_jap_controls_power(&controls, true, now + 2 * YK_SECOND + 1);
    expect(0, YK_JAP_ASK_POWER, "on");
    give((struct yk_jap_answer){.fate = YK_JAP_UNSENT});
    expect(2, YK_JAP_ASK_POWER, "on");
    ck_assert(yk_jap_controls_is_power_pending(&controls));
    succeed(0);
    ck_assert(!yk_jap_controls_is_power_pending(&controls));
    ck_assert(!yk_jap_controls_next(&controls, ++now, &asked, body));
    expect_end(YK_JAP_POWER, YK_JAP_DONE);

    for (int is_on = 0; is_on < 2; is_on++) {
        yk_jap_controls_power(&controls, is_on, now);
        ck_assert(!yk_jap_controls_next(&controls, now, &asked, body));
        expect_end(YK_JAP_POWER, is_on ? YK_JAP_FAILED : YK_JAP_UNUSED);
    }
}
END_TEST

/* The device is last heard at 00:30. Close runs at 01:00, and the device returns at 09:00. */
static void miss_close(uint32_t uptime_s)
{
    char body[YK_JAP_COMMAND_MAX];

    yk_jap_controls_uptime(&controls, 50000, now);
    now += YK_HOUR / 2;
    yk_jap_controls_power(&controls, false, now + YK_HOUR);
    now += 8 * YK_HOUR;
    yk_jap_controls_uptime(&controls, uptime_s, now);
    ck_assert(!yk_jap_controls_next(&controls, now, &asked, body));
}

static void switch_tv(bool is_on)
{
    yk_jap_controls_power(&controls, is_on, YK_TIME_NEVER);
    expect(0, YK_JAP_ASK_POWER, is_on ? "on" : "off");
    succeed(0);
}

START_TEST(after_a_restart_the_uptime_is_compared_with_the_age_of_the_off)
{
    static const uint32_t uptimes_s[] = {8 * 3600, 8 * 3600 - 1, YK_JAP_UPTIME_UNKNOWN};
    char body[YK_JAP_COMMAND_MAX];

    for (size_t i = 0; i < sizeof uptimes_s / sizeof *uptimes_s; i++) {
        begin(0);
        now += 8 * YK_HOUR;
        yk_jap_controls_power(&controls, false, now - 7 * YK_HOUR);
        yk_jap_controls_uptime(&controls, uptimes_s[i], now);
        ck_assert(!yk_jap_controls_next(&controls, now, &asked, body));
        expect_end(YK_JAP_POWER, i == 0 ? YK_JAP_FAILED : YK_JAP_UNUSED);
    }
}
END_TEST

START_TEST(an_expired_off_fails_only_if_the_tv_has_stayed_on)
{
    static const struct {
        bool was_on;
        uint32_t uptime_s;
        enum yk_jap_progress progress;
    } nights[] = {
        {true, 80600, YK_JAP_FAILED},  /* it has lost only its network */
        {false, 80600, YK_JAP_UNUSED}, /* and the TV was already off */
        {true, 40, YK_JAP_UNUSED},     /* the power is cut each night */
        {true, 29700, YK_JAP_UNUSED},  /* it has restarted at 00:45 */
        {true, YK_JAP_UPTIME_UNKNOWN, YK_JAP_UNUSED},
        {true, 80600, YK_JAP_FAILED},
    };

    begin(0);
    for (size_t i = 0; i < sizeof nights / sizeof *nights; i++) {
        switch_tv(nights[i].was_on);
        miss_close(nights[i].uptime_s);
        expect_end(YK_JAP_POWER, nights[i].progress);
    }
    miss_close(80600); /* an "off" that has expired does not count as accepted */
    expect_end(YK_JAP_POWER, YK_JAP_FAILED);
}
END_TEST

START_TEST(a_withdrawn_power_command_is_not_repeated)
{
    begin(1);
    yk_jap_controls_power(&controls, true, YK_TIME_NEVER);
    expect(0, YK_JAP_ASK_POWER, "on");
    yk_jap_controls_cancel_power(&controls);
    give((struct yk_jap_answer){.fate = YK_JAP_UNSENT});
    expect_end(YK_JAP_POWER, YK_JAP_UNUSED);
}
END_TEST

START_TEST(a_model_without_cec_is_asked_once)
{
    begin(1);
    yk_jap_controls_power(&controls, true, YK_TIME_NEVER);
    expect(0, YK_JAP_ASK_POWER, "on");
    refuse_as_unsupported();
    yk_jap_controls_cancel_power(&controls);
    expect_end(YK_JAP_POWER, YK_JAP_UNSUPPORTED);
    yk_jap_controls_new_model(&controls);
    expect_end(YK_JAP_POWER, YK_JAP_UNUSED);
}
END_TEST

START_TEST(a_new_model_gets_a_refused_rotation_only_if_it_is_still_set)
{
    begin(1);
    yk_jap_controls_rotate(&controls, 90);
    expect(0, YK_JAP_ASK_ROTATION, "");
    refuse_as_unsupported();
    yk_jap_controls_new_model(&controls);
    expect_end(YK_JAP_ROTATE, YK_JAP_UNUSED);
    yk_jap_controls_rotate(&controls, 90);
    expect(0, YK_JAP_ASK_ROTATION, "");
}
END_TEST

START_TEST(rotation_is_written_only_if_it_differs_and_is_read_back)
{
    begin(1);
    yk_jap_controls_rotate(&controls, 90);
    expect(0, YK_JAP_ASK_ROTATION, "");
    succeed(90);
    yk_jap_controls_rotate(&controls, 90);
    expect_end(YK_JAP_ROTATE, YK_JAP_DONE);
    yk_jap_controls_rotate(&controls, 0);
    expect(0, YK_JAP_ASK_ROTATION, "");
    for (int i = 1; i < YK_JAP_ATTEMPTS; i++) {
        succeed(90);
        expect(0, YK_JAP_ASK_ROTATE, "0");
        succeed(0);
        expect(1, YK_JAP_ASK_ROTATION, "");
    }
    succeed(90);
    expect_end(YK_JAP_ROTATE, YK_JAP_FAILED);
}
END_TEST

START_TEST(a_name_stays_text_and_is_removed)
{
    char longest[2 * YK_JAP_COMMAND_MAX], body[YK_JAP_COMMAND_MAX];

    begin(1);
    yk_jap_controls_text(&controls, "");
    expect_end(YK_JAP_TEXT, YK_JAP_UNUSED);
    yk_jap_controls_text(&controls, "-Bob's \"Caf\u00e9\" $(a);`b`\\\nbar-1");
    expect(0, YK_JAP_ASK_OSD, "{\"string\":\"Bobs Caf\u00e9 ab - bar-1\",\"timeout\":600}");
    succeed(0);
    yk_jap_controls_text(&controls, "");
    expect(0, YK_JAP_ASK_OSD, "{\"string\":\"\",\"timeout\":1}");
    memset(longest, 'x', sizeof longest - 1);
    longest[5] = longest[9] = '\n';
    longest[sizeof longest - 1] = '\0';
    yk_jap_controls_text(&controls, longest);
    ck_assert(yk_jap_controls_next(&controls, now, &asked, body));
    ck_assert_ptr_nonnull(strstr(body, "x\",\"timeout\":600}"));
    refuse_as_unsupported();
    expect_end(YK_JAP_TEXT, YK_JAP_UNSUPPORTED);
    yk_jap_controls_text(&controls, "");
    expect_end(YK_JAP_TEXT, YK_JAP_UNUSED);
}
END_TEST

static void read_layout(unsigned seconds, struct yk_tile tile)
{
    expect(seconds, YK_JAP_ASK_LAYOUT, "");
    give((struct yk_jap_answer){.fate = YK_JAP_ANSWERED, .tile = tile});
}

START_TEST(a_layout_is_written_only_if_it_differs_and_is_read_back)
{
    static const struct yk_tile whole, tile = {2, 3, 1, 2};

    begin(1);
    yk_jap_controls_check_wall(&controls);
    expect_end(YK_JAP_TILE, YK_JAP_UNUSED);
    yk_jap_controls_tile(&controls, whole);
    read_layout(0, whole);
    expect_end(YK_JAP_TILE, YK_JAP_DONE);
    yk_jap_controls_tile(&controls, tile);
    read_layout(0, whole);
    expect(0, YK_JAP_ASK_TILE, "[2,3,1,2]");
    succeed(0);
    read_layout(1, tile);
    yk_jap_controls_tile(&controls, tile);
    expect_end(YK_JAP_TILE, YK_JAP_DONE);
    yk_jap_controls_check_wall(&controls);
    read_layout(0, whole); /* it was reset meanwhile */
    expect(0, YK_JAP_ASK_TILE, "[2,3,1,2]");
    refuse_as_unsupported();
    yk_jap_controls_tile(&controls, whole);
    yk_jap_controls_check_wall(&controls);
    expect_end(YK_JAP_TILE, YK_JAP_UNSUPPORTED);
    yk_jap_controls_new_model(&controls);
    read_layout(0, tile);
    expect(0, YK_JAP_ASK_TILE, "[1,1,1,1]");
}
END_TEST

START_TEST(a_lost_layout_is_noticed_and_restored_with_bezel_and_rotation)
{
    static const struct yk_tile whole, tile = {1, 2, 1, 2};
    static const char bezel[] = "{\"ow\":1012,\"oh\":1020,\"vw\":1000,\"vh\":1000}";

    begin(1);
    yk_jap_controls_bezel(&controls, (struct yk_bezel){12, 20});
    yk_jap_controls_tile(&controls, tile);
    yk_jap_controls_rotate(&controls, 90);
    ck_assert(yk_jap_controls_is_tile_pending(&controls));
    expect(0, YK_JAP_ASK_BEZEL, bezel);
    succeed(0);
    read_layout(0, tile);
    expect(0, YK_JAP_ASK_ROTATION, "");
    succeed(90);
    yk_jap_controls_watch_wall(&controls, now + YK_JAP_LAYOUT_CHECK - 1);
    expect_end(YK_JAP_TILE, YK_JAP_DONE);

    yk_jap_controls_watch_wall(&controls, now += YK_JAP_LAYOUT_CHECK);
    ck_assert(!yk_jap_controls_is_tile_pending(&controls));
    read_layout(0, whole);
    ck_assert(yk_jap_controls_is_tile_pending(&controls));
    expect(0, YK_JAP_ASK_BEZEL, bezel);
    succeed(0);
    expect(0, YK_JAP_ASK_TILE, "[1,2,1,2]");
    succeed(0);
    expect(0, YK_JAP_ASK_ROTATION, "");
    succeed(90);
    read_layout(1, tile);
    ck_assert(!yk_jap_controls_is_tile_pending(&controls));

    yk_jap_controls_tile(&controls, whole);
    read_layout(0, whole);
    yk_jap_controls_watch_wall(&controls, now + YK_JAP_LAYOUT_CHECK);
    expect_end(YK_JAP_TILE, YK_JAP_DONE);
}
END_TEST

static void read_pulling(unsigned seconds, bool is_pulling)
{
    expect(seconds, YK_JAP_ASK_PULLING, "");
    give((struct yk_jap_answer){.fate = YK_JAP_ANSWERED, .is_pulling = is_pulling});
}

START_TEST(image_pull_is_started_whenever_it_is_off)
{
    begin(1);
    yk_jap_controls_pull(&controls);
    read_pulling(0, true);
    read_pulling(30, false);
    for (unsigned i = 1; i < YK_JAP_ATTEMPTS; i++) {
        expect(0, YK_JAP_ASK_PULL, "{\"width\":320,\"priority\":\"low\",\"frequency\":3}");
        succeed(0);
        read_pulling(1, false);
    }
    expect(300, YK_JAP_ASK_PULLING, "");
    refuse_as_unsupported();
    expect_end(YK_JAP_PULL, YK_JAP_UNSUPPORTED);
    yk_jap_controls_new_model(&controls);
    read_pulling(0, true);
}
END_TEST

static void read_level(unsigned seconds, uint8_t level)
{
    expect(seconds, YK_JAP_ASK_LEVEL, "");
    give((struct yk_jap_answer){.fate = YK_JAP_ANSWERED, .level = level});
}

static void write_level(unsigned seconds, const char *level)
{
    expect(seconds, YK_JAP_ASK_VOLUME, level);
    succeed(0);
}

START_TEST(the_volume_is_only_read_until_it_is_set_and_is_then_kept)
{
    begin(1);
    yk_jap_controls_volume(&controls, YK_JAP_NO_VOLUME);
    for (uint8_t level = 0; level <= YK_JAP_LEVEL_MAX; level++) { /* a reading restores its level */
        read_level(0, level);
        yk_jap_controls_volume(&controls, controls.volume_read);
        read_level(0, level);
        ck_assert_uint_eq(yk_jap_controls_deadline(&controls), now + YK_JAP_VOLUME_CHECK);
        yk_jap_controls_volume(&controls, YK_JAP_NO_VOLUME);
    }
    ck_assert_int_eq(controls.volume_read, 100);
    yk_jap_controls_volume(&controls, 1);
    write_level(0, "1");
    read_level(1, 1);
    read_level(10, 7); /* after a restart */
    for (unsigned i = 1; i < YK_JAP_ATTEMPTS; i++) {
        ck_assert(!controls.has_volume_failed);
        write_level(1, "1");
        read_level(1, 7);
    }
    ck_assert(controls.has_volume_failed);
    write_level(10, "1");
    read_level(1, 1);
    ck_assert(!controls.has_volume_failed);
}
END_TEST

START_TEST(a_volume_that_is_not_reported_is_never_written)
{
    static const char *const values[] = {"null", "false", "12", "-1", "\"loud\"", "5.5"};
    struct yk_jap_answer answer;
    char body[32];

    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        begin(1);
        yk_jap_controls_volume(&controls, 50);
        expect(0, YK_JAP_ASK_LEVEL, "");
        snprintf(body, sizeof body, "{\"data\":%s}", values[i]);
        yk_jap_answer_read(&answer, asked, 200, yk_slice_of(body));
        give(answer);
        ck_assert(controls.has_volume_failed && controls.volume_read == YK_JAP_NO_VOLUME);
        expect(10, YK_JAP_ASK_LEVEL, "");
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_volume_is_only_read_until_it_is_set_and_is_then_kept,
        a_volume_that_is_not_reported_is_never_written,
        on_selects_the_input_twice_and_off_is_sent_twice,
        off_can_select_the_input_first_and_goes_on_if_that_is_refused,
        a_receiver_that_drops_out_gets_no_late_repeat,
        input_zero_is_never_selected,
        an_answer_to_an_older_value_does_not_count,
        retries_are_bounded_but_wait_for_an_unreachable_device,
        power_is_pending_until_the_device_takes_it_and_nothing_is_sent_after_its_expiry,
        after_a_restart_the_uptime_is_compared_with_the_age_of_the_off,
        an_expired_off_fails_only_if_the_tv_has_stayed_on,
        a_withdrawn_power_command_is_not_repeated,
        a_model_without_cec_is_asked_once,
        a_new_model_gets_a_refused_rotation_only_if_it_is_still_set,
        rotation_is_written_only_if_it_differs_and_is_read_back,
        a_name_stays_text_and_is_removed,
        image_pull_is_started_whenever_it_is_off,
        a_layout_is_written_only_if_it_differs_and_is_read_back,
        a_lost_layout_is_noticed_and_restored_with_bezel_and_rotation,
        NULL};

    return suite_main("jap controls", tests);
}
