/* A plan never fails without saying why. */
#include "lib/suite.h"
#include "setup/plan.h"

START_TEST(a_step_without_a_result_is_an_internal_error)
{
    struct yk_plan plan = {0};
    struct yk_refusal why = {0};

    yk_plan_add(&plan, (enum yk_step_kind)UINT8_MAX, "", "some-file");
    ck_assert(!yk_plan_run(&plan, &why));
    ck_assert_int_eq(why.exit, YK_EXIT_INTERNAL);
    ck_assert_ptr_nonnull(strstr(why.text, "some-file"));
    yk_plan_free(&plan);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_step_without_a_result_is_an_internal_error, NULL};

    return suite_main("setup_plan", tests);
}
