/* The site as panels see it. */
#include "control/core/matrix.h"
#include "unit/control_trace.h"

static char labels[YK_LABELS_MAX][YK_LABEL_SIZE];
static struct yk_matrix matrix;

#define TEN "0123456789"
#define FORTY TEN TEN TEN TEN

START_TEST(a_label_is_one_short_line_and_no_header)
{
    static const char *const cases[][2] = {
        {" a\r\n\tb\xc2\x85 c\u2028d\x7f", "a b c d"},
        {"VIDEO OUTPUT ROUTING: :\n", "VIDEO OUTPUT ROUTING"},
        {"Bar: left", "Bar: left"},
        {":\n", "id"},
        {FORTY "12345ü!", FORTY "12345ü"},
        {FORTY "123456ü", FORTY "123456"},
        {FORTY "ABCDEF:x", FORTY "ABCDEF"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_str_eq(yk_label_clean(labels[0], YK_LABEL_SIZE, cases[i][0], "id"), cases[i][1]);
    }
}
END_TEST

START_TEST(no_choice_of_names_makes_two_labels_equal)
{
    static const char *const cases[][3] = {
        {NULL, NULL, "No source"},
        {"a", "TV", "TV #1"},
        {"b", "TV:", "TV (b)"},
        {"c", "TV (a)", "TV (a) (c)"},
        {"d", "TV #1", "TV #1 (d)"},
        {"e", "No source", "No source (e)"},
        {NULL, NULL, "Input 7"},
        {"f", "Input 7", "Input 7 (f)"},
        {"g", FORTY TEN "g", FORTY "012 (g)"},
        {FORTY TEN, FORTY TEN "h", FORTY "0123 #9"},
    };
    struct yk_labelled places[YK_LABELS_MAX] = {{0}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        places[i] = (struct yk_labelled){cases[i][0], cases[i][1]};
    }
    yk_labels_make(labels, places, true);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_str_eq(labels[i], cases[i][2]);
    }
}
END_TEST

/* The screens are patio, tv-1, tv-2, tv-10; the sources news, pc, sat. */
static const char *routes(void)
{
    matrix.control = bar.control;
    matrix.account = "anna";
    yk_matrix_update(&matrix);
    trace[0] = 0;
    for (unsigned output = 0; output < matrix.outputs; output++) {
        yk_append(trace, sizeof trace, " ", "%u", yk_matrix_input(&matrix, output));
    }
    return trace;
}

START_TEST(it_has_what_is_numbered_confirmed_and_in_the_accounts_rooms)
{
    trace_open();
    CALL(SWITCH("marc", "patio','tv-1", "sat"), "patio>sat saved, tv-1>sat saved");
    ck_assert_str_eq(routes(), "");
    bar_pass(11 * YK_SECOND);
    ck_assert_str_eq(routes(), "0 3 0 0");
    bar_node("tv-1")->is_deaf = true;
    CALL(SWITCH("marc", "tv-1", "pc"), "tv-1>pc unanswered");
    ck_assert_str_eq(routes(), "0 3 0 0");
    CALL("root PUT /sources/sat {'number':1}", "ok");
    CALL("root PUT /screens/tv-1 {'number':4}", "ok");
    ck_assert_str_eq(routes(), "0 0 0 1");
    CALL("root PUT /rooms/Yard {'sources':['sat']}", "ok");
    ck_assert_str_eq(routes(), "0 0 0 0");
    ck_assert_str_eq(matrix.labels[YK_COLUMN_INPUT_LABELS][1], "Input 2");
    CALL("marc PUT /locks {'screens':['tv-1'],'minutes':1}", "ok");
    routes();
    ck_assert_int_ne(matrix.cells[YK_COLUMN_LOCKS][3].value, 0);
    bar_pass(61 * YK_SECOND);
    routes();
    ck_assert_int_eq(matrix.cells[YK_COLUMN_LOCKS][3].value, 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_label_is_one_short_line_and_no_header,
        no_choice_of_names_makes_two_labels_equal,
        it_has_what_is_numbered_confirmed_and_in_the_accounts_rooms,
        NULL,
    };

    return suite_main("control matrix", tests);
}
