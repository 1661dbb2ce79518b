#include "base/name.h"

#include <stdlib.h>
#include <string.h>
#include <utf8proc.h>

#include "base/utf8.h"

#define DOTLESS_I 0x131
#define DOT_ABOVE 0x307

static void *checked(void *memory)
{
    if (memory == NULL) {
        abort();
    }
    return memory;
}

static bool is_blank(utf8proc_int32_t point)
{
    utf8proc_category_t category;

    if (point < 0x80) {
        return point == ' ' || (point >= '\t' && point <= '\r');
    }
    category = utf8proc_category(point);
    return point == 0x85 || category == UTF8PROC_CATEGORY_ZS || category == UTF8PROC_CATEGORY_ZL ||
           category == UTF8PROC_CATEGORY_ZP;
}

/* Replaces a typographic quote or dash with the ASCII character that people type for it. */
static utf8proc_int32_t straighten(utf8proc_int32_t point, void *unused)
{
    static const struct {
        utf8proc_int32_t first, last;
        char plain;
    } ranges[] = {
        {0x00ab, 0x00ab, '"'},  {0x00b4, 0x00b4, '\''}, {0x00bb, 0x00bb, '"'},
        {0x02b9, 0x02b9, '\''}, {0x02ba, 0x02ba, '"'},  {0x02bb, 0x02bc, '\''},
        {0x2010, 0x2015, '-'},  {0x2018, 0x201b, '\''}, {0x201c, 0x201f, '"'},
        {0x2032, 0x2032, '\''}, {0x2033, 0x2033, '"'},  {0x2039, 0x203a, '\''},
        {0x2212, 0x2212, '-'},  {0x2e3a, 0x2e3b, '-'},  {0x301d, 0x301f, '"'},
    };

    (void)unused;
    for (size_t i = 0; i < sizeof ranges / sizeof *ranges && point >= ranges[i].first; i++) {
        if (point <= ranges[i].last) {
            return ranges[i].plain;
        }
    }
    return point;
}

/* Returns the mapped text, and frees `text`, which must be valid UTF-8. */
static char *map(char *text, int options, utf8proc_custom_func custom)
{
    utf8proc_uint8_t *mapped = NULL;

    utf8proc_map_custom((const utf8proc_uint8_t *)text, 0, &mapped,
                        (utf8proc_option_t)(UTF8PROC_NULLTERM | options), custom, NULL);
    free(text);
    return checked(mapped);
}

/* Returns decomposed text with plain blanks, punctuation and lower case, and frees `text`. Turkish
 * pairs I with a dotless i, and i with a dotted I, so all four count as one letter. */
static char *simplify(char *text)
{
    size_t size = strlen(text), used = 0;
    char *out = checked(malloc(2 * size + 1)); /* a lower-case letter can be one byte longer */
    bool needs_space = false;
    uint32_t read;

    for (size_t at = 0; at < size;) {
        utf8proc_int32_t point;

        at += yk_utf8_next(text + at, size - at, &read);
        point = read == DOTLESS_I ? 'i' : utf8proc_tolower(straighten((int32_t)read, NULL));
        if (is_blank(point)) {
            needs_space = used > 0;
        } else if (needs_space || point != DOT_ABOVE || used == 0 || out[used - 1] != 'i') {
            if (needs_space) {
                out[used++] = ' ';
            }
            needs_space = false;
            used += (size_t)utf8proc_encode_char(point, (utf8proc_uint8_t *)out + used);
        }
    }
    out[used] = 0;
    free(text);
    return out;
}

static char *fold(const char *text, int options)
{
    char *key = checked(strdup(text));
    bool is_ascii = true;
    uint32_t point;

    for (size_t at = 0, size = strlen(text), next; at < size; at += next) {
        if ((next = yk_utf8_next(text + at, size - at, &point)) == 0) {
            return key;
        }
        is_ascii = is_ascii && next == 1;
    }
    if (is_ascii) {
        return simplify(key);
    }
    /* Marks must be in canonical order before folding, which turns one of them into a letter. */
    key = map(key, UTF8PROC_DECOMPOSE, NULL);
    key = map(key, UTF8PROC_DECOMPOSE | UTF8PROC_IGNORE | options, straighten);
    return map(simplify(key), UTF8PROC_COMPOSE | UTF8PROC_STABLE, NULL);
}

char *yk_name_fold(const char *text)
{
    return fold(text, UTF8PROC_COMPAT | UTF8PROC_CASEFOLD);
}

char *yk_name_fold_simple(const char *text)
{
    return fold(text, 0);
}

bool yk_name_equal(const char *a, const char *b)
{
    char *left = yk_name_fold(a), *right = yk_name_fold(b);
    bool is_equal = strcmp(left, right) == 0;

    free(left);
    free(right);
    return is_equal;
}

const char *yk_name_trim(const char *text, size_t *size)
{
    const char *start = NULL, *end = text;
    uint32_t point;

    for (const char *at = text; *at != 0;) {
        size_t next = yk_utf8_next(at, strnlen(at, 4), &point);
        bool is_kept = next == 0 || !is_blank((int32_t)point);

        start = start == NULL && is_kept ? at : start;
        at += next > 0 ? next : 1;
        end = is_kept ? at : end;
    }
    start = start != NULL ? start : text;
    *size = (size_t)(end - start);
    return start;
}

const char *yk_name_problem(const char *text)
{
    char *key = yk_name_fold(text);
    const char *problem = NULL;

    if (key[0] == 0) {
        problem = "it has no visible characters";
    } else if (strcmp(key, ".") == 0 || strcmp(key, "..") == 0) {
        problem = "a URL cannot contain \".\" or \"..\" as a name";
    }
    free(key);
    return problem;
}
