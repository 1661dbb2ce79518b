#include "setup/cell.h"

#include <csv.h>
#include <utf8proc.h>

#include "base/name.h"
#include "base/pattern.h"
#include "base/utf8.h"
#include "setup/memory.h"

#define DIGITS "0123456789"
#define INTEGER_DIGITS_MAX 9
#define GUARD '\'' /* makes a spreadsheet treat the cell as text */
#define REPLACEMENT 0xfffd
#define FIRST_TAG 0xe0000 /* tag characters end the flags of regions */

/* Returns the next character, and moves `at` behind it. */
static int32_t next_point(const char **at)
{
    uint32_t point;
    size_t size = yk_utf8_next(*at, strnlen(*at, 4), &point);

    *at += size > 0 ? size : 1;
    return size > 0 ? (int32_t)point : REPLACEMENT;
}

static bool is_control(int32_t point)
{
    return point != '\t' && utf8proc_category(point) == UTF8PROC_CATEGORY_CC;
}

static bool is_space(int32_t point)
{
    utf8proc_category_t category = utf8proc_category(point);

    return (point >= '\n' && point <= '\r') || category == UTF8PROC_CATEGORY_ZL ||
           category == UTF8PROC_CATEGORY_ZP || point == ' ' || point == 0xa0 || point == 0x202f;
}

static bool is_padding(int32_t point)
{
    utf8proc_category_t category = utf8proc_category(point);

    return point == '\t' || category == UTF8PROC_CATEGORY_ZS ||
           (category == UTF8PROC_CATEGORY_CF && point < FIRST_TAG);
}

enum cleaning { CLEAN_CELL, CLEAN_DEVICE_TEXT };

/* A device's text keeps a leading tab, and loses its control characters. */
static char *clean(const char *text, enum cleaning how)
{
    char *out = yk_array_new(strlen(text), 3);
    size_t used = 0, kept = 0;

    while (*text != '\0') {
        int32_t point = next_point(&text);

        point = is_space(point) ? ' ' : point;
        point = how == CLEAN_DEVICE_TEXT && is_control(point) ? REPLACEMENT : point;
        if (used > 0 || !is_padding(point) || (how == CLEAN_DEVICE_TEXT && point == '\t')) {
            used += (size_t)utf8proc_encode_char(point, (utf8proc_uint8_t *)out + used);
            kept = is_padding(point) ? kept : used;
        }
    }
    out[kept] = '\0';
    return out;
}

char *yk_cell_clean(const char *text)
{
    return clean(text, CLEAN_CELL);
}

/* ---- text that a spreadsheet would evaluate */

static bool is_formula_error(const char *text)
{
    static const char *const errors[] = {"#NAME?",  "#REF!", "#VALUE!", "#N/A",
                                         "#DIV/0!", "#NUM!", "#NULL!",  "#ERROR!"};

    for (size_t i = 0; i < sizeof errors / sizeof *errors; i++) {
        if (strcmp(text, errors[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Text that looks as if it had a guard needs one too, so that exactly one can be removed. */
static bool needs_guard(const char *text)
{
    static const int32_t starts[] = {'=', '+', '-', '@', '\t', 0xff1d, 0xff0b, 0xff0d, 0xff20};
    const char *rest = text + strspn(text, (const char[]){GUARD, '\0'});
    bool is_needed = is_formula_error(rest);
    int32_t first = *rest != '\0' ? next_point(&rest) : 0;

    for (size_t i = 0; i < sizeof starts / sizeof *starts; i++) {
        is_needed = is_needed || first == starts[i];
    }
    return is_needed;
}

void yk_cell_write(FILE *out, const char *text)
{
    char *safe = clean(text, CLEAN_DEVICE_TEXT);
    char *field = yk_array_new(strlen(safe) + 1, 1);

    field[0] = GUARD;
    strcpy(field + needs_guard(safe), safe);
    if (strpbrk(field, ",;\"\t") != NULL) {
        csv_fwrite(out, field, strlen(field));
    } else {
        fputs(field, out);
    }
    free(field);
    free(safe);
}

/* ---- names */

static const char *check_name(const char *name)
{
    size_t count = 0;

    for (const char *at = name; *at != '\0'; count++) {
        if (is_control(next_point(&at))) {
            return "contains a control character; remove it";
        }
    }
    if (count > YK_NAME_MAX) {
        return "is longer than 64 characters; shorten it";
    }
    return count > 0 && (yk_name_problem(name) != NULL || yk_pattern_is_all(name))
               ? "cannot be used as a name; choose one with a letter or digit"
               : NULL;
}

const char *yk_cell_read_name(char name[YK_NAME_BYTES_MAX + 1], const char *cell)
{
    char *cleaned = yk_cell_clean(cell);
    const char *text = cleaned + (cleaned[0] == GUARD && needs_guard(cleaned));
    const char *problem = is_formula_error(cleaned)
                              ? "is the error of a formula; enter the text with an apostrophe (') "
                                "in front"
                              : check_name(text);

    snprintf(name, YK_NAME_BYTES_MAX + 1, "%s", problem == NULL ? text : "");
    free(cleaned);
    return problem;
}

const char *yk_cell_read_room(char room[YK_NAME_BYTES_MAX + 1], const char *cell)
{
    const char *problem = yk_cell_read_name(room, cell);

    if (strchr(room, '\t') != NULL) {
        room[0] = '\0';
        return "contains a tab; remove it";
    }
    return problem;
}

void yk_cell_make_name(char name[YK_NAME_BYTES_MAX + 1], const char *text)
{
    char *whole = clean(text, CLEAN_DEVICE_TEXT), *cut;
    const char *end = whole;

    for (size_t count = 0; *end != '\0' && count < YK_NAME_MAX; count++) {
        next_point(&end);
    }
    whole[end - whole] = '\0';
    cut = clean(whole, CLEAN_DEVICE_TEXT);
    snprintf(name, YK_NAME_BYTES_MAX + 1, "%s", check_name(cut) == NULL ? cut : "");
    free(cut);
    free(whole);
}

/* ---- numbers */

/* Reads 1.002e+03. Fewer decimals than the exponent may mean that the number was rounded. */
static bool read_scientific(int *value, const char *text)
{
    const char *decimals = text + 1 + (text[1] == '.' || text[1] == ',');
    size_t count = strspn(decimals, DIGITS), exponent;
    const char *mark = decimals + count;

    if (strncmp(mark, "e+0", 3) != 0 || strspn(mark + 3, DIGITS) != 1 || mark[4] != '\0') {
        return false;
    }
    exponent = (size_t)(mark[3] - '0');
    if (exponent > count || exponent >= INTEGER_DIGITS_MAX ||
        strspn(decimals + exponent, "0") != count - exponent) {
        return false;
    }
    *value = text[0] - '0';
    for (size_t i = 0; i < exponent; i++) {
        *value = 10 * *value + (decimals[i] - '0');
    }
    return true;
}

/* `text` starts with a digit. */
static bool read_digits(int *value, const char *text)
{
    size_t digits = strspn(text, DIGITS);
    const char *rest = text + digits;
    bool has_mark = *rest == '.' || *rest == ',';

    if (digits > INTEGER_DIGITS_MAX) {
        return false;
    }
    if (digits == 1 && strchr(text, 'e') != NULL) {
        return read_scientific(value, text);
    }
    *value = (int)strtol(text, NULL, 10);
    if (digits == 1 && *value > 0 && (has_mark || *rest == ' ' || *rest == '\'') &&
        strspn(rest + 1, DIGITS) == 3 && rest[4] == '\0') { /* a thousands separator */
        *value = *value * 1000 + (int)strtol(rest + 1, NULL, 10);
        return !has_mark || *value % 1000 != 0;
    }
    return *rest == '\0' || (has_mark && rest[1 + strspn(rest + 1, "0")] == '\0');
}

bool yk_cell_read_integer(int *value, const char *cell)
{
    char *folded = yk_name_fold(cell), *text = folded + (folded[0] == GUARD);
    size_t size = strlen(text);
    bool is_valid;

    if (size > 3 && strncmp(text, "=\"", 2) == 0 && text[size - 1] == '"') {
        text[size - 1] = '\0'; /* ="0007" is how exports protect leading zeros */
        text += 2;
    }
    is_valid = strspn(text, DIGITS) > 0 && read_digits(value, text);
    free(folded);
    return is_valid;
}
