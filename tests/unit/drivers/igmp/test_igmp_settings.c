#include "drivers/igmp/settings.h"

#include <stdio.h>
#include <string.h>

#include "drivers/igmp/igmp.h"
#include "lib/suite.h"
#include "unit/driver_rig.h"

static const char *const values[YK_PLACEHOLDER_END] = {
    [YK_PLACEHOLDER_GROUP] = "239.10.0.5",
    [YK_PLACEHOLDER_PORT] = "5004",
    [YK_PLACEHOLDER_ADDRESS] = "10.0.0.2",
    [YK_PLACEHOLDER_ID] = "dec-1",
    [YK_PLACEHOLDER_TTL] = "8",
};

static void parse(struct yk_igmp_settings *settings, const char *config)
{
    struct yk_refusal why;
    json_t *json = json_loads(config, 0, NULL);

    ck_assert_ptr_nonnull(json);
    ck_assert_msg(yk_igmp_settings_parse(settings, json, &why), "%s", why.text);
    json_decref(json);
}

/* Expects the single argument after the program to become `wanted`. */
static void expect_argument(const char *argument, const char *wanted)
{
    struct yk_igmp_settings settings;
    char config[256];
    const char **argv;

    snprintf(config, sizeof config, "{\"command\": [\"play\", \"%s\"]}", argument);
    parse(&settings, config);
    argv = yk_command_expand(&settings.command, values);
    ck_assert_ptr_nonnull(argv);
    ck_assert_str_eq(argv[0], "play");
    ck_assert_str_eq(argv[1], wanted);
    ck_assert_ptr_null(argv[2]);
    free(argv);
    yk_igmp_settings_fini(&settings);
}

static const char *refusal(const char *config)
{
    return rig_refusal(&yk_driver_igmp, config);
}

START_TEST(everything_but_the_type_is_optional)
{
    struct yk_igmp_settings settings;

    parse(&settings, "{\"type\": \"igmp\"}");
    ck_assert_str_eq(settings.interface, "");
    ck_assert_uint_eq(settings.command.count, 0);
    yk_igmp_settings_fini(&settings);
}
END_TEST

START_TEST(a_browser_screen_needs_a_hash_and_has_no_logo_or_sound_output)
{
    static const char *const cases[][2] = {
        {"{\"player\": \"browser\"}", "link_sha256: missing"},
        {"{\"player\": \"browser\", \"link_sha256\": \"abc\"}", "link_sha256: not a hash"},
        {"{\"player\": \"browser\", \"link_sha256\": 7}", "link_sha256: not a hash"},
        {"{\"player\": \"browser\", \"logo\": \"/a.png\"}", "logo: a browser"},
        {"{\"player\": \"browser\", \"audio_output\": \"hdmi\"}", "audio_output: a browser"},
        {"{\"player\": \"screen\", \"link_sha256\": \"\"}", "only applies to a browser screen"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_msg(strstr(refusal(cases[i][0]), cases[i][1]) != NULL, "%s", cases[i][0]);
    }
}
END_TEST

START_TEST(an_interface_is_a_name_or_an_address)
{
    struct yk_igmp_settings settings;

    parse(&settings, "{\"interface\": \"eth1\"}");
    ck_assert_str_eq(settings.interface, "eth1");
    parse(&settings, "{\"interface\": \"192.168.100.200\"}");
    ck_assert_str_eq(settings.interface, "192.168.100.200");
    parse(&settings, "{\"interface\": \"0.0.0.0\"}");
    ck_assert_str_eq(settings.interface, "");
}
END_TEST

START_TEST(an_interface_the_kernel_cannot_have_is_refused)
{
    ck_assert_ptr_nonnull(
        strstr(refusal("{\"interface\": \"sixteen-letters-\"}"), "driver.interface"));
    ck_assert_ptr_nonnull(strstr(refusal("{\"interface\": \"eth 1\"}"), "\"eth 1\""));
    ck_assert_ptr_nonnull(strstr(refusal("{\"interface\": \"a/b\"}"), "\"a/b\""));
    ck_assert_ptr_nonnull(strstr(refusal("{\"interface\": 1}"), "driver.interface"));
    ck_assert_ptr_nonnull(strstr(refusal("{\"interface\": \"\"}"), "driver.interface"));
}
END_TEST

START_TEST(an_unknown_member_gets_the_nearest_known_name)
{
    ck_assert_str_eq(refusal("{\"type\": \"igmp\", \"comand\": []}"),
                     "driver.comand: unknown setting; did you mean \"command\"?");
}
END_TEST

START_TEST(the_only_player_by_name_is_the_screen_and_it_replaces_a_command)
{
    struct yk_igmp_settings settings;

    parse(&settings, "{\"player\": \"screen\"}");
    ck_assert(settings.has_screen);
    ck_assert_ptr_nonnull(strstr(refusal("{\"player\": \"vlc\"}"), "driver.player: \"vlc\""));
    ck_assert_ptr_nonnull(strstr(refusal("{\"player\": [\"vlc\"]}"), "driver.player: [\"vlc\"]"));
    ck_assert_ptr_nonnull(
        strstr(refusal("{\"player\": \"screen\", \"command\": [\"vlc\"]}"), "remove one of them"));
}
END_TEST

/* Expects the arguments of yoke-encoder without the addresses and the TTL. */
static void expect_encoder(const char *config, const char *wanted)
{
    struct yk_igmp_settings settings;
    char found[256] = "", *ttl;
    const char **argv;

    unsetenv("CACHE_DIRECTORY");
    parse(&settings, config);
    ck_assert(settings.has_encoder);
    ck_assert(settings.command.uses_address);
    ck_assert_ptr_nonnull(strstr(settings.command.args[0], "/yoke-encoder"));
    yk_igmp_settings_place_cache(&settings, "ads", "/srv/{state}");
    argv = yk_igmp_settings_argv(&settings, values, false);
    for (size_t i = 1; argv[i] != NULL; i = i == 1 ? 5 : i + 1) {
        yk_append(found, sizeof found, " ", "%s", argv[i]);
    }
    free(argv);
    ttl = strstr(found, " ttl=8");
    ck_assert_ptr_nonnull(ttl);
    memmove(ttl, ttl + strlen(" ttl=8"), strlen(ttl + strlen(" ttl=8")) + 1);
    ck_assert_str_eq(found, wanted);
    yk_igmp_settings_fini(&settings);
}

START_TEST(a_source_becomes_a_command_of_the_encoder)
{
    expect_encoder("{\"source\": \"test\"}", "test auto auto auto");
    expect_encoder(
        "{\"source\": \"file:/srv/{new}\", \"seconds\": 5}",
        "file:/srv/{new} auto auto auto seconds=5 cache_mb=4000 cache=/srv/{state}.cache");
    expect_encoder("{\"source\": \"desktop\", \"audio\": \"hw:1,0\"}",
                   "desktop auto auto auto audio=hw:1,0");
    expect_encoder("{\"source\": \"rtsp://u:p@cam\", \"program\": 2, \"language\": \"de\"}",
                   "- auto auto auto program=2 language=deu");
    expect_encoder("{\"source\": \"capture:/dev/video0\", \"size\": \"1920x1080\"}",
                   "capture:/dev/video0 1920x1080 auto auto");
    expect_encoder("{\"source\": \"capture:/dev/video0\", \"size\": \"auto\", \"frame_rate\": 50}",
                   "capture:/dev/video0 auto 50 auto size=auto");
    expect_encoder("{\"source\": \"rtsp://cam\", \"size\": \"auto\"}",
                   "- auto auto auto size=auto");
    expect_encoder("{\"source\": \"file:/srv/a film.mp4\", \"size\": \"160x90\", "
                   "\"frame_rate\": 60, \"kbits_per_s\": 50000, \"cache_mb\": 0}",
                   "file:/srv/a film.mp4 160x90 60 50000");
    expect_encoder("{\"source\": \"test\", \"size\": \"2160x3840\", \"frame_rate\": 29.97}",
                   "test 2160x3840 29.97 auto");
    expect_encoder("{\"source\": \"test\", \"size\": \"11520x720\", \"frame_rate\": 23.98}",
                   "test 11520x720 23.976 auto");
    expect_encoder(
        "{\"source\": \"file:/a\", \"max_pixels\": 2073600, \"cache_mb\": 50}",
        "file:/a auto auto auto max_pixels=2073600 cache_mb=50 cache=/srv/{state}.cache");
}
END_TEST

START_TEST(a_source_that_cannot_be_is_refused_with_place_and_value)
{
    static const char *const sources[] = {"\"\"",          "\"tests\"",     "\"file:film.mp4\"",
                                          "\"capture:0\"", "[\"desktop\"]", "null"};
    char config[64], wanted[64];

    for (size_t i = 0; i < sizeof sources / sizeof sources[0]; i++) {
        snprintf(config, sizeof config, "{\"source\": %s}", sources[i]);
        snprintf(wanted, sizeof wanted, "driver.source: %s is unknown; ", sources[i]);
        ck_assert_ptr_eq(strstr(refusal(config), wanted), refusal(config));
    }
    ck_assert_ptr_nonnull(
        strstr(refusal("{\"source\": \"test\", \"command\": [\"ffmpeg\"]}"), "remove one of them"));
}
END_TEST

START_TEST(a_picture_has_bounds)
{
    static const char *const details[] = {
        "\"size\": \"1281x720\"", "\"size\": \"1280x721\"",  "\"size\": \"158x90\"",
        "\"size\": \"160x88\"",   "\"size\": \"3842x2160\"", "\"size\": \"90x16386\"",
        "\"size\": \"-1x720\"",   "\"size\": \"720p\"",      "\"size\": \"1280x720p\"",
        "\"size\": 720",          "\"frame_rate\": 0",       "\"frame_rate\": 61",
        "\"frame_rate\": \"30\"", "\"kbits_per_s\": 199",    "\"kbits_per_s\": 50001",
        "\"frame_rate\": 29.5",   "\"max_pixels\": 2073600", "\"size\": \"auto\""};
    char config[128], place[64];

    for (size_t i = 0; i < sizeof details / sizeof details[0]; i++) {
        snprintf(config, sizeof config, "{\"source\": \"test\", %s}", details[i]);
        snprintf(place, sizeof place, "driver.%.*s: ", (int)strcspn(details[i] + 1, "\""),
                 details[i] + 1);
        ck_assert_msg(strstr(refusal(config), place) != NULL, "%s", details[i]);
        snprintf(config, sizeof config, "{%s}", details[i]);
        ck_assert_ptr_nonnull(strstr(refusal(config), "driver.source, which is missing"));
    }
}
END_TEST

START_TEST(only_a_producer_has_a_source)
{
    /* The refusals are those of a consumer's configuration. */
    ck_assert_str_eq(refusal("{\"source\": \"test\"}"),
                     "driver.source: applies only to a producer; remove it");
}
END_TEST

START_TEST(what_a_screen_shows_without_a_picture_needs_yoke_screen)
{
    struct yk_igmp_settings settings;

    parse(&settings, "{\"player\": \"screen\", \"words\": false, \"logo\": \"/srv/logo.png\", "
                     "\"blank_after\": 30}");
    ck_assert_ptr_nonnull(strstr(refusal("{\"logo\": \"/srv/logo.png\"}"), "driver.logo: only"));
    ck_assert_ptr_nonnull(
        strstr(refusal("{\"player\": \"screen\", \"words\": \"no\"}"), "driver.words: \"no\""));
    ck_assert_ptr_nonnull(strstr(refusal("{\"player\": \"screen\", \"logo\": \"logo.png\"}"),
                                 "driver.logo: \"logo.png\""));
    ck_assert_ptr_nonnull(
        strstr(refusal("{\"player\": \"screen\", \"blank_after\": 0}"), "driver.blank_after: 0"));
}
END_TEST

START_TEST(placeholders_are_replaced_inside_arguments)
{
    expect_argument("udp://{group}:{port}?localaddr={address}",
                    "udp://239.10.0.5:5004?localaddr=10.0.0.2");
    expect_argument("{id}{id}", "dec-1dec-1");
    expect_argument("", "");
}
END_TEST

START_TEST(other_braces_are_plain_text)
{
    expect_argument("{", "{");
    expect_argument("{}", "{}");
    expect_argument("{{port}}", "{5004}");
    expect_argument("{0} {A} {por", "{0} {A} {por");
    expect_argument("a}{group", "a}{group");
}
END_TEST

START_TEST(an_unknown_placeholder_is_refused_with_the_known_ones)
{
    ck_assert_str_eq(
        refusal("{\"command\": [\"play\", \"-x\", \"{port}{grop}\"]}"),
        "driver.command[2]: {grop} is not a placeholder; valid placeholders: {group}, {port}, "
        "{address}, {id}, {sender}, {program}, {language} and {ttl}");
}
END_TEST

START_TEST(only_a_used_address_is_needed)
{
    struct yk_igmp_settings settings;

    parse(&settings, "{\"command\": [\"play\", \"{group}\"]}");
    ck_assert(!settings.command.uses_address);
    yk_igmp_settings_fini(&settings);
    parse(&settings, "{\"command\": [\"play\", \"{group}\", \"{address}\"]}");
    ck_assert(settings.command.uses_address);
    yk_igmp_settings_fini(&settings);
}
END_TEST

START_TEST(a_command_is_an_array_of_strings)
{
    ck_assert_ptr_nonnull(
        strstr(refusal("{\"command\": \"ffplay -fs\"}"), "driver.command: \"ffplay -fs\""));
    ck_assert_ptr_nonnull(strstr(refusal("{\"command\": []}"), "driver.command: []"));
    ck_assert_ptr_nonnull(strstr(refusal("{\"command\": null}"), "driver.command: null"));
    ck_assert_ptr_nonnull(strstr(refusal("{\"command\": [\"a\", 7]}"), "driver.command[1]: 7"));
    ck_assert_ptr_nonnull(strstr(refusal("{\"command\": [\"\"]}"), "driver.command[0]: \"\""));
}
END_TEST

START_TEST(a_command_is_bounded)
{
    struct yk_igmp_settings settings;
    struct yk_refusal why;
    json_t *args = json_array();
    json_t *config = json_pack("{s:o}", "command", args);
    char longest[YK_COMMAND_ARG_BYTES_MAX + 2];

    for (int i = 0; i < YK_COMMAND_ARGS_MAX; i++) {
        json_array_append_new(args, json_string("x"));
    }
    ck_assert(yk_igmp_settings_parse(&settings, config, &why));
    yk_igmp_settings_fini(&settings);
    json_array_append_new(args, json_string("x"));
    ck_assert(!yk_igmp_settings_parse(&settings, config, &why));

    memset(longest, 'x', sizeof longest - 1);
    longest[sizeof longest - 1] = 0;
    json_array_clear(args);
    json_array_append_new(args, json_string(longest + 1));
    ck_assert(yk_igmp_settings_parse(&settings, config, &why));
    yk_igmp_settings_fini(&settings);
    json_array_append_new(args, json_string(longest));
    ck_assert(!yk_igmp_settings_parse(&settings, config, &why));
    ck_assert_ptr_nonnull(strstr(why.text, "driver.command[1]: "));
    json_decref(config);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        everything_but_the_type_is_optional,
        a_browser_screen_needs_a_hash_and_has_no_logo_or_sound_output,
        an_interface_is_a_name_or_an_address,
        an_interface_the_kernel_cannot_have_is_refused,
        an_unknown_member_gets_the_nearest_known_name,
        the_only_player_by_name_is_the_screen_and_it_replaces_a_command,
        a_source_becomes_a_command_of_the_encoder,
        a_source_that_cannot_be_is_refused_with_place_and_value,
        a_picture_has_bounds,
        only_a_producer_has_a_source,
        what_a_screen_shows_without_a_picture_needs_yoke_screen,
        placeholders_are_replaced_inside_arguments,
        other_braces_are_plain_text,
        an_unknown_placeholder_is_refused_with_the_known_ones,
        only_a_used_address_is_needed,
        a_command_is_an_array_of_strings,
        a_command_is_bounded,
        NULL,
    };

    return suite_main("igmp settings", tests);
}
