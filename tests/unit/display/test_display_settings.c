#include "display/settings.h"

#include "display/pjlink_auth.h"
#include "lib/suite.h"
#include "unit/files.h"

#define PJLINK "{\"type\":\"pjlink\",\"host\":\"10.0.5.9\""
#define PASSWORD "JBMIAProjectorLink" /* of the specification's examples */

static struct yk_display_settings settings;
static struct yk_refusal why;
static json_t *document;

static bool parse(const char *text)
{
    json_decref(document);
    document = json_loads(text, JSON_DECODE_ANY, NULL);
    ck_assert_msg(document != NULL, "%s", text);
    return yk_display_settings_parse(&settings, document, &why);
}

START_TEST(each_type_is_read_with_its_defaults)
{
    ck_assert(parse("{\"type\":\"cec\"}"));
    ck_assert_str_eq(settings.cec.device, "/dev/cec0");
    ck_assert_uint_eq(settings.cec.address, YK_CEC_NO_ADDRESS);
    ck_assert(parse("{\"type\":\"cec\",\"address\":\"2.A.0.0\"}"));
    ck_assert_uint_eq(settings.cec.address, 0x2a00);
    ck_assert(parse(PJLINK ",\"input\":32}"));
    ck_assert_uint_eq(settings.pjlink.at.port, 4352);
    ck_assert_str_eq(settings.pjlink.input, "32");
    ck_assert(parse(PJLINK ",\"input\":\"3a\"}"));
    ck_assert_str_eq(settings.pjlink.input, "3A");
    ck_assert(parse("{\"type\":\"command\",\"on\":[\"a\"],\"off\":[\"b\"]}"));
    ck_assert_int_eq(settings.type, YK_DISPLAY_BY_COMMAND);
    ck_assert_ptr_null(settings.command.status);
}
END_TEST

START_TEST(a_mistake_is_refused_with_place_value_and_remedy)
{
    static const char *const cases[][2] = {
        {"\"cec\"", "display: \"cec\" is not an object; use one such as {\"type\": \"cec\"}"},
        {"{}", "display.type: missing; add \"cec\""},
        {"{\"type\":\"CEC\"}", "display.type: \"CEC\" is unknown; expected"},
        {"{\"type\":\"cec\",\"devise\":\"x\"}", "did you mean \"device\"?"},
        {"{\"type\":\"cec\",\"device\":\"cec0\"}", "display.device: \"cec0\" is not an absolute"},
        {"{\"type\":\"cec\",\"address\":\"1.0.1.0\"}", "display.address: \"1.0.1.0\" is not"},
        {"{\"type\":\"cec\",\"address\":\"0.0.0.0\"}", "display.address: \"0.0.0.0\" is not"},
        {"{\"type\":\"pjlink\"}", "display.host: missing"},
        {"{\"type\":\"pjlink\",\"host\":\"10.0.5.9:4352\"}", "without a port"},
        {"{\"type\":\"pjlink\",\"host\":\"239.1.1.1\"}", "not a unicast"},
        {PJLINK ",\"port\":0}", "display.port: 0 is out of range"},
        {PJLINK ",\"input\":\"hdmi1\"}", "display.input: \"hdmi1\" is not a PJLink input"},
        {PJLINK ",\"input\":\"3\\r\"}", "display.input"},
        {PJLINK ",\"password_file\":\"/a \"}", "trailing space"},
        {PJLINK ",\"password\":\"" PASSWORD "\"}", "set display.password_file"},
        {"{\"type\":\"command\",\"on\":[\"a\"]}", "display.off: missing"},
        {"{\"type\":\"command\",\"on\":\"a b\",\"off\":[\"a\"]}", "display.on: \"a b\" is not"},
        {"{\"type\":\"command\",\"on\":[\"a\"],\"off\":[\"a\",0]}", "display.off[1]: 0 is not"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_msg(!parse(cases[i][0]), "%s", cases[i][0]);
        ck_assert_msg(strstr(why.text, cases[i][1]) != NULL, "%s", why.text);
        ck_assert_ptr_null(strstr(why.text, PASSWORD));
    }
}
END_TEST

START_TEST(proofs_match_the_examples_of_pjlink)
{
    uint8_t theirs[YK_PJLINK_NONCE_SIZE], ours[YK_PJLINK_NONCE_SIZE];
    char proof[YK_PJLINK_PROOF_MAX];

    ck_assert(yk_pjlink_prove_md5(proof, "498e4a67", PASSWORD));
    ck_assert_str_eq(proof, "5d8409bc1c3fa39749434aa3a5c38682");
    ck_assert(yk_pjlink_nonce_parse(theirs, "3db25e10f69c47a85adb24cf361897e0"));
    ck_assert(yk_pjlink_nonce_parse(ours, "C14B279E603D8A5F17E849BA360F2DC5"));
    yk_pjlink_prove_sha256(proof, theirs, ours, PASSWORD);
    ck_assert_str_eq(proof, "c14b279e603d8a5f17e849ba360f2dc5"
                            "70ab129eac6924d4c129c9c4fcf45be42e1e776325a66db67e5b6eee50f2a692");
    ck_assert(!yk_pjlink_nonce_parse(ours, ""));
    ck_assert(!yk_pjlink_nonce_parse(ours, "498e4a67"));
    ck_assert(!yk_pjlink_nonce_parse(ours, "3db25e10f69c47a85adb24cf361897e000"));
    ck_assert(!yk_pjlink_nonce_parse(ours, "xdb25e10f69c47a85adb24cf361897e0"));
}
END_TEST

START_TEST(a_password_file_is_read_as_editors_save_it)
{
    static const char *const good[] = {"abc", "abc\n", " abc \r\n \r\n", "\357\273\277abc\r\n"};
    static const char *const bad[][2] = {{"\n", "is empty"},

                                         {"abc\ndef\n", "several lines"},
                                         {"\377\376a", "ASCII"},
                                         {"123456789012345678901234567890123", "32"}};
    char password[YK_PJLINK_PASSWORD_MAX + 1];
    struct yk_display_result result;

    for (size_t i = 0; i < sizeof good / sizeof *good; i++) {
        ck_assert(yk_pjlink_password_read(
            password, files_write("p", good[i], strlen(good[i]), 0600), &result));
        ck_assert_str_eq(password, "abc");
    }
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        ck_assert(!yk_pjlink_password_read(
            password, files_write("p", bad[i][0], strlen(bad[i][0]), 0600), &result));
        ck_assert_msg(strstr(result.text, bad[i][1]) != NULL, "%s", result.text);
    }
    ck_assert(!yk_pjlink_password_read(password, files_write("open", "abc", 3, 0644), &result));
    ck_assert_ptr_nonnull(strstr(result.text, "chmod 600"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_type_is_read_with_its_defaults,
        a_mistake_is_refused_with_place_value_and_remedy,
        proofs_match_the_examples_of_pjlink,
        a_password_file_is_read_as_editors_save_it,
        NULL,
    };

    return suite_main("display settings", tests);
}
