/* process.h - runs one command on the loop, and watches it until nothing is
 * left of what it started. */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "base/keeper.h"
#include "base/refusal.h"
#include "base/spawn.h"

/* A process that ends within this time has failed to start. So one that cannot run is never
 * reported as running between two attempts: the time is shorter than the shortest retry. It does
 * not show that the process does its work. */
#define YK_PROCESS_SETTLE_MS 800
#define YK_PROCESS_OVERDUE_MS (YK_KEEPER_TERM_MS + 400) /* from SIGTERM until the end is overdue */
#define YK_PROCESS_NAME_MAX 64  /* bytes of the program's name in messages */
#define YK_PROCESS_LINE_MAX 200 /* bytes kept of a line that the command writes */
/* Precedes a command's output in every message. `yoke report` cuts its lines there. */
#define YK_OUTPUT_MARK ">> "
/* "..." can make a short URL longer */
#define YK_PROCESS_QUOTE_MAX (sizeof YK_OUTPUT_MARK + 2 * YK_PROCESS_LINE_MAX)
#define YK_PROCESS_HOW_MAX 512 /* bytes of a sentence about its end */

struct yk_process;

enum yk_process_event {
    YK_PROCESS_OUTPUT = 1, /* a line on standard output or standard error */
    YK_PROCESS_SETTLED,    /* the command runs and did not end at once */
    /* Nothing is left of it, and its handles are closed. This is the last event: the
     * process is freed after it. */
    YK_PROCESS_ENDED,
    /* it was asked to end or exceeded its limit, and exists even after
     * SIGKILL; it is still watched */
    YK_PROCESS_OVERDUE
};

enum yk_process_state {
    YK_PROCESS_STARTS = 1, /* started, but not settled yet */
    YK_PROCESS_RUNS,
    YK_PROCESS_STOPPED, /* by SIGSTOP: the command, or a process that it started */
    YK_PROCESS_ENDS     /* it was asked to end, or ended and left other processes */
};

enum yk_process_way {
    YK_PROCESS_EXITED = 1,
    YK_PROCESS_SIGNALLED, /* also by us, when it was late or had to stop */
    YK_PROCESS_UNSTARTED, /* exec failed */
    YK_PROCESS_ABANDONED
};

struct yk_process_end {
    enum yk_process_way way;
    int number; /* exit status, signal or errno */
    bool late;  /* it exceeded its time limit */
    /* the last line that it wrote, valid UTF-8; "": none */
    char last_line[YK_PROCESS_LINE_MAX + 1];
};

/* Writes a line of a command's output without the secrets of URLs. Other secrets remain. */
const char *yk_process_redact(char out[YK_PROCESS_QUOTE_MAX], const char *line);
#define YK_PROCESS_REDACT(line) yk_process_redact((char[YK_PROCESS_QUOTE_MAX]){0}, (line))
/* Writes the line after YK_OUTPUT_MARK, or nothing if it is empty. */
const char *yk_process_mark(char out[YK_PROCESS_QUOTE_MAX], const char *line);
#define YK_PROCESS_MARK(line) yk_process_mark((char[YK_PROCESS_QUOTE_MAX]){0}, (line))
/* Does both, for a message. */
const char *yk_process_quote(char out[YK_PROCESS_QUOTE_MAX], const char *line);
#define YK_PROCESS_QUOTE(line) yk_process_quote((char[YK_PROCESS_QUOTE_MAX]){0}, (line))

/* Receives the events of a process. `text` is the line for OUTPUT, a sentence about how it
 * ended or why it could not start for ENDED, otherwise "". That sentence has none of its output, so
 * it may be announced. It is never called from inside a function of this header. */
typedef void (*yk_process_notify)(void *owner, enum yk_process_event event, const char *text);

/* Starts `argv` (see spawn.h), which may be freed afterwards. NULL and `why` when that fails. */
struct yk_process *yk_process_start(uv_loop_t *loop, const char *const argv[],
                                    const struct yk_spawn_how *how, void *owner,
                                    yk_process_notify notify, struct yk_refusal *why);
/* Sends SIGTERM, then SIGKILL, to everything that the command started. The result is the event
 * ENDED or OVERDUE. Further calls have no effect until then; after OVERDUE a call tries again. */
void yk_process_stop(struct yk_process *process);
/* Stops watching the process. ENDED follows when the handles are closed. A command with a time
 * limit may continue until then; any other is ended. */
void yk_process_abandon(struct yk_process *process);

enum yk_process_state yk_process_state(const struct yk_process *process);
pid_t yk_process_id(const struct yk_process *process);
/* The program's name without its directory. */
const char *yk_process_name(const struct yk_process *process);
/* Writes the sentence of the event ENDED, followed by the last line of output. Only a program whose
 * output may be announced needs no mark. To be used during that event. */
const char *yk_process_with_last_line(char out[YK_PROCESS_HOW_MAX],
                                      const struct yk_process *process, bool is_marked);
/* How the process ended. To be used during the event ENDED. */
const struct yk_process_end *yk_process_end(const struct yk_process *process);
