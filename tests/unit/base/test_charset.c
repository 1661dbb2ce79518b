#include "base/charset.h"
#include "lib/suite.h"

static const char *convert(const char *text)
{
    static char out[YK_CHARSET_MAX(32)];
    size_t size = yk_charset_to_utf8(out, text, strlen(text));

    ck_assert_uint_eq(size, strlen(out));
    return out;
}

START_TEST(utf8_is_kept)
{
    ck_assert_str_eq(convert(""), "");
    ck_assert_str_eq(convert("Soir\u00e9e \u6a5f \U0001f37a"), "Soir\u00e9e \u6a5f \U0001f37a");
}
END_TEST

START_TEST(other_bytes_are_windows_1252)
{
    ck_assert_str_eq(convert("B\xfcro \x96 Jo\x92s \x80\xff"),
                     "B\u00fcro \u2013 Jo\u2019s \u20ac\u00ff");
    ck_assert_str_eq(convert("\x81 \u00e9 \xe6\xa9"), "\ufffd \u00e9 \u00e6\u00a9");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        utf8_is_kept,
        other_bytes_are_windows_1252,
        NULL,
    };

    return suite_main("charset", tests);
}
