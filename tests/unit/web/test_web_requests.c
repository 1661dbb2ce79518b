/* The browser's requests: that they are understood, and which get the token or the login. */
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "base/clock.h"
#include "core/wire/types.h"
#include "lib/suite.h"
#include "web/devtools.h"
#include "web/requests.h"

#define GETS_TOKEN(...) gets_token((struct request){__VA_ARGS__})

static struct yk_page_address page;
static struct yk_requests requests = {.page = &page, .token = "t"};

/* A request's ID is its URL. */
struct request {
    const char *url, *frame, *origin, *referer, *after;
    bool is_document, is_post;
};

static bool gets_token(struct request one)
{
    json_t *event = json_pack("{s:s, s:s*, s:s*, s:s, s:{s:s, s:s, s:{s:s*, s:s*}}}", "requestId",
                              one.url, "frameId", one.frame, "redirectedRequestId", one.after,
                              "resourceType", one.is_document ? "Document" : "XHR", "request",
                              "url", one.url, "method", one.is_post ? "POST" : "GET", "headers",
                              "Origin", one.origin, "Referer", one.referer);
    json_t *answer = yk_requests_continue(&requests, event, one.is_document && one.frame == NULL);
    bool has_token = json_object_get(answer, "headers") != NULL;

    json_decref(event);
    json_decref(answer);
    return has_token;
}

START_TEST(only_the_page_itself_uses_its_token)
{
    ck_assert(yk_page_address_parse(&page, "http://a/menu#top"));
    ck_assert(GETS_TOKEN(.url = "http://a/menu", .is_document = true));
    ck_assert(GETS_TOKEN(.url = "http://a/en", .after = "http://a/menu", .is_document = true));
    ck_assert(!GETS_TOKEN(.url = "http://a.b/", .frame = "advert", .is_document = true));
    ck_assert(GETS_TOKEN(.url = "http://a/x", .origin = "null"));
    ck_assert(GETS_TOKEN(.url = "http://a/x", .frame = "worker", .referer = "http://a/w.js"));
    yk_requests_add_frame(&requests, "panel", "");
    yk_requests_add_frame(&requests, "advert", "");
    yk_requests_add_frame(&requests, "pixel", "advert");
    ck_assert(GETS_TOKEN(.url = "http://a/x", .frame = "panel", .is_document = true));
    ck_assert(!GETS_TOKEN(.url = "http://a/x", .frame = "pixel", .is_document = true));
    ck_assert(!GETS_TOKEN(.url = "http://a/x", .frame = "advert"));
    ck_assert(!GETS_TOKEN(.url = "http://a/x", .origin = "http://a:81"));
    ck_assert(!GETS_TOKEN(.url = "http://a/x", .referer = "http://a/", .after = "http://a.b/"));

    ck_assert(!GETS_TOKEN(.url = "http://b/", .is_document = true));
    ck_assert(!GETS_TOKEN(.url = "http://a/menu", .is_document = true, .is_post = true));
    ck_assert(!GETS_TOKEN(.url = "http://a/menu?delete", .is_document = true));
    ck_assert(GETS_TOKEN(.url = "http://a/menu", .is_document = true));
    ck_assert(!GETS_TOKEN(.url = "http://a/x"));
    yk_requests_reset(&requests);
    ck_assert(GETS_TOKEN(.url = "http://a/x"));
}
END_TEST

START_TEST(each_request_gets_the_login_once)
{
    ck_assert(yk_page_address_parse(&page, "http://me:pw@a/"));
    for (int i = 0; i < 200; i++) {
        json_t *event = json_pack("{s:o, s:{s:s}}", "requestId", json_sprintf("%d", i % 100),
                                  "request", "url", "http://a/x");
        json_t *answer = yk_requests_authenticate(&requests, event);

        ck_assert_str_eq(yk_devtools_text(answer, "authChallengeResponse.password"),
                         i < 100 ? "pw" : "");
        json_decref(event);
        json_decref(answer);
    }
}
END_TEST

START_TEST(lone_surrogates_are_replaced)
{
    static const char message[] =
        "{\"id\": 1, \"text\": \"\\ud83dA\\udc00\\ud83d\\ud83d\\ude00\\\\ud83d\\uD83D\"}";
    int ends[2];

    ck_assert_int_eq(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    ck_assert_int_eq(send(ends[1], message, sizeof message, 0), sizeof message);

    struct yk_devtools devtools = {.socket = ends[0], .client = -1};
    json_t *reply = yk_devtools_call(&devtools, NULL, "A.b", NULL, yk_now() + 60 * YK_SECOND);

    ck_assert_str_eq(yk_devtools_text(reply, "text"), "\ufffdA\ufffd\ufffd\U0001f600\\ud83d\ufffd");
    json_decref(reply);
    free(devtools.buffer);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {only_the_page_itself_uses_its_token,
                                  each_request_gets_the_login_once, lone_surrogates_are_replaced,
                                  NULL};

    return suite_main("web requests", tests);
}
