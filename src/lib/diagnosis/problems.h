/* problems.h - groups the verdicts of a site by the box to check: a failed source is one problem,
 * however many screens it affects. */
#pragma once

#include "diagnosis/label.h"
#include "diagnosis/problem_group.h"

struct yk_problem {
    struct yk_problem_group group;
    struct yk_id id;            /* the node to check; the first one of a host or network */
    const struct yk_peer *peer; /* that node; NULL for a source that is not known */
    enum yk_fault fault;        /* its own or its host's, or else what its screens report */
    const char *label;          /* for people */
    size_t screen_count;
    const struct yk_peer **screens; /* those affected, sorted by id; may include `peer` */
};

/* Valid while `peers` does not change. */
struct yk_problems {
    const struct yk_peers *peers;
    size_t count, screen_count;
    struct yk_problem *list; /* those that affect the most screens first */
    const struct yk_peer **screens;
};

/* Only counts verdicts that are problems (yk_verdict_is_problem). False without memory. */
YK_MUST_USE bool yk_problems_find(struct yk_problems *problems, const struct yk_peers *peers);
void yk_problems_free(struct yk_problems *problems);
/* The number of problems and of affected screens, with those of video walls that lack a tile. */
size_t yk_problems_total(const struct yk_problems *problems, size_t *screens);
/* The problem that affects this screen, or that this node causes; NULL when there is none. */
const struct yk_problem *yk_problem_of(const struct yk_problems *problems, const struct yk_id *id);

#define YK_PROBLEM_TEXT_MAX 2048
/* Writes one line, not escaped: the box, its fault, and the screens that it affects. */
const char *yk_problem_text(char out[YK_PROBLEM_TEXT_MAX], const struct yk_problems *problems,
                            const struct yk_problem *problem);
