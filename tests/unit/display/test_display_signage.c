#include "display/settings.h"

#include "lib/suite.h"

#define BYTES(text) ((struct yk_slice){(const uint8_t *)(text), sizeof(text) - 1})
#define HOST "\",\"host\":\"10.0.5.9\""
#define POWER YK_SIGNAGE_POWER
#define INPUT YK_SIGNAGE_INPUT
#define QUERY YK_SIGNAGE_QUERY

START_TEST(commands_equal_the_published_examples)
{
    const struct {
        const char *type;
        struct yk_signage_message command;
        struct yk_slice frame;
    } cases[] = {{"samsung", {POWER, 0, 1, false}, BYTES("\xaa\x11\x00\x01\x01\x13")},
                 {"samsung", {POWER, 0, QUERY, false}, BYTES("\xaa\x11\x00\x00\x11")},
                 {"samsung", {INPUT, 253, 0x21, false}, BYTES("\xaa\x14\xfd\x01\x21\x33")},
                 {"lg", {POWER, 1, 1, false}, BYTES("ka 01 01\r")},
                 {"lg", {POWER, 1000, QUERY, false}, BYTES("ka 3e8 ff\r")},
                 {"lg", {INPUT, 1, 0x90, false}, BYTES("xb 01 90\r")},
                 {"sony", {POWER, 0, 1, false}, BYTES("*SCPOWR0000000000000001\n")},
                 {"sony", {POWER, 0, QUERY, false}, BYTES("*SEPOWR################\n")},
                 {"sony", {INPUT, 0, 0x12, false}, BYTES("*SCINPT0000000100000002\n")}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        uint8_t out[YK_SIGNAGE_COMMAND_MAX];

        ck_assert_uint_eq(yk_signage_protocol_of(cases[i].type)->write(out, &cases[i].command),
                          cases[i].frame.size);
        ck_assert_mem_eq(out, cases[i].frame.data, cases[i].frame.size);
    }
}
END_TEST

/* Returns the first verdict, which a complete frame must get at its last byte. */
static enum yk_signage_frame feed(const char *type, struct yk_slice bytes,
                                  struct yk_signage_message *answer)
{
    for (size_t size = 1; size <= bytes.size; size++) {
        enum yk_signage_frame frame =
            yk_signage_protocol_of(type)->read(answer, (struct yk_slice){bytes.data, size});

        if (frame != YK_SIGNAGE_PARTIAL) {
            ck_assert(frame == YK_SIGNAGE_INVALID || size == bytes.size);
            return frame;
        }
    }
    return YK_SIGNAGE_PARTIAL;
}

START_TEST(answers_are_read_byte_by_byte)
{
    const struct {
        const char *type;
        struct yk_slice frame;
        struct yk_signage_message answer;
    } cases[] = {
        {"samsung", BYTES("\xaa\xff\x00\x03\x41\x11\x01\x55"), {POWER, 0, 1, false}},
        {"samsung", BYTES("\xaa\xff\x01\x03\x4e\x14\x00\x65"), {INPUT, 1, 0, true}},
        {"samsung", BYTES("\xaa\xff\x00\x03\x41\x12\x01\x56"), {YK_SIGNAGE_OTHER, 0, 1, false}},
        {"lg", BYTES("a 01 OK01x"), {POWER, 1, 1, false}},
        {"lg", BYTES("b 3E8 OKa0x"), {INPUT, 1000, 0xa0, false}},
        {"lg", BYTES("a 01 NGx"), {POWER, 1, 0, true}},
        {"sony", BYTES("*SAPOWR0000000000000000\n"), {POWER, 0, 0, false}},
        {"sony", BYTES("*SAINPT0000000100000004\n"), {INPUT, 0, 0x14, false}},
        {"sony", BYTES("*SAINPTNNNNNNNNNNNNNNNN\n"), {INPUT, 0, 0, true}},
        {"sony", BYTES("*SNPOWR0000000000000001\n"), {YK_SIGNAGE_OTHER, 0, 1, false}}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct yk_signage_message *wanted = &cases[i].answer;
        struct yk_signage_message got;

        ck_assert_msg(feed(cases[i].type, cases[i].frame, &got) == YK_SIGNAGE_COMPLETE &&
                          got.topic == wanted->topic && got.id == wanted->id &&
                          got.is_refusal == wanted->is_refusal &&
                          (got.is_refusal || got.value == wanted->value),
                      "case %zu", i);
    }
}
END_TEST

START_TEST(damaged_answers_and_echoes_are_invalid)
{
    const struct {
        const char *type;
        struct yk_slice frame;
    } cases[] = {{"samsung", BYTES("\xaa\xff\x00\x03\x41\x11\x01\x54")},
                 {"samsung", BYTES("\xaa\xff\x00\x03\x42\x11\x01\x56")},
                 {"samsung", BYTES("\xaa\xff\x00\x00\xff")},
                 {"samsung", BYTES("\xaa\x11\x00\x00\x11")},
                 {"lg", BYTES("ka 01 ff\r")},
                 {"lg", BYTES("a 01 OKx")},
                 {"lg", BYTES("a zz OK01x")},
                 {"lg", BYTES("a 01\0OK01x")},
                 {"lg", BYTES("a 0000000000000000000000000001 OK01x")},
                 {"sony", BYTES("*SAPOWR001\n")},
                 {"sony", BYTES("*SAPOWR00000000000000011")},
                 {"sony", BYTES("HTTP/1.1 400")}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_msg(feed(cases[i].type, cases[i].frame, &(struct yk_signage_message){0}) ==
                          YK_SIGNAGE_INVALID,
                      "case %zu", i);
    }
}
END_TEST

static bool parse(struct yk_signage_settings *signage, const char *members, struct yk_refusal *why)
{
    char text[128];
    struct yk_display_settings settings;

    snprintf(text, sizeof text, "{\"type\":\"%s}", members);

    json_t *display = json_loads(text, 0, NULL);
    bool good = yk_display_settings_parse(&settings, display, why);

    *signage = settings.signage;
    json_decref(display);
    return good;
}

START_TEST(each_make_has_its_port_id_and_inputs)
{
    static const struct {
        const char *members;
        int port, id, input;
    } cases[] = {{"samsung" HOST, 1515, 0, QUERY},
                 {"samsung" HOST ",\"input\":\"HDMI3\",\"id\":1,\"port\":4001", 4001, 1, 0x31},
                 {"lg" HOST ",\"input\":\"0xC2\"", 9761, 1, 0xc2},
                 {"sony" HOST ",\"input\":\"hdmi4\"", 20060, 0, 0x14}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct yk_signage_settings signage;

        ck_assert(parse(&signage, cases[i].members, &(struct yk_refusal){0}));
        ck_assert_int_eq(signage.at.port, cases[i].port);
        ck_assert_int_eq(signage.id, cases[i].id);
        ck_assert_int_eq(signage.input, cases[i].input);
    }
}
END_TEST

START_TEST(a_mistake_is_refused_with_place_and_value)
{
    static const char *const cases[][2] = {
        {"lg\"", "display.host: missing"},
        {"samsung" HOST ",\"id\":254", "display.id: 254 is out of range"},
        {"lg" HOST ",\"id\":0", "display.id: 0 is out of range"},
        {"sony" HOST ",\"id\":1", "display.id"},
        {"sony" HOST ",\"input\":\"hdmi5\"", "display.input: \"hdmi5\" is not an input"},
        {"lg" HOST ",\"input\":\"0xff\"", "display.input: \"0xff\" is not an input"},
        {"lg" HOST ",\"input\":90", "display.input: 90 is not an input"},
        {"lg" HOST ",\"password_file\":\"a\"", "display.password_file"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct yk_refusal why;

        ck_assert_msg(!parse(&(struct yk_signage_settings){0}, cases[i][0], &why), "case %zu", i);
        ck_assert_msg(strstr(why.text, cases[i][1]) != NULL, "%s", why.text);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        commands_equal_the_published_examples,     answers_are_read_byte_by_byte,
        damaged_answers_and_echoes_are_invalid,    each_make_has_its_port_id_and_inputs,
        a_mistake_is_refused_with_place_and_value, NULL,
    };

    return suite_main("display signage", tests);
}
