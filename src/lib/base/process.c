#include "base/process.h"
#include "base/handle.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/url.h"
#include "base/utf8.h"

#define READ_MAX 4096         /* bytes read at a time, so that other events are not delayed */
#define DRAIN_MAX (64 * 1024) /* the most that a pipe holds; read after the process has ended */
#define FAMILY_MAX 32         /* most processes checked for being stopped */

enum phase {
    SETTLING = 1,
    RUNNING,
    ENDING, /* it was asked to end, or has ended by itself and left other processes */
    CLOSING /* the libuv handles are being closed */
};

struct yk_process {
    void *owner;
    yk_process_notify notify;
    struct yk_spawned spawned;
    enum phase phase;
    bool overdue;
    bool leaves;
    bool gone;               /* the keeper has gone, and with it everything that it owned */
    uint64_t started, ended; /* by uv_hrtime; 0: not yet */
    uv_poll_t events, output;
    uv_timer_t timer; /* ends the phase SETTLING, or reports that the end is overdue */
    unsigned handles; /* number of handles that are not closed yet */
    char name[YK_PROCESS_NAME_MAX + 1];
    struct yk_process_end end;
    char how[YK_PROCESS_HOW_MAX];
    size_t line_size;
    bool returned; /* a carriage return was read; the next character starts the line again */
    char line[YK_PROCESS_LINE_MAX];
};

/* ---- output */

/* Copies as much as fits, as valid UTF-8 without control characters, so that it
 * can be sent in a frame. */
static void copy_text(char *out, size_t capacity, const char *text, size_t size)
{
    size_t used = 0, step;
    uint32_t point;

    for (size_t i = 0; i < size && used + 1 < capacity; i += step) {
        step = yk_utf8_next(text + i, size - i, &point);
        if (step == 0 || point < ' ' || point == 0x7f) {
            step = 1;
            out[used++] = ' ';
        } else if (used + step < capacity) {
            memcpy(out + used, text + i, step);
            used += step;
        } else {
            break;
        }
    }
    out[used] = 0;
}

const char *yk_process_redact(char out[YK_PROCESS_QUOTE_MAX], const char *line)
{
    return yk_url_redact_all(out, YK_PROCESS_QUOTE_MAX, line, strlen(line) >= YK_PROCESS_LINE_MAX);
}

const char *yk_process_mark(char out[YK_PROCESS_QUOTE_MAX], const char *line)
{
    out[0] = '\0';
    if (line[0] != '\0') {
        yk_append(out, YK_PROCESS_QUOTE_MAX, "", YK_OUTPUT_MARK "%s", line);
    }
    return out;
}

const char *yk_process_quote(char out[YK_PROCESS_QUOTE_MAX], const char *line)
{
    return yk_process_mark(out, YK_PROCESS_REDACT(line));
}

static void end_line(struct yk_process *process)
{
    if (process->line_size > 0) {
        copy_text(process->end.last_line, sizeof process->end.last_line, process->line,
                  process->line_size);
        process->line_size = 0;
        process->notify(process->owner, YK_PROCESS_OUTPUT, process->end.last_line);
    }
    process->returned = false;
}

/* Players overwrite one line again and again to show the time. Such a line is
 * reported only when it ends. */
static void handle_output(struct yk_process *process, const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '\n') {
            end_line(process);
        } else if (text[i] == '\r') {
            process->returned = true;
        } else {
            if (process->returned) {
                process->returned = false;
                process->line_size = 0;
            }
            if (process->line_size < sizeof process->line) {
                process->line[process->line_size++] = text[i];
            }
        }
    }
}

/* False when there is no more output for now. */
static bool read_output(struct yk_process *process)
{
    char text[READ_MAX];
    ssize_t size = read(process->spawned.output, text, sizeof text);

    if (size > 0) {
        handle_output(process, text, (size_t)size);
    } else if (size == 0) {
        uv_poll_stop(&process->output);
    }
    return size > 0;
}

static void on_output(uv_poll_t *poll, int status, int events)
{
    (void)status;
    (void)events;
    read_output(poll->data);
}

/* ---- the end */

static void describe_end(struct yk_process *process)
{
    const struct yk_process_end *end = &process->end;
    double seconds = (double)(process->ended - process->started) / 1e9;

    switch (end->way) {
    case YK_PROCESS_UNSTARTED:
        snprintf(process->how, sizeof process->how, "cannot start \"%s\": %s", process->name,
                 strerror(end->number));
        return;
    case YK_PROCESS_ABANDONED:
        snprintf(process->how, sizeof process->how, "%s does not exit", process->name);
        return;
    case YK_PROCESS_SIGNALLED:
        snprintf(process->how, sizeof process->how, "%s was killed by signal %d (%s) after %.1f s",
                 process->name, end->number, strsignal(end->number), seconds);
        break;
    case YK_PROCESS_EXITED:
        snprintf(process->how, sizeof process->how, "%s exited with status %d after %.1f s",
                 process->name, end->number, seconds);
        break;
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct yk_process *process = handle->data;

    if (--process->handles > 0) {
        return;
    }
    close(process->spawned.events);
    close(process->spawned.output);
    /* After the keeper has closed its end, it exits at once, so waiting is short. In other cases
     * the kernel collects it, because the agent ignores SIGCHLD. */
    waitpid(process->spawned.keeper, NULL, process->gone ? 0 : WNOHANG);
    describe_end(process);
    process->notify(process->owner, YK_PROCESS_ENDED, process->how);
    free(process);
}

static void close_handle(struct yk_process *process, void *handle)
{
    if (((uv_handle_t *)handle)->data != NULL) { /* only handles in use have data */
        process->handles++;
        uv_close(handle, on_closed);
    }
}

static void finish(struct yk_process *process)
{
    process->phase = CLOSING;
    if (process->ended == 0) {
        process->ended = uv_hrtime();
    }
    close_handle(process, &process->events);
    close_handle(process, &process->output);
    close_handle(process, &process->timer);
}

static void on_overdue(uv_timer_t *timer)
{
    struct yk_process *process = timer->data;

    process->overdue = true;
    process->notify(process->owner, YK_PROCESS_OVERDUE, "");
}

/* Asks the keeper to end everything. */
static void command_keeper(struct yk_process *process)
{
    (void)!write(process->spawned.events, "", 1); /* if it fails, everything has ended already */
}

static void begin_ending(struct yk_process *process)
{
    process->phase = ENDING;
    process->overdue = false;
    uv_update_time(process->timer.loop); /* the loop's time is old if a process was just started */
    uv_timer_start(&process->timer, on_overdue, YK_PROCESS_OVERDUE_MS, 0);
}

/* ---- events from the keeper */

static void set_end(struct yk_process *process, enum yk_process_way way, int number)
{
    /* a failed start also gives an exit status, which says less */
    if (process->end.way != YK_PROCESS_UNSTARTED) {
        process->end.way = way;
        process->end.number = number;
    }
}

static void handle_event(struct yk_process *process, const struct yk_spawn_event *event)
{
    switch (event->kind) {
    case YK_SPAWN_STARTED:
        return;
    case YK_SPAWN_FAILED:
        set_end(process, YK_PROCESS_UNSTARTED, event->value);
        return;
    case YK_SPAWN_LATE:
        process->end.late = true;
        break;
    case YK_SPAWN_ENDED:
        process->ended = uv_hrtime();
        if (WIFSIGNALED(event->value)) {
            set_end(process, YK_PROCESS_SIGNALLED, WTERMSIG(event->value));
        } else {
            set_end(process, YK_PROCESS_EXITED, WEXITSTATUS(event->value));
        }
        break;
    }
    if (process->phase != ENDING) {
        begin_ending(process);
    }
}

static void on_event(uv_poll_t *poll, int status, int events)
{
    struct yk_process *process = poll->data;
    struct yk_spawn_event event;
    ssize_t size = read(process->spawned.events, &event, sizeof event);

    (void)status;
    (void)events;
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) {
        return;
    }
    process->gone = size <= 0;
    if (!process->gone) {
        handle_event(process, &event);
    } else if (process->ended == 0) {
        set_end(process, YK_PROCESS_SIGNALLED, SIGKILL); /* killed together with its keeper */
    }
    if (process->gone || (process->leaves && process->ended != 0)) {
        for (size_t i = 0; i < DRAIN_MAX / READ_MAX && read_output(process); i++) {}
        end_line(process);
        finish(process);
    }
}

/* ---- start */

static void set_name(struct yk_process *process, const char *program)
{
    const char *slash = strrchr(program, '/');
    const char *name = slash != NULL ? slash + 1 : program;

    copy_text(process->name, sizeof process->name, name, strlen(name));
}

static void on_settled(uv_timer_t *timer)
{
    struct yk_process *process = timer->data;

    process->phase = RUNNING;
    process->notify(process->owner, YK_PROCESS_SETTLED, "");
}

static void watch(struct yk_process *process, uv_loop_t *loop)
{
    int error;

    uv_update_time(loop);                 /* the loop's time is old after the forks */
    uv_timer_init(loop, &process->timer); /* never fails */
    process->timer.data = process;
    uv_timer_start(&process->timer, on_settled, YK_PROCESS_SETTLE_MS, 0);
    error = yk_poll_open(loop, &process->output, process->spawned.output, process, on_output);
    if (error == 0) {
        error = yk_poll_open(loop, &process->events, process->spawned.events, process, on_event);
    }
    if (error != 0) {
        set_end(process, YK_PROCESS_UNSTARTED, -error);
        command_keeper(process);
        finish(process);
    }
}

struct yk_process *yk_process_start(uv_loop_t *loop, const char *const argv[],
                                    const struct yk_spawn_how *how, void *owner,
                                    yk_process_notify notify, struct yk_refusal *why)
{
    struct yk_process *process = calloc(1, sizeof *process);
    int error;

    if (process == NULL) {
        yk_refuse(why, YK_EXIT_INTERNAL, "cannot start \"%s\": out of memory", argv[0]);
        return NULL;
    }
    process->owner = owner;
    process->notify = notify;
    process->leaves = how->leaves;
    process->phase = SETTLING;
    process->started = uv_hrtime();
    set_name(process, argv[0]);
    error = yk_spawn(&process->spawned, argv, how);
    if (error != 0) {
        yk_refuse(why, YK_EXIT_INTERNAL, "cannot start \"%s\": %s; retrying", process->name,
                  strerror(error));
        free(process);
        return NULL;
    }
    watch(process, loop);
    return process;
}

/* ---- requests by the owner */

void yk_process_stop(struct yk_process *process)
{
    if (process->phase < ENDING) {
        command_keeper(process);
    }
    if (process->phase < ENDING || (process->phase == ENDING && process->overdue)) {
        begin_ending(process);
    }
}

void yk_process_abandon(struct yk_process *process)
{
    if (process->phase != CLOSING) {
        if (process->ended == 0) {
            process->end.way = YK_PROCESS_ABANDONED;
        }
        finish(process);
    }
}

/* True when the process, or one that it started, is stopped. The command may be a script
 * that started the player. */
static bool is_stopped(pid_t pid)
{
    pid_t family[FAMILY_MAX] = {pid};
    size_t count = 1;
    char path[64], text[512];

    for (size_t i = 0; i < count; i++) {
        const char *after_name;
        ssize_t size;
        int fd;

        snprintf(path, sizeof path, "/proc/%d/stat", (int)family[i]);
        fd = open(path, O_RDONLY | O_CLOEXEC);
        size = fd < 0 ? 0 : read(fd, text, sizeof text - 1);
        if (fd >= 0) {
            close(fd);
        }
        text[size > 0 ? size : 0] = 0;
        after_name = strrchr(text, ')'); /* the name in parentheses may contain any character */
        if (after_name != NULL && strncmp(after_name, ") T", 3) == 0) {
            return true;
        }
        snprintf(path, sizeof path, "/proc/%d/task/%d/children", (int)family[i], (int)family[i]);
        count += yk_children(path, family + count, FAMILY_MAX - count);
    }
    return false;
}

enum yk_process_state yk_process_state(const struct yk_process *process)
{
    switch (process->phase) {
    case SETTLING:
        return YK_PROCESS_STARTS;
    case RUNNING:
        return is_stopped(process->spawned.pid) ? YK_PROCESS_STOPPED : YK_PROCESS_RUNS;
    case ENDING:
    case CLOSING:
        break;
    }
    return YK_PROCESS_ENDS;
}

pid_t yk_process_id(const struct yk_process *process)
{
    return process->spawned.pid;
}

const char *yk_process_name(const struct yk_process *process)
{
    return process->name;
}

const char *yk_process_with_last_line(char out[YK_PROCESS_HOW_MAX],
                                      const struct yk_process *process, bool is_marked)
{
    const char *line = YK_PROCESS_REDACT(process->end.last_line);

    snprintf(out, YK_PROCESS_HOW_MAX, "%s", process->how);
    if (line[0] != 0) {
        yk_append(out, YK_PROCESS_HOW_MAX, ": ", "%s", is_marked ? YK_PROCESS_MARK(line) : line);
    }
    return out;
}

const struct yk_process_end *yk_process_end(const struct yk_process *process)
{
    return &process->end;
}
