#include <stdio.h>
#include <string.h>

#include "drivers/jap/answer.h"
#include "lib/suite.h"

static struct yk_jap_answer answer;

static void read_answer(enum yk_jap_ask ask, long status, const char *body)
{
    yk_jap_answer_read(&answer, ask, status, yk_slice_of(body));
    ck_assert_int_eq(answer.ask, ask);
    ck_assert_msg((answer.fate == YK_JAP_ANSWERED) == (answer.reason[0] == 0), "%s: \"%s\"", body,
                  answer.reason);
}

static void is_channel(const char *body, unsigned channel)
{
    read_answer(YK_JAP_ASK_CHANNEL, 200, body);
    ck_assert_msg(answer.fate == YK_JAP_ANSWERED, "%s: %s", body, answer.reason);
    ck_assert_uint_eq(answer.channel, channel);
}

static void fails(enum yk_jap_ask ask, long status, const char *body, enum yk_jap_fate fate,
                  const char *with)
{
    read_answer(ask, status, body);
    ck_assert_msg(answer.fate == fate, "%s: fate %d, %s", body, answer.fate, answer.reason);
    ck_assert_msg(strstr(answer.reason, with) != NULL, "no \"%s\" in: %s", with, answer.reason);
}

START_TEST(a_channel_is_a_number_or_digits)
{
    is_channel("{\"data\":7}\n", 7);
    is_channel("{\"data\":0}", 0);
    is_channel("{\"data\":9999}", 9999);
    is_channel("{\"data\":\"7\"}", 7);
    is_channel("{\"data\":\"0007\"}", 7);
    is_channel("{\"data\":\"0\"}", 0);
    is_channel("\r\n \t{ \"data\" : 7 , \"more\" : [] } \r\n", 7);
    is_channel("{\"data\":7,\"error\":null}", 7);
}
END_TEST

START_TEST(what_is_no_channel_is_shown)
{
    static const char *const values[] = {"null",   "true",   "-1",        "10000", "7.0",
                                         "7e0",    "[7]",    "\"-7\"",    "\"\"",  "\"00007\"",
                                         "\" 7\"", "\"7 \"", "\"seven\"", "{}",    "\"0x7\""};
    char body[64];

    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        snprintf(body, sizeof body, "{\"data\":%s}", values[i]);
        fails(YK_JAP_ASK_CHANNEL, 200, body, YK_JAP_INVALID, "expected 0 to 9999");
    }
    fails(YK_JAP_ASK_CHANNEL, 200, "{\"data\":\"7\\u0000\"}", YK_JAP_INVALID, "not JSON");
    fails(YK_JAP_ASK_CHANNEL, 200, "{\"data\":-1}", YK_JAP_INVALID,
          "reported an invalid channel, -1");
    fails(YK_JAP_ASK_CHANNEL, 200, "{\"data\":9999999999999999999999}", YK_JAP_INVALID, "not JSON");
}
END_TEST

START_TEST(a_refusal_is_told_in_the_devices_words)
{
    fails(YK_JAP_ASK_CHANNEL, 404,
          "{\"error\":[{\"details\":\"Invalid URI\",\"uri\":\"/details/channel\"}]}\n",
          YK_JAP_REFUSED,
          "rejected the request: \"Invalid URI\" (status 404); is it in Flexible mode?");
    fails(YK_JAP_ASK_SET, 400, "{\"error\":[{\"details\":\"Failed\"}]}", YK_JAP_REFUSED,
          "Flexible");
    fails(YK_JAP_ASK_SET, 200, "{\"error\":\"No\"}", YK_JAP_REFUSED, "Flexible");
    fails(YK_JAP_ASK_SET, 500, "<html>", YK_JAP_REFUSED, "Flexible");
    fails(YK_JAP_ASK_SET, 200, "{\"data\":null}", YK_JAP_INVALID, "Flexible");
    fails(YK_JAP_ASK_DEVICE, 404, "{\"error\":\"Nothing here\"}", YK_JAP_REFUSED,
          "\"Nothing here\" (status 404); is this the device's API?");
    fails(YK_JAP_ASK_SET, 200, "{\"error\":{\"details\":\"Busy\"}}", YK_JAP_REFUSED, "\"Busy\"");
    fails(YK_JAP_ASK_SET, 200, "{\"error\":[]}", YK_JAP_REFUSED, "[]");
    fails(YK_JAP_ASK_SET, 200, "{\"error\":[7]}", YK_JAP_REFUSED, "7");
    fails(YK_JAP_ASK_SET, 200, "{\"data\":\"OK\",\"error\":\"half\"}", YK_JAP_REFUSED, "\"half\"");
    fails(YK_JAP_ASK_CHANNEL, 500, "<html>", YK_JAP_REFUSED,
          "rejected the request with status 500");
    fails(YK_JAP_ASK_CHANNEL, 204, "", YK_JAP_REFUSED, "rejected the request with status 204");
    fails(YK_JAP_ASK_CHANNEL, 201, "{\"data\":7}", YK_JAP_REFUSED, "status 201");
    fails(YK_JAP_ASK_CHANNEL, 401, "{\"error\":\"x\"}", YK_JAP_REFUSED, "requires a login");
    fails(YK_JAP_ASK_CHANNEL, 302, "", YK_JAP_REFUSED, "redirect");
}
END_TEST

START_TEST(what_is_not_the_api_is_no_answer)
{
    static char deep[8100] = "{\"data\":7,\"deep\":";
    size_t used = strlen(deep);

    memset(deep + used, '[', 4000);
    memset(deep + used + 4000, ']', 4000);
    strcpy(deep + used + 8000, "}");
    fails(YK_JAP_ASK_CHANNEL, 200, deep, YK_JAP_INVALID, "not JSON");
    fails(YK_JAP_ASK_CHANNEL, 200, "", YK_JAP_INVALID, "empty response");
    fails(YK_JAP_ASK_CHANNEL, 200, "<html>", YK_JAP_INVALID, "not JSON");
    fails(YK_JAP_ASK_CHANNEL, 200, "{\"data\":7", YK_JAP_INVALID, "not JSON");
    fails(YK_JAP_ASK_CHANNEL, 200, "{\"data\":7}x", YK_JAP_INVALID, "not JSON");
    fails(YK_JAP_ASK_CHANNEL, 200, "{\"data\":1,\"data\":7}", YK_JAP_INVALID, "not JSON");
    fails(YK_JAP_ASK_CHANNEL, 200, "[{\"data\":7}]", YK_JAP_INVALID, "without \"data\"");
    fails(YK_JAP_ASK_CHANNEL, 200, "{}", YK_JAP_INVALID, "without \"data\"");
    fails(YK_JAP_ASK_SET, 200, "{\"data\":\"ok\"}", YK_JAP_INVALID, "returned \"ok\" instead");
    fails(YK_JAP_ASK_SET, 200, "{\"data\":true}", YK_JAP_INVALID, "returned true instead");
    fails(YK_JAP_ASK_DEVICE, 200, "{\"data\":\"3G\"}", YK_JAP_INVALID, "invalid device details");
}
END_TEST

START_TEST(a_command_is_answered_with_ok)
{
    read_answer(YK_JAP_ASK_SET, 200, "{\"data\":\"OK\"}\n");
    ck_assert_int_eq(answer.fate, YK_JAP_ANSWERED);
}
END_TEST

START_TEST(a_device_describes_itself)
{
    read_answer(YK_JAP_ASK_DEVICE, 200,
                "{\"data\":{\"firmware\":{\"version\":\"B2.3.9\"},\"mode\":\"Receiver\","
                "\"model\":\"3G RX\",\"status\":\"Decoding Video\",\"uptime\":7}}");
    ck_assert_int_eq(answer.fate, YK_JAP_ANSWERED);
    ck_assert_int_eq(answer.device.kind, YK_JAP_DECODER);
    ck_assert_str_eq(answer.device.firmware, "\"B2.3.9\"");
    ck_assert_str_eq(answer.device.mode, "\"Receiver\"");
    ck_assert_str_eq(answer.device.model, "\"3G RX\"");
    ck_assert_str_eq(answer.device.status, "\"Decoding Video\"");
    read_answer(YK_JAP_ASK_DEVICE, 200, "{\"data\":{\"firmware\":[],\"mode\":1,\"model\":null}}");
    ck_assert_int_eq(answer.device.kind, YK_JAP_KIND_UNKNOWN);
    ck_assert_str_eq(answer.device.firmware, "");
}
END_TEST

START_TEST(its_sort_is_told_by_mode_then_by_model)
{
    static const struct {
        const char *mode, *model;
        enum yk_jap_kind kind;
    } cases[] = {
        {"Transmitter", "3G TX", YK_JAP_ENCODER}, {"Receiver", "3G+AVP RX", YK_JAP_DECODER},
        {"encoder", "x", YK_JAP_ENCODER},         {"Decoder", "", YK_JAP_DECODER},
        {"Transmitter", "3G RX", YK_JAP_ENCODER}, {"other", "3G+4+ TX", YK_JAP_ENCODER},
        {"", "MC-RX1", YK_JAP_DECODER},           {"", "MC-TX2", YK_JAP_ENCODER},
        {"", "3G rx PoE", YK_JAP_DECODER},        {"", "3G TX/RX", YK_JAP_KIND_UNKNOWN},
        {"", "MATRX", YK_JAP_KIND_UNKNOWN},       {"", "RX", YK_JAP_DECODER},
        {"", "2G/3G SX", YK_JAP_KIND_UNKNOWN},    {"", "", YK_JAP_KIND_UNKNOWN},
    };
    char body[160];

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        snprintf(body, sizeof body, "{\"data\":{\"mode\":\"%s\",\"model\":\"%s\"}}", cases[i].mode,
                 cases[i].model);
        read_answer(YK_JAP_ASK_DEVICE, 200, body);
        ck_assert_msg(answer.device.kind == cases[i].kind, "%s", body);
    }
}
END_TEST

START_TEST(words_of_a_device_stay_printable_and_short)
{
    char body[YK_JAP_BODY_MAX];

    read_answer(YK_JAP_ASK_CHANNEL, 404, "{\"error\":\"\\u001b[31m\\u202e\xf0\x9f\x92\xa9\"}");
    for (const char *at = answer.reason; *at != 0; at++) {
        ck_assert_msg(*at >= ' ' && *at <= '~', "%s", answer.reason);
    }
    memset(body, 'x', sizeof body);
    memcpy(body, "{\"error\":\"", 10);
    memcpy(body + sizeof body - 3, "\"}", 3);
    read_answer(YK_JAP_ASK_CHANNEL, 200, body);
    ck_assert_ptr_nonnull(strstr(answer.reason, "xxx... (status 200)"));
}
END_TEST

START_TEST(text_need_not_be_utf8)
{
    is_channel("{\"data\":7,\"name\":\"B\xfcro \x81\xe6\"}", 7);
    read_answer(YK_JAP_ASK_DEVICE, 200, "{\"data\":{\"hostname\":\"\xff\",\"model\":\"\xb5 RX\"}}");
    ck_assert_int_eq(answer.device.kind, YK_JAP_DECODER);
    fails(YK_JAP_ASK_SET, 400, "{\"error\":\"ung\xfcltig\"}", YK_JAP_REFUSED, "ung\\u00FCltig");
}
END_TEST

START_TEST(a_missing_feature_differs_from_a_failure)
{
    read_answer(YK_JAP_ASK_POWER, 400,
                "{\"error\":[{\"details\":\"No\",\"requires\":[\"3G RX\"]}]}");
    ck_assert(answer.is_unsupported);
    read_answer(YK_JAP_ASK_OSD, 404, "{\"error\":[{\"details\":\"Invalid URI\"}]}");
    ck_assert(answer.is_unsupported);
    read_answer(YK_JAP_ASK_POWER, 200, "{\"data\":null}");
    ck_assert(answer.is_unsupported);
    read_answer(YK_JAP_ASK_ROTATION, 200, "{\"data\":null}");
    ck_assert(answer.is_unsupported);
    read_answer(YK_JAP_ASK_POWER, 400, "{\"error\":[{\"details\":\"Busy\",\"requires\":[]}]}");
    ck_assert(answer.fate == YK_JAP_REFUSED && !answer.is_unsupported);
    read_answer(YK_JAP_ASK_POWER, 500, "<html>");
    ck_assert(answer.fate == YK_JAP_REFUSED && !answer.is_unsupported);
}
END_TEST

START_TEST(a_rotation_is_a_quarter_turn)
{
    read_answer(YK_JAP_ASK_ROTATION, 200, "{\"data\":{\"clockwise\":270}}");
    ck_assert_uint_eq(answer.rotation, 270);
    read_answer(YK_JAP_ASK_ROTATION, 200, "{\"data\":{\"clockwise\":\"90\"}}");
    ck_assert_uint_eq(answer.rotation, 90);
    read_answer(YK_JAP_ASK_ROTATION, 200, "{\"data\":{\"clockwise\":false}}");
    ck_assert(answer.fate == YK_JAP_ANSWERED && answer.rotation == 0);
    fails(YK_JAP_ASK_ROTATION, 200, "{\"data\":{\"clockwise\":45}}", YK_JAP_INVALID, "45");
    fails(YK_JAP_ASK_ROTATION, 200, "{\"data\":{}}", YK_JAP_INVALID, "invalid rotation");
}
END_TEST

static void is_layout(const char *numbers, struct yk_tile tile)
{
    char body[128];

    snprintf(body, sizeof body, "{\"data\":{\"totalRows\":1,\"rowPosition\":1,%s}}", numbers);
    read_answer(YK_JAP_ASK_LAYOUT, 200, body);
    ck_assert_msg(answer.fate == YK_JAP_ANSWERED && yk_tile_equal(answer.tile, tile), "%s", body);
}

START_TEST(a_layout_of_one_screen_is_the_whole_picture)
{
    is_layout("\"totalColumns\":3,\"columnPosition\":\"2\"", (struct yk_tile){1, 3, 1, 2});
    is_layout("\"totalColumns\":1,\"columnPosition\":1", (struct yk_tile){0});
    read_answer(YK_JAP_ASK_LAYOUT, 200, "{\"data\":false}");
    ck_assert(answer.fate == YK_JAP_ANSWERED && !yk_tile_is_set(answer.tile));
    fails(YK_JAP_ASK_LAYOUT, 200, "{\"data\":{\"totalRows\":258}}", YK_JAP_INVALID, "258");
    fails(YK_JAP_ASK_LAYOUT, 200, "{\"data\":[]}", YK_JAP_INVALID, "invalid wall layout");
    fails(YK_JAP_ASK_LAYOUT, 200, "{\"data\":null}", YK_JAP_REFUSED, "does not support");
}
END_TEST

START_TEST(a_name_is_optional_text)
{
    read_answer(YK_JAP_ASK_NAME, 200, "{\"data\":{\"name\":\"B\xfcro \\\"1\\\"\"}}");
    ck_assert_str_eq(answer.name, "B\u00fcro \"1\"");
    read_answer(YK_JAP_ASK_NAME, 200, "{\"data\":{\"name\":false}}");
    ck_assert_str_eq(answer.name, "");
}
END_TEST

START_TEST(only_known_status_texts_are_faults)
{
    static const struct {
        const char *status;
        enum yk_fault input;
    } cases[] = {{"\"No Video from Source\"", YK_FAULT_NO_SIGNAL},
                 {"\"no video from source.\"", YK_FAULT_NO_SIGNAL},
                 {"\"Searching for Transmitter\"", YK_FAULT_NO_SIGNAL},
                 {"\"Services Stopped\"", YK_FAULT_ENCODER_SILENT},
                 {"\"Streaming Video\"", YK_FAULT_NONE},
                 {"\"Waiting for Receiver\"", YK_FAULT_NONE},
                 {"false", YK_FAULT_NONE}};
    char body[96];

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        snprintf(body, sizeof body, "{\"data\":{\"status\":%s}}", cases[i].status);
        read_answer(YK_JAP_ASK_DEVICE, 200, body);
        ck_assert_msg(answer.device.input == cases[i].input, "%s", body);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_channel_is_a_number_or_digits,
        what_is_no_channel_is_shown,
        a_refusal_is_told_in_the_devices_words,
        what_is_not_the_api_is_no_answer,
        a_command_is_answered_with_ok,
        a_device_describes_itself,
        its_sort_is_told_by_mode_then_by_model,
        words_of_a_device_stay_printable_and_short,
        text_need_not_be_utf8,
        a_missing_feature_differs_from_a_failure,
        a_rotation_is_a_quarter_turn,
        a_layout_of_one_screen_is_the_whole_picture,
        a_name_is_optional_text,
        only_known_status_texts_are_faults,
        NULL,
    };

    return suite_main("jap answer", tests);
}
