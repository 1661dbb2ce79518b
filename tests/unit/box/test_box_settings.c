#include <string.h>

#include "box/settings.h"
#include "lib/suite.h"

#define UPDATE_KEY "MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE="

static struct yk_box_settings settings;
static struct yk_refusal why;

static bool parse(const char *text)
{
    return yk_box_settings_parse(&settings, (const uint8_t *)text, strlen(text), &why);
}

START_TEST(a_code_is_read_as_people_type_it)
{
    static const char *const lines[] = {
        "code = 0KQ2-M9XD-1TF1",
        "\xef\xbb\xbf"
        "CODE:okq2 m9xd itfl\r\n",
        "# a comment\rcode\t=\t\"0KQ2M9XD1TF1\" ; the bar\r",
        "code = \xe2\x80\x9c"
        "0KQ2\xe2\x80\x93M9XD\xe2\x80\x93"
        "1TF1\xe2\x80\x9d\xc2\xa0",
        "address =\ncode\xa0= 0KQ2\x96M9XD\x96"
        "1TF1\n\x1a",
    };

    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        ck_assert_msg(parse(lines[i]), "%zu: %s", i, why.text);
        ck_assert_str_eq(settings.code.text, "0KQ2M9XD1TF1");
    }
}
END_TEST

START_TEST(every_key_is_read)
{
    ck_assert(parse("address = 10.0.9.5 / 24\nGateway = 10.0.9.1\ndns = 10.0.9.1, 9.9.9.9\n"
                    "NTP: ntp1.example.org, 10.0.9.1\nupdate key = \"" UPDATE_KEY "\"\n"
                    "ssh-key = ssh-ed25519 AAAAC3Nz+/= J\xc3\xbcrgen's laptop: #2\n"));
    ck_assert_str_eq(settings.address, "10.0.9.5/24");
    ck_assert_str_eq(settings.gateway, "10.0.9.1");
    ck_assert_str_eq(settings.dns, "10.0.9.1 9.9.9.9");
    ck_assert_str_eq(settings.ntp, "ntp1.example.org 10.0.9.1");
    ck_assert_str_eq(settings.update_key, UPDATE_KEY);
    ck_assert_str_eq(settings.ssh_key, "ssh-ed25519 AAAAC3Nz+/=");
}
END_TEST

START_TEST(a_bad_line_is_named_and_the_others_count)
{
    static const char *const cases[][2] = {
        {"address = 10.0.9.5", "line 2: address: \"10.0.9.5\" is not an address with a prefix"},
        {"address = 10.0.9.5/255.255.255.0", "prefix length"},
        {"address = 239.0.0.1/8", "prefix length"},
        {"address = 010.0.9.5/24", "prefix length"},
        {"gateway = 10.0.9.1", "needs a fixed address"},
        {"dns = 10.0.9.1, router", "line 2: dns: \"router\""},
        {"ntp = 10.0.9.1 10.0.9", "line 2: ntp: \"10.0.9\" is not an IPv4 address"},
        {"ntp = ntp://time.example.org", "is not a host name"},
        {"ntp = a b c d", "at most 3"},
        {"update_key = MCowBQYDK2VwAyEA7KQ2", "line 2: update_key: not a public key"},
        {"update_key = MC4CAQAwBQYDK2VwBCIEI7KQ2", "line 2: update_key: not a public key"},
        {"update_key = " UPDATE_KEY "=", "line 2: update_key: not a public key"},
        {"ssh_key = command=reboot ssh-ed25519 AAAA", "not a public key"},
        {"ssh_key = -----BEGIN OPENSSH PRIVATE KEY-----", "not a public key"},
        {"code = 7KQ2-M9XD-4TFC", "line 2: code: set twice"},
        {"adress = 10.0.9.5/24", "line 2: expected code, address"},
        {"7KQ2-M9XD-4TFC", "line 2: expected code, address"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char text[200] = "";

        yk_append(text, sizeof text, "", "code = 7KQ2-M9XD-4TFB\r\n%s\r\n", cases[i][0]);
        ck_assert_msg(!parse(text), "%s is accepted", cases[i][0]);
        ck_assert_msg(strstr(why.text, cases[i][1]) != NULL, "%s", why.text);
        ck_assert_ptr_null(strstr(why.text, "7KQ2"));
        ck_assert_str_eq(settings.code.text, "7KQ2M9XD4TFB");
        ck_assert_str_eq(settings.address, "");
        ck_assert_str_eq(settings.dns, "");
        ck_assert_str_eq(settings.ntp, "");
        ck_assert_str_eq(settings.update_key, "");
        ck_assert_str_eq(settings.ssh_key, "");
    }
    ck_assert(parse("gateway = 10.0.8.1\naddress = 10.0.9.5/23"));
    ck_assert(!parse("gateway = 10.0.8.1\naddress = 10.0.9.5/24"));
    ck_assert_ptr_nonnull(
        strstr(why.text, "10.0.8.1 is outside the subnet of address 10.0.9.5/24"));
    ck_assert_str_eq(settings.address, "10.0.9.5/24");
    ck_assert(!parse("code = 7KQ2-M9XD-4TF"));
    ck_assert_ptr_nonnull(strstr(why.text, "has 11 letters and digits"));
    ck_assert(!parse("code = 7KQ2-M9XD-4TFU"));
    ck_assert_ptr_nonnull(strstr(why.text, "character 12"));
}
END_TEST

START_TEST(the_code_is_erased_in_either_byte_order_of_utf_16)
{
    static const char text[] = "code=7KQ2M9XD4TFB\ndns=9.9.9.9";

    for (size_t is_big = 0; is_big < 2; is_big++) {
        uint8_t file[2 * sizeof text] = {0};

        file[is_big] = 0xff;
        file[1 - is_big] = 0xfe;
        for (size_t i = 0; text[i] != '\0'; i++) {
            file[2 + 2 * i + is_big] = (uint8_t)text[i];
        }
        ck_assert(yk_box_settings_parse(&settings, file, sizeof file, &why));
        ck_assert_str_eq(settings.code.text, "7KQ2M9XD4TFB");
        yk_box_settings_erase_code(&settings, file, sizeof file);
        ck_assert_uint_eq(file[is_big], 0xff);
        ck_assert(yk_box_settings_parse(&settings, file, sizeof file, &why));
        ck_assert_str_eq(settings.code.text, "");
        ck_assert_str_eq(settings.dns, "9.9.9.9");
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_code_is_read_as_people_type_it,
        every_key_is_read,
        a_bad_line_is_named_and_the_others_count,
        the_code_is_erased_in_either_byte_order_of_utf_16,
        NULL,
    };

    return suite_main("box settings", tests);
}
