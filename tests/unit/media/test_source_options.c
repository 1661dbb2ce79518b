#include <sys/socket.h>

#include "base/redact.h"
#include "lib/suite.h"
#include "media/encoder_config.h"
#include "media/multicast.h"
#include "media/stream_url.h"

#define COUNT(list) (sizeof(list) / sizeof *(list))

START_TEST(a_size_may_have_a_multiplication_sign)
{
    struct yk_encoder_settings settings = {.kind = NULL};
    struct yk_refusal why;
    json_t *size = json_string("1920\u00d71080");

    ck_assert(yk_encoder_config_member(&settings, "size", size, "--size", &why));
    ck_assert(settings.has_size && settings.width == 1920 && settings.height == 1080);
    json_decref(size);
}
END_TEST

START_TEST(urls_are_normalized_and_shown_without_secrets)
{
    static const char *const cases[][3] = {
        /* typed, redacted, normalized (NULL: unchanged) */
        {"RTSP://cam", "RTSP://cam", "rtsp://cam"},
        {"rtsp://u:XX@cam:554/a", "rtsp://cam:554/..."},
        {"rtsp://u:XX%40@[fe80::1]:554/", "rtsp://[fe80::1]:554"},
        {"rtsp://u:XX@XX/XX#XX:XX@cam/a", "rtsp://cam/...", "rtsp://u:XX%40XX%2FXX%23XX:XX@cam/a"},
        {"rtsp://u:12/XX@10.0.0.1", "rtsp://10.0.0.1", "rtsp://u:12%2FXX@10.0.0.1"},
        {"rtsp://u:XX% ?@cam", "rtsp://cam", "rtsp://u:XX%25%20%3F@cam"},
        {"rtsp://u:XX@XX.XX/XX@cam", "rtsp://..."},
        {"rtsp://cam/user=u&password=XX", "rtsp://cam/..."},
        {"rtsp://cam:554/a?password=XX@XX", "rtsp://..."},
        {"srt://:9000?mode=listener&passphrase=XX", "srt://:9000"},
        {"srt://a:9000?passphrase=XX@XX#XX", "srt://..."},
        {"https://cdn.example:8443/live@1/a.m3u8?token=XX", "https://..."},
    };
    char url[YK_URL_MAX], again[YK_URL_MAX];

    for (size_t i = 0; i < COUNT(cases); i++) {
        ck_assert_str_eq(YK_URL_REDACTED(cases[i][0]), cases[i][1]);
        ck_assert_ptr_null(strstr(YK_REDACTED(cases[i][0]), "XX"));
        ck_assert(yk_url_normalize(url, cases[i][0]) && yk_url_normalize(again, url));
        ck_assert_str_eq(url, cases[i][cases[i][2] != NULL ? 2 : 0]);
        ck_assert_str_eq(again, url);
    }
}
END_TEST

START_TEST(invalid_sources_are_refused_without_their_password)
{
    static const char *const sources[] = {"rtsp://",
                                          "rtsp://u:XX",
                                          "rtsp://u:XX@",
                                          "rtsp://u:XX@cam:65536",
                                          "rtsp://u:XX@cam/\n",
                                          "rtsp://u:XX@[::1",
                                          "rtps://u:XX@cam",
                                          "rtsp:/u:XX@cam",
                                          "u:XX@cam",
                                          "webrtc://u:XX@cam",
                                          "http://cam:bad/?token=XX@XX/\n"};
    struct yk_encoder_settings settings;
    struct yk_refusal why;

    for (size_t i = 0; i < COUNT(sources); i++) {
        ck_assert_msg(!yk_encoder_config_source(&settings, sources[i], "--from", &why), "%zu", i);
        ck_assert_msg(strstr(why.text, "XX") == NULL, "%s", why.text);
    }
}
END_TEST

START_TEST(the_encoder_reads_its_url_from_standard_input)
{
    char line[] = "e - 239.1.1.1 5004 10.0.0.1 auto 25 auto program=3 language=deu";
    char *argv[10], *rest = line;
    struct yk_encoder_settings settings;
    int ends[2];

    for (size_t i = 0; i < COUNT(argv); i++) {
        argv[i] = strsep(&rest, " ");
    }
    ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
    ck_assert_int_eq(send(ends[0], "rtsp://u:p@cam", 14, 0), 14);
    ck_assert(yk_encoder_settings_read(&settings, COUNT(argv), argv, ends[1]));
    ck_assert_str_eq(settings.source, "rtsp://u:p@cam");
    ck_assert(!settings.has_size && settings.has_frame_rate && !settings.has_kbits_per_s);
    ck_assert(settings.width == 1280 && settings.height == 720 && settings.frame_rate == 25);
    ck_assert(settings.program == 3 && settings.seconds == 1);
    ck_assert_str_eq(settings.language, "deu");
}
END_TEST

START_TEST(streams_are_read_in_the_usual_spellings)
{
    static const char *const valid[][2] = {
        {"232.1.2.3:1234", ""},
        {"udp://@232.1.2.3:1234\r", ""},
        {"RTP://232.1.2.3:1234/", ""},
        {"udp://0.0.0.0@232.1.2.3:1234?pkt_size=1316", ""},
        {"10.0.0.1@232.1.2.3:1234", "10.0.0.1"},
        {"rtp://10.0.0.1:5000@232.1.2.3:1234", "10.0.0.1"},
        {"udp://@232.1.2.3:1234?ttl=1&sources=10.0.0.1&reuse=1", "10.0.0.1"}};
    static const char *const invalid[] = {"",
                                          "udp://@:1234",
                                          "232.1.2.3",
                                          "232.1.2.3:123456",
                                          "srt://232.1.2.3:1",
                                          "cam@232.1.2.3:1",
                                          "239.1.1.1@232.1.2.3:1",
                                          "232.1.2.3:1?sources=10.0.0.1,10.0.0.2",
                                          "10.0.0.1@232.1.2.3:1?sources=10.0.0.2",
                                          "232.1.2.3:1?block=10.0.0.1"};
    struct yk_stream_url url;

    for (size_t i = 0; i < COUNT(valid); i++) {
        ck_assert_pstr_eq(yk_stream_url_parse(&url, valid[i][0]), NULL);
        ck_assert_str_eq(url.group, "232.1.2.3");
        ck_assert_int_eq(url.port, 1234);
        ck_assert_str_eq(url.sender, valid[i][1]);
    }
    for (size_t i = 0; i < COUNT(invalid); i++) {
        ck_assert_msg(yk_stream_url_parse(&url, invalid[i]) != NULL, "%s", invalid[i]);
    }
}
END_TEST

START_TEST(language_codes_match_in_all_their_forms)
{
    ck_assert(yk_language_matches("de", "GER") && yk_language_matches("deu", "de-AT"));
    ck_assert(yk_language_matches("qaa", "qaa"));
    ck_assert(!yk_language_matches("es", "est") && !yk_language_matches("xx", "xx"));
    ck_assert(!yk_language_matches("", "") && !yk_language_matches("en", NULL));
}
END_TEST

START_TEST(an_invalid_optional_member_of_media_is_ignored_with_a_warning)
{
    const char *text =
        "{\"group\":\"232.1.2.3\",\"language\":\"fr\",\"port\":1,\"program\":\"news\"}";
    struct yk_igmp_media media;
    struct yk_refusal why;

    ck_assert(yk_igmp_media_read(&media, yk_slice_of(text), (uint8_t[4]){0}, &why));
    ck_assert_str_eq(media.language, "fra");
    ck_assert_int_eq(media.program, 0);
    ck_assert_ptr_nonnull(strstr(media.warning, "media.program: ignoring invalid value \"news\""));
}
END_TEST

START_TEST(the_hold_is_an_integer_within_its_limit)
{
    static const char *const values[] = {"0", "2000", "2001", "-1", "\"100\"", "null"};
    struct yk_igmp_media media, plain;
    struct yk_refusal why;
    char text[80];

    ck_assert(yk_igmp_media_read(&plain, yk_slice_of("{\"group\":\"232.1.2.3\",\"port\":1}"),
                                 (uint8_t[4]){0}, &why));
    for (size_t i = 0; i < COUNT(values); i++) {
        snprintf(text, sizeof text, "{\"group\":\"232.1.2.3\",\"hold_ms\":%s,\"port\":1}",
                 values[i]);
        ck_assert(yk_igmp_media_read(&media, yk_slice_of(text), (uint8_t[4]){0}, &why));
        ck_assert(media.has_hold == (i < 2) && media.hold_ms == (i == 1 ? 2000 : 0));
        ck_assert((strstr(media.warning, "media.hold_ms: ignoring") != NULL) == (i >= 2));
        ck_assert(yk_igmp_media_equal(&media, &plain) == (i >= 2));
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_size_may_have_a_multiplication_sign,
        urls_are_normalized_and_shown_without_secrets,
        invalid_sources_are_refused_without_their_password,
        the_encoder_reads_its_url_from_standard_input,
        streams_are_read_in_the_usual_spellings,
        language_codes_match_in_all_their_forms,
        an_invalid_optional_member_of_media_is_ignored_with_a_warning,
        the_hold_is_an_integer_within_its_limit,
        NULL,
    };

    return suite_main("source_options", tests);
}
