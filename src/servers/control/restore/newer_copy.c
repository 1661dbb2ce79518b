#include "control/restore/newer_copy.h"

#include "control/core/model/values.h"

/* A counter is normally the Unix time of its copy. One that is further ahead may still be genuine,
 * because counters never go back after a wrong clock. */
#define AHEAD_MAX_S 86400

static bool is_plausible(const struct yk_ballot *ballot, json_int_t now_s)
{
    return ballot->copy_counter <= now_s + AHEAD_MAX_S;
}

static bool outranks(const struct yk_ballot *a, const struct yk_ballot *b, json_int_t now_s)
{
    if (is_plausible(a, now_s) != is_plausible(b, now_s)) {
        return is_plausible(a, now_s);
    }
    return a->copy_counter > b->copy_counter;
}

const struct yk_ballot *yk_newer_copy_find(const struct yk_ballot *ballots, size_t count,
                                           json_int_t counter, const json_t *fetched,
                                           json_int_t now_s)
{
    const struct yk_ballot *best = NULL;

    for (const struct yk_ballot *at = ballots; at < ballots + count; at++) {
        if (at->copy_counter > 0 && at->copy_counter > counter &&
            !yk_list_has(fetched, at->box.id) && (best == NULL || outranks(at, best, now_s))) {
            best = at;
        }
    }
    return best;
}

void yk_newer_copy_report(json_t *outcome, const struct yk_ballot *ballot, const char *name,
                          json_int_t now_s)
{
    bool has_date = is_plausible(ballot, now_s);
    const char *claim = has_date
                            ? "has a newer copy of this site"
                            : "claims a newer copy of this site, but its date is in the future";
    const char *earlier = yk_text_of(outcome, "remark");
    char remark[YK_REFUSAL_MAX] = "";

    yk_append(remark, sizeof remark, "",
              "%s %s. Continuing erases that copy. To keep it, use the newest recovery code.", name,
              claim);
    if (earlier != NULL) {
        yk_append(remark, sizeof remark, " ", "%s", earlier);
    }
    json_object_update_new(outcome,
                           json_pack("{s:o, s:{s:s, s:o*}}", "remark", yk_text_value(remark),
                                     "newer_copy", "box", ballot->box.id, "time_ms",
                                     has_date ? json_integer(ballot->copy_counter * 1000) : NULL));
}
