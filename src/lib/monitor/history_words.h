/* history_words.h - describes the entries of a history with the labels and codes of `yoke list`. */
#pragma once

#include "diagnosis/trouble.h"
#include "monitor/history_node.h"

#define YK_HISTORY_TEXT_MAX (YK_TROUBLE_MAX + 4 * YK_LABEL_MAX)

/* The name for programs, such as "switched". */
const char *yk_history_kind_name(enum yk_history_kind kind);
/* Likewise, such as "suspend"; "" for 0. */
const char *yk_gap_cause_name(enum yk_gap_cause cause);
/* Writes the node's ID and name, not escaped, and returns `out`. */
const char *yk_history_label(char out[YK_LABEL_MAX], const struct yk_site *site,
                             const struct yk_history_entry *entry);
/* Writes the detail and code of a warning that has begun, not escaped, and returns `out`. */
const char *yk_history_warning(char out[YK_HISTORY_TEXT_MAX], const struct yk_history_entry *entry);
/* Writes what happened to the node, not escaped, and returns `out`. */
const char *yk_history_text(char out[YK_HISTORY_TEXT_MAX], const struct yk_site *site,
                            const struct yk_history_entry *entry);
