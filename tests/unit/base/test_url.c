/* URLs in a line that a command has printed. */
#include <string.h>

#include "base/process.h"
#include "lib/suite.h"

START_TEST(each_url_loses_its_secrets_and_the_rest_stays)
{
    static const char *const cases[][2] = {
        {"rtsp://u:XX@cam:554/XX: Connection refused", "rtsp://cam:554/...: Connection refused"},
        {"[tcp @ 0x5a] tcp://cam:554?key=XX failed [rtsp @ 0x5b]",
         "[tcp @ 0x5a] tcp://cam:554 failed [rtsp @ 0x5b]"},
        {"http://a/XX redirects to https://u:XX@b/?t=XX, which is down",
         "http://a/... redirects to https://b/..., which is down"},
        {"{\"url\":\"http://a/XX\",\"error\":\"No route\"}",
         "{\"url\":\"http://a/...\",\"error\":\"No route\"}"},
        {"cannot open ('rtmp://a/live/XX') now", "cannot open ('rtmp://a/...') now"},
        {"url=srt://a:9000?passphrase=XX timed out", "url=srt://a:9000 timed out"},
        {"rtsp://u:XX XX@cam/a: Unauthorized", "rtsp://cam/...: Unauthorized"},
        {"rtsp://u:XX@XX\"XX@cam: Unauthorized", "rtsp://cam: Unauthorized"},
        {"rtsp://a/b,rtsp://u:XX@c failed", "rtsp://... failed"},
        {"git+ssh://u:XX@a and s3://u:XX@b", "git+ssh://a and s3..."},
        {"http://a/XX is down; write to av@example.com",
         "http://a/... is down; write to av@example.com"},
        {"http://a/My XX/b?token=XX: Connection refused", "http://a/...: Connection refused"},
        {"srt://a:9?passphrase=XX XX: Input/output error", "srt://a:9: Input/output error"},
        {"rtmp://a/XX pubPasswd=XX: No route: 113", "rtmp://a/...: No route: 113"},
        {"rtsp://u:XX: XX@cam: Unauthorized", "rtsp://cam: Unauthorized"},
        {"://", "..."},
        {"no URL: k\u00fchl @ 10:30", "no URL: k\u00fchl @ 10:30"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_str_eq(YK_PROCESS_REDACT(cases[i][0]), cases[i][1]);
        ck_assert_str_eq(YK_PROCESS_REDACT(cases[i][1]), cases[i][1]);
    }
}
END_TEST

START_TEST(a_line_that_is_cut_inside_a_login_shows_none_of_it)
{
    static const char url[] = " rtsp://XX:1234@cam/XX";

    for (size_t kept = 1; kept < sizeof url; kept++) {
        char line[YK_PROCESS_LINE_MAX + 1] = "", quoted[YK_PROCESS_QUOTE_MAX];

        memset(line, '-', YK_PROCESS_LINE_MAX - kept);
        memcpy(line + YK_PROCESS_LINE_MAX - kept, url, kept);
        ck_assert_msg(strpbrk(yk_process_quote(quoted, line), "X1") == NULL, "%s", quoted);
        ck_assert((strstr(quoted, "cam") != NULL) == (kept >= strlen(" rtsp://XX:1234@cam/")));
    }
}
END_TEST

START_TEST(a_line_of_the_shortest_urls_fits)
{
    char line[YK_PROCESS_LINE_MAX + 1] = "";

    while (strlen(line) + strlen("a:// end") < YK_PROCESS_LINE_MAX) {
        strcat(line, "a:// ");
    }
    ck_assert_ptr_nonnull(strstr(YK_PROCESS_QUOTE(strcat(line, "end")), "end"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {each_url_loses_its_secrets_and_the_rest_stays,
                                  a_line_that_is_cut_inside_a_login_shows_none_of_it,
                                  a_line_of_the_shortest_urls_fits, NULL};

    return suite_main("url", tests);
}
