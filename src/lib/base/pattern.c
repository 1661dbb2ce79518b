#include "base/pattern.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "base/name.h"
#include "base/utf8.h"

#define LETTERS_MAX 63 /* different non-ASCII characters in a pattern */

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

/* In a UTF-8 locale, glibc's fnmatch also accepts a match of the bytes, so that "Caf??" matches
 * "Café". Instead, both texts are reduced to one byte per character, for the C locale. */
struct alphabet {
    size_t count;
    uint32_t letters[LETTERS_MAX]; /* the pattern's non-ASCII characters, in ascending order */
};

/* Reads a character, or a byte of invalid UTF-8, and advances `text`. */
static uint32_t next_point(const char **text)
{
    uint32_t point;
    size_t size = yk_utf8_next(*text, strnlen(*text, 4), &point);

    point = size > 0 ? point : (unsigned char)**text;
    *text += size > 0 ? size : 1;
    return point;
}

static size_t count_below(const struct alphabet *alphabet, uint32_t point)
{
    size_t count = 0;

    while (count < alphabet->count && alphabet->letters[count] < point) {
        count++;
    }
    return count;
}

/* False when the pattern has too many different characters. */
static bool read_alphabet(struct alphabet *alphabet, const char *pattern)
{
    while (*pattern != 0) {
        uint32_t point = next_point(&pattern);
        size_t place = count_below(alphabet, point);

        if (point < 0x80 || (place < alphabet->count && alphabet->letters[place] == point)) {
            continue;
        }
        if (alphabet->count == LETTERS_MAX) {
            return false;
        }
        memmove(&alphabet->letters[place + 1], &alphabet->letters[place],
                (alphabet->count++ - place) * sizeof point);
        alphabet->letters[place] = point;
    }
    return true;
}

/* Returns a new text with odd bytes for the alphabet's letters, and even ones for the characters
 * between them. That keeps their order, which ranges depend on. */
static char *narrow(const struct alphabet *alphabet, const char *text)
{
    unsigned char *bytes = calloc(strlen(text) + 1, 1);

    if (bytes == NULL) {
        abort();
    }
    for (size_t size = 0; *text != 0; size++) {
        uint32_t point = next_point(&text);
        size_t place = count_below(alphabet, point);
        bool is_letter = place < alphabet->count && alphabet->letters[place] == point;

        bytes[size] = (unsigned char)(point < 0x80 ? point : 0x80 + 2 * place + is_letter);
    }
    return (char *)bytes;
}

static bool matches_key(const char *pattern, const char *key)
{
    struct alphabet alphabet = {.count = 0};
    char *narrow_pattern, *narrow_key;
    bool matches;

    if (!read_alphabet(&alphabet, pattern)) {
        return false;
    }
    narrow_pattern = narrow(&alphabet, pattern);
    narrow_key = narrow(&alphabet, key);
    matches = fnmatch(narrow_pattern, narrow_key, 0) == 0;
    free(narrow_pattern);
    free(narrow_key);
    return matches;
}

bool yk_pattern_matches_keys(const struct yk_pattern *pattern, const char *folded,
                             const char *simple)
{
    return (pattern->folded != NULL && matches_key(pattern->folded, folded)) ||
           (pattern->simple != NULL && matches_key(pattern->simple, simple));
}

bool yk_pattern_matches(const struct yk_pattern *pattern, const char *text)
{
    char *folded = yk_name_fold(text), *simple = yk_name_fold_simple(text);
    bool matches = yk_pattern_matches_keys(pattern, folded, simple);

    free(folded);
    free(simple);
    return matches;
}

bool yk_pattern_matches_id(const char *pattern, const char *id)
{
    return fnmatch(pattern, id, 0) == 0;
}
