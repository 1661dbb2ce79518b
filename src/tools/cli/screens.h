/* screens.h - which consumers the words of a command line mean: an id, a name, or a pattern like
 * 'bar-*', which stands for the ids of known consumers, or for their names if no id matches. */
#pragma once

#include "cli/names.h"
#include "command/options.h"

struct yk_screens {
    size_t count;
    const char *words[YK_SCREENS_MAX]; /* an id or a name each; a consumer may come twice */
    size_t matched_count;
    struct yk_id matched[YK_SCREENS_MAX]; /* the ids that `words` has instead of patterns */
};

/* Returns false and fills `why` when the shell has probably changed what was typed, as quotes were
 * missing: an unknown word is a file, or begins the name of a node. */
bool yk_screens_check_quotes(const struct yk_peers *peers, const char *const *words, size_t count,
                             struct yk_refusal *why);

/* Returns the kind of the consumers for a producer, given by its id or name: its own kind, or that
 * of a consumer which is paired with it. YK_KIND_NONE: nobody knows it. */
enum yk_kind yk_screens_kind_for(const struct yk_peers *peers, const char *producer);

/* Fills `screens`; `words` must stay valid as long. To be called when all nodes are known. A
 * pattern stands for the consumers of that kind; YK_KIND_NONE: of any. Returns false and fills
 * `why` when a pattern matches nothing, or there are too many consumers. */
bool yk_screens_find(struct yk_screens *screens, const struct yk_peers *peers,
                     const char *const *words, size_t count, enum yk_kind kind,
                     struct yk_refusal *why);

/* Returns false and fills `why` unless there is one consumer for each tile of --wall. */
bool yk_screens_check_layout(const struct yk_screens *screens, const struct yk_options *options,
                             struct yk_refusal *why);
