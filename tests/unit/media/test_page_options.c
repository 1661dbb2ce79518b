/* The address and options of a web page, from the configuration to the service. */
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "lib/suite.h"
#include "media/encoder_config.h"

static struct yk_encoder_settings settings;
static struct yk_page_address address;
static struct yk_refusal why;

static bool configure(const char *source, const char *member, json_t *value)
{
    json_t *driver = json_pack("{s:s, s:o*}", "source", source, member, value);
    bool is_valid = yk_encoder_config_read(&settings, driver, &why);

    json_decref(driver);
    return is_valid;
}

static void expect_refusal(const char *source, const char *member, json_t *value, const char *words)
{
    ck_assert_msg(!configure(source, member, value), "%s was accepted", source);
    ck_assert_msg(strstr(why.text, words) != NULL && strstr(why.text, "s3cret") == NULL, "%s",
                  why.text);
}

START_TEST(an_address_is_split_as_a_browser_does)
{
    ck_assert(configure("PAGE:HTTPS://me:s3cret@/x@Board.Example:443?a=1#b", "", NULL));
    ck_assert_str_eq(YK_URL_REDACTED(settings.source), "page:https://Board.Example:443");
    ck_assert(yk_page_address_parse(&address, settings.source));
    ck_assert_str_eq(address.origin, "https://board.example");
    ck_assert_str_eq(address.path, "/?a=1#b");
    ck_assert_str_eq(address.password, "s3cret@/x");
    ck_assert(yk_page_address_parse(&address, "http://[fd00::5]:8080/a"));
    ck_assert_str_eq(address.origin, "http://[fd00::5]:8080");
    ck_assert_str_eq(address.host, "fd00::5");
    ck_assert(yk_page_keeps_token("page:http://a/x", "page:http://A:80/y"));
    ck_assert(!yk_page_keeps_token("page:http://a/x", "page:http://me:b@a/x"));
    ck_assert(!yk_page_keeps_token("page:http://a", "page:https://a"));
    ck_assert(!yk_page_keeps_token("page:http://a", "page:http://a:81"));
}
END_TEST

START_TEST(a_language_is_spelled_as_browsers_do)
{
    static const char *const good[][2] = {
        {"NL", "nl"},   {"en_gb", "en-GB"},           {"ger-AT", "de-AT"},
        {"fil", "fil"}, {"zh-hant-tw", "zh-Hant-TW"}, {"yue-Hant-419", "yue-Hant-419"}};
    static const char *const bad[] = {"",         "Dutch",    "xx",     "nl-",
                                      "nl,en",    "nl-NL-NL", "nl-N\n", "nl\nallow=0.0.0.0/0",
                                      "nl\x1b[2J"};

    for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
        ck_assert(configure("page:http://a", "language", json_string(good[i][0])));
        ck_assert_str_eq(settings.language, good[i][1]);
    }
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        expect_refusal("page:http://a", "language", json_string(bad[i]), "invalid language");
        ck_assert_ptr_null(strpbrk(why.text, "\n\x1b"));
    }
}
END_TEST

START_TEST(bad_input_is_refused_without_its_secret)
{
    static const char page[] = "page:http://a/s3cret";

    expect_refusal("page:file:///s3cret", "", NULL, "begin it with http:// or https://");
    expect_refusal("page:javascript:s3cret", "", NULL, "begin it with http://");
    expect_refusal("page:a/s3cret", "", NULL, "begin it with http://");
    expect_refusal("page:http://:80/s3cret", "", NULL, "invalid URL");
    expect_refusal("page:http://a:0/s3cret", "", NULL, "invalid URL");
    expect_refusal("page:http://a/s3cret\ntoken=x", "", NULL, "invalid URL");
    expect_refusal(page, "zoom", json_integer(49), "from 50 to 400");
    expect_refusal(page, "token", json_string("Bearer s3cret"), "leave out");
    expect_refusal(page, "token", json_string("s3cret\nallow=0.0.0.0/0"), "invalid token");
    expect_refusal("page:http://me:x@a", "token", json_string("s3cret"), "also has a login");
    expect_refusal(page, "allow", json_string("nas.lan"), "not an IPv4 address");
    expect_refusal(page, "allow", json_string("10.0.0.1:"), "not a port");
    expect_refusal(page, "allow", json_string("10.0.0.1:65536"), "not a port");
    expect_refusal(page, "allow", json_array(), "invalid value");
    expect_refusal(page, "time_zone", json_string("Mars/Olympus"), "unknown time zone");
    expect_refusal(page, "certificate", json_string("x"), "SHA-256 fingerprint");
    expect_refusal(page, "former_certificate", json_string("x"), "SHA-256 fingerprint");
    expect_refusal(page, "show_as_is", json_string("yes"), "use true or false");
    expect_refusal("http://a", "show_as_is", json_true(), "only to a web page");
    expect_refusal("http://a", "zoom", json_integer(100), "only to a web page");
}
END_TEST

START_TEST(the_packet_carries_every_option)
{
    json_t *driver = json_pack("{s:s, s:s, s:i, s:s, s:s, s:s, s:b}", "source", "page:http://a/b",
                               "token", "x=y", "zoom", 150, "allow", "10.0.0.1:80", "time_zone",
                               "europe/london", "size", "640x360", "show_as_is", true);
    struct yk_encoder_settings received;
    char packet[YK_SOURCE_PACKET_MAX];
    int ends[2];

    ck_assert(yk_encoder_config_read(&settings, driver, &why));
    json_decref(driver);
    strcpy(settings.language, "nl-BE");
    memset(settings.certificate, 'a', sizeof settings.certificate - 1);
    memset(settings.former_certificate, 'b', sizeof settings.former_certificate - 1);
    yk_encoder_settings_write_source(packet, &settings);
    ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
    ck_assert_int_gt(send(ends[0], packet, strlen(packet), 0), 0);
    ck_assert(yk_encoder_settings_read_probe(&received, "", NULL, ends[1]));
    close(ends[0]);
    close(ends[1]);
    ck_assert_str_eq(received.source, "page:http://a/b");
    ck_assert_str_eq(received.page.token, "x=y");
    ck_assert_str_eq(received.page.allow, "10.0.0.1:80");
    ck_assert_str_eq(received.page.time_zone, "Europe/London");
    ck_assert_str_eq(received.language, "nl-BE");
    ck_assert_str_eq(received.certificate, settings.certificate);
    ck_assert_str_eq(received.former_certificate, settings.former_certificate);
    ck_assert(received.page.shows_as_is);
    ck_assert(received.page.zoom == 150 && received.height == 360 && received.seconds == 900);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_address_is_split_as_a_browser_does, a_language_is_spelled_as_browsers_do,
        bad_input_is_refused_without_its_secret, the_packet_carries_every_option, NULL};

    return suite_main("page options", tests);
}
