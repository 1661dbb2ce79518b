#include "drivers/command/runner.h"

#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/command_member.h"
#include "base/device_command.h"
#include "base/handle.h"
#include "drivers/run_log.h"

#define LINES_MAX 10000 /* of one run */
/* The only file beside the site key that the program may read. */
#define PASSWORD_FILE "/etc/yoke/switcher-%s.password"

struct yk_switcher_runner {
    struct yk_switcher_runner *next;
    struct yk_switcher switcher;
    json_t *command;
    uv_timer_t timer;
    struct yk_process *process; /* NULL: the program is not running */
    unsigned lines;
    struct yk_run_log log;
    /* Set when the last member has left. */
    void (*left)(void *host);
    void *host;
};

static struct yk_switcher_runner *runners;

static struct yk_switcher_member *member_of(struct yk_switcher_output *output)
{
    return (void *)((char *)output - offsetof(struct yk_switcher_member, output));
}

/* What concerns the whole switcher is logged once, by its first screen. */
static const struct yk_driver_env *env_of(const struct yk_switcher_runner *runner)
{
    return member_of(runner->switcher.outputs)->env;
}

static void start_run(uv_timer_t *timer);

static void wait_for_run(struct yk_switcher_runner *runner)
{
    yk_timer_start_at(&runner->timer, start_run, yk_switcher_deadline(&runner->switcher));
}

static bool has_failed(const struct yk_switcher *switcher)
{
    return switcher->health == YK_SWITCHER_DOUBTFUL || switcher->health == YK_SWITCHER_DOWN;
}

static void end_run(struct yk_switcher_runner *runner, const char *failure)
{
    const struct yk_driver_env *env = env_of(runner);
    struct yk_switcher *switcher = &runner->switcher;
    bool was_down = switcher->health == YK_SWITCHER_DOWN, is_retry = has_failed(switcher);

    yk_switcher_end_run(switcher, failure, uv_hrtime());
    if (has_failed(switcher)) {
        yk_run_log_step(&runner->log, env, is_retry, YK_LOG_WARNING, "%s: the program %s%s%s",
                        switcher->name.text, switcher->failure.cause,
                        switcher->failure.last_line[0] != '\0' ? ": " : "",
                        YK_PROCESS_QUOTE(switcher->failure.last_line));
    } else if (was_down) {
        env->log(env->host, YK_LOG_INFO, "%s: responds again", switcher->name.text);
    }
    for (struct yk_switcher_output *at = switcher->outputs; at != NULL; at = at->next) {
        member_of(at)->on_run(member_of(at));
    }
    wait_for_run(runner);
}

static void timer_closed(uv_handle_t *timer)
{
    struct yk_switcher_runner *runner = timer->data;

    runner->left(runner->host);
    json_decref(runner->command);
    free(runner);
}

static void process_ended(struct yk_switcher_runner *runner)
{
    char failure[YK_DEVICE_COMMAND_CAUSE_MAX];
    bool is_failure = yk_device_command_failure(yk_process_end(runner->process), failure);

    runner->process = NULL;
    if (runner->left != NULL) {
        uv_close((uv_handle_t *)&runner->timer, timer_closed);
    } else if (runner->lines > LINES_MAX) {
        snprintf(failure, sizeof failure, "printed more than %d lines", LINES_MAX);
        end_run(runner, failure);
    } else {
        end_run(runner, is_failure ? failure : NULL);
    }
}

/* What a working program prints beside its routes is not logged, as it runs every few seconds. */
static void read_line(struct yk_switcher_runner *runner, const char *line)
{
    struct yk_switcher *switcher = &runner->switcher;

    if (!yk_switcher_read_line(switcher, line) && has_failed(switcher) && runner->left == NULL) {
        yk_run_log_output(&runner->log, env_of(runner), true, switcher->name.text,
                          YK_PROCESS_MARK(line));
    }
}

static void on_process(void *owner, enum yk_process_event event, const char *text)
{
    struct yk_switcher_runner *runner = owner;

    if (event == YK_PROCESS_ENDED) {
        process_ended(runner);
    } else if (event == YK_PROCESS_OVERDUE) {
        yk_process_abandon(runner->process);
    } else if (event == YK_PROCESS_OUTPUT && ++runner->lines > LINES_MAX) {
        yk_process_stop(runner->process);
    } else if (event == YK_PROCESS_OUTPUT) {
        read_line(runner, YK_PROCESS_REDACT(text));
    }
}

static void start_run(uv_timer_t *timer)
{
    struct yk_switcher_runner *runner = timer->data;
    const struct yk_driver_env *env = env_of(runner);
    const char *argv[YK_COMMAND_WORDS_MAX + YK_SWITCHER_SWITCHES_MAX + 1] = {NULL};
    size_t count = yk_command_words(runner->command, argv);
    char password_file[sizeof PASSWORD_FILE + YK_ID_MAX], switches[YK_REFUSAL_MAX] = "";
    struct yk_spawn_how how = YK_SPAWN_STREAM;
    bool is_down = runner->switcher.health == YK_SWITCHER_DOWN;
    struct yk_switcher_run run;
    struct yk_refusal why;

    yk_switcher_begin_run(&runner->switcher, &run);
    for (size_t i = 0; i < run.count; i++) {
        argv[count++] = run.switches[i];
        yk_append(switches, sizeof switches, " ", "%s", run.switches[i]);
    }
    if (run.count > 0) {
        env->log(env->host, is_down ? YK_LOG_DEBUG : YK_LOG_INFO, "%s: set %s",
                 runner->switcher.name.text, switches);
    }
    snprintf(password_file, sizeof password_file, PASSWORD_FILE, runner->switcher.name.text);
    how.folder = password_file;
    how.limit_ms = YK_DEVICE_COMMAND_LIMIT_MS;
    runner->lines = 0;
    runner->process = yk_process_start(env->loop, argv, &how, runner, on_process, &why);
    if (runner->process == NULL) {
        yk_run_log_step(&runner->log, env, has_failed(&runner->switcher), YK_LOG_WARNING, "%s",
                        why.text);
        end_run(runner, "cannot be started");
    }
}

static struct yk_switcher_runner **find_link(const struct yk_id *system)
{
    struct yk_switcher_runner **link = &runners;

    while (*link != NULL && !yk_id_equal(&(*link)->switcher.name, system)) {
        link = &(*link)->next;
    }
    return link;
}

bool yk_switcher_join(struct yk_switcher_member *member, struct yk_refusal *why)
{
    const struct yk_switcher_settings *settings = member->settings;
    struct yk_switcher_runner **link = find_link(&settings->system), *runner = *link;

    if (runner == NULL) {
        runner = *link = yk_new(sizeof *runner, why);
        if (runner == NULL) {
            return false;
        }
        runner->switcher.name = settings->system;
        runner->command = json_incref(settings->command);
        uv_timer_init(member->env->loop, &runner->timer);
        runner->timer.data = runner;
    }
    member->runner = runner;
    yk_switcher_add(&runner->switcher, &member->output, settings->output, uv_hrtime());
    wait_for_run(runner);
    return true;
}

void yk_switcher_leave(struct yk_switcher_member *member, void (*left)(void *host))
{
    struct yk_switcher_runner *runner = member->runner;

    yk_switcher_remove(&runner->switcher, &member->output);
    member->runner = NULL;
    if (runner->switcher.outputs != NULL) {
        left(member->env->host);
        return;
    }
    *find_link(&runner->switcher.name) = runner->next;
    runner->left = left;
    runner->host = member->env->host;
    if (runner->process != NULL) { /* the next agent's first run must not overlap it */
        yk_process_stop(runner->process);
    } else {
        uv_close((uv_handle_t *)&runner->timer, timer_closed);
    }
}

void yk_switcher_request(struct yk_switcher_member *member, enum yk_switcher_goal goal,
                         const char *input)
{
    yk_switcher_set_goal(&member->runner->switcher, &member->output, goal, input, uv_hrtime());
    wait_for_run(member->runner);
}

void yk_switcher_request_again(struct yk_switcher_member *member)
{
    yk_switcher_reselect(&member->runner->switcher, &member->output, uv_hrtime());
    wait_for_run(member->runner);
}

const struct yk_switcher *yk_switcher_of(const struct yk_switcher_member *member)
{
    return &member->runner->switcher;
}
