/* dates.h - weekdays, dates and times of day as text. A day counts from 1970-01-01. */
#pragma once

#include "base/zone.h"

#define YK_DAY_MINUTES INT64_C(1440)
#define YK_LOCAL_NEVER INT64_MAX
#define YK_LOCAL_TEXT_SIZE 40
#define YK_DATE_LENGTH (sizeof "2026-12-31" - 1)

/* "mon" for 0, up to "sun". */
const char *yk_weekday_name(int weekday);
/* Each returns -1 for an invalid text. A weekday is "mon" or "Monday", in any case; a time is
 * "07:30" or "7:30"; a date is "2026-12-31". */
int yk_weekday_parse(const char *text);
int yk_time_of_day_parse(const char *text);
int64_t yk_date_parse(const char *text);
/* Reads "H:MM" or "HH:MM" with any hour, or returns -1. */
int yk_minutes_parse(const char *text);

/* Writes "2026-12-31 07:30" and returns `out`. */
const char *yk_local_text(char out[YK_LOCAL_TEXT_SIZE], yk_local_time local);
#define YK_LOCAL_TEXT(local) yk_local_text((char[YK_LOCAL_TEXT_SIZE]){0}, local)
/* Writes "2026-12-31" and returns `out`. */
const char *yk_date_text(char out[YK_LOCAL_TEXT_SIZE], int64_t day);
#define YK_DATE_TEXT(day) yk_date_text((char[YK_LOCAL_TEXT_SIZE]){0}, day)
/* 0 for a Monday. */
int yk_weekday_of(int64_t day);
