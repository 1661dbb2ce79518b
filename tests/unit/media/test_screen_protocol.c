#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "lib/suite.h"
#include "media/protocol.h"
#include "unit/kernel.h"

static uint8_t message[YK_SCREEN_MESSAGE_MAX];

static void is_message(size_t size, const char *text)
{
    ck_assert_msg(size == strlen(text) && memcmp(message, text, size) == 0, "%.*s", (int)size,
                  (const char *)message);
}

START_TEST(orders_are_written_as_the_header_shows_them)
{
    struct yk_screen_request play = {.order = YK_SCREEN_PLAY, .generation = 7};
    struct yk_screen_request stop = {.order = YK_SCREEN_STOP};
    struct yk_screen_request text = {
        .order = YK_SCREEN_TEXT, .text = "Lobby", .ms = 2000, .large = true};

    is_message(yk_screen_request_write(&play, message), "{\"generation\":7,\"order\":\"play\"}");
    is_message(yk_screen_request_write(&stop, message), "{\"order\":\"stop\"}");
    is_message(yk_screen_request_write(&text, message),
               "{\"large\":1,\"ms\":2000,\"order\":\"text\",\"text\":\"Lobby\"}");
}
END_TEST

static struct yk_screen_request read_request(const char *text, bool ok)
{
    struct yk_screen_request request;

    ck_assert_msg(yk_screen_request_read(&request, yk_slice_of(text)) == ok, "%s", text);
    return request;
}

START_TEST(orders_are_read_whatever_else_they_say)
{
    struct yk_screen_request request =
        read_request("{\"generation\":7,\"new\":[1],\"order\":\"play\"}", true);

    ck_assert_int_eq(request.order, YK_SCREEN_PLAY);
    ck_assert_uint_eq(request.generation, 7);
    request = read_request("{\"ms\":99999999999,\"order\":\"text\",\"text\":\"a\\n\"}", true);
    ck_assert_str_eq(request.text, "a\n");
    ck_assert_uint_eq(request.ms, UINT32_MAX);
    read_request("{\"order\":\"dance\"}", false);
    read_request("{\"order\":7}", false);
    read_request("[]", false);
    read_request("{}", false);
    read_request("", false);
}
END_TEST

START_TEST(an_output_is_read_back_unless_it_is_out_of_range)
{
    const char *text = "{\"blank\":1,\"mute\":0,\"order\":\"output\",\"rotate\":270,\"volume\":40}";
    struct yk_screen_request request = read_request(text, true);

    ck_assert(request.output.is_blank && !request.output.is_muted);
    ck_assert_uint_eq(request.output.rotate, 270);
    ck_assert_uint_eq(request.output.volume, 40);
    is_message(yk_screen_request_write(&request, message), text);
    read_request("{\"order\":\"output\",\"volume\":101}", false);
    read_request("{\"order\":\"output\",\"volume\":256}", false);
    read_request("{\"order\":\"output\",\"rotate\":45}", false);
    read_request("{\"order\":\"output\",\"rotate\":360}", false);
}
END_TEST

START_TEST(an_output_has_the_settings_and_sends_only_some_defaults)
{
    struct yk_settings settings = {};
    struct yk_screen_request request = {.order = YK_SCREEN_OUTPUT,
                                        .output = yk_screen_output_of(&settings)};

    is_message(yk_screen_request_write(&request, message),
               "{\"blank\":0,\"mute\":0,\"order\":\"output\",\"rotate\":0,\"volume\":100}");
    ck_assert(yk_setting_parse(&settings, YK_SETTING_CAPTIONS, yk_slice_of("on")) &&
              yk_setting_parse(&settings, YK_SETTING_MUTE, yk_slice_of("on")) &&
              yk_setting_parse(&settings, YK_SETTING_ROTATE, yk_slice_of("90")) &&
              yk_setting_parse(&settings, YK_SETTING_VOLUME, yk_slice_of("0")));
    request.output = yk_screen_output_of(&settings);
    request.output.is_dark = request.output.is_private = true;
    is_message(yk_screen_request_write(&request, message),
               "{\"blank\":0,\"captions\":1,\"dark\":1,\"mute\":1,\"order\":\"output\","
               "\"private\":1,\"rotate\":90,\"volume\":0}");
}
END_TEST

/* An agent of an earlier release leaves the newer members out. */
START_TEST(a_missing_member_of_an_output_has_its_default)
{
    const struct yk_screen_output defaults = yk_screen_output_of(&(struct yk_settings){});
    struct yk_screen_request request = read_request("{\"order\":\"output\"}", true);

    ck_assert_uint_eq(request.output.volume, 100);
    ck_assert_mem_eq(&request.output, &defaults, sizeof defaults);
}
END_TEST

START_TEST(the_largest_output_is_read_back)
{
#define ROW(name, member, max, ...) .member = (max),
    const struct yk_screen_request request = {.order = YK_SCREEN_OUTPUT,
                                              .output = {YK_SCREEN_OUTPUT_MEMBERS(ROW)}};
#undef ROW
    const struct yk_slice written = {message, yk_screen_request_write(&request, message)};
    struct yk_screen_request read = {};

    ck_assert_msg(yk_screen_request_read(&read, written), "sort YK_SCREEN_OUTPUT_MEMBERS by name");
    ck_assert_mem_eq(&read.output, &request.output, sizeof read.output);
}
END_TEST

START_TEST(a_tile_is_read_back_unless_it_is_out_of_range)
{
    const char *text =
        "{\"bezel_height\":20,\"bezel_width\":12,\"column\":3,\"columns\":4,\"generation\":7,"
        "\"order\":\"play\",\"program\":5,\"row\":1,\"rows\":2}";
    struct yk_screen_request request = read_request(text, true);

    ck_assert(yk_tile_equal(request.selection.tile, yk_tile_at(2, 4, 2)));
    ck_assert(request.selection.bezel.width == 12 && request.selection.bezel.height == 20);
    is_message(yk_screen_request_write(&request, message), text);
    read_request("{\"order\":\"play\",\"rows\":0}", false);
    read_request("{\"column\":3,\"columns\":2,\"order\":\"play\",\"row\":1,\"rows\":2}", false);
    read_request("{\"column\":1,\"columns\":258,\"order\":\"play\",\"row\":1,\"rows\":2}", false);
    read_request(
        "{\"bezel_width\":251,\"column\":1,\"columns\":2,\"order\":\"play\",\"row\":1,\"rows\":2}",
        false);
}
END_TEST

START_TEST(facts_are_read_as_they_were_written)
{
    struct yk_screen_facts facts, read;
    size_t size;

    memset(&facts, 0, sizeof facts); /* what is between the members, too */
    memset(&read, 0xff, sizeof read);
    facts.generation = 7;
    facts.still_ms = 250;
    snprintf(facts.codec, sizeof facts.codec, "h264");
    size = yk_screen_facts_write(&facts, message);
    ck_assert(yk_screen_facts_read(&read, (struct yk_slice){message, size}));
    ck_assert_mem_eq(&read, &facts, sizeof facts);
    ck_assert(yk_screen_facts_read(&read, yk_slice_of("{\"codec\":\"\\u001b[2J\\u0000x\"}")));
    ck_assert_str_eq(read.codec, "?[2J");
    ck_assert(!yk_screen_facts_read(&read, yk_slice_of("7")));
}
END_TEST

START_TEST(the_longest_facts_fit)
{
    struct yk_screen_facts facts;
    char text[256];

    memset(text, '"', sizeof text - 1);
    text[sizeof text - 1] = '\0';
#define NUMBER(name) facts.name = YK_INT_MAX;
#define TEXT(name, size) yk_screen_fact_set(facts.name, size, text);
    YK_SCREEN_FACTS(NUMBER, TEXT)
#undef NUMBER
#undef TEXT
    ck_assert(yk_screen_facts_read(
        &facts, (struct yk_slice){message, yk_screen_facts_write(&facts, message)}));
    ck_assert_uint_eq(strlen(facts.cause_detail), sizeof facts.cause_detail - 1);
    ck_assert_str_ne(facts.trouble, "");
}
END_TEST

START_TEST(a_mode_is_ordered_and_the_longest_tv_report_is_read_back)
{
    struct yk_screen_request request = {.order = YK_SCREEN_MODE, .mode = "1920x1080@50"};
    struct yk_screen_tv tv = {YK_TV_CONNECTED, "HDMI-A-1", "<b>\"TV\"</b>\\\\", "1920x1080i@50",
                              .is_mode_missing = true},
                        read;
    size_t size = yk_screen_request_write(&request, message);

    is_message(size, "{\"mode\":\"1920x1080@50\",\"order\":\"mode\"}");
    ck_assert(yk_screen_request_read(&request, (struct yk_slice){message, size}));
    ck_assert_str_eq(request.mode, "1920x1080@50");

    memset(tv.modes, '1', sizeof tv.modes - 1);
    ck_assert(
        yk_screen_tv_read(&read, (struct yk_slice){message, yk_screen_tv_write(&tv, message)}));
    ck_assert_mem_eq(&read, &tv, sizeof tv);
    size = yk_screen_facts_write(&(struct yk_screen_facts){0}, message);
    ck_assert(!yk_screen_tv_read(&read, (struct yk_slice){message, size}));
}
END_TEST

START_TEST(a_fact_is_plain_text)
{
    char fact[8];

    yk_screen_fact_set(fact, sizeof fact, "a\033\xff~bcdefg");
    ck_assert_str_eq(fact, "a??~bcd");
}
END_TEST

START_TEST(a_descriptor_comes_with_its_message_and_others_do_not)
{
    int ends[2], pipe_ends[2], got;

    ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
    ck_assert_int_eq(pipe(pipe_ends), 0);
    ck_assert(yk_screen_send(ends[0], yk_slice_of("one"), pipe_ends[0]));
    ck_assert(yk_screen_send(ends[0], yk_slice_of("three"), -1));
    ck_assert_int_eq(yk_screen_receive(ends[1], message, &got), 3);
    ck_assert_int_eq(write(pipe_ends[1], "x", 1), 1);
    ck_assert_int_eq(read(got, message, sizeof message), 1);
    ck_assert_int_eq(fcntl(got, F_GETFD), FD_CLOEXEC);
    ck_assert_int_eq(yk_screen_receive(ends[1], message, &got), 5);
    ck_assert_int_eq(got, -1);
    ck_assert_int_eq(yk_screen_receive(ends[1], message, &got), -1);
    ck_assert_int_eq(errno, EAGAIN);
    close(ends[0]);
    ck_assert_int_eq(yk_screen_receive(ends[1], message, NULL), 0);
}
END_TEST

START_TEST(the_descriptor_of_an_empty_message_is_closed)
{
    int ends[2], pipe_ends[2], got;
    char byte;

    kernel_need(KERNEL_EMPTY_PACKETS);
    ck_assert_int_eq(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
    ck_assert_int_eq(pipe(pipe_ends), 0);
    ck_assert(yk_screen_send(ends[0], yk_slice_of(""), pipe_ends[1]));
    close(pipe_ends[1]);
    ck_assert_int_eq(yk_screen_receive(ends[1], message, &got), 0);
    ck_assert_int_eq(got, -1);
    ck_assert_int_eq(fcntl(pipe_ends[0], F_SETFL, O_NONBLOCK), 0);
    ck_assert_int_eq(read(pipe_ends[0], &byte, 1), 0); /* nobody has the other end any more */
}
END_TEST

#define HASH "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"

START_TEST(a_link_needs_a_node_and_a_whole_hash)
{
    const char *text = "{\"hash\":\"" HASH "\",\"node\":\"patio\",\"order\":\"link\"}";
    struct yk_screen_request link = read_request(text, true);

    is_message(yk_screen_request_write(&link, message), text);
    read_request("{\"hash\":\"" HASH "0\",\"node\":\"patio\",\"order\":\"link\"}", false);
    read_request("{\"hash\":\"" HASH "\",\"node\":\"a b\",\"order\":\"link\"}", false);
    read_request("{\"node\":\"patio\",\"order\":\"link\"}", false);
}
END_TEST

START_TEST(a_viewer_report_is_read_back_and_an_unknown_state_is_absent)
{
    const char *text =
        "{\"slow\":1,\"sound_blocked\":1,\"unplayable_audio\":\"AC-3\",\"unplayable_video\":"
        "\"HEVC\",\"viewer\":\"stalled\"}";
    struct yk_screen_viewer viewer;

    ck_assert(yk_screen_viewer_read(&viewer, yk_slice_of(text)));
    ck_assert(!yk_screen_viewer_read(&viewer, yk_slice_of("{\"generation\":1}")));
    is_message(yk_screen_viewer_write(&viewer, message), text);
    ck_assert(yk_screen_viewer_read(
        &viewer, yk_slice_of("{\"unplayable_video\":\"a\\u001b\",\"viewer\":\"new\"}")));
    ck_assert_int_eq(viewer.state, YK_VIEWER_ABSENT);
    ck_assert_str_eq(viewer.unplayable_video, "a?");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {orders_are_written_as_the_header_shows_them,
                                  orders_are_read_whatever_else_they_say,
                                  an_output_is_read_back_unless_it_is_out_of_range,
                                  an_output_has_the_settings_and_sends_only_some_defaults,
                                  a_missing_member_of_an_output_has_its_default,
                                  the_largest_output_is_read_back,
                                  a_tile_is_read_back_unless_it_is_out_of_range,
                                  facts_are_read_as_they_were_written,
                                  the_longest_facts_fit,
                                  a_mode_is_ordered_and_the_longest_tv_report_is_read_back,
                                  a_link_needs_a_node_and_a_whole_hash,
                                  a_viewer_report_is_read_back_and_an_unknown_state_is_absent,
                                  a_fact_is_plain_text,
                                  a_descriptor_comes_with_its_message_and_others_do_not,
                                  the_descriptor_of_an_empty_message_is_closed,
                                  NULL};

    return suite_main("screen protocol", tests);
}
