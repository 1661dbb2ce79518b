/* vote.h - decides which site key a restored site has (docs/reference/backups.md#the-vote). No I/O. */
#pragma once

#include "cli/token.h"
#include "control/restore/search.h"

enum yk_ballot_kind {
    YK_BALLOT_SILENT,     /* it is off, or did not say which key it has */
    YK_BALLOT_OTHER_SITE, /* it has another box key */
    YK_BALLOT_TOO_OLD,    /* it runs 0.3.0, which cannot invite */
    YK_BALLOT_TOKEN
};

/* What one address has answered for one ID. */
struct yk_ballot {
    struct yk_waiting_box box;
    struct yk_box_key key; /* the box's */
    bool may_vote;

    enum yk_ballot_kind kind;
    char fingerprint[YK_FINGERPRINT_SIZE];
    struct yk_token token;
    bool serves_web_ui;
    json_int_t copy_counter; /* of its sealed copy, unproved; 0: it has none */
};

enum yk_vote { YK_VOTE_EMPTY, YK_VOTE_TIED, YK_VOTE_WON };

static inline bool yk_ballot_is_cast(const struct yk_ballot *ballot)
{
    return ballot->kind == YK_BALLOT_TOKEN;
}

/* Moves the first cast ballot of each ID to the front, drops all others, and returns their number. */
size_t yk_ballots_keep_cast(struct yk_ballot *ballots, size_t count);
/* True if the box has shown the winner's key. */
bool yk_ballot_agrees(const struct yk_ballot *ballot, const struct yk_ballot *winner);
enum yk_vote yk_vote_count(const struct yk_ballot *ballots, size_t count, struct yk_ballot *winner);
