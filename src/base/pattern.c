#include "base/pattern.h"

#include <fnmatch.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>

#include "base/name.h"

bool yk_pattern_has_wildcard(const char *word)
{
    return strpbrk(word, "*?[") != NULL;
}

bool yk_pattern_is_all(const char *word)
{
    size_t size;
    const char *start = yk_name_trim(word, &size);

    return size == 1 && start[0] == '*';
}

static size_t count_special(const char *text)
{
    size_t count = 0;

    for (; (text = strpbrk(text, "*?[]\\")) != NULL; text++) {
        count++;
    }
    return count;
}

struct yk_pattern yk_pattern_of(const char *word)
{
    struct yk_pattern pattern = {.folded = yk_name_fold(word)};

    if (count_special(pattern.folded) != count_special(word)) {
        free(pattern.folded);
        pattern.folded = NULL;
    }
    if (pattern.folded == NULL || strpbrk(word, "?[") != NULL) {
        pattern.simple = yk_name_fold_simple(word);
    }
    return pattern;
}

void yk_pattern_free(struct yk_pattern *pattern)
{
    free(pattern->folded);
    free(pattern->simple);
}

/* Frees `key`. "?" stands for a character, not a byte, in any locale of the program. */
static bool matches_key(const char *pattern, char *key)
{
    static _Thread_local locale_t utf8;
    locale_t before;
    bool matches;

    if (utf8 == (locale_t)0) {
        utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
    }
    before = uselocale(utf8); /* changes nothing if that locale is missing */
    matches = fnmatch(pattern, key, 0) == 0;
    uselocale(before);
    free(key);
    return matches;
}

bool yk_pattern_matches(const struct yk_pattern *pattern, const char *text)
{
    return (pattern->folded != NULL && matches_key(pattern->folded, yk_name_fold(text))) ||
           (pattern->simple != NULL && matches_key(pattern->simple, yk_name_fold_simple(text)));
}

bool yk_pattern_matches_id(const char *pattern, const char *id)
{
    return fnmatch(pattern, id, 0) == 0;
}
