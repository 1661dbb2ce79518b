#include "control/restore/vote.h"

#include <string.h>

size_t yk_ballots_keep_cast(struct yk_ballot *ballots, size_t count)
{
    size_t kept = 0;

    for (size_t i = 0; i < count; i++) {
        size_t first = 0;

        while (first < kept && strcmp(ballots[first].box.id, ballots[i].box.id) != 0) {
            first++;
        }
        if (first == kept && yk_ballot_is_cast(&ballots[i])) {
            ballots[kept++] = ballots[i];
        }
    }
    return kept;
}

bool yk_ballot_agrees(const struct yk_ballot *ballot, const struct yk_ballot *winner)
{
    const struct yk_token *a = &ballot->token, *b = &winner->token;

    return a->key_size == b->key_size && memcmp(a->key, b->key, a->key_size) == 0 &&
           memcmp(a->group, b->group, sizeof a->group) == 0 && a->port == b->port;
}

static size_t count_votes(const struct yk_ballot *ballots, size_t count,
                          const struct yk_ballot *candidate)
{
    size_t votes = 0;

    for (const struct yk_ballot *at = ballots; at < ballots + count; at++) {
        votes += at->may_vote && yk_ballot_agrees(at, candidate);
    }
    return votes;
}

enum yk_vote yk_vote_count(const struct yk_ballot *ballots, size_t count, struct yk_ballot *winner)
{
    enum yk_vote vote = YK_VOTE_EMPTY;
    size_t most = 0;

    for (const struct yk_ballot *at = ballots; at < ballots + count; at++) {
        size_t votes = count_votes(ballots, count, at);

        if (votes > most) {
            most = votes;
            vote = YK_VOTE_WON;
            *winner = *at;
        } else if (votes > 0 && votes == most && !yk_ballot_agrees(at, winner)) {
            vote = YK_VOTE_TIED;
        }
    }
    return vote;
}
