#include "setup/sheet.h"

#include <csv.h>

#include "setup/address.h"
#include "setup/cell.h"
#include "setup/memory.h"

struct parsing {
    struct yk_sheet *sheet;
    struct yk_sheet_row row;
    bool has_content;
    bool is_well_formed;
    char delimiter;
};

static void free_row(struct yk_sheet_row *row)
{
    for (size_t i = 0; i < row->count; i++) {
        free(row->cells[i]);
    }
    free(row->cells);
}

/* Two stray quotes, as in "55 inch and 65", make valid CSV. The cell between them then has a
 * delimiter, and the address of one of the rows as a field of its own. */
static bool contains_row(const char *text, char delimiter)
{
    const char separators[] = {delimiter, '\r', '\n', '\0'};
    char *copy = yk_checked(strdup(text)), *rest = copy;
    bool has_address = false;

    while (rest != NULL && !has_address) {
        char *field = yk_cell_clean(strsep(&rest, separators));
        struct yk_endpoint address;

        has_address = yk_address_parse(&address, field) == NULL;
        free(field);
    }
    free(copy);
    return has_address && strchr(text, delimiter) != NULL;
}

static void on_cell(void *text, size_t size, void *context)
{
    struct parsing *parsing = context;
    struct yk_sheet_row *row = &parsing->row;
    char *cell = yk_cell_clean(size > 0 ? text : "");

    /* Spreadsheets write valid CSV. In other files, a stray quote as in 55" TV is harmless unless
     * it makes a cell span lines. */
    if (parsing->sheet->open_quote_row == 0 && size > 0 && memchr(text, '\n', size) != NULL &&
        (!parsing->is_well_formed || contains_row(text, parsing->delimiter))) {
        parsing->sheet->open_quote_row = row->number;
        parsing->sheet->open_quote_column = row->count;
    }
    parsing->has_content = parsing->has_content || cell[0] != '\0';
    row->cells = yk_array_grow(row->cells, row->count, sizeof *row->cells);
    row->cells[row->count++] = cell;
}

static void on_row(int terminator, void *context)
{
    struct parsing *parsing = context;
    struct yk_sheet *sheet = parsing->sheet;

    (void)terminator;
    if (parsing->has_content) {
        sheet->rows = yk_array_grow(sheet->rows, sheet->count, sizeof *sheet->rows);
        sheet->rows[sheet->count++] = parsing->row;
    } else {
        free_row(&parsing->row);
    }
    parsing->row = (struct yk_sheet_row){.number = parsing->row.number + 1};
    parsing->has_content = false;
}

/* Returns false if the text violates `options`. `parsing` is NULL to check only that. */
static bool run_parser(const char *text, char delimiter, unsigned char options,
                       struct parsing *parsing)
{
    void (*cell_handler)(void *, size_t, void *) = parsing != NULL ? on_cell : NULL;
    void (*row_handler)(int, void *) = parsing != NULL ? on_row : NULL;
    size_t size = strlen(text);
    struct csv_parser parser;
    bool is_valid;

    csv_init(&parser, options);
    csv_set_delim(&parser, (unsigned char)delimiter);
    csv_set_blk_size(&parser, size + 2); /* any cell fits, so the buffer never grows */
    is_valid = csv_parse(&parser, text, size, cell_handler, row_handler, parsing) == size &&
               csv_fini(&parser, cell_handler, row_handler, parsing) == 0;
    if (csv_error(&parser) == CSV_ENOMEM) {
        abort();
    }
    csv_free(&parser);
    return is_valid;
}

void yk_sheet_parse(struct yk_sheet *sheet, const char *text, char delimiter)
{
    struct parsing parsing = {.sheet = sheet,
                              .row.number = 1,
                              .delimiter = delimiter,
                              .is_well_formed =
                                  run_parser(text, delimiter, CSV_STRICT | CSV_STRICT_FINI, NULL)};

    *sheet = (struct yk_sheet){0};
    run_parser(text, delimiter, CSV_REPALL_NL | CSV_APPEND_NULL, &parsing);
}

void yk_sheet_free(struct yk_sheet *sheet)
{
    for (size_t i = 0; i < sheet->count; i++) {
        free_row(&sheet->rows[i]);
    }
    free(sheet->rows);
    *sheet = (struct yk_sheet){0};
}

const char *yk_sheet_cell(const struct yk_sheet_row *row, size_t column)
{
    return column < row->count ? row->cells[column] : "";
}
