/* matrix.h - the site as a video router with numbered inputs and outputs, as one account sees it.
 * Input 0 is no source, source N is input N, and screen N is output N - 1. It only reads the core,
 * between its steps. Each cell knows when it changed, so a reader needs no queue of changes. */
#pragma once

#include "control/core/control.h"
#include "control/core/model/labels.h"

enum yk_column {
    YK_COLUMN_INPUT_LABELS,
    YK_COLUMN_OUTPUT_LABELS,
    YK_COLUMN_LOCKS,
    YK_COLUMN_ROUTES,
    YK_COLUMN_END
};

struct yk_cell {
    json_int_t value; /* 0: the place is spare, or is not locked */
    uint64_t changed; /* by the matrix's clock */
};

/* Starts zeroed, except for the first two members. */
struct yk_matrix {
    struct yk_control *control;
    const char *account;

    uint64_t revision; /* of the core, at the last update */
    uint64_t clock;
    unsigned inputs, outputs; /* up to the highest number in use */
    unsigned outputs_ever;
    json_int_t named[2]; /* checksums of what the two columns of labels were made from */
    char labels[2][YK_LABELS_MAX][YK_LABEL_SIZE];
    struct yk_cell cells[YK_COLUMN_END][YK_CONTROL_NUMBER_MAX + 1];
};

enum yk_matrix_access {
    YK_MATRIX_OPEN,
    YK_MATRIX_LOADING,
    YK_MATRIX_NO_DATABASE,
    YK_MATRIX_NO_ACCOUNT
};
/* Whether a surface without a sign-in may act for the account. */
enum yk_matrix_access yk_matrix_access(const struct yk_matrix *matrix);

/* The account's `addresses`; may be NULL. Each edit of the account replaces the list. */
json_t *yk_matrix_addresses(const struct yk_matrix *matrix);

/* Reads the core again, if that has changed. The access has to be open. */
void yk_matrix_update(struct yk_matrix *matrix);
/* Makes a cell count as changed. */
void yk_matrix_touch(struct yk_matrix *matrix, enum yk_column column, unsigned index);

/* What an output has confirmed; 0 also for a source without a number, or of other rooms. */
unsigned yk_matrix_input(const struct yk_matrix *matrix, unsigned output);
/* True when the output's lock is this caller's. */
bool yk_matrix_is_owner(const struct yk_matrix *matrix, unsigned output,
                        const struct yk_caller *caller);

/* The id of the screen or source with this number, in any room; NULL: there is none. */
const char *yk_matrix_id(const struct yk_matrix *matrix, enum yk_role role, unsigned long number);
/* The number of the account's screen with this id or name; 0: it has none. If the name is unknown
 * or ambiguous, `problem` is set to a new object with a "text". */
unsigned yk_matrix_number(const struct yk_matrix *matrix, const char *word, json_t **problem);
/* The name of a device; its id when that is not known. */
const char *yk_matrix_name(const struct yk_matrix *matrix, const char *id);
