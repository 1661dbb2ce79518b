/* labels.h - names as Videohub clients can use them (docs/api/panel-protocols.md#labels). */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#define YK_LABEL_SIZE 48  /* bytes, with the terminator; some clients cut longer ones */
#define YK_LABELS_MAX 288 /* inputs or outputs of the largest Videohub; clients refuse more */

struct yk_labelled {
    const char *id, *name; /* NULL: the place is spare */
};

/* Writes as much of `name` as fits, on one line, and without a colon at its end, which would make
 * it a header. Writes `otherwise` when nothing is left; `name` may be NULL. Returns `out`. */
const char *yk_label_clean(char *out, size_t capacity, const char *name, const char *otherwise);
/* Writes a label for each input, or each output; no two are equal. */
void yk_labels_make(char labels[YK_LABELS_MAX][YK_LABEL_SIZE],
                    const struct yk_labelled places[YK_LABELS_MAX], bool are_inputs);
