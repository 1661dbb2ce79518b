/* pattern.h - shell patterns like 'bar-*' that select nodes. */
#pragma once

#include <stdbool.h>

bool yk_pattern_has_wildcard(const char *word);
/* True when the pattern matches the id or the name, ignoring case. */
bool yk_pattern_matches(const char *pattern, const char *id, const char *name);
/* True when the pattern matches the id, including its case. */
bool yk_pattern_matches_id(const char *pattern, const char *id);
