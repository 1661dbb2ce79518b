#include "base/box_id.h"

#include "lib/suite.h"

START_TEST(each_new_id_is_recognized_as_generated)
{
    for (int i = 0; i < 1000; i++) {
        char id[YK_BOX_ID_SIZE];

        ck_assert(yk_box_id_make(id, &(struct yk_refusal){0}));
        ck_assert_msg(yk_box_id_is_valid(id) && yk_is_generated_id(id), "%s", id);
    }
}
END_TEST

START_TEST(a_word_is_a_valid_id_but_not_a_generated_one)
{
    ck_assert(yk_box_id_is_valid("box-entrance") && !yk_is_generated_id("box-entrance"));
    ck_assert(!yk_is_generated_id("box-backyard-2") && !yk_is_generated_id("box-1"));
    ck_assert(yk_is_generated_id("box-abcdefg1-input") &&
              !yk_box_id_is_valid("box-abcdefg1-input"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_new_id_is_recognized_as_generated,
        a_word_is_a_valid_id_but_not_a_generated_one,
        NULL,
    };

    return suite_main("box_id", tests);
}
