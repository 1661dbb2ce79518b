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

int main(void)
{
    const TTest *const tests[] = {
        user_and_password_change_separately,
        only_the_same_server_inherits_the_login,
        NULL,
    };

    return suite_main("box login", tests);
}
