#include <arpa/inet.h>

#include "lib/suite.h"
#include "media/preview.h"

static uint8_t packet[YK_PREVIEW_ANSWER_MAX];

START_TEST(a_request_is_read_back_and_only_whole)
{
    struct yk_igmp_media media = {
        .group.s_addr = htonl(0xef0a0005), .port = 5004, .sender.s_addr = 7, .program = 9};
    struct yk_preview_request sent = yk_preview_of_stream(77, &media, "a-name-that-is-too-long");
    struct yk_preview_request read;
    size_t size = yk_preview_request_write(&sent, packet);

    ck_assert(yk_preview_request_read(&read, (struct yk_slice){packet, size}));
    ck_assert_mem_eq(&read, &sent, offsetof(struct yk_preview_request, key) + sizeof read.key);
    ck_assert_str_eq(read.interface, "a-name-that-is-");
    ck_assert(!yk_preview_request_read(&read, (struct yk_slice){packet, size - 1}));
    for (size_t i = 0; i < 3; i++) {
        size_t version_kind_terminator[] = {0, 1, size - 1};

        yk_preview_request_write(&sent, packet);
        packet[version_kind_terminator[i]] = 9;
        ck_assert(!yk_preview_request_read(&read, (struct yk_slice){packet, size}));
    }
    sent.key = (struct yk_stream_key){.is_set = true, .bytes = {1, [YK_DIGEST_SIZE - 1] = 2}};
    size = yk_preview_request_write(&sent, packet);
    ck_assert(yk_preview_request_read(&read, (struct yk_slice){packet, size}));
    ck_assert_mem_eq(&read.key, &sent.key, sizeof read.key);
}
END_TEST

START_TEST(an_appliance_needs_a_unicast_address_and_a_port)
{
    struct yk_preview_request request;

    ck_assert(yk_preview_of_appliance(&request, 1, "10.0.5.20:8080", 81));
    ck_assert_str_eq(inet_ntoa(request.address), "10.0.5.20");
    ck_assert_uint_eq(request.port, 81);
    ck_assert(!yk_preview_of_appliance(&request, 1, "10.0.5.20", 0));
    ck_assert(!yk_preview_of_appliance(&request, 1, "239.92.0.1", 80));
    ck_assert(!yk_preview_of_appliance(&request, 1, "a-long-host-name.example", 80));
}
END_TEST

START_TEST(an_answer_has_a_bounded_picture_or_a_printable_reason)
{
    struct yk_preview_answer read, sent = {.id = 5, .jpeg = yk_slice_of("jpeg")};
    size_t size = yk_preview_answer_write(&sent, packet);

    ck_assert(yk_preview_answer_read(&read, (struct yk_slice){packet, size}));
    ck_assert(read.id == 5 && yk_slice_equal(read.jpeg, sent.jpeg));
    ck_assert(!yk_preview_answer_read(&read, (struct yk_slice){packet, size - 4}));
    ck_assert(!yk_preview_answer_read(&read, (struct yk_slice){packet, sizeof packet}));
    sent = (struct yk_preview_answer){.result = YK_PREVIEW_BUSY, .reason = "a\033b"};
    size = yk_preview_answer_write(&sent, packet);
    ck_assert(yk_preview_answer_read(&read, (struct yk_slice){packet, size}));
    ck_assert_str_eq(yk_preview_result_name(read.result), "busy");
    ck_assert_str_eq(read.reason, "a?b");
    packet[1] = YK_PREVIEW_RESULT_END;
    ck_assert(!yk_preview_answer_read(&read, (struct yk_slice){packet, size}));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_request_is_read_back_and_only_whole,
                                  an_appliance_needs_a_unicast_address_and_a_port,
                                  an_answer_has_a_bounded_picture_or_a_printable_reason, NULL};

    return suite_main("preview protocol", tests);
}
