#include "control/restore/vote.h"
#include "lib/suite.h"

static struct yk_ballot ballots[8], winner;
static size_t count;

/* Each word is an ID and a key. '-': it is silent. '?': it may not vote. */
static enum yk_vote vote(const char *words)
{
    for (count = 0; *words != '\0'; words += strspn(words, " ")) {
        size_t size = strcspn(words, " ");

        ballots[count++] =
            (struct yk_ballot){.box.id = {words[0]},
                               .may_vote = words[size - 1] != '?',
                               .kind = words[1] == '-' ? YK_BALLOT_SILENT : YK_BALLOT_TOKEN,
                               .fingerprint = {words[1]},
                               .token = {.key = {(uint8_t)words[1]}, .key_size = 1}};
        words += size;
    }
    count = yk_ballots_keep_cast(ballots, count);
    return yk_vote_count(ballots, count, &winner);
}

START_TEST(most_boxes_win_and_a_tie_is_not_won)
{
    ck_assert_int_eq(vote("1x 2y 3a 4a"), YK_VOTE_WON);
    ck_assert_str_eq(winner.fingerprint, "a");
    ck_assert_int_eq(vote("1a 2x 3x 4a 5y"), YK_VOTE_TIED);
    ck_assert_int_eq(vote("1- 2x?"), YK_VOTE_EMPTY);
}
END_TEST

START_TEST(an_id_at_many_addresses_has_one_vote)
{
    ck_assert_int_eq(vote("1- 1a 2x 2x 2x"), YK_VOTE_TIED);
    ck_assert_uint_eq(count, 2);
}
END_TEST

START_TEST(a_box_without_a_vote_must_show_the_whole_key)
{
    ck_assert_int_eq(vote("1a 2a? 3x? 4x?"), YK_VOTE_WON);
    ck_assert(yk_ballot_agrees(&ballots[1], &winner));
    ck_assert(!yk_ballot_agrees(&ballots[2], &winner));
    ballots[1].token.key[0] = 'b'; /* a fingerprint is short enough to be forged */
    ck_assert(!yk_ballot_agrees(&ballots[1], &winner));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {most_boxes_win_and_a_tie_is_not_won,
                                  an_id_at_many_addresses_has_one_vote,
                                  a_box_without_a_vote_must_show_the_whole_key, NULL};

    return suite_main("vote", tests);
}
