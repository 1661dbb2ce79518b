/* timestamp.h - parses RFC 3339 times. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Parses a time with "Z" or an offset, such as "2026-12-24T18:00:00.5+01:00", into Unix
 * milliseconds. Also accepts lower case, a space for "T", omitted seconds, and the offsets "+0100"
 * and "+01". A space may stand for the "+", as it does in a URL that was not encoded. */
bool yk_timestamp_parse(const char *text, int64_t *unix_ms);

/* The first day of a month, counted from 1970-01-01. `month` is 0 for January of the year 0. Unlike
 * timegm and gmtime_r, this takes no lock, so a forked child can use it. */
int64_t yk_month_start(int64_t month);
/* False for a day that the month does not have. `month` starts at 1. */
bool yk_date_exists(int year, int month, int day);
