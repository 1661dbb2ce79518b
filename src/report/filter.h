/* filter.h - keeps secrets out of the lines of a report (docs/operate/report.md). */
#pragma once

/* Reads the secrets that this host stores. Call it once, before yk_filter_print. */
void yk_filter_open(void);
void yk_filter_close(void);
/* Prints a complete line, indented and escaped, up to where a secret may start. Returns the number
 * of bytes that it has printed. */
int yk_filter_print(const char *line);
