#include "base/box_id.h"

#include <jansson.h>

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

START_TEST(generated_ids_are_those_that_the_page_is_tested_with)
{
    json_t *cases = json_load_file("tests/browser/rules.json", 0, nullptr), *expected;
    const char *id;

    ck_assert_uint_gt(json_object_size(json_object_get(cases, "generated_ids")), 0);
    json_object_foreach (json_object_get(cases, "generated_ids"), id, expected) {
        ck_assert_msg(yk_is_generated_id(id) == json_is_true(expected), "%s", id);
    }
    json_decref(cases);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_new_id_is_recognized_as_generated,
        a_word_is_a_valid_id_but_not_a_generated_one,
        generated_ids_are_those_that_the_page_is_tested_with,
        NULL,
    };

    return suite_main("box_id", tests);
}
