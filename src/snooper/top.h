/* top.h - makes the lines of the live screen (--top) for a given size, independent of any
 * terminal. No I/O and no clock. */
#pragma once

#include "monitor/rates.h"
#include "snooper/severity.h"
#include "snooper/snoop.h"

#define YK_TOP_ROWS_MAX 200
#define YK_TOP_COLUMNS_MAX 400
/* A column has at most 4 bytes of text; combining marks beyond that are cut. */
#define YK_TOP_LINE_BYTES (4 * YK_TOP_COLUMNS_MAX + 1)
#define YK_TOP_EVENTS_MAX 32
#define YK_TOP_OPERATIONS 3 /* the most unanswered operations that are shown; all are counted */

struct yk_top_event {
    struct yk_timestamp at;
    enum yk_severity severity;
    char words[YK_TOP_LINE_BYTES]; /* the node and what happened; escaped, and cut to fit */
};

/* What the screen needs besides the observer. */
struct yk_top {
    struct yk_rates rates;
    struct yk_top_event events[YK_TOP_EVENTS_MAX]; /* a ring */
    size_t event_count;                            /* all events so far */
    char notice[256];                              /* the last line on standard error; "": none */
};

/* Adds a line of the history to the last events. */
void yk_top_add_event(struct yk_top *top, const struct yk_site *site, struct yk_timestamp at,
                      const struct yk_history_entry *entry);

struct yk_top_line {
    enum yk_severity severity;
    bool bar;                     /* a heading */
    char text[YK_TOP_LINE_BYTES]; /* escaped; fits the columns asked for */
};

struct yk_top_page {
    struct yk_top_line lines[YK_TOP_ROWS_MAX];
    size_t count; /* the rows that were asked for */
    /* Lines about nodes: first shown, number shown, all. */
    size_t nodes_first, nodes_shown, nodes_all;
};

struct yk_top_view {
    const struct yk_snoop *snoop;
    struct yk_timestamp at;
    size_t rows, columns; /* larger values are limited to the maximums above */
    size_t scroll;        /* lines about nodes to skip; limited so that the last ones are shown */
    bool keys;            /* there is a keyboard: show the keys */
};

/* Fills `page`. Returns false when there is no memory. */
bool yk_top_layout(struct yk_top_page *page, const struct yk_top *top,
                   const struct yk_top_view *view);
