/* timetable.h - random presets and schedules, and when each run is meant to reach each screen. */
#pragma once

#include "venue.h"

#define SCHEDULES 4
#define RUNS_MAX 128
#define BUSY_MINUTES 15
#define DUE_FORMAT "2027-01-15 08:%02d" /* the rig's clock starts at 08:00 */

/* Its preset has the same name. */
struct schedule {
    const char *name;
    const struct account *owner;
    enum { BY_ID, BY_ROOM, BY_PATTERN } naming;
    unsigned places; /* its screens, and the tuners for which it has a channel */
    int values[BAR_NODES][ASPECTS];
};

struct run {
    const struct schedule *schedule;
    int minute;
    bool has_come;
    unsigned deferred; /* the screens for which anybody has asked to delay or skip it */
    struct turn {
        yk_time at;          /* later than the minute if it is delayed */
        yk_time deferred_at; /* YK_TIME_NEVER: neither delayed nor skipped */
        bool is_skipped, has_come;
        bool is_lost; /* a new device does not inherit a delay or skip, and may run on time */
        yk_time holds_until; /* a screen that is not in the run has delayed its channel; 0: no */
        const struct order *order; /* the newest for the screen's source */
        bool has_met_lock;         /* for certain, because that was there first */
        bool waits;                /* it may have met a lock that still lasts */
        yk_time released_at;       /* by the end of that lock */
    } turns[BAR_NODES];
};

extern struct timetable {
    struct schedule schedules[SCHEDULES];
    struct run runs[RUNS_MAX]; /* in the order in which they are due */
    int count;
} timetable;

#define EACH_RUN(item) \
    for (struct run * (item) = timetable.runs; (item) < timetable.runs + timetable.count; (item)++)

static inline yk_time run_due(const struct run *run)
{
    return (yk_time)run->minute * MINUTE;
}

void timetable_begin(void);
void timetable_save_presets(void);
/* Gives the schedule one more run, after all others. */
void timetable_append(const struct schedule *schedule, int minute);
/* A new device has taken that place. */
void timetable_lose_deferrals(int place);
/* The screens that the run switches only together with this one. */
unsigned timetable_unit(const struct run *run, int screen);
/* Whether the run's owner has had the screen since the run was due, and its devices were there. */
bool timetable_can_reach(const struct run *run, int screen);
/* Notes the orders of the runs that have come due, or whose lock has ended. */
void timetable_advance(void);
/* Notes the orders of a preset for these places. `run` is NULL if it is run by hand. */
void timetable_order(const struct schedule *schedule, unsigned places, const struct account *who,
                     struct run *run);
/* Fails if the server has made the run up. `due` is in Unix time. */
struct run *timetable_find(const char *name, const json_t *due);
/* Converts a Unix time of the API. */
yk_time timetable_time(const json_t *seconds);
