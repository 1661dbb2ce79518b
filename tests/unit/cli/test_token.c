/* The line with which a host invites another one. */
#include <string.h>

#include "cli/token.h"
#include "lib/suite.h"

#define DRAWN "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"

static struct yk_token token, back;
static char text[YK_TOKEN_MAX];
static struct yk_refusal why;

static void make(const char *key, size_t size)
{
    token = (struct yk_token){
        .group = {239, 121, 111, 107}, .port = 9753, .address = {10, 77, 0, 1}, .prefix = 24};
    memcpy(token.key, key, size);
    token.key_size = size;
    yk_token_write(&token, text);
}

static void comes_back(void)
{
    memset(&back, 0, sizeof back);
    ck_assert_msg(yk_token_read(&back, text, &why), "%s", why.text);
    ck_assert_mem_eq(back.group, token.group, 4);
    ck_assert_uint_eq(back.port, token.port);
    ck_assert_mem_eq(back.address, token.address, 4);
    ck_assert_uint_eq(back.prefix, token.prefix);
    ck_assert_uint_eq(back.key_size, token.key_size);
    ck_assert_mem_eq(back.key, token.key, token.key_size);
}

/* A refusal says what is wrong, and nothing of the key. */
static void refused(const char *word)
{
    ck_assert_msg(!yk_token_read(&back, text, &why), "accepted: %s", text);
    ck_assert_int_eq(why.exit, YK_EXIT_USAGE);
    ck_assert_msg(strstr(why.text, word) != NULL, "no \"%s\" in: %s", word, why.text);
    ck_assert(strlen(text) < 20 || strstr(why.text, text + strlen(text) - 8) == NULL);
}

START_TEST(what_was_written_is_read)
{
    char bytes[YK_TOKEN_KEY_MAX];

    make(DRAWN, 64);
    comes_back();
    token.port = 1;
    yk_token_write(&token, text);
    comes_back();
    for (size_t size = 1; size <= sizeof bytes; size++) {
        memset(bytes, (int)size, size);
        make(bytes, size);
        comes_back();
        make("0123456789abcdef0123456789abcdef0123456789abcdef", size % 48 + 1);
        comes_back();
    }
}
END_TEST

START_TEST(a_usual_one_fits_into_a_line_and_a_double_click_selects_it)
{
    make(DRAWN, 64);
    ck_assert_uint_lt(strlen(text), 80);
    ck_assert_uint_eq(strspn(text, "abcdefghijklmnopqrstuvwxyz234567"), strlen(text));
}
END_TEST

START_TEST(line_ends_blanks_and_capitals_do_no_harm)
{
    char loose[2 * YK_TOKEN_MAX];

    make(DRAWN, 64);
    text[0] = 'Y';
    text[9] = (char)(text[9] >= 'a' ? text[9] - 32 : text[9]);
    snprintf(loose, sizeof loose, " %.30s\r\n%s \n", text, text + 30);
    ck_assert_msg(yk_token_read(&back, loose, &why), "%s", why.text);
}
END_TEST

START_TEST(a_cut_one_says_how_much_is_missing)
{
    size_t size;

    make(DRAWN, 64);
    size = strlen(text);
    text[size - 5] = '\0';
    refused("5 of its 73 characters are missing");
    text[10] = '\0';
    refused("truncated after 10 characters");
    text[4] = '\0';
    refused("truncated after 4 characters");
    make(DRAWN, 64);
    memmove(text, text + 3, size - 2);
    refused("does not begin with");
    text[0] = '\0';
    refused("does not begin with");
}
END_TEST

START_TEST(one_with_something_after_it_says_so)
{
    make(DRAWN, 64);
    strcat(text, "abc");
    refused("3 characters too long");
}
END_TEST

START_TEST(each_wrong_character_is_found)
{
    char good[YK_TOKEN_MAX];

    make(DRAWN, 64);
    strcpy(good, text);
    for (size_t i = 0; good[i] != '\0'; i++) {
        strcpy(text, good);
        text[i] = text[i] == 'q' ? 'r' : 'q';
        ck_assert_msg(!yk_token_read(&back, text, &why), "character %zu", i);
    }
    strcpy(text, good);
    text[20] = '0';
    refused("at position 21 ");
}
END_TEST

START_TEST(wrapping_and_padding_are_ignored_at_every_position)
{
    static const char *const forms[][3] = {
        {"> ", "\r\n> ", "\r\n"},         {"\"", "=\n", "\"."},
        {"```\n", " \\\n  ", "\n```"},    {"\ufeff\u201c", "\u200b", "\u201d"},
        {"\u00a0<", "\u00ad\n", ">\xa0"},
    };
    char good[YK_TOKEN_MAX];

    make(DRAWN, 64);
    strcpy(good, text);
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        for (int cut = 0; cut < 73; cut++) {
            snprintf(text, sizeof text, "%s%.*s%s", forms[i][0], cut, good, forms[i][1]);
            ck_assert(yk_token_is_partial(text));
            yk_append(text, sizeof text, "", "%s%s", good + cut, forms[i][2]);
            ck_assert(!yk_token_is_partial(text));
            comes_back();
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        what_was_written_is_read,
        a_usual_one_fits_into_a_line_and_a_double_click_selects_it,
        line_ends_blanks_and_capitals_do_no_harm,
        a_cut_one_says_how_much_is_missing,
        one_with_something_after_it_says_so,
        each_wrong_character_is_found,
        wrapping_and_padding_are_ignored_at_every_position,
        NULL,
    };

    return suite_main("token", tests);
}
