#include <stdio.h>

#include "lib/suite.h"
#include "media/playback.h"
#include "media/protocol.h"
#include "screen/fallback.h"
#include "screen/hardware.h"

START_TEST(every_state_survives_its_name)
{
    for (enum yk_playback_state state = YK_PLAYBACK_ON; state < YK_PLAYBACK_STATE_END; state++) {
        ck_assert_uint_lt(strlen(yk_playback_name(state)), YK_PLAYBACK_NAME_MAX);
        ck_assert_int_eq(yk_playback_parse(yk_playback_name(state)), state);
    }
}
END_TEST

static void expect_problem(enum yk_playback_feature feature, enum yk_playback_state state)
{
    enum yk_fault fault = yk_playback_fault(feature, state);
    char text[YK_PLAYBACK_TEXT_MAX];

    ck_assert(yk_playback_describe(text, feature, state));
    ck_assert_ptr_nonnull(strstr(text, yk_fault_info(fault)->remedy));
    ck_assert_int_eq(yk_playback_find(feature, YK_FAULTS(fault)), state);
}

START_TEST(every_problem_has_a_whole_remedy_and_is_recognized_in_an_announcement)
{
    for (enum yk_playback_state state = YK_PLAYBACK_NO_DEVICE; state < YK_PLAYBACK_STATE_END;
         state++) {
        if (state != YK_PLAYBACK_HUNG) {
            expect_problem(YK_PLAYBACK_SOUND, state);
        }
        if (state != YK_PLAYBACK_BUSY && state != YK_PLAYBACK_BAD_TRACK) {
            expect_problem(YK_PLAYBACK_DECODING, state);
        }
    }
}
END_TEST

START_TEST(older_and_newer_players_cause_no_warning)
{
    struct yk_screen_facts facts;

    ck_assert(yk_screen_facts_read(&facts, yk_slice_of("{\"sound\":\"future\",\"width\":320}")));
    ck_assert_int_eq(YK_FAULT_NONE,
                     yk_playback_fault(YK_PLAYBACK_SOUND, yk_playback_parse(facts.sound)));
    ck_assert_int_eq(YK_FAULT_NONE,
                     yk_playback_fault(YK_PLAYBACK_DECODING, yk_playback_parse(facts.decoding)));
    ck_assert_int_eq(yk_playback_find(YK_PLAYBACK_SOUND, YK_FAULTS(YK_FAULT_PACKET_LOSS)),
                     YK_PLAYBACK_UNKNOWN);
}
END_TEST

START_TEST(a_busy_sound_card_is_not_reported_as_missing)
{
    ck_assert_int_eq(
        yk_hardware_sound_failure("/nonexistent", "Playback open error: Device or resource busy"),
        YK_PLAYBACK_BUSY);
    ck_assert_int_eq(yk_hardware_sound_failure("/nonexistent", ""), YK_PLAYBACK_NO_DEVICE);
}
END_TEST

START_TEST(only_repeated_lateness_adds_decoder_threads)
{
    struct yk_fallback fallback = {.threads = 4};

    ck_assert_uint_eq(yk_fallback_threads(&fallback, 1.6, 10 * YK_SECOND), 0);
    ck_assert_uint_eq(yk_fallback_threads(&fallback, 0.1, 10 * YK_SECOND), 0);
    ck_assert_uint_eq(yk_fallback_threads(&fallback, 1.6, 10 * YK_SECOND), 0);
    ck_assert_uint_eq(yk_fallback_threads(&fallback, 1.6, 3600 * YK_SECOND), 0);
    ck_assert_uint_eq(yk_fallback_threads(&fallback, 1.6, 10 * YK_SECOND), 0);
    ck_assert_uint_eq(yk_fallback_threads(&fallback, 1.6, 10 * YK_SECOND), 4);
}
END_TEST

START_TEST(no_fallback_overrides_an_option)
{
    const char *const options[] = {"vd-lavc-threads=1", "audio-device=alsa/hdmi"};
    struct yk_fallback fallback = yk_fallback_plan(options, 2);

    ck_assert_uint_eq(fallback.threads, 0);
    ck_assert_ptr_null(yk_fallback_sound_device(&fallback, YK_PLAYBACK_FAILED));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        every_state_survives_its_name,
        every_problem_has_a_whole_remedy_and_is_recognized_in_an_announcement,
        older_and_newer_players_cause_no_warning,
        a_busy_sound_card_is_not_reported_as_missing,
        only_repeated_lateness_adds_decoder_threads,
        no_fallback_overrides_an_option,
        NULL};

    return suite_main("playback", tests);
}
