/* The group and port in a producer's media. */
#include <arpa/inet.h>
#include <stdio.h>

#include "core/wire/stream_address.h"
#include "lib/suite.h"

START_TEST(only_streams_and_channels_have_an_address)
{
    static const uint8_t control[4] = {239, 9, 9, 9};
    static const struct {
        const char *media;
        enum yk_media_form form;
    } cases[] = {
        {"{\"group\":\"239.1.1.1\",\"port\":1}", YK_MEDIA_STREAM},
        {"{\"format\":\"ts\",\"group\":\"224.0.1.0\",\"port\":65535}", YK_MEDIA_STREAM},
        {"{\"channel\":7,\"group\":\"239.1.1.1\"}", YK_MEDIA_CHANNEL},
        {"", YK_MEDIA_NO_OBJECT},
        {"{", YK_MEDIA_NO_OBJECT},
        {"[]", YK_MEDIA_NO_OBJECT},
        {"{\"a\":{\"group\":\"239.1.1.1\",\"port\":1}}", YK_MEDIA_NO_GROUP},
        {"{\"group\":7}", YK_MEDIA_NOT_IPV4},
        {"{\"group\":\"223.1.1.1\"}", YK_MEDIA_NOT_MULTICAST},
        {"{\"group\":\"240.1.1.1\"}", YK_MEDIA_NOT_MULTICAST},
        {"{\"group\":\"224.0.0.251\"}", YK_MEDIA_LINK_LOCAL},
        {"{\"group\":\"239.9.9.9\"}", YK_MEDIA_CONTROL_GROUP},
        {"{\"group\":\"239.1.1.1\"}", YK_MEDIA_NO_PORT},
        {"{\"group\":\"239.1.1.1\",\"port\":0}", YK_MEDIA_BAD_PORT},
        {"{\"group\":\"239.1.1.1\",\"port\":65536}", YK_MEDIA_BAD_PORT},
        {"{\"group\":\"239.1.1.1\",\"port\":\"1\"}", YK_MEDIA_BAD_PORT},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct yk_stream_address address;
        enum yk_media_form form =
            yk_stream_address_read(&address, yk_slice_of(cases[i].media), control);

        ck_assert_msg(form == cases[i].form, "%s: form %d", cases[i].media, form);
        ck_assert(address.is_usable == (form == YK_MEDIA_STREAM || form == YK_MEDIA_CHANNEL));
    }
}
END_TEST

START_TEST(groups_are_parsed_like_inet_pton)
{
    static const char *const parts[] = {"",    "0",          "00",  "01", "9", "10", "255",
                                        "256", "4294967297", "1.1", "1.", "/", ":",  " 1"};
    const size_t count = sizeof parts / sizeof parts[0];

    for (size_t i = 0; i < count * count * count; i++) {
        struct yk_stream_address address;
        char text[64], media[128];
        uint8_t group[4];
        enum yk_media_form form;

        snprintf(text, sizeof text, "239.%s.%s%s", parts[i % count], parts[i / count % count],
                 parts[i / count / count]);
        snprintf(media, sizeof media, "{\"group\":\"%s\",\"port\":5004}", text);
        form = yk_stream_address_read(&address, yk_slice_of(media), NULL);
        if (inet_pton(AF_INET, text, group) == 1) {
            ck_assert_msg(form == YK_MEDIA_STREAM && address.port == 5004, "%s", text);
            ck_assert_msg(memcmp(address.group, group, sizeof group) == 0, "%s", text);
        } else {
            ck_assert_msg(form == YK_MEDIA_NOT_IPV4, "%s", text);
        }
    }
}
END_TEST

START_TEST(addresses_differ_by_port_and_by_usability)
{
    const struct yk_stream_address channel = {{239, 1, 1, 1}, 0, true};
    const struct yk_stream_address stream = {{239, 1, 1, 1}, 5004, true};
    const struct yk_stream_address unusable = {{239, 1, 1, 1}, 0, false};

    ck_assert(yk_stream_address_equal(&stream, &stream));
    ck_assert(!yk_stream_address_equal(&channel, &stream));
    ck_assert(!yk_stream_address_equal(&channel, &unusable));
}
END_TEST

START_TEST(senders_programs_and_languages_can_share_an_address)
{
    static const struct {
        const char *a, *b;
        bool differ;
    } cases[] = {
        {"{\"sender\":\"a\"}", "{\"sender\":\"b\"}", true},
        {"{\"sender\":\"a\"}", "{\"sender\":\"a\"}", false},
        {"{\"sender\":\"a\"}", "{}", false},
        {"", "{\"sender\":\"a\"}", false},
        {"{\"program\":1}", "{}", true},
        {"{\"language\":\"eng\",\"program\":1}", "{\"language\":\"deu\",\"program\":1}", true},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_msg(yk_stream_selections_differ(yk_slice_of(cases[i].a),
                                                  yk_slice_of(cases[i].b)) == cases[i].differ,
                      "case %zu", i);
    }
}
END_TEST

START_TEST(only_a_byte_in_an_object_is_a_ttl)
{
    ck_assert_uint_eq(yk_media_ttl(yk_slice_of("{\"ttl\":255}")), 255);
    ck_assert_uint_eq(yk_media_ttl(yk_slice_of("{\"ttl\":264}")), 0);
    ck_assert_uint_eq(yk_media_ttl(yk_slice_of("{\"ttl\":\"8\"}")), 0);
    ck_assert_uint_eq(yk_media_ttl(yk_slice_of("[8]")), 0);
}
END_TEST

START_TEST(only_true_in_an_object_admits_browsers)
{
    ck_assert(yk_media_admits_browsers(yk_slice_of("{\"browsers\":true}")));
    ck_assert(!yk_media_admits_browsers(yk_slice_of("{\"browsers\":\"true\"}")));
    ck_assert(!yk_media_admits_browsers(yk_slice_of("{}")));
    ck_assert(!yk_media_admits_browsers(yk_slice_of("true")));
    ck_assert(!yk_media_admits_browsers(yk_slice_of("")));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        only_streams_and_channels_have_an_address,
        groups_are_parsed_like_inet_pton,
        addresses_differ_by_port_and_by_usability,
        senders_programs_and_languages_can_share_an_address,
        only_a_byte_in_an_object_is_a_ttl,
        only_true_in_an_object_admits_browsers,
        NULL,
    };

    return suite_main("stream_address", tests);
}
