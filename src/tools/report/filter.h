/* filter.h - keeps secrets out of the lines of a report (docs/operate/report.md). */
#pragma once

#define YK_FILTER_LINE_MAX 1000

/* Reads the secrets that this host stores. Call it once, before the first line. */
void yk_filter_open(void);
void yk_filter_close(void);
/* Writes a complete line, escaped, up to where a secret may start. Returns `out`. */
const char *yk_filter_line(char out[YK_FILTER_LINE_MAX], const char *line);
/* Prints the same, indented. Returns the number of bytes that it has printed. */
int yk_filter_print(const char *line);
