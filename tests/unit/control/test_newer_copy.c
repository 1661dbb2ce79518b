#include "control/core/model/values.h"
#include "control/restore/newer_copy.h"
#include "lib/suite.h"

#define BACKUP 1000
#define NOW_S 2000

/* Each one takes precedence over those before it. */
static const struct yk_ballot ballots[] = {{.box.id = "none"},
                                           {.box.id = "negative", .copy_counter = INT64_MIN},
                                           {.box.id = "same", .copy_counter = BACKUP},
                                           {.box.id = "absurd", .copy_counter = INT64_MAX},
                                           {.box.id = "newer", .copy_counter = BACKUP + 1},
                                           {.box.id = "newest", .copy_counter = NOW_S}};
#define COUNT (sizeof ballots / sizeof *ballots)

START_TEST(the_newest_plausible_claim_wins_unless_its_copy_was_examined)
{
    json_t *fetched = json_array();

    for (size_t i = COUNT - 1; i >= 3; i--) {
        ck_assert_ptr_eq(yk_newer_copy_find(ballots, COUNT, BACKUP, fetched, NOW_S), &ballots[i]);
        json_array_append_new(fetched, json_string(ballots[i].box.id));
    }
    ck_assert_ptr_null(yk_newer_copy_find(ballots, COUNT, BACKUP, fetched, NOW_S));
    json_decref(fetched);
}
END_TEST

static void expect_report(const struct yk_ballot *ballot, const char *words, json_int_t time_ms)
{
    json_t *outcome = json_pack("{s:s}", "remark", "Earlier.");

    yk_newer_copy_report(outcome, ballot, "Bar", NOW_S);
    ck_assert_ptr_nonnull(strstr(yk_text_of(outcome, "remark"), words));
    ck_assert_ptr_nonnull(strstr(yk_text_of(outcome, "remark"), "recovery code. Earlier."));
    ck_assert_int_eq(yk_integer_of(json_object_get(outcome, "newer_copy"), "time_ms"), time_ms);
    json_decref(outcome);
}

START_TEST(only_a_plausible_claim_has_a_date)
{
    expect_report(&ballots[3], "Bar claims", 0);
    expect_report(&ballots[5], "Bar has", NOW_S * INT64_C(1000));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_newest_plausible_claim_wins_unless_its_copy_was_examined,
                                  only_a_plausible_claim_has_a_date, NULL};

    return suite_main("newer copy", tests);
}
