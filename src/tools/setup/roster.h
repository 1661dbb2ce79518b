/* roster.h - the appliances that a spreadsheet lists, and the errors that were found in it. */
#pragma once

#include "drivers/probe.h"
#include "media/jap.h"

#define YK_ROSTER_ROWS_MAX 1000
#define YK_ROSTER_NUMBER_MAX 9999

enum yk_field {
    YK_FIELD_ID,
    YK_FIELD_NAME,
    YK_FIELD_HOST,
    YK_FIELD_ROLE,
    YK_FIELD_CHANNEL,
    YK_FIELD_ROOM,
    YK_FIELD_NUMBER,
    YK_FIELD_WALL,
    YK_FIELD_SWITCHING,
    YK_FIELD_END
};
#define YK_SCAN_FIELDS YK_FIELD_WALL /* `yoke scan` writes the fields before this one */
extern const char *const yk_field_names[YK_FIELD_END];
/* Columns that `yoke scan` adds for people; the import reads only "mac". */
#define YK_ROSTER_EXTRA_COLUMNS "model,firmware,mac,problem"

/* A cell that is empty or invalid leaves its member zeroed, and the channel YK_NO_CHANNEL. */
struct yk_roster_row {
    size_t line;    /* the row's number in the spreadsheet */
    char place[32]; /* how the errors of other rows name it: "in row 3" */
    struct yk_id id;
    char name[YK_NAME_BYTES_MAX + 1], room[YK_NAME_BYTES_MAX + 1];
    struct yk_endpoint address;
    struct yk_mac mac;
    enum yk_role role;
    enum yk_jap_mode mode;
    int channel, number;
    bool has_wall_cell, has_walls;
};

struct yk_roster_error {
    size_t line, column;
    char *text; /* starts with row and column */
};

struct yk_setup_roster {
    size_t columns[YK_FIELD_END];     /* counted from 1; 0: the file lacks it */
    size_t mac_column;                /* likewise; it is not a field, because it has no errors */
    char ignored[YK_REFUSAL_MAX / 2]; /* headers of unknown columns, as a list */
    size_t count, error_count;
    struct yk_roster_row *rows;
    struct yk_roster_error *errors; /* ordered by row and column, at most one per cell */
    struct yk_refusal first,
        later; /* the first error, without row and column in its text; any other */
};

/* Reads text as yk_sheet_text_decode returns it. Errors in cells are collected in `roster`. False
 * and `why` if the file as a whole is unusable. The caller frees the roster in either case. */
bool yk_roster_parse(struct yk_setup_roster *roster, const char *text, const char *file,
                     struct yk_refusal *why);
void yk_roster_free(struct yk_setup_roster *roster);

/* Records an error in a cell, unless that has one already. Returns it for yk_mark_plain. */
__attribute__((format(printf, 4, 5))) struct yk_refusal *
yk_roster_refuse(struct yk_setup_roster *roster, const struct yk_roster_row *row,
                 enum yk_field field, const char *format, ...);
