#include <sys/stat.h>

#include "lib/suite.h"
#include "media/screen_settings.h"
#include "preload/sound_cards.c" /* NOLINT(bugprone-suspicious-include): replaces ioctl */
#include "screen/decoder_guard.h"
#include "screen/displays.h"
#include "screen/hardware.h"
#include "screen/hdmi.h"
#include "unit/files.h"

#define MINUTE (60 * YK_SECOND)

static struct yk_hdmi hdmi;

static void put(const char *name, const void *data, size_t size)
{
    char folder[256];

    for (const char *end = strchr(name, '/'); end != NULL; end = strchr(end + 1, '/')) {
        snprintf(folder, sizeof folder, "%.*s", (int)(end - name), name);
        mkdir(files_path(folder), 0700);
    }
    files_write(name, data, size, 0600);
}

static void put_text(const char *name, const char *text)
{
    put(name, text, strlen(text));
}

/* `model` NULL: nothing is connected. */
static void plug(const char *connector, const char *model, bool has_audio)
{
    uint8_t edid[256] = {[128] = 2, [131] = has_audio ? 0xf1 : 0xb1};
    char name[64];

    snprintf((char *)edid + 8, 5, "%s", model != NULL ? model : "");
    snprintf(name, sizeof name, "sys/class/drm/card1-%s/edid", connector);
    put(name, edid, model != NULL ? sizeof edid : 0);
    snprintf(name, sizeof name, "sys/class/drm/card1-%s/status", connector);
    put_text(name, model != NULL ? "connected\n" : "disconnected\n");
}

static void expect_tv(const char *displays, const char *device, bool is_matched)
{
    struct yk_hdmi_choice choice;

    yk_hdmi_survey(&hdmi, files_path("."));
    choice = yk_hdmi_choose(&hdmi, displays);
    ck_assert_pstr_eq(choice.tv != NULL ? choice.tv->device : NULL, device);
    ck_assert_int_eq(choice.is_matched, is_matched);
}

START_TEST(a_pc_uses_the_hdmi_device_that_has_a_tv)
{
    expect_tv("", NULL, false);
    put_text("dev/snd/controlC0", "0 PCH HDA-Intel");
    put_text("dev/snd/controlC2", "2 HDMI HDA-Intel 3 - 7 - 8 -");
    expect_tv("", NULL, false);
    put_text("dev/snd/controlC2", "2 HDMI HDA-Intel 3 - 7 - 8 SAM1");
    expect_tv("", "hdmi:CARD=HDMI,DEV=2", false);
    plug("HDMI-A-1", "SAM1", true);
    expect_tv("HDMI-1", "hdmi:CARD=HDMI,DEV=2", true);
    expect_tv("XWAYLAND0", "hdmi:CARD=HDMI,DEV=2", false);
    plug("HDMI-A-1", "ELSE", true); /* a driver that makes up the ELD */
    expect_tv("HDMI-1", "hdmi:CARD=HDMI,DEV=2", false);
}
END_TEST

START_TEST(each_screen_of_a_host_gets_its_own_tv)
{
    put_text("dev/snd/controlC0", "0 PCH HDA-Intel 3 LGE1 7 SAM1 8 SAM1");
    plug("DP-1", "SAM1", true);
    plug("HDMI-A-1", "SAM1", true);
    plug("HDMI-A-2", "LGE1", true);
    plug("eDP-1", "LAP1", false);
    expect_tv("DP-1", "hdmi:CARD=PCH,DEV=1", true);
    expect_tv("HDMI-1", "hdmi:CARD=PCH,DEV=2", true);
    expect_tv("HDMI-A-2", "hdmi:CARD=PCH,DEV=0", true);
    expect_tv("eDP-1,HDMI-2", "hdmi:CARD=PCH,DEV=0", true);
    expect_tv("eDP-1", NULL, false);
}
END_TEST

START_TEST(a_raspberry_pi_uses_the_card_of_the_connected_port)
{
    put_text("dev/snd/controlC0", "0 Headphones bcm2835_headpho");
    put_text("dev/snd/controlC1", "1 vc4hdmi0 vc4-hdmi 0 OLD1"); /* the ELD is stale */
    put_text("dev/snd/controlC2", "2 vc4hdmi1 vc4-hdmi 0 -");
    plug("HDMI-A-1", NULL, false);
    plug("HDMI-A-2", NULL, false);
    expect_tv("", NULL, false);
    plug("HDMI-A-2", "SAM1", true);
    expect_tv("", "hdmi:CARD=vc4hdmi1,DEV=0", false);
    plug("HDMI-A-1", "MON1", false);
    expect_tv("", "hdmi:CARD=vc4hdmi1,DEV=0", false);
    plug("HDMI-A-1", "SAM1", true);
    expect_tv("HDMI-1", "hdmi:CARD=vc4hdmi0,DEV=0", true);
    expect_tv("HDMI-2", "hdmi:CARD=vc4hdmi1,DEV=0", true);
}
END_TEST

START_TEST(a_driver_without_an_hdmi_alias_is_unmuted)
{
    char card[100] = "";

    put_text("dev/snd/controlC0", "0 sofhdadsp sof-hda-dsp 3 - 4 SAM1 5 -");
    expect_tv("", "plughw:CARD=sofhdadsp,DEV=4", false);
    yk_hdmi_unmute(&hdmi.tvs[0], files_path("."));
    files_read("dev/snd/controlC0", card, sizeof card - 1);
    ck_assert_ptr_nonnull(strstr(card, " on=1"));
}
END_TEST

static enum yk_playback_state cause_with(const char *uevent)
{
    put_text("dev/dri/renderD128", "");
    put_text("sys/class/drm/renderD128/device/uevent", uevent);
    return yk_hardware_decoders(files_path(".")).software_cause;
}

START_TEST(a_video_driver_is_advised_only_where_one_exists)
{
    static const char pi_5[] = "DRIVER=v3d\nOF_COMPATIBLE_0=brcm,2712-v3d\n";

    ck_assert_int_eq(cause_with("DRIVER=i915\n"), YK_PLAYBACK_FAILED);
    ck_assert_int_eq(cause_with("DRIVER=v3d\nOF_COMPATIBLE_0=brcm,2711-v3d\n"),
                     YK_PLAYBACK_NO_DEVICE);
    ck_assert_int_eq(cause_with(pi_5), YK_PLAYBACK_OFF);
    put_text("sys/class/drm/renderD129/device/uevent", "DRIVER=amdgpu\n");
    ck_assert_int_eq(cause_with(pi_5), YK_PLAYBACK_FAILED);
}
END_TEST

static struct yk_decoder_guard guard;
static yk_time now = MINUTE;

/* Both return true if the stream was decoded in software. */
static bool stall(void)
{
    bool is_software = yk_decoder_guard_load(&guard, now);

    now += 4 * YK_SECOND;
    yk_decoder_guard_see_stall(&guard, true, now);
    yk_decoder_guard_see_stall(&guard, true, now);
    return is_software;
}

static bool play(yk_time first_frame)
{
    bool is_software = yk_decoder_guard_load(&guard, now);

    now += first_frame;
    yk_decoder_guard_see_motion(&guard, !is_software, now);
    yk_decoder_guard_see_motion(&guard, !is_software, now);
    return is_software;
}

static bool warns(void)
{
    return yk_decoder_guard_cause(&guard, YK_PLAYBACK_FAILED) == YK_PLAYBACK_HUNG;
}

START_TEST(a_decoder_is_blamed_once_software_plays_its_stream)
{
    ck_assert(!stall() && !warns());
    ck_assert(play(0) && warns());
    yk_decoder_guard_switch(&guard);
    ck_assert(stall() && play(0) && warns());
}
END_TEST

START_TEST(a_decoder_that_has_worked_is_allowed_rare_stalls)
{
    ck_assert(!play(0) && !stall() && !play(0));
    now += 11 * MINUTE;
    ck_assert(!stall() && !play(0));
    now += 9 * MINUTE;
    ck_assert(!stall() && play(0) && warns());
}
END_TEST

START_TEST(a_decoder_is_given_up_at_the_second_hang_in_ten_minutes_or_the_third_in_a_day)
{
    static const struct {
        yk_time minutes[4]; /* of the hangs; 0: no more */
        bool is_given_up;   /* at the last one */
    } cases[] = {{{1}, false},
                 {{1, 10}, true},
                 {{1, 11}, false},
                 {{1, 700, 1440}, true},
                 {{1, 700, 1441}, false},
                 {{1, 700, 1441, 2139}, true},
                 {{1, 700, 1441, 2140}, false}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        yk_time earlier[2] = {};
        bool is_given_up = false;

        for (size_t hang = 0; hang < 4 && cases[i].minutes[hang] != 0; hang++) {
            ck_assert_msg(!is_given_up, "case %zu: too early", i);
            is_given_up = yk_decoder_guard_see_hang(earlier, cases[i].minutes[hang] * MINUTE);
        }
        ck_assert_msg(is_given_up == cases[i].is_given_up, "case %zu", i);
    }
}
END_TEST

START_TEST(a_bad_or_slow_or_different_stream_proves_nothing)
{
    ck_assert(!stall() && stall() && !stall());
    ck_assert(play(0) && !warns());
    ck_assert(!stall() && play(6 * YK_SECOND) && !warns());
    ck_assert(!stall());
    yk_decoder_guard_switch(&guard);
    ck_assert(play(0) && !warns());
    ck_assert(!stall() && play(0) && warns());
}
END_TEST

START_TEST(an_invalid_audio_output_is_refused_and_not_used)
{
    static const char *const invalid[] = {"\"\"", "true", "\"hdmi 1\"", "\"alsa/\"", "\"a\\nb\""};
    struct yk_refusal why;
    char text[64];

    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        json_t *driver;

        snprintf(text, sizeof text, "{\"audio_output\": %s}", invalid[i]);
        driver = json_loads(text, 0, NULL);
        ck_assert(!yk_screen_settings_check(driver, true, &why));
        ck_assert_ptr_nonnull(strstr(why.text, "driver.audio_output: "));
        ck_assert_ptr_null(yk_screen_settings_read(driver).audio_output);
        json_decref(driver);
    }
}
END_TEST

static struct yk_displays displays;

/* Carries out the plan for these connected outputs, and returns those that are on. */
static uint64_t connect_displays(uint64_t connected)
{
    struct yk_display_plan plan;

    displays.connected = connected;
    plan = yk_displays_plan(&displays);
    displays.on = (displays.on & ~plan.switch_off) | plan.switch_on;
    displays.settled = plan.settled;
    displays.is_first = false;
    return displays.on;
}

START_TEST(late_displays_are_switched_on_and_a_moved_cable_is_followed)
{
    displays = (struct yk_displays){.is_first = true, .built_in = 8};
    ck_assert_uint_eq(connect_displays(8 | 1), 1);
    ck_assert_uint_eq(connect_displays(8 | 1 | 2), 1 | 2);
    ck_assert_uint_eq(connect_displays(8), 1 | 2);
    ck_assert_uint_eq(connect_displays(8 | 4), 4);
    ck_assert_uint_eq(connect_displays(8 | 1), 1);
}
END_TEST

START_TEST(a_tv_in_standby_keeps_its_output_when_that_of_another_screen_comes)
{
    displays = (struct yk_displays){.is_first = true, .on = 1, .wanted = 1 | 2};
    ck_assert_uint_eq(connect_displays(1), 1);
    ck_assert_uint_eq(connect_displays(0), 1);
    ck_assert_uint_eq(connect_displays(2), 1 | 2);
}
END_TEST

START_TEST(an_output_that_somebody_switched_off_stays_off)
{
    displays = (struct yk_displays){.is_first = true, .on = 1};
    ck_assert_uint_eq(connect_displays(1 | 2), 1);
    ck_assert_uint_eq(connect_displays(2), 1); /* the TV is in standby */
    ck_assert_uint_eq(connect_displays(1), 1);
    ck_assert_uint_eq(connect_displays(1 | 2), 1);
    displays.on = 0;
    ck_assert_uint_eq(connect_displays(1 | 2), 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_pc_uses_the_hdmi_device_that_has_a_tv,
        each_screen_of_a_host_gets_its_own_tv,
        a_raspberry_pi_uses_the_card_of_the_connected_port,
        a_driver_without_an_hdmi_alias_is_unmuted,
        a_video_driver_is_advised_only_where_one_exists,
        a_decoder_is_blamed_once_software_plays_its_stream,
        a_decoder_that_has_worked_is_allowed_rare_stalls,
        a_decoder_is_given_up_at_the_second_hang_in_ten_minutes_or_the_third_in_a_day,
        a_bad_or_slow_or_different_stream_proves_nothing,
        an_invalid_audio_output_is_refused_and_not_used,
        late_displays_are_switched_on_and_a_moved_cable_is_followed,
        a_tv_in_standby_keeps_its_output_when_that_of_another_screen_comes,
        an_output_that_somebody_switched_off_stays_off,
        NULL};

    return suite_main("screen_host", tests);
}
