/* schedule_trace.h - control_trace.h for schedules: days of virtual time, and their log as text. */
#pragma once

#include "base/timestamp.h"
#include "base/zone_file.h"
#include "control/core/schedules/calendar.h"
#include "control_trace.h"

#define RIG_EPOCH_MS INT64_C(1800000000000) /* Friday, 2027-01-15T08:00Z */
#define SETTLED (8 * YK_SECOND)
#define DAILY "'days':['mon','tue','wed','thu','fri','sat','sun']"
/* "SCHEDULE@UTC" of each logged run since the last look, "SCHEDULE!" for one that did not happen. */
#define RAN(wanted) ck_assert_str_eq(trace_runs(), wanted)
#define SCHEDULE(name, member) trace_get("root GET /schedules/" name, member)
#define LAST(name, member) yk_text_of(SCHEDULE(name, "last"), member)
#define MENTIONS(text, part) trace_mentions(text, part)

static json_int_t trace_last_run;

static inline void trace_mentions(const char *text, const char *part)
{
    ck_assert_msg(text != NULL && strstr(text, part) != NULL, "\"%s\" is not in \"%s\"", part,
                  text != NULL ? text : "null");
}

/* Skips to a time without the traffic in between, as if the whole site had been suspended. */
static inline void trace_leap(const char *utc)
{
    int64_t unix_ms = 0;

    ck_assert(yk_timestamp_parse(utc, &unix_ms));
    ck_assert_uint_gt((yk_time)(unix_ms - RIG_EPOCH_MS) * YK_MS, bar.now + SETTLED);
    bar_pass(YK_SECOND);
    bar.now = (yk_time)(unix_ms - RIG_EPOCH_MS) * YK_MS - SETTLED;
    bar_pass(SETTLED - YK_MS);
}

/* The same, and a little beyond. */
static inline void trace_reach(const char *utc)
{
    trace_leap(utc);
    bar_pass(YK_SECOND);
}

static inline void trace_restart(void)
{
    bar_control(true);
    bar_pass(SETTLED);
}

static inline void trace_set_zone(const char *name)
{
    static struct yk_zone_file file;

    yk_zone_file_open(&file, name);
    bar.zone = &file.zone;
    bar_step((struct yk_control_input){.kind = YK_CONTROL_ZONE, .as.zone = bar.zone});
}

static inline const char *trace_runs(void)
{
    const json_t *log = json_object_get(bar.disk, "log");

    bar_pass(YK_SECOND);
    trace[0] = 0;
    for (size_t i = json_array_size(log); i > 0; i--) {
        const json_t *row = json_array_get(log, i - 1);
        int64_t minute = (int64_t)json_number_value(json_object_get(row, "time")) / 60;
        bool has_run = yk_text_is(yk_text_of(row, "what"), "salvo");

        if (yk_text_of(row, "schedule") != NULL && yk_integer_of(row, "request") > trace_last_run) {
            trace_last_run = yk_integer_of(row, "request");
            yk_append(trace, sizeof trace, " ", "%s%s%s", yk_text_of(row, "schedule"),
                      has_run ? "@" : "!",
                      has_run ? YK_LOCAL_TEXT(minute) + strlen("2027-01-15 ") : "");
        }
    }
    return trace;
}

/* The site of trace_open with the presets Open (sat) and Close (news) for the Bar's three TVs. */
static inline void trace_open_venue(void)
{
    trace_open();
    trace_last_run = 0;
    CALL("root PUT /salvos/Open {'lines':[{'screen':'room:Bar','source':'sat'}]}", "ok");
    CALL("root PUT /salvos/Close {'lines':[{'screen':'room:Bar','source':'news'}]}", "ok");
}

/* Daily at 10:00 and 01:00. */
static inline void trace_add_schedules(void)
{
    CALL("marc PUT /schedules/open {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
    CALL("marc PUT /schedules/close {'salvo':'Close','times':['01:00']," DAILY "}", "ok");
}
