/* sheet.h - splits CSV text into rows and cells, with libcsv. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct yk_sheet_row {
    size_t number; /* as a spreadsheet shows it: from 1, and counting empty rows */
    size_t count;
    char **cells; /* cleaned by yk_cell_clean */
};

struct yk_sheet {
    size_t count;
    struct yk_sheet_row *rows; /* without the empty ones */
    /* A cell whose opening quote is not closed, so that it has swallowed the rows below. */
    size_t open_quote_row; /* its number; 0: none */
    size_t open_quote_column;
};

/* `text` is as yk_sheet_text_decode returns it. The caller frees the sheet. */
void yk_sheet_parse(struct yk_sheet *sheet, const char *text, char delimiter);
void yk_sheet_free(struct yk_sheet *sheet);

/* Returns "" for a column beyond the end of the row. Columns count from 0. */
const char *yk_sheet_cell(const struct yk_sheet_row *row, size_t column);
