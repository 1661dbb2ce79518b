#include "base/pattern.h"

#include <fnmatch.h>
#include <string.h>

bool yk_pattern_has_wildcard(const char *word)
{
    return strpbrk(word, "*?[") != NULL;
}

bool yk_pattern_matches(const char *pattern, const char *id, const char *name)
{
    return fnmatch(pattern, id, FNM_CASEFOLD) == 0 || fnmatch(pattern, name, FNM_CASEFOLD) == 0;
}

bool yk_pattern_matches_id(const char *pattern, const char *id)
{
    return fnmatch(pattern, id, 0) == 0;
}
