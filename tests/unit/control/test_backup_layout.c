#include <limits.h>

#include "control/core/model/values.h"
#include "control/database/backup_layout.h"
#include "lib/suite.h"

#define FACE "\xf0\x9f\x98\x80"
#define FOUR(text) text text text text
#define LONGEST_NAME FOUR(FOUR(FOUR(FACE))) /* of a source: 256 bytes */

static size_t omit_header(char[YK_TAR_HEADER_MAX], struct yk_tar_member, int64_t)
{
    return 0;
}

START_TEST(the_folder_of_the_longest_source_name_fits_with_its_number)
{
    static const char *const ends[] = {FACE "/a.png", FACE " (2)/a.png"};
    json_t *files = json_pack("[{s:s, s:s}, {s:s, s:s}]", "source", LONGEST_NAME, "name", "a.png",
                              "source", LONGEST_NAME, "name", "a.png");
    const struct yk_backup_members members = {.files = files, .missing = json_array()};

    json_decref(
        yk_backup_lay_out(&(struct yk_tar_table){.write_header = omit_header}, &members, 0));
    for (size_t i = 0; i < 2; i++) {
        const char *path = yk_text_of(json_array_get(files, i), "path");

        ck_assert_str_eq(path + strlen(path) - strlen(ends[i]), ends[i]);
        ck_assert_uint_le(strcspn(path + strlen("uploads/"), "/"), NAME_MAX);
    }
    json_decref(members.missing);
    json_decref(files);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_folder_of_the_longest_source_name_fits_with_its_number,
                                  nullptr};

    return suite_main("backup layout", tests);
}
