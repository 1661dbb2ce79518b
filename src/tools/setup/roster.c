#include "setup/roster.h"

#include <stdarg.h>

#include "base/name.h"
#include "base/redact.h"
#include "base/stringify.h"
#include "config/site_file.h"
#include "setup/address.h"
#include "setup/cell.h"
#include "setup/memory.h"
#include "setup/sheet.h"

#define DELIMITERS ",;\t|"
#define SEPARATOR_LINE "sep=" /* Excel's way to name the delimiter */
#define HEADER_SEARCH_MAX 100 /* rows with content */
#define LETTERS 26
#define SHOWN_MAX 80

const char *const yk_field_names[YK_FIELD_END] = {
    "id", "name", "host", "role", "channel", "room", "number", "video_wall", "switching"};

/* ---- errors */

/* Writes a column, counted from 1, as spreadsheets label it: A to Z, then AA. */
static void append_letters(char *text, size_t capacity, size_t column)
{
    char letters[16] = "", *first = letters + sizeof letters - 1;

    for (; column > 0; column = (column - 1) / LETTERS) {
        *--first = (char)('A' + (column - 1) % LETTERS);
    }
    yk_append(text, capacity, "", "%s", first);
}

/* `column` counts from 1, and is 0 for one that the file lacks. `header` may be NULL. */
static struct yk_refusal *add_error(struct yk_setup_roster *roster, size_t line, size_t column,
                                    const char *header, const char *cause)
{
    size_t at = roster->error_count;
    char text[2 * YK_REFUSAL_MAX];

    for (; at > 0; at--) {
        const struct yk_roster_error *before = &roster->errors[at - 1];

        if (before->line == line && before->column == column && column != 0) {
            return &roster->later;
        }
        if (before->line < line || (before->line == line && before->column <= column)) {
            break;
        }
    }
    snprintf(text, sizeof text, "row %zu%s", line, column > 0 ? ", column " : "");
    append_letters(text, sizeof text, column);
    if (header != NULL && column > 0) {
        yk_append(text, sizeof text, " ", "(%s)", header);
    }
    yk_append(text, sizeof text, ": ", "%s", cause);
    roster->errors = yk_array_grow(roster->errors, roster->error_count, sizeof *roster->errors);
    memmove(roster->errors + at + 1, roster->errors + at,
            (roster->error_count++ - at) * sizeof *roster->errors);
    roster->errors[at] = (struct yk_roster_error){line, column, yk_checked(strdup(text))};
    if (at > 0) {
        return &roster->later;
    }
    yk_refuse(&roster->first, YK_EXIT_CONFIG, "%s", cause);
    roster->first.reason = YK_REFUSED_INVALID;
    roster->first.option = header;
    roster->first.row = line;
    return &roster->first;
}

struct yk_refusal *yk_roster_refuse(struct yk_setup_roster *roster, const struct yk_roster_row *row,
                                    enum yk_field field, const char *format, ...)
{
    struct yk_refusal why, *added;
    va_list arguments;

    va_start(arguments, format);
    yk_vrefuse(&why, YK_EXIT_CONFIG, format, arguments);
    va_end(arguments);
    added = add_error(roster, row->line, roster->columns[field], yk_field_names[field], why.text);
    added->cause_size = why.cause_size;
    added->remedy = why.remedy;
    return added;
}

/* ---- the header */

/* True when the cell, in any case, is in a comma-separated list of lower-case words. */
static bool is_one_of(const char *cell, const char *words)
{
    char *key = yk_name_fold(cell);
    bool is_found = false;

    for (size_t size; !is_found && *words != '\0'; words += size + (words[size] == ',')) {
        size = strcspn(words, ",");
        is_found = size == strlen(key) && strncmp(words, key, size) == 0;
    }
    free(key);
    return is_found;
}

/* Returns the first column after `after` with one of these headers, counted from 1; 0: none. */
static size_t find_column(const struct yk_sheet_row *row, const char *headers, size_t after)
{
    for (size_t i = after; i < row->count; i++) {
        if (is_one_of(row->cells[i], headers)) {
            return i + 1;
        }
    }
    return 0;
}

/* Other headers count only if the usual one is absent: "Address" may be an extra column. */
static const char *headers_of(const struct yk_sheet_row *row, enum yk_field field)
{
    if (field == YK_FIELD_WALL) {
        return "video_wall,video wall,video-wall,videowall";
    }
    if (field == YK_FIELD_SWITCHING) {
        return "switching,switching mode,switching-mode,switching_mode";
    }
    return field == YK_FIELD_HOST && find_column(row, yk_field_names[field], 0) == 0
               ? "ip,ip address,ip-address,ip_address,address"
               : yk_field_names[field];
}

static bool has_field(const struct yk_sheet_row *row, enum yk_field field)
{
    return find_column(row, headers_of(row, field), 0) != 0;
}

static bool is_header(const struct yk_sheet_row *row)
{
    return has_field(row, YK_FIELD_ID) && has_field(row, YK_FIELD_HOST);
}

/* Parses the text with the delimiter that yields a header, and returns that row; NULL: none does. */
static const struct yk_sheet_row *find_header(struct yk_sheet *sheet, const char *text)
{
    char delimiters[] = "," DELIMITERS;

    if (strncasecmp(text, SEPARATOR_LINE, strlen(SEPARATOR_LINE)) == 0) {
        delimiters[0] = text[strlen(SEPARATOR_LINE)];
    }
    for (const char *at = delimiters + (delimiters[0] == ','); *at != '\0'; at++) {
        yk_sheet_parse(sheet, text, *at);
        for (size_t i = 0; i < sheet->count && i < HEADER_SEARCH_MAX; i++) {
            if (is_header(&sheet->rows[i])) {
                return &sheet->rows[i];
            }
        }
        yk_sheet_free(sheet);
    }
    return NULL;
}

static bool is_field_column(const struct yk_setup_roster *roster, size_t column)
{
    for (enum yk_field field = 0; field < YK_FIELD_END; field++) {
        if (roster->columns[field] == column) {
            return true;
        }
    }
    return false;
}

static void read_header(struct yk_setup_roster *roster, const struct yk_sheet_row *header)
{
    for (enum yk_field field = 0; field < YK_FIELD_END; field++) {
        const char *headers = headers_of(header, field);
        size_t other = roster->columns[field] = find_column(header, headers, 0);

        while (other != 0 && (other = find_column(header, headers, other)) != 0) {
            add_error(roster, header->number, other, yk_field_names[field],
                      "this column appears twice; rename or remove one");
        }
    }
    roster->mac_column = find_column(header, "mac", 0);
    for (size_t i = 0; i < header->count; i++) {
        if (header->cells[i][0] != '\0' && !is_field_column(roster, i + 1) &&
            !is_one_of(header->cells[i], YK_ROSTER_EXTRA_COLUMNS)) {
            yk_append(roster->ignored, sizeof roster->ignored, ", ", "\"%s\"", header->cells[i]);
        }
    }
}

/* ---- cells; each function returns NULL, or what is wrong with the cell */

static const char *read_id(struct yk_roster_row *row, const char *cell)
{
    if (yk_site_file_reserves(cell)) {
        return "is reserved; choose another ID";
    }
    return yk_id_parse(&row->id, yk_slice_of(cell))
               ? NULL
               : "is not a node ID; use 1 to 64 ASCII letters, digits, \".\", \"_\" or \"-\", such "
                 "as bar-1";
}

static const char *read_role(struct yk_roster_row *row, const char *cell)
{
    if (is_one_of(cell, "screen,receiver,rx,decoder,consumer")) {
        row->role = YK_ROLE_CONSUMER;
    } else if (is_one_of(cell, "source,transmitter,tx,encoder,producer")) {
        row->role = YK_ROLE_PRODUCER;
    }
    return row->role != YK_ROLE_NONE ? NULL
                                     : "is not a role; use screen or source, or leave it empty";
}

static const char *read_wall(struct yk_roster_row *row, const char *cell)
{
    row->has_walls = is_one_of(cell, "yes,y,true,on,x,1");
    row->has_wall_cell = row->has_walls || is_one_of(cell, "no,n,false,off,0");
    return row->has_wall_cell ? NULL
                              : "is neither yes nor no; use yes to let yoke set this receiver's "
                                "wall layout, or leave it empty";
}

static const char *read_mode(struct yk_roster_row *row, const char *cell)
{
    char *name = yk_name_fold(cell);

    row->mode = yk_jap_mode_of(name);
    free(name);
    return row->mode != YK_JAP_MODE_AUTO ? NULL
                                         : "is not a mode; use " YK_JAP_MODE_NAMES
                                           ", or leave it empty";
}

static bool read_between(int *value, const char *cell, int min, int max)
{
    int number;

    if (!yk_cell_read_integer(&number, cell) || number < min || number > max) {
        return false;
    }
    *value = number;
    return true;
}

static const char *read_cell(struct yk_roster_row *row, enum yk_field field, const char *cell)
{
    switch (field) {
    case YK_FIELD_ID:
        return read_id(row, cell);
    case YK_FIELD_NAME:
        return yk_cell_read_name(row->name, cell);
    case YK_FIELD_HOST:
        return yk_address_parse(&row->address, cell);
    case YK_FIELD_ROLE:
        return read_role(row, cell);
    case YK_FIELD_CHANNEL:
        return read_between(&row->channel, cell, 0, YK_JAP_CHANNEL_MAX)
                   ? NULL
                   : "is not a channel; use 0 to " YK_STRINGIFY(
                         YK_JAP_CHANNEL_MAX) ", without separators";
    case YK_FIELD_ROOM:
        return yk_cell_read_room(row->room, cell);
    case YK_FIELD_NUMBER:
        return read_between(&row->number, cell, 1, YK_ROSTER_NUMBER_MAX)
                   ? NULL
                   : "is not a valid number; use 1 to 9999, without separators";
    case YK_FIELD_WALL:
        return read_wall(row, cell);
    case YK_FIELD_SWITCHING:
        return read_mode(row, cell);
    case YK_FIELD_END:
        break;
    }
    return NULL;
}

/* ---- rows */

static const char *cell_of(const struct yk_setup_roster *roster, const struct yk_sheet_row *cells,
                           enum yk_field field)
{
    return roster->columns[field] != 0 ? yk_sheet_cell(cells, roster->columns[field] - 1) : "";
}

static void read_row(struct yk_setup_roster *roster, const struct yk_sheet_row *cells)
{
    struct yk_roster_row *row;

    roster->rows = yk_array_grow(roster->rows, roster->count, sizeof *roster->rows);
    row = &roster->rows[roster->count++];
    row->line = cells->number;
    snprintf(row->place, sizeof row->place, "in row %zu", row->line);
    row->channel = YK_NO_CHANNEL;
    if (roster->mac_column != 0) {
        row->mac = yk_mac_parse(yk_slice_of(yk_sheet_cell(cells, roster->mac_column - 1)));
    }
    for (enum yk_field field = 0; field < YK_FIELD_END; field++) {
        const char *cell = cell_of(roster, cells, field);
        const char *problem = cell[0] != '\0' ? read_cell(row, field, cell) : NULL;

        if (problem != NULL) {
            yk_mark_plain(yk_roster_refuse(roster, row, field, "\"%.*s\" %s", SHOWN_MAX,
                                           YK_REDACTED(cell), problem));
        } else if (cell[0] == '\0' && (field == YK_FIELD_ID || field == YK_FIELD_HOST)) {
            yk_roster_refuse(roster, row, field, "is empty; enter %s, or remove the row",
                             field == YK_FIELD_ID ? "an ID such as bar-1" : "the device's address");
        }
    }
}

/* True for a row with nothing to import: a comment, the header again, or extra columns only. */
static bool is_skipped(const struct yk_setup_roster *roster, const struct yk_sheet_row *cells)
{
    bool is_empty = true, repeats_header = true;

    for (enum yk_field field = 0; field < YK_FIELD_END; field++) {
        const char *cell = cell_of(roster, cells, field);

        is_empty = is_empty && cell[0] == '\0';
        repeats_header = repeats_header &&
                         (roster->columns[field] == 0 || is_one_of(cell, headers_of(cells, field)));
    }
    return is_empty || repeats_header ||
           (cells->cells[0][0] == '#' && strchr(cells->cells[0], ' ') != NULL &&
            strpbrk(cell_of(roster, cells, YK_FIELD_HOST), "0123456789") == NULL);
}

/* A delimiter in an unquoted cell shifts the cells after it into the wrong columns. */
static void check_width(struct yk_setup_roster *roster, const struct yk_sheet_row *cells,
                        size_t width)
{
    for (size_t i = width; i < cells->count; i++) {
        if (cells->cells[i][0] != '\0') {
            add_error(roster, cells->number, i + 1, NULL,
                      "this cell has no header; add one, or put quotes around cells that contain "
                      "the separator");
            return;
        }
    }
}

static bool read_rows(struct yk_setup_roster *roster, const struct yk_sheet *sheet,
                      const struct yk_sheet_row *header, const char *file, struct yk_refusal *why)
{
    read_header(roster, header);
    if (sheet->open_quote_row != 0) {
        add_error(roster, sheet->open_quote_row, sheet->open_quote_column + 1, NULL,
                  "the opening quote is not closed in this row; close or remove it");
    }
    for (const struct yk_sheet_row *cells = header + 1; cells < sheet->rows + sheet->count;
         cells++) {
        if (cells->number == sheet->open_quote_row || is_skipped(roster, cells)) {
            continue;
        }
        if (roster->count == YK_ROSTER_ROWS_MAX) {
            return yk_refuse(why, YK_EXIT_CONFIG, "%s: has more than %d rows; split the file", file,
                             YK_ROSTER_ROWS_MAX);
        }
        check_width(roster, cells, header->count);
        read_row(roster, cells);
    }
    return roster->count + roster->error_count > 0 ||
           yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: has no rows below the header; add one for each appliance", file);
}

static bool refuse_no_header(const char *text, const char *file, struct yk_refusal *why)
{
    struct yk_sheet sheet;
    size_t open_quote_row;

    yk_sheet_parse(&sheet, text, ',');
    open_quote_row = sheet.open_quote_row;
    yk_sheet_free(&sheet);
    if (open_quote_row != 0) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "%s: row %zu: a quote makes the rows below part of one cell, and no header "
            "with id and host was found; remove the quote",
            file, open_quote_row);
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "%s: has no header row with the columns id and host; add one, or start from "
                     "the output of \"yoke scan\"",
                     file);
}

bool yk_roster_parse(struct yk_setup_roster *roster, const char *text, const char *file,
                     struct yk_refusal *why)
{
    struct yk_sheet sheet;
    const struct yk_sheet_row *header = find_header(&sheet, text);
    bool is_usable;

    *roster = (struct yk_setup_roster){0};
    if (header == NULL) {
        return refuse_no_header(text, file, why);
    }
    is_usable = read_rows(roster, &sheet, header, file, why);
    yk_sheet_free(&sheet);
    return is_usable;
}

void yk_roster_free(struct yk_setup_roster *roster)
{
    for (size_t i = 0; i < roster->error_count; i++) {
        free(roster->errors[i].text);
    }
    free(roster->errors);
    free(roster->rows);
    *roster = (struct yk_setup_roster){0};
}
