/* The size, frame rate and bit rate that content is encoded with. */
#include "encoder/video_format.h"

#include <stdio.h>

#include "encoder/frame_rate.h"
#include "lib/suite.h"

#define FULL_HD (1920 * 1080)
#define NTSC YK_NTSC_RATE(30)
#define LENGTH(array) (sizeof(array) / sizeof *(array))

struct example {
    struct yk_content content;
    const char *format;
};

static void expect(struct yk_encoder_settings settings, const struct example *examples,
                   size_t count)
{
    yk_encoder_settings_set_defaults(&settings);
    for (size_t i = 0; i < count; i++) {
        struct yk_video_format format = yk_video_format_choose(&settings, &examples[i].content);
        char text[64];

        snprintf(text, sizeof text, "%dx%d %.5g%s", format.width, format.height, format.frame_rate,
                 examples[i].content.is_interlaced && format.keeps_fields ? " fields" : "");
        ck_assert_str_eq(text, examples[i].format);
    }
}

#define EXPECT(settings, ...)                               \
    expect(settings, (const struct example[]){__VA_ARGS__}, \
           LENGTH(((const struct example[]){__VA_ARGS__})))

START_TEST(a_new_source_keeps_shape_and_rate_up_to_its_pixel_count)
{
    const struct yk_encoder_settings settings = {.max_pixels = FULL_HD};

    EXPECT(settings, {{1080, 1920, 0, false}, "1080x1920 30"},
           {{3840, 2160, YK_NTSC_RATE(60), false}, "1920x1080 59.94"},
           {{3840, 1080, 24, false}, "2710x762 24"}, {{640, 480, 15, false}, "640x480 15"},
           {{1920, 1080, 25, true}, "1920x1080 50 fields"},
           {{720, 540, NTSC, true}, "720x540 59.94 fields"},
           {{720, 540, 50, true}, "720x540 50 fields"}, {{640, 360, 100, false}, "640x360 50"},
           {{640, 360, 240, false}, "640x360 60"}, {{640, 360, 60.02, false}, "640x360 60"},
           {{640, 360, 0.2, false}, "640x360 30"}, {{1001, 563, 25, false}, "1000x562 25"},
           {{1, 1, 0, false}, "120x120 30"}, {{20000, 2, 0, false}, "4096x16 30"});
}
END_TEST

START_TEST(an_existing_source_does_no_more_work_than_before)
{
    const struct yk_encoder_settings open = {.max_pixels = 0};
    const struct yk_encoder_settings small = {.has_size = true, .width = 320, .height = 180};
    const struct yk_encoder_settings large = {.has_size = true, .width = 1920, .height = 1080};
    const struct yk_encoder_settings fast = {.has_frame_rate = true, .frame_rate = 60};

    EXPECT(open, {{1920, 1080, 25, false}, "1280x720 25"}, {{1080, 1920, 0, false}, "720x1280 30"},
           {{1920, 1080, 25, true}, "988x556 50 fields"}, {{1280, 720, 60, false}, "904x508 60"});
    EXPECT(small, {{1024, 576, 25, true}, "320x180 50 fields"});
    EXPECT(large, {{1024, 576, 25, true}, "1920x1080 25"},
           {{64, 64, NTSC, false}, "1920x1080 29.97"}, {{64, 64, 60, false}, "1920x1080 30"});
    EXPECT(fast, {{1920, 1080, 25, true}, "1280x720 60 fields"});
}
END_TEST

START_TEST(a_given_size_or_rate_leaves_the_other_to_the_content)
{
    const struct yk_encoder_settings sized = {
        .max_pixels = FULL_HD, .has_size = true, .width = 3840, .height = 1080};
    const struct yk_encoder_settings paced = {
        .max_pixels = FULL_HD, .has_frame_rate = true, .frame_rate = NTSC};

    EXPECT(sized, {{640, 480, 50, false}, "3840x1080 50"});
    EXPECT(paced, {{1080, 1920, 25, true}, "1080x1920 29.97"});
}
END_TEST

START_TEST(every_shape_fits_the_limit)
{
    struct yk_encoder_settings settings = {.max_pixels = 0};

    yk_encoder_settings_set_defaults(&settings);
    for (int width = 1; width < 30000; width += 1 + width / 7) {
        for (int height = 1; height < 30000; height += 1 + height / 5) {
            struct yk_video_format format =
                yk_video_format_choose(&settings, &(struct yk_content){width, height, 50, false});

            ck_assert(format.width % 2 == 0 && format.height % 2 == 0 && format.width >= 16 &&
                      format.height >= 16 && format.width * format.height * 50 <= 1280 * 720 * 30);
        }
    }
}
END_TEST

START_TEST(the_bit_rate_follows_size_and_rate)
{
    struct yk_encoder_settings settings = {.max_pixels = FULL_HD};
    const struct yk_content sport = {1920, 1080, 25, true}, camera = {1280, 720, 5, false};

    yk_encoder_settings_set_defaults(&settings);
    ck_assert_int_eq(yk_video_format_choose(&settings, NULL).kbits_per_s, 3987);
    ck_assert_int_eq(yk_video_format_choose(&settings, &sport).kbits_per_s, 14402);
    ck_assert_int_eq(yk_video_format_choose(&settings, &camera).kbits_per_s, 3229);
    settings.has_frame_rate = true;
    settings.frame_rate = 25;
    ck_assert_int_eq(yk_video_format_choose(&settings, NULL).kbits_per_s, 3356);
    settings.has_kbits_per_s = true;
    settings.kbits_per_s = 900;
    ck_assert_int_eq(yk_video_format_choose(&settings, &sport).kbits_per_s, 900);
}
END_TEST

START_TEST(a_file_with_a_variable_rate_gets_room_for_its_fast_parts)
{
    const double cases[][3] = {{25, 25, 25},    {NTSC, 29.5, NTSC}, {50, 25, 25},   {25, 0, 25},
                               {90000, 0, 0},   {60, 12, 60},       {10, 0.7, 30},  {90000, 22, 30},
                               {90000, 47, 60}, {10, 35, 60},       {120, 120, 120}};

    for (size_t i = 0; i < LENGTH(cases); i++) {
        ck_assert_double_eq_tol(yk_frame_rate_of_file(cases[i][0], cases[i][1]), cases[i][2], 1e-9);
    }
}
END_TEST

/* Every third frame is late by `jitter`. Returns the rate afterwards. */
static double play(struct yk_rate_meter *meter, double rate, double seconds, int64_t jitter)
{
    int64_t start = meter->last;

    for (int i = 1; i <= rate * seconds; i++) {
        yk_rate_meter_add(meter, start + (int64_t)(i * 1e6 / rate) + (i % 3 == 0) * jitter);
    }
    return meter->rate;
}

START_TEST(the_meter_follows_only_lasting_changes)
{
    struct yk_rate_meter meter = {.rate = 0}, of_file = {.rate = 25, .only_rises = true};

    ck_assert_double_eq_tol(play(&meter, NTSC, 0.7, 0), NTSC, 1e-9);
    ck_assert_double_eq_tol(play(&meter, 30, 20, 30000), NTSC, 1e-9);
    ck_assert_double_eq_tol(play(&meter, 10, 3, 0), NTSC, 1e-9);
    ck_assert_double_eq(play(&meter, 50, 3.5, 0), 50);
    ck_assert_double_eq(play(&meter, 0.5, 60, 0), 50);
    ck_assert_double_eq(play(&meter, 15, 7, 0), 15);
    ck_assert_double_eq(play(&of_file, 10, 20, 0), 25);
    ck_assert_double_eq(play(&of_file, 60, 3.5, 0), 60);
}
END_TEST

START_TEST(a_computer_keeps_its_size_and_an_existing_desktop_does_not_change)
{
    struct yk_encoder_settings settings = {.kind = yk_source_kind_of("desktop")};

    ck_assert(!yk_encoder_follows_size(&settings));
    settings.max_pixels = YK_PIXELS_MAX;
    ck_assert(yk_encoder_follows_size(&settings));
    EXPECT(settings, {{1366, 768, 7, false}, "1366x768 30"},
           {{1080, 1920, 60, false}, "1080x1920 30"}, {{3440, 1440, 0, false}, "3440x1440 30"},
           {{3840, 2160, 0, false}, "3840x2160 30"}, {{5120, 1440, 0, false}, "4096x1152 30"});
}
END_TEST

START_TEST(auto_keeps_size_and_rate_within_full_hd)
{
    struct yk_encoder_settings settings = {.kind = yk_source_kind_of("capture:/dev/video0"),
                                           .is_auto = true};

    EXPECT(settings, {{1920, 1080, 60, false}, "1920x1080 60"},
           {{1280, 720, 50, false}, "1280x720 50"}, {{1920, 1080, 25, true}, "1920x1080 50 fields"},
           {{3840, 2160, NTSC, false}, "1920x1080 29.97"},
           {{2560, 1440, 120, false}, "1920x1080 60"});
    settings.kind = yk_source_kind_of("desktop");
    EXPECT(settings, {{1366, 768, 7, false}, "1366x768 30"},
           {{1920, 1200, 0, false}, "1728x1080 30"}, {{2560, 1080, 0, false}, "1920x810 30"},
           {{2160, 3840, 0, false}, "1080x1920 30"});
}
END_TEST

START_TEST(auto_divides_the_rate_of_a_card_only_by_a_whole_number)
{
    struct yk_encoder_settings settings = {.kind = yk_source_kind_of("capture:/dev/video0"),
                                           .is_auto = true,
                                           .has_frame_rate = true,
                                           .frame_rate = 50};

    EXPECT(settings, {{1280, 720, 60, false}, "1280x720 60"},
           {{1280, 720, YK_NTSC_RATE(60), false}, "1280x720 59.94"},
           {{1280, 720, 100, false}, "1280x720 50"}, {{1280, 720, 75, false}, "1280x720 50"},
           {{1280, 720, 25, false}, "1280x720 50"}, {{1280, 720, 0, false}, "1280x720 50"});
    settings.frame_rate = 25;
    EXPECT(settings, {{1280, 720, 60, false}, "1280x720 30"},
           {{1280, 720, 30, false}, "1280x720 30"}, {{1280, 720, 50, false}, "1280x720 25"});
    settings.frame_rate = 30;
    EXPECT(settings, {{1280, 720, YK_NTSC_RATE(60), false}, "1280x720 30"});
    settings.kind = yk_source_kind_of("rtsp://camera/");
    EXPECT(settings, {{1280, 720, 50, false}, "1280x720 30"});
}
END_TEST

START_TEST(a_card_exceeds_its_frame_rate_by_at_most_a_fifth)
{
    static const double cards[] = {24, 25, YK_NTSC_RATE(30), 30, 50, YK_NTSC_RATE(60), 60, 75, 120};
    struct yk_encoder_settings settings = {.kind = yk_source_kind_of("capture:/dev/video0"),
                                           .is_auto = true,
                                           .has_frame_rate = true,
                                           .frame_rate = 30};

    EXPECT(settings, {{1280, 720, 50, false}, "1280x720 30"});
    settings.frame_rate = 50; /* USB cards round their frame interval, so 1 % more is allowed */
    EXPECT(settings, {{1280, 720, 1e7 / 166666, false}, "1280x720 60"});
    settings.frame_rate = 24;
    EXPECT(settings, {{1280, 720, 60, false}, "1280x720 24"},
           {{1280, 720, 50, false}, "1280x720 25"});
    for (settings.frame_rate = 1; settings.frame_rate <= YK_FRAME_RATE_MAX; settings.frame_rate++) {
        for (size_t i = 0; i < sizeof cards / sizeof *cards; i++) {
            struct yk_content card = {1280, 720, cards[i], false};
            double rate = yk_video_format_choose(&settings, &card).frame_rate;

            ck_assert_double_ge(rate, settings.frame_rate);
            ck_assert_double_le(rate / settings.frame_rate, 1.2 * 1.01);
        }
    }
}
END_TEST

START_TEST(a_reduction_keeps_the_shape_and_a_given_bit_rate)
{
    struct yk_video_format full = {1920, 1080, 50, 18200, .keeps_fields = true};
    struct yk_reduction reduction = {YK_EFFORT_LOW, 2.0 / 3, 2};
    struct yk_video_format less = yk_video_format_reduce(&full, reduction);

    ck_assert(less.width == 1280 && less.height == 720 && less.frame_rate == 25 &&
              !less.keeps_fields);
    ck_assert_int_eq(less.kbits_per_s, 4200);
    less = yk_video_format_reduce(&full, (struct yk_reduction){YK_EFFORT_HIGH, 1, 1});
    ck_assert(yk_video_format_is_same(&less, &full));
    full.keeps_bit_rate = true;
    ck_assert_int_eq(yk_video_format_reduce(&full, reduction).kbits_per_s, 18200);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_new_source_keeps_shape_and_rate_up_to_its_pixel_count,
                                  an_existing_source_does_no_more_work_than_before,
                                  a_given_size_or_rate_leaves_the_other_to_the_content,
                                  every_shape_fits_the_limit,
                                  the_bit_rate_follows_size_and_rate,
                                  a_file_with_a_variable_rate_gets_room_for_its_fast_parts,
                                  the_meter_follows_only_lasting_changes,
                                  a_computer_keeps_its_size_and_an_existing_desktop_does_not_change,
                                  auto_keeps_size_and_rate_within_full_hd,
                                  auto_divides_the_rate_of_a_card_only_by_a_whole_number,
                                  a_card_exceeds_its_frame_rate_by_at_most_a_fifth,
                                  a_reduction_keeps_the_shape_and_a_given_bit_rate,
                                  NULL};

    return suite_main("video format", tests);
}
