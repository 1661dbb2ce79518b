/* files.h - reads files for a report. What is missing or unreadable counts as empty. */
#pragma once

#include "config/site_file.h"

/* Returns the start of a regular file, valid until the next call. It follows any link, so never
 * show what it returns from another user's directory. */
char *yk_report_read(const char *path);
/* Visits the matches of a pattern with wildcards and braces, and returns their number. */
size_t yk_report_each_file(const char *pattern, void (*visit)(const char *path));
/* Returns a JSON file with absolute paths, which the caller releases; NULL: it is not valid, or
 * root would have to follow another user's link. */
json_t *yk_report_load(const char *path);
/* Visits the members of such a file, with names such as "driver.type". False if it is not valid. */
bool yk_report_each_member(const char *path, void (*visit)(const char *name, const json_t *value));
