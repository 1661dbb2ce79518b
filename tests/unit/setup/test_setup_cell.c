#include "lib/suite.h"
#include "setup/cell.h"
#include "setup/sheet.h"

#define NOT_READ (-1)
#define FIELD_MAX 1024

static int integer_of(const char *cell)
{
    int value = 0;

    return yk_cell_read_integer(&value, cell) ? value : NOT_READ;
}

START_TEST(integers_are_read_as_spreadsheets_write_them)
{
    static const char *const sevens[] = {"7",        "0007",  "7.0",       "7,00",
                                         " 7\u00a0", "'0007", "=\"0007\"", "\uff17"};

    for (size_t i = 0; i < sizeof sevens / sizeof *sevens; i++) {
        ck_assert_int_eq(integer_of(sevens[i]), 7);
    }
    ck_assert_int_eq(integer_of("0"), 0);
    ck_assert_int_eq(integer_of("7E+00"), 7);
    ck_assert_int_eq(integer_of("1,20E+01"), 12);
    ck_assert_int_eq(integer_of("1.002E+03"), 1002);
    ck_assert_int_eq(integer_of("1,001"), 1001);
    ck_assert_int_eq(integer_of("1.001"), 1001);
    ck_assert_int_eq(integer_of("1\u202f000"), 1000);
}
END_TEST

START_TEST(ambiguous_and_other_numbers_are_not_guessed)
{
    static const char *const cells[] = {"1.000", "1,000", "7.5",        "0.007",    "-7",
                                        "7a",    "1e3",   "1.00E+03",   "1.25E+01", "7 8",
                                        "",      "0x10",  "99999999999"};

    for (size_t i = 0; i < sizeof cells / sizeof *cells; i++) {
        ck_assert_msg(integer_of(cells[i]) == NOT_READ, "%s was read", cells[i]);
    }
}
END_TEST

static const char *name_of(const char *cell)
{
    static char name[YK_NAME_BYTES_MAX + 1];

    return yk_cell_read_name(name, cell) == NULL ? name : NULL;
}

START_TEST(names_lose_only_what_cannot_be_seen)
{
    char room[YK_NAME_BYTES_MAX + 1];

    ck_assert_str_eq(name_of("\u200b\u00a0Bar\u00a01\t "), "Bar 1");
    ck_assert_str_eq(name_of("Bar\n1"), "Bar 1");
    ck_assert_str_eq(name_of("'Til dawn"), "'Til dawn");
    ck_assert_str_eq(name_of("=1+1"), "=1+1");
    ck_assert_str_eq(name_of(" "), "");
    ck_assert_ptr_null(name_of("#NAME?"));
    ck_assert_ptr_null(name_of("*"));
    ck_assert_ptr_null(name_of("a\x1b[2J"));
    ck_assert_ptr_null(
        name_of("12345678901234567890123456789012345678901234567890123456789012345"));
    ck_assert_ptr_nonnull(yk_cell_read_room(room, "Front\tbar"));
}
END_TEST

/* Returns the field as it is written. */
static const char *check_round_trip(const char *device_text)
{
    static char field[FIELD_MAX];
    char name[YK_NAME_BYTES_MAX + 1];
    FILE *out = fmemopen(field, sizeof field, "w");
    struct yk_sheet sheet;

    yk_cell_make_name(name, device_text);
    yk_cell_write(out, name);
    fputs(",end\n", out);
    fclose(out);
    ck_assert_ptr_null(strchr("=+-@\t\r\n", field[field[0] == '"']));
    ck_assert_ptr_null(strchr(field, '\x1b'));
    yk_sheet_parse(&sheet, field, ',');
    ck_assert_uint_eq(sheet.count, 1);
    ck_assert_str_eq(yk_sheet_cell(&sheet.rows[0], 1), "end");
    ck_assert_pstr_eq(name_of(yk_sheet_cell(&sheet.rows[0], 0)), name);
    yk_sheet_free(&sheet);
    return field;
}

START_TEST(formulas_are_written_as_text)
{
    ck_assert_str_eq(check_round_trip("=1+1"), "'=1+1,end\n");
    ck_assert_str_eq(check_round_trip("  @sum"), "'@sum,end\n");
    ck_assert_str_eq(check_round_trip("'-1"), "''-1,end\n");
    ck_assert_str_eq(check_round_trip("#N/A"), "'#N/A,end\n");
    ck_assert_str_eq(check_round_trip("\t=1"), "\"'\t=1\",end\n");
    ck_assert_str_eq(check_round_trip("55\", left"), "\"55\"\", left\",end\n");
    ck_assert_str_eq(check_round_trip("Bar 1"), "Bar 1,end\n");
}
END_TEST

START_TEST(any_device_text_comes_back_unchanged)
{
    static const char *const pieces[] = {"=",      "+",      "-",      "@",  "'",   "\"",
                                         ",",      ";",      " ",      "\t", "\n",  "\x1b",
                                         "\u00a0", "\u200b", "\uff1d", "a",  "\xff"};
    unsigned seed = 1;

    for (int round = 0; round < 500; round++) {
        char text[FIELD_MAX] = "";
        size_t used = 0;

        for (int left = rand_r(&seed) % (round % 10 == 0 ? 100 : 6); left > 0; left--) {
            used +=
                (size_t)snprintf(text + used, sizeof text - used, "%s",
                                 pieces[(size_t)rand_r(&seed) % (sizeof pieces / sizeof *pieces)]);
        }
        check_round_trip(text);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        integers_are_read_as_spreadsheets_write_them, ambiguous_and_other_numbers_are_not_guessed,
        names_lose_only_what_cannot_be_seen,          formulas_are_written_as_text,
        any_device_text_comes_back_unchanged,         NULL,
    };

    return suite_main("setup_cell", tests);
}
