#include "base/columns.h"

#include <utf8proc.h>

#include "base/utf8.h"

/* Terminals give a spacing mark, such as a vowel sign of Hindi, a column. utf8proc gives it none. */
static size_t width(uint32_t point)
{
    if (utf8proc_category((int32_t)point) == UTF8PROC_CATEGORY_MC) {
        return 1;
    }
    return (size_t)utf8proc_charwidth((int32_t)point);
}

/* Counts whole characters until `most` columns are full. Gives the offset where it stopped. */
static size_t walk(const char *text, size_t size, size_t most, size_t *columns)
{
    size_t at = 0;

    *columns = 0;
    while (at < size) {
        uint32_t point = 0;
        size_t length = yk_utf8_next(text + at, size - at, &point);
        size_t next = length == 0 ? 1 : width(point);

        if (next > most - *columns) {
            break;
        }
        *columns += next;
        at += length == 0 ? 1 : length;
    }
    return at;
}

size_t yk_columns(const char *text, size_t size)
{
    size_t columns;

    walk(text, size, SIZE_MAX, &columns);
    return columns;
}

size_t yk_columns_cut(const char *text, size_t size, size_t most)
{
    size_t columns;

    return walk(text, size, most, &columns);
}
