#include "box/nodes/login.h"
#include "lib/suite.h"

#define STORED "rtsp://me:a%40b@camera/main"

static const char *with(const char *url, const char *user, const char *password)
{
    static char out[YK_URL_MAX];

    return yk_box_url_set_login(out, url, STORED, user, password) ? out : "refused";
}

START_TEST(user_and_password_change_separately)
{
    ck_assert_str_eq(with(STORED, NULL, NULL), STORED);
    ck_assert_str_eq(with(STORED, "a:b", NULL), "rtsp://a%3Ab:a%40b@camera/main");
    ck_assert_str_eq(with(STORED, NULL, "%41/\xc3\xa4"), "rtsp://me:%2541%2F%C3%A4@camera/main");
    ck_assert_str_eq(with(STORED, NULL, ""), "rtsp://me:@camera/main");
    ck_assert_str_eq(with(STORED, "", NULL), "rtsp://camera/main");
    ck_assert_str_eq(with("rtsp://you::x@camera", NULL, NULL), "rtsp://you::x@camera");
}
END_TEST

START_TEST(only_the_same_server_inherits_the_login)
{
    ck_assert_str_eq(with("rtsp://camera/sub", NULL, NULL), "rtsp://me:a%40b@camera/sub");
    ck_assert_str_eq(with("rtsp://camera2/main", "me", NULL), "rtsp://me:@camera2/main");
    ck_assert_str_eq(with("rtsp://camera:81/main", NULL, NULL), "rtsp://camera:81/main");
    ck_assert_str_eq(with("http://camera/main", NULL, NULL), "http://camera/main");
    ck_assert_str_eq(with("rtsp://camera/x@other.example/", NULL, NULL), "refused");
}
END_TEST

START_TEST(an_exported_address_has_no_secret)
{
    static const char *const cases[][2] = {
        {STORED, "rtsp://camera/main"},
        {"RTSP://me:a/b?c@10.0.5.9:554/h264Preview_01_main",
         "rtsp://10.0.5.9:554/h264Preview_01_main"},
        {"srt://camera:9000?passphrase=secret", "srt://camera:9000"},
        {"https://cdn.example/live/index.m3u8?token=1#secret",
         "https://cdn.example/live/index.m3u8"},
        {"rtsp://camera/user=me&password=secret", "refused"},
        {"rtsp://camera/user%3Dme", "refused"},
        {"http://camera/live;session", "refused"},
        {"rtsps://camera:7441/Ab3dEf6hIj9lMn2p?enableSrtp", "refused"},
        {"rtsp://me.too:1234/secret@camera/main", "refused"},
        {"rtsp://me:a#b@camera/live?channel=3#secret", "rtsp://camera/live?channel=3"},
        {"rtsp://camera/live?channel=3&password=1234", "rtsp://camera/live"},
        {"rtsp://camera/live?pin=1&channel=3", "rtsp://camera/live"},
        {"rtsp://camera/live?channel=3;pin=1", "rtsp://camera/live"},
        {"rtsp://camera/live?channel=3%26pin%3D1", "rtsp://camera/live"},
        {"rtsp://camera/live?channel=73519046", "rtsp://camera/live"},
        {"http://server/live?stream=secret", "http://server/live"},
        {"http://tuner/v{channel}?key=1", "http://tuner/v{channel}"},
        {"http://tuner/{secret}", "refused"},
        {"http://tuner/Ab3dEf6hIj9lMn2p/{channel}", "refused"},
        {"http://iptv.example/live/me/secret/{channel}.ts", "refused"},
        {"me:secret@camera", "refused"},
        {"", "refused"}};
    char out[YK_URL_MAX];

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_str_eq(yk_box_url_without_secrets(out, cases[i][0]) ? out : "refused",
                         cases[i][1]);
    }
}
END_TEST

START_TEST(a_plain_address_is_exported_whole)
{
    static const char *const urls[] = {
        "http://tuner:5004/auto/v{channel}",
        "http://tuner:5004/auto/v{channel}?transcode=internet480",
        "http://tuner:9981/stream/channelnumber/{channel}?profile=pass",
        "http://tuner/live?ch={channel}",
        "rtsp://camera/cam/realmonitor?channel=3&subtype=0&unicast=true&proto=Onvif",
        "rtsp://camera/Streaming/Channels/101?transportmode=unicast&profile=Profile_1",
        "rtsp://camera/axis-media/media.amp?videocodec=h264&resolution=1920x1080",
        "srt://encoder:9000?mode=caller&latency=200000"};
    char out[YK_URL_MAX];

    for (size_t i = 0; i < sizeof urls / sizeof *urls; i++) {
        ck_assert_str_eq(yk_box_url_without_secrets(out, urls[i]) ? out : "refused", urls[i]);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        user_and_password_change_separately,
        only_the_same_server_inherits_the_login,
        an_exported_address_has_no_secret,
        a_plain_address_is_exported_whole,
        NULL,
    };

    return suite_main("box login", tests);
}
