/* routing.h - decides when a switcher's program runs, which switches it makes, and what its output
 * means for each screen. It has no I/O and no clock: goals, lines and times go in, runs and reports
 * come out. */
#pragma once

#include "core/wire/fault.h"
#include "core/wire/report.h"
#include "drivers/command/settings.h"

#define YK_SWITCHER_COLLECT (50 * YK_MS) /* a switch waits this long for others */
#define YK_SWITCHER_PAUSE (500 * YK_MS)  /* at least, from the end of a run to the next */
#define YK_SWITCHER_POLL (5 * YK_SECOND) /* from the end of a run to the next poll */
#define YK_SWITCHER_READ_BACK YK_SECOND  /* the same while a switch settles, or after a failure */
/* Until a switch must be read back. Some systems take 16 s. */
#define YK_SWITCHER_SETTLE (30 * YK_SECOND)
#define YK_SWITCHER_SWITCHES_MAX 16 /* of one run, so that it ends within its time limit */
#define YK_SWITCHER_FAILURE_MAX 200 /* bytes of each text about a run that has failed */

enum yk_switcher_goal {
    YK_SWITCHER_LEAVE, /* the output is only read */
    YK_SWITCHER_ROUTE,
    YK_SWITCHER_RELEASE
};

enum yk_switcher_step {
    YK_SWITCHER_CHECK,    /* the next reading decides whether a switch is needed */
    YK_SWITCHER_DUE,      /* the switch waits for a run */
    YK_SWITCHER_SENT,     /* it is part of the current run */
    YK_SWITCHER_SETTLING, /* it was made, and has not been read back yet */
    YK_SWITCHER_REACHED,
    YK_SWITCHER_RECHECK, /* like CHECK, but it counts as reached meanwhile */
    YK_SWITCHER_FAILED   /* it is repeated when the goal is set again */
};

/* Why an output is not on its input. It lasts until it is, or until the goal changes. */
enum yk_switcher_miss {
    YK_SWITCHER_NO_MISS,
    YK_SWITCHER_DRIFTED, /* it was, and something else has switched it */
    YK_SWITCHER_IGNORED, /* the program has made the switch, without effect */
    YK_SWITCHER_REFUSED  /* the program fails when it makes this switch */
};

struct yk_switcher_reading {
    enum yk_switcher_reading_kind {
        YK_SWITCHER_UNREAD,
        YK_SWITCHER_OMITTED, /* the program printed no line for the output */
        YK_SWITCHER_IS_OFFLINE,
        YK_SWITCHER_IS_UNKNOWN,
        YK_SWITCHER_HAS_INPUT
    } kind;
    char input[YK_SWITCHER_NAME_MAX + 1];
};

struct yk_switcher_failure {
    char cause[YK_SWITCHER_FAILURE_MAX];     /* follows "the program" in a sentence */
    char last_line[YK_SWITCHER_FAILURE_MAX]; /* may have a password, so it is in no report */
};

struct yk_switcher_output {
    struct yk_switcher_output *next;
    const char *name;
    enum yk_switcher_goal goal;
    char input[YK_SWITCHER_NAME_MAX + 1]; /* of the goal */
    enum yk_switcher_step step;
    enum yk_switcher_miss miss;
    bool is_isolated;   /* a run with its switch has failed, so the switch gets runs of its own */
    bool may_change;    /* a switch that was not read back may still take effect */
    yk_time settled_at; /* SETTLING: when waiting ends */
    struct yk_switcher_reading reading; /* of the last run that succeeded */
    struct yk_switcher_reading printed; /* by the current run */
    struct yk_switcher_failure failure; /* REFUSED: of the run */
};

enum yk_switcher_health {
    YK_SWITCHER_STARTING,
    YK_SWITCHER_UP,
    YK_SWITCHER_DOUBTFUL, /* one run has failed, perhaps because of a switch; a poll will tell */
    YK_SWITCHER_DOWN
};

/* A zeroed struct with a name is a switcher without outputs. */
struct yk_switcher {
    struct yk_id name;
    struct yk_switcher_output *outputs;
    enum yk_switcher_health health;
    struct yk_switcher_failure failure; /* of the last run that failed */
    bool is_running;
    bool has_routes;                       /* the current run has printed a line OUTPUT=INPUT */
    char message[YK_SWITCHER_FAILURE_MAX]; /* its last other line */
    yk_time due;                           /* of the next run */
    yk_time paused_until;
};

/* Without switches, it is a poll. */
struct yk_switcher_run {
    size_t count;
    char switches[YK_SWITCHER_SWITCHES_MAX][2 * YK_SWITCHER_NAME_MAX + sizeof "="];
};

struct yk_switcher_report {
    enum yk_report status;
    yk_faults faults;
    char detail[YK_REPORT_DETAIL_MAX];
};

/* `output` and `name` are borrowed until the output is removed. */
void yk_switcher_add(struct yk_switcher *switcher, struct yk_switcher_output *output,
                     const char *name, yk_time now);
void yk_switcher_remove(struct yk_switcher *switcher, const struct yk_switcher_output *output);
/* The same goal again repeats a switch that has failed, and otherwise changes nothing. `input` is
 * "" for YK_SWITCHER_LEAVE. */
void yk_switcher_set_goal(struct yk_switcher *switcher, struct yk_switcher_output *output,
                          enum yk_switcher_goal goal, const char *input, yk_time now);
/* Repeats the switch for the goal, unless the next reading confirms its input. */
void yk_switcher_reselect(struct yk_switcher *switcher, struct yk_switcher_output *output,
                          yk_time now);

/* When the next run is due. YK_TIME_NEVER while one is running. */
yk_time yk_switcher_deadline(const struct yk_switcher *switcher);
/* Begins that run, and chooses its switches. */
void yk_switcher_begin_run(struct yk_switcher *switcher, struct yk_switcher_run *run);
/* Handles a line that the program has printed. True when it is of the form OUTPUT=INPUT. */
bool yk_switcher_read_line(struct yk_switcher *switcher, const char *line);
/* `failure` follows "the program" in a sentence; NULL: it has exited with status 0. */
void yk_switcher_end_run(struct yk_switcher *switcher, const char *failure, yk_time now);

/* The faults that an output has whatever its goal is. */
yk_faults yk_switcher_device_faults(const struct yk_switcher *switcher,
                                    const struct yk_switcher_output *output);
/* The last line of the run whose failure the output reports; "": there is none. */
const char *yk_switcher_last_line(const struct yk_switcher *switcher,
                                  const struct yk_switcher_output *output);
struct yk_switcher_report yk_switcher_report_of(const struct yk_switcher *switcher,
                                                const struct yk_switcher_output *output);
