#include <limits.h>
#include <stdlib.h>

#include "base/module.h"
#include "lib/suite.h"
#include "tar/tar.h"

constexpr size_t DATE_AT = 136; /* in a header, as octal digits */

/* Checks that the member has one plain header. */
static int64_t written_date(int64_t time_s)
{
    char path[PATH_MAX], header[YK_TAR_HEADER_MAX];
    const struct yk_tar_member member = {.path = "contents.json", .size = 2};
    struct yk_refusal why = {};

    ck_assert(yk_module_path(path, sizeof path, "../yoke-tar.so", &why));

    const struct yk_tar_table *tar = yk_module_load(path, sizeof *tar, &why);

    ck_assert_msg(tar != nullptr, "%s", why.text);
    ck_assert_uint_eq(tar->write_header(header, member, time_s), YK_TAR_BLOCK);
    ck_assert_str_eq(header, member.path);
    return strtoll(header + DATE_AT, nullptr, 8);
}

START_TEST(a_member_has_its_date)
{
    ck_assert_int_eq(written_date(1'800'000'000), 1'800'000'000);
}
END_TEST

START_TEST(a_date_after_2038_adds_no_header)
{
    ck_assert_int_eq(written_date(INT32_MAX), INT32_MAX - 1);
    ck_assert_int_eq(written_date(4'102'444'800), INT32_MAX - 1);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_member_has_its_date, a_date_after_2038_adds_no_header, nullptr};

    return suite_main("tar", tests);
}
