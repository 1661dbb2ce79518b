/* pattern.h - shell patterns like 'bar-*' that select nodes. */
#pragma once

#include <stdbool.h>

/* A pattern that is prepared for matching by the rule of name.h. */
struct yk_pattern {
    char *folded; /* NULL: folding would add a wildcard, as from a full-width asterisk */
    char *simple; /* for wildcards that stand for one character; NULL: not needed */
};

bool yk_pattern_has_wildcard(const char *word);
/* True for "*", which always means all screens, whatever one of them calls itself. */
bool yk_pattern_is_all(const char *word);

/* Release the result with yk_pattern_free. */
struct yk_pattern yk_pattern_of(const char *word);
void yk_pattern_free(struct yk_pattern *pattern);
/* True when the pattern matches this id or name. */
bool yk_pattern_matches(const struct yk_pattern *pattern, const char *text);
/* The same for a text's results of yk_name_fold and yk_name_fold_simple. */
bool yk_pattern_matches_keys(const struct yk_pattern *pattern, const char *folded,
                             const char *simple);
/* True when the pattern matches the id, including its case. */
bool yk_pattern_matches_id(const char *pattern, const char *id);
